import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { contextsIn } from '../../src/cli/kubeconfigs.ts';

it('a context keeps its name, whatever signs that has', () => {
  const folder = mkdtempSync(join(tmpdir(), 'drctl-contexts-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'config'), 'contexts: [{name: "Prod EU (admin)"}]');
  expect(contextsIn(join(folder, 'config'))).toEqual(['Prod EU (admin)']);
});
