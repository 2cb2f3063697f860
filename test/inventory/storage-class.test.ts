import { expect, it } from 'vitest';
import { classFactsOf, classOf } from '../../src/inventory/storage-class.ts';

const standard = (name: string, creationTimestamp: string) =>
  classFactsOf({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name, creationTimestamp, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
  });

it('of several default classes a claim gets the newest, and then the first by name', () => {
  const classes = [
    standard('a', '2026-01-01T00:00:00Z'),
    standard('c', '2026-02-01T00:00:00Z'),
    standard('b', '2026-02-01T00:00:00Z'),
  ];
  expect(classOf(undefined, classes)?.name).toBe('b');
  expect(classOf('a', classes)?.name).toBe('a');
});
