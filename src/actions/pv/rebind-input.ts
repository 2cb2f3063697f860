import { z } from 'zod';
import { SAYS_WHICH, saysWhich, wantedInput } from './wanted-claims.ts';

export const rebindInput = z
  .strictObject({
    ...wantedInput.shape,
    choose: wantedInput.shape.choose.describe(
      'Where two volumes answer to one claim: the claim and the one that is right (EC2 id or PV name). Where nobody can tell which member of a database was its primary: the database and that member',
    ),
    except: z
      .array(z.string().min(1))
      .optional()
      .describe('StatefulSets of the manifests whose claims another step brings back: [zookeeper]'),
    from: z
      .record(z.string(), z.string().regex(/^(?:[^/]+\/)?[^/]+$/))
      .optional()
      .describe(
        'Claims that had another name or namespace: each gets the volume of that claim, once it is deleted: {files: old-shop/uploads}. Add `ebs/note-claim` after it, or the tags of the disk still name the old claim',
      ),
    newClaims: z
      .enum(['ask', 'replace'])
      .default('ask')
      .describe(
        'Claims that were made again too early, on new volumes. replace: stop their StatefulSets, delete the claim, keep its new volume, bind the old one, start again; needs a budget for PersistentVolumeClaim, a gate and --incident-start',
      ),
    members: z
      .enum(['start', 'leave-stopped'])
      .default('start')
      .describe(
        'What becomes of the StatefulSets that it stopped. leave-stopped: they wait with no members, what they had noted on them, for kube/start',
      ),
  })
  .refine(saysWhich, SAYS_WHICH);

export type RebindInput = z.infer<typeof rebindInput>;
