import {
  RunInstancesCommand,
  StartInstancesCommand,
  StopInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { expect, it, onTestFinished } from 'vitest';
import { attachVolume, createVolume, stateOf } from '../../../src/sandbox/ec2/volumes.ts';
import { failureOf, startEndpoint } from './endpoint.ts';

it('a stopped machine keeps its disk, and a terminated one lets it go for good', async () => {
  const endpoint = await startEndpoint();
  onTestFinished(() => endpoint.close());
  const [{ store }, ec2, zone] = [endpoint, endpoint.ec2(), 'eu-central-1b'];
  const made = await ec2.send(
    new RunInstancesCommand({ MinCount: 1, MaxCount: 1, Placement: { AvailabilityZone: zone } }),
  );
  const machine = made.Instances![0]!.InstanceId!;
  const which = { InstanceIds: [machine] };
  const { id } = createVolume(store, { zone, sizeGiB: 1, tags: {} });
  const disk = () => stateOf(store, store.volume(id));
  await expect.poll(disk).toBe('available');
  attachVolume(store, id, machine, '/dev/xvdf');

  const { StoppingInstances } = await ec2.send(new StopInstancesCommand(which));
  expect(StoppingInstances).toMatchObject([{ PreviousState: { Name: 'running' }, CurrentState: { Name: 'stopped' } }]);
  expect(store.volume(id).attachment).not.toHaveProperty('detachedAt');

  await ec2.send(new TerminateInstancesCommand(which));
  await expect.poll(disk).toBe('available');
  expect(await failureOf(ec2.send(new StartInstancesCommand(which)))).toEqual(['IncorrectInstanceState', 400]);
});
