import type { Ec2Action } from '../action.ts';
import { instanceAnswer, instanceStateAnswer, set } from '../answers.ts';
import { CloudFailure, notSimulated } from '../failure.ts';
import type { Query } from '../query.ts';
import type { InstanceRecord } from '../state.ts';
import { type CloudStore, newId } from '../store.ts';
import { detachVolume } from '../volumes.ts';

/** Machines of a lost cluster, which may still hold its disks. They change their state at once, and are no nodes. */
export const instanceActions: Record<string, Ec2Action> = {
  RunInstances: {
    parameters: ['ImageId', 'InstanceType', 'MinCount', 'MaxCount', 'Placement', 'ClientToken'],
    required: ['MinCount', 'MaxCount'],
    perform: run,
  },
  StartInstances: switchTo('running'),
  StopInstances: switchTo('stopped'),
  TerminateInstances: switchTo('terminated'),
};

function run(query: Query, store: CloudStore) {
  if (query.text('MaxCount') !== '1') throw notSimulated('several instances in one call');
  const { zones, region, account, instances } = store.state;
  const zone = query.text('Placement.AvailabilityZone') ?? zones[0] ?? '';
  if (!zones.includes(zone)) throw new CloudFailure('InvalidParameterValue', `Invalid availability zone: [${zone}]`);
  const id = newId('i');
  const instance: InstanceRecord = {
    id,
    zone,
    type: query.text('InstanceType') ?? 'm1.small',
    state: 'running',
    privateDnsName: `${id}.${region}.compute.internal`,
    launchedAt: store.now(),
    tags: {},
  };
  instances[id] = instance;
  return {
    reservationId: id.replace(/^i-/, 'r-'),
    ownerId: account,
    instancesSet: set([instanceAnswer(store, instance)]),
  };
}

/** A stopped machine keeps its disks (fact 15). A terminated one lets them go. */
function switchTo(state: InstanceRecord['state']): Ec2Action {
  const perform = (query: Query, store: CloudStore) => {
    const instances = query.list('InstanceId').map((id) => store.instance(id));
    const ended = instances.find((one) => one.state === 'terminated');
    if (ended && state !== 'terminated')
      throw new CloudFailure('IncorrectInstanceState', `The instance '${ended.id}' is terminated.`);
    const answers = instances.map((one) => ({
      instanceId: one.id,
      previousState: instanceStateAnswer(one.state),
      currentState: instanceStateAnswer(state),
    }));
    for (const one of instances) one.state = state;
    const held = store.volumes().filter(({ attachment }) => instances.some(({ id }) => id === attachment?.instance));
    if (state === 'terminated') for (const { id } of held) detachVolume(store, id);
    return { instancesSet: set(answers) };
  };
  return { parameters: ['InstanceId'], perform };
}
