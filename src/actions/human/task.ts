import { z } from 'zod';
import { defineAction } from '../../model/action.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { askPerson } from '../../changes/index.ts';

const input = z.strictObject({
  instruction: z.string().min(1).describe('What the person is to do, so that a tired one can follow it'),
  evidence: z
    .array(z.string().min(1))
    .default([])
    .describe('What they are to look at or note down before they say it is done'),
  help: z.string().min(1).optional().describe('How to do it, a hint on each line: shown when they type ?'),
  ifNo: z
    .string()
    .min(1)
    .optional()
    .describe('What to do next if something is wrong: shown when the answer no pauses the run'),
});

/** Done when a person has said so: the journal has the answer, and nothing else shows it. */
export const humanTask = defineAction<ReadWorld, z.infer<typeof input>, null>({
  name: 'human/task',
  summary: 'Something that only a person can do, asked for and confirmed',
  kind: 'once',
  input,
  touches: () => [{ endpoint: 'person', verbs: [], kinds: ['Task'], worst: 'safe', atMost: 1 }],
  observe: () => Promise.resolve(null),
  plan: ({ instruction, evidence, help, ifNo }, _seen, { address }) => ({
    effect: 'changes',
    items: [
      {
        key: 'task',
        changes: [
          askPerson({
            name: address,
            instruction: withEvidence(instruction, evidence),
            ...(ifNo !== undefined && { ifNo }),
            ...(help !== undefined && { because: help }),
          }),
        ],
        ready: 1,
        because: instruction,
      },
    ],
  }),
});

function withEvidence(instruction: string, evidence: readonly string[]): string {
  return [instruction, ...evidence.map((one) => `For the report: ${one.charAt(0).toLowerCase()}${one.slice(1)}`)].join(
    '\n',
  );
}
