/**
 * Maps between the name that users type for a setting and the key under which the setting is stored.
 *
 * The name and the key differ for a few renamed settings. The original keys of those settings remain in
 * handlers, system descriptions, and JSON. The keys are also still accepted as input, so that released
 * programs and stored results keep working.
 */
import { UsageError } from "../errors.ts";

type Table = Readonly<Record<string, object>>;

/** Gives a setting or metric a documented name that differs from its key. */
export const knownAs = <const Declaration extends object>(
  name: string,
  declaration: Declaration,
): Declaration => ({
  ...declaration,
  preferredName: name,
});

/** Returns the documented name of the setting with this key. Other strings are returned unchanged. */
export const preferredName = (table: Table, key: string): string =>
  (table[key] as { readonly preferredName?: string } | undefined)?.preferredName ?? key;

/** Lists the documented names of a table's settings. */
export const preferredNames = (table: Table): string[] =>
  Object.keys(table).map((key) => preferredName(table, key));

/** Returns the key of the setting with this name. Other strings are returned unchanged. */
export const storedKey = (table: Table, name: string): string =>
  Object.keys(table).find((key) => preferredName(table, key) === name) ?? name;

/**
 * Replaces each setting's documented name with the key under which the setting is stored.
 *
 * @throws UsageError if a setting is given under both its name and its key
 */
export function withStoredKeys<Value>(
  where: string,
  table: Table,
  given: Readonly<Record<string, Value>>,
): Readonly<Record<string, Value>> {
  let stored = given;
  for (const key of Object.keys(table)) {
    const name = preferredName(table, key);
    if (name === key || !Object.hasOwn(given, name)) continue;
    const { [name]: value, ...others } = stored;
    if (value !== undefined && given[key] !== undefined)
      throw new UsageError(`${where}: ${name} must be given once, got it also as ${key}`);
    stored = value === undefined ? others : { ...others, [key]: value };
  }
  return stored;
}
