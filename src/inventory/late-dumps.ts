import { isMadeAfter } from './lately.ts';
import type { PvFacts } from './persistent-volume.ts';

/**
 * Why a dumped PersistentVolume may lack the old data of its claim, as a sentence without its full stop. For disks that no cloud shows:
 * only the dump tells their age. Undefined where its times raise no doubt.
 */
export function lateDumpDoubt(dump: PvFacts, impactAt: string | undefined): string | undefined {
  const { name, createdAt = '', phase, phaseSince, boundByController } = dump;
  if (isMadeAfter(createdAt, impactAt))
    return `its dump says that ${name} was made at ${createdAt}, after the incident start. It may be new and empty`;
  return phase === 'Bound' && boundByController !== undefined && isMadeAfter(phaseSince, impactAt)
    ? `its dump says that ${name} was free, and got this claim after the incident start. It may have other data`
    : undefined;
}
