import { expect, it } from 'vitest';
import { unselectedText } from '../../../src/actions/velero/unselected.ts';
import { make } from '../../consequences/objects.ts';

const claim = (labels: Record<string, string>) => make('v1 PersistentVolumeClaim shop/data-zookeeper-0', { labels });

it('warns where an expected claim shows that the selector would not take it', () => {
  const selector = { app: 'zookeeper' };
  expect(unselectedText(selector, [claim({ 'app.kubernetes.io/name': 'zookeeper' })])).toContain('app=zookeeper');
  expect(unselectedText(selector, [claim(selector), undefined])).toBeUndefined();
  expect(unselectedText(undefined, [claim({})])).toBeUndefined();
});
