/** Stores a JSON value as its difference from a similar one. */
import { type Fields, isFields, mapValues } from "./collections/records.ts";

/** A list with the new value, or the changes of the fields that differ. */
export type Changes = readonly [unknown] | { readonly [field: string]: Changes };

export function changesFrom(before: unknown, after: unknown): Changes {
  if (!isFields(before) || !isFields(after) || Object.keys(before).join() !== Object.keys(after).join())
    return [after];
  const changed = Object.keys(after).filter(
    (key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]),
  );
  return Object.fromEntries(changed.map((key) => [key, changesFrom(before[key], after[key])]));
}

export function withChanges(before: unknown, changes: Changes): unknown {
  if (Array.isArray(changes)) return changes[0];
  const fields: Fields = Object(before);
  return {
    ...fields,
    ...mapValues(changes as Record<string, Changes>, (inner, key) => withChanges(fields[key], inner)),
  };
}
