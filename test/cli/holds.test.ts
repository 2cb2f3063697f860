import { expect, it } from 'vitest';
import { holdsText, keptOffTexts, markLostText, unmarkedText } from '../../src/cli/render/holds.ts';
import { foldRun } from '../../src/journal/fold.ts';
import type { Change } from '../../src/model/change.ts';
import { came, opened, scale, sent, Story } from '../report/story.ts';

const at = '2026-12-17T18:00:00.000Z';
const command = 'drctl run end-protection --target prod';

it('shows what is held by run, each command once, and only the one that lets go of most', () => {
  const holds = [
    { object: 'Application argocd/shop', by: 'prod/freeze', run: 'r-1', at, own: true, command },
    {
      object: 'Schedule velero/hourly',
      by: 'prod/schedules',
      run: 'r-1',
      at,
      own: true,
      command: `${command} --param namespace=b`,
    },
    { object: 'Application argocd/shop', by: 'west/freeze', own: false },
  ];
  expect(holdsText({ target: 'prod', holds, unseen: [] }, 100)).toBe(
    `OFF  drctl has stopped 2 objects on prod; each stays stopped until drctl starts it again:
  run r-1, since 2026-12-17 18:00:00Z
    Application  argocd/shop
    Schedule     velero/hourly
  run not known
    Application  argocd/shop  by west/freeze
Only once the recovery is over, or given up. To start them again:
drctl run end-protection --target prod --param namespace=b
`,
  );
});

it('says once what has to be so before several commands', () => {
  const scale = (name: string) => ({
    object: `Deployment shop/${name}`,
    by: 'p/stop',
    own: true,
    command: `kubectl scale ${name} # once it may`,
  });
  const text = holdsText({ target: 'prod', holds: [scale('web'), scale('api')], unseen: [] }, 100);
  expect(text).toContain('To start them again:\nOnce it may:\nkubectl scale web\nkubectl scale api\n');
});

it('says in one line what cannot be seen, and nothing where nothing is held', () => {
  expect(holdsText({ target: 'prod', holds: [], unseen: [] })).toBe('');
  expect(holdsText({ target: 'prod', holds: [], unseen: ['no way', 'no way either'] })).toBe(
    '! what drctl has stopped on prod cannot be seen: no way (and 1 more)\n',
  );
});

it('says first what runs again, though it was stopped', () => {
  const holds = [
    { object: 'Schedule velero/hourly', by: 'prod/schedules', own: true },
    { object: 'Application argocd/shop', by: 'prod/freeze', own: true, acts: true as const },
  ];
  const [head, , first] = holdsText({ target: 'prod', holds, unseen: [] }, 100).split('\n');
  expect(head).toBe('OFF  drctl has stopped 2 objects on prod; 1 of them runs again, and may undo a recovery:');
  expect(first).toContain('Application  argocd/shop');
  expect(first).toContain('runs again');
});

it('names a few of many of one kind, and counts the others', () => {
  const holds = Array.from({ length: 9 }, (_, at) => ({
    object: `Application argocd/a${at}`,
    by: 'p/stop',
    own: true,
  }));
  expect(holdsText({ target: 'prod', holds, unseen: [] }, 120)).toContain(
    '\n    Application  argocd/a0, argocd/a1, argocd/a2, argocd/a3, argocd/a4, argocd/a5 and 3 more (--json has them all)\n',
  );
});

it('does not promise that resuming a run starts its holds at once', () => {
  const hold = { object: 'Deployment shop/web', by: 'prod/stop', run: 'r-1', own: true, command: 'drctl resume ab12' };
  const text = holdsText({ target: 'prod', holds: [hold], unseen: [] });
  expect(text).toContain('A run is not finished. To continue it:\ndrctl resume ab12\n');
  expect(text).not.toContain('To start them again:');
});

it('names tags that are left, with the command that removes them', () => {
  const tagged = { disks: [{ id: 'vol-1', namespace: 'shop' }, { id: 'vol-2' }] };
  expect(holdsText({ target: 'prod', holds: [], unseen: [], tagged }, 100)).toBe(
    `TAGS  do-not-delete is on 2 volumes, of shop. To remove it from those whose claims are back:
drctl run end-protection --target prod --param namespace=shop
`,
  );
});

