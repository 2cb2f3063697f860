import { nameOf } from '../../consequences/thing.ts';
import { commandLine } from '../../model/quote.ts';
import type { AuditRule } from '../rule.ts';
import { whyNone } from '../schedule-trouble.ts';

/** Schedules of Velero that make no good backup any more: while the last good one is young, nothing else says so. */
export const backups: AuditRule = {
  name: 'backups',
  finds: 'schedules that make no good backup any more',
  find: ({ view }) =>
    view.ofKind('velero.io', 'Schedule').flatMap((schedule) => {
      const why = whyNone(schedule, view);
      if (why === undefined) return [];
      const { name, namespace = '' } = schedule.object.metadata;
      const own = ['-n', namespace, '-l', `velero.io/schedule-name=${name}`];
      return [
        {
          id: `backups ${namespace}/${name}`,
          severity: 'warning' as const,
          text: `${nameOf(schedule)} makes no good backup any more: ${why.text}.`,
          by: [],
          check: [
            ['schedules.velero.io', '-n', namespace, name],
            ['backups.velero.io', ...own],
          ]
            .map((words) => commandLine(['kubectl', 'get', ...words]))
            .join('; '),
          fix: why.fix,
        },
      ];
    }),
};
