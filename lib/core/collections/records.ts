/** Helpers for plain objects. */

/** An object whose fields have not been checked yet. */
export type Fields = Readonly<Record<string, unknown>>;

/** Whether a value is an object other than an array. */
export const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

export const mapValues = <From, To>(
  values: Readonly<Record<string, From>>,
  map: (value: From, name: string) => To,
): Record<string, To> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, map(value, name)]));

/** Lists the distinct keys of one field of some rows. It builds no list of all keys, which is long in a large sweep. */
export function keysIn<Field extends string>(
  rows: readonly Readonly<Record<Field, object>>[],
  field: Field,
): string[] {
  const keys = new Set<string>();
  for (const row of rows) for (const key of Object.keys(row[field])) keys.add(key);
  return [...keys];
}
