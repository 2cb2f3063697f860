import { z } from 'zod';

const expected = z.strictObject({
  apiVersion: z.string().min(1).describe('For example apps/v1'),
  kind: z.string().min(1).describe('For example StatefulSet'),
  name: z.string().min(1).describe('Its name'),
});

/** What a step of `velero/restore` says. */
export const input = z
  .strictObject({
    namespace: z.string().min(1).describe('The namespace to restore'),
    schedule: z.string().min(1).optional().describe('Only backups of this Schedule'),
    backup: z
      .string()
      .min(1)
      .optional()
      .describe('This backup, by name; it must still be from before the incident start. --backup replaces it'),
    selector: z.record(z.string(), z.string()).optional().describe('Only objects with these labels'),
    include: z.array(z.string().min(1)).optional().describe('Only these resources: statefulsets, configmaps'),
    exclude: z
      .array(z.string().min(1))
      .default([])
      .describe(
        'Never these resources. Without include, orders of operators (…Restore) are left out too: they would be carried out again',
      ),
    volumes: z
      .enum(['never', 'restore-data'])
      .default('never')
      .describe('restore-data: volumes come back with the data of the backup, where the old ones are lost'),
    expect: z
      .array(expected)
      .min(1)
      .describe('Objects that must be there afterwards: a restore can be complete without'),
    veleroNamespace: z.string().min(1).default('velero').describe('Where Velero itself lives'),
  })
  .refine(({ schedule, backup }) => schedule === undefined || backup === undefined, {
    message: 'give schedule or backup, not both',
  });

export type Input = z.infer<typeof input>;

/** Names of the claims among the expected objects. */
export function expectedClaims({ expect }: Input): string[] {
  return expect.flatMap(({ kind, name }) => (kind === 'PersistentVolumeClaim' ? [name] : []));
}

/** Which claims a selector takes, only the expected ones tell. None: all claims count. */
export function selectedClaims(given: Input): string[] {
  return given.selector === undefined ? [] : expectedClaims(given);
}
