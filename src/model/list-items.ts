import { isJsonObject } from './json.ts';

/**
 * The items of a `List`, or of a typed list such as `PersistentVolumeList`. The API leaves `apiVersion` and `kind` out of the items of a typed list, so they get
 * those of the list. Undefined for anything else.
 */
export function listItemsOf(value: unknown): unknown[] | undefined {
  if (!isJsonObject(value)) return undefined;
  const { apiVersion, kind, metadata } = value;
  const items: unknown = value['items'];
  if (typeof kind !== 'string' || !kind.endsWith('List') || !Array.isArray(items)) return undefined;
  const itemKind = kind.slice(0, -'List'.length);
  if (itemKind === '') return items;
  // an object of a custom kind `…List` has a name; a list has none
  if (isJsonObject(metadata) && metadata['name']) return undefined;
  return items.map((item: unknown) =>
    isJsonObject(item) && item['kind'] === undefined && item['apiVersion'] === undefined
      ? { apiVersion, kind: itemKind, ...item }
      : item,
  );
}
