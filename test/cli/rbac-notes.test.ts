import { expect, it } from 'vitest';
import { notesOn } from '../../src/cli/rbac-notes.ts';
import { rolesOf } from '../../src/cli/rbac-rules.ts';
import { textAt } from '../../src/inventory/fields.ts';
import type { Scope } from '../../src/model/change.ts';

function printed(kind: string, namespace: string, remade: string[] = []) {
  const scopes: Scope[] = [
    { endpoint: 'cluster', verbs: ['patch'], kinds: [kind], namespaces: [namespace], worst: 'safe' },
  ];
  const needs = { scopes, kinds: new Map(), remade: new Set(remade), unknown: [], served: [] };
  const roles = rolesOf(needs, 'recovery', 'alice');
  return { roles, notes: notesOn(roles, needs).join('\n') };
}

it.each([
  ['ConfigMap', [], /^$/],
  ['ConfigMap', ['shop'], /hold in every namespace/],
  ['PersistentVolume', [], /cannot limit the right to change persistentvolumes/],
  ['Deployment', [], /each Secret and ServiceAccount/],
])('the right to patch a %s, with %o made again, gets the notes %s', (kind, remade, note) => {
  expect(printed(kind, 'shop', remade).notes).toMatch(note);
});

it('the roles for one namespace do not replace those for another', () => {
  const nameFor = (namespace: string) =>
    textAt(printed('ConfigMap', namespace, [namespace]).roles[0], 'metadata', 'name');
  expect(nameFor('shop')).not.toBe(nameFor('blog'));
});