it('is short below the status of the run that has stopped all of it, unless something runs again', () => {
  const hold = { object: 'Deployment shop/web', by: 'prod/stop', run: 'r-1', own: true, command: 'drctl resume 1' };
  const textOf = (one: object) => holdsText({ target: 'prod', holds: [{ ...hold, ...one }], unseen: [] }, 80, 'r-1');
  expect(textOf({})).toBe('OFF  This run has stopped 1 object:\n    Deployment  shop/web\n');
  expect(textOf({ acts: true })).toContain('1 of them runs again');
  expect(textOf({ acts: true, stop: 'kubectl patch it' })).toMatch(/To stop what runs again:\nkubectl patch it\n/);
  expect(textOf({ run: 'r-2' })).toContain('run r-2');
});

it('names what a run has switched off without a mark, until the run has switched it on', () => {
  const shown = (...changes: Change[]): string => {
    const events = changes.flatMap((one, step) => [sent(`s${step}`, one), came(`s${step}`, one)]);
    return unmarkedText('r-1', foldRun(new Story().at(0, opened(), ...events).lines), 200);
  };
  expect(shown(scale('kafka', 3, 0))).toMatch(
    /^OFF {2}This run has switched off StatefulSet \w+\/kafka\..*\ndrctl report /,
  );
  expect(shown(scale('kafka', 3, 0), scale('kafka', 0, 3))).toBe('');
  expect(shown(scale('kafka', 3, 2))).toBe('');
});

it('starts workloads before the deployers', () => {
  const start = 'drctl if-safe kubectl --context prod scale statefulset/db --replicas=1';
  const holds = [command, start].map((one) => ({ object: 'Deployment a/b', by: 'prod/stop', own: true, command: one }));
  expect(holdsText({ target: 'prod', holds, unseen: [] }, 100)).toContain(`${start}\n${command}\n`);
});

it('does not count what is stopped for other targets as protection of this one', () => {
  const theirs = { object: 'Application argocd/shop-a', by: 'a/freeze', own: false };
  const own = { object: 'Application argocd/shop-b', by: 'b/freeze', own: true };
  expect(holdsText({ target: 'b', holds: [theirs], unseen: [] })).toContain(
    'stopped nothing for b, and 1 object for other',
  );
  expect(holdsText({ target: 'b', holds: [theirs, own], unseen: [] })).toContain(
    '1 object on b, and 1 for other targets',
  );
});

it('names at the end of a run what other runs keep stopped on its target', () => {
  const holds = [
    { object: 'BackupStorageLocation velero/default', by: 'b/storage', run: 'r-1', own: true },
    { object: 'Schedule velero/hourly', by: 'b/schedules', run: 'r-2', own: true },
    { object: 'Application argocd/shop-a', by: 'a/freeze', run: 'r-3', own: false },
  ];
  expect(keptOffTexts({ target: 'b', holds, unseen: [] }, 'r-2').join()).toMatch(
    /^By other runs: BackupStorageLocation velero\/default\. /,
  );
});

it('names what a run has stopped and what has lost its mark since, where the cluster could be seen', () => {
  const noted = (replicas: string | null) => ({ metadata: { annotations: { 'drctl/rebind-replicas': replicas } } });
  const plain = scale('kafka', 3, 0);
  const stop = {
    ...plain,
    kind: 'kube/patch',
    before: { spec: { replicas: 3 }, ...noted(null) },
    after: { spec: { replicas: 0 }, ...noted('3') },
  };
  const state = foldRun(new Story().at(0, opened(), sent('stop', stop), came('stop', stop)).lines);
  const shown = (objects: string[], unseen: string[] = []) =>
    markLostText(
      state,
      { target: 'prod', holds: objects.map((object) => ({ object, by: 'prod/stop', own: true })), unseen },
      200,
    );
  expect(shown([])).toContain('This run stopped StatefulSet shop/kafka.');
  expect(shown(['StatefulSet shop/kafka'])).toBe('');
  expect(shown([], ['forbidden'])).toBe('');
});

it('starts a workload before its operator, and the deployers last', () => {
  const commands = [command, 'kubectl -n shop patch kafkas db', 'kubectl -n shop scale statefulset/db'];
  const holds = commands.map((one, index) => ({ object: `Kind ${index}`, by: 'prod/a', own: true, command: one }));
  expect(holdsText({ target: 'prod', holds, unseen: [] }, 100)).toMatch(/ scale .* patch .* end-protection /s);
});
