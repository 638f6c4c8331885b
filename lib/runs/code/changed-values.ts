/** Finds the copied values that a run has modified, and those that the next run can take over as they are. */

import type { Fields } from "../../core/collections/records.ts";
import {
  type Entry,
  indexesWhere,
  isPlainEntry,
  type PlainEntry,
  type Reference,
} from "../../core/copied-values.ts";

type Entries = readonly (Entry | PlainEntry)[];

const HIDDEN_STATE: readonly string[] = ["function", "WeakMap", "WeakSet"];
/** Number of passes over the entries after which rebuilding all of them is cheaper. */
const MAX_PASSES = 10;

/** Lists everything that an object holds directly. The bytes of a view belong to its buffer. */
function contentsOf(value: unknown): ArrayLike<unknown> {
  if (Object(value) !== value || ArrayBuffer.isView(value)) return [];
  if (Array.isArray(value)) return [...value];
  const contents: unknown[] = value instanceof Date ? [value.getTime()] : [];
  if (value instanceof Map || value instanceof Set)
    value.forEach((item: unknown, key: unknown) => void contents.push(key, item));
  for (const key of Reflect.ownKeys(value as object))
    contents.push(key, Object.getOwnPropertyDescriptor(value, key)?.value);
  return contents;
}

function areSame(a: ArrayLike<unknown>, b: ArrayLike<unknown>): boolean {
  for (let i = 0; i < a.length; i++) if (!Object.is(a[i], b[i])) return false;
  return a.length === b.length;
}

/** Returns a test of whether a value is still as it is now. */
export function watch({ recipe: [kind, owner] }: Entry, value: unknown): () => boolean {
  if (kind === "member" && owner === null) return () => true;
  if (kind === "bytes" || kind === "Buffer") {
    const bytes = Buffer.from(ArrayBuffer.isView(value) ? value.buffer : (value as ArrayBuffer));
    const before = Buffer.from(bytes);
    return () => before.equals(bytes);
  }
  const before = contentsOf(value);
  return () => areSame(contentsOf(value), before);
}

function isReferredTo(item: unknown, reference: Reference, values: readonly unknown[]): boolean {
  if (typeof reference !== "object" || reference === null) return item === reference;
  return item === values[reference[0]] || Object.is(item, values[reference[0]]);
}

function hasItems(list: readonly unknown[], entry: PlainEntry, values: readonly unknown[]): boolean {
  for (let at = 1; at < entry.length; at++) if (!isReferredTo(list[at - 1], entry[at], values)) return false;
  // An empty list may serve as a dictionary.
  return list.length === entry.length - 1 && (list.length > 0 || Object.keys(list).length === 0);
}

function hasFields(
  value: Fields,
  keys: readonly string[],
  entry: PlainEntry,
  values: readonly unknown[],
): boolean {
  let at = 0;
  for (const key in value)
    if (key !== keys[at++] || !isReferredTo(value[key], entry[at], values)) return false;
  return at === keys.length;
}

/** Lists the plain values that no longer match their entries. Comparing with those saves a second copy of a large table. */
export function changedPlainValues(entries: Entries, values: readonly unknown[]): number[] {
  const changed: number[] = [];
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i] as PlainEntry;
    if (!Array.isArray(entry)) continue;
    const isSame =
      entry[0] < 0
        ? hasItems(values[i] as unknown[], entry, values)
        : hasFields(values[i] as Fields, (entries[entry[0]] as Entry).keys as string[], entry, values);
    if (!isSame) changed.push(i);
  }
  return changed;
}

function referencesOf(entry: Entry | PlainEntry): readonly unknown[] {
  if (isPlainEntry(entry)) return entry;
  const { recipe, prototype, items = [], properties = [] } = entry;
  return [
    ...recipe,
    prototype,
    ...items,
    ...properties.flatMap(([key, field, more]) => [key, field, more?.get, more?.set]),
  ];
}

/** Lists the entries to build again: the changed ones, those whose state is hidden, and all that lead to either. */
export function staleEntries(entries: Entries, changed: readonly number[]): number[] {
  const isStale = new Uint8Array(entries.length);
  for (const index of changed) isStale[index] = 1;
  const leadsToStale = (one: unknown): boolean => Array.isArray(one) && isStale[one[0]] === 1;
  const needsRebuild = (entry: Entry | PlainEntry): boolean =>
    (isPlainEntry(entry) ? isStale[entry[0]] === 1 : HIDDEN_STATE.includes(entry.recipe[0])) ||
    referencesOf(entry).some(leadsToStale);
  // Most references point to later entries, so a pass from the end finds nearly all.
  for (let pass = 0; pass < MAX_PASSES; pass++) {
    let found = 0;
    for (let i = entries.length - 1; i >= 0; i--)
      if (isStale[i] === 0 && needsRebuild(entries[i])) {
        isStale[i] = 1;
        found++;
      }
    if (found === 0) return indexesWhere(entries, (i) => isStale[i] === 1);
  }
  return [...entries.keys()];
}
