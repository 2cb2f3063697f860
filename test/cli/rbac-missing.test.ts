import { expect, it } from 'vitest';
import { missingRoles } from '../../src/cli/rbac-missing.ts';
import { textAt } from '../../src/inventory/fields.ts';

const metadata = { name: 'drctl' };
const ROLES = [
  { kind: 'ClusterRole', metadata, rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get', 'patch'] }] },
  { kind: 'ClusterRoleBinding', metadata, roleRef: metadata },
];

it('what is missing never has the name of a role with other rights', async () => {
  const names = new Set<string | undefined>(['drctl']);
  for (const granted of ['get', 'patch']) {
    const [role, binding] = await missingRoles(ROLES, {
      access: ({ verb }) => Promise.resolve({ allowed: verb === granted, reason: '' }),
    });
    expect(textAt(binding, 'roleRef', 'name')).toBe(textAt(role, 'metadata', 'name'));
    names.add(textAt(role, 'metadata', 'name'));
  }
  expect(names.size).toBe(3);
});
