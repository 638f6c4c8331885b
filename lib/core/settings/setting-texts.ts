/** Parses `--set key=value` arguments. The values stay strings. */
import { show, UsageError } from "../errors.ts";
import { LABEL } from "../label-text.ts";

/** Matches a key with a label, whose own `=` does not end the key. */
const LABELED_KEY = new RegExp(String.raw`^\s*[\w.]+${LABEL}(?=[\w.]*\s*=)`);

/**
 * Settings by name. Every setting is an own property of the object, so a setting named `__proto__` is
 * rejected like any other unknown name.
 */
export type Settings = Readonly<Record<string, string>>;

/**
 * Splits each `key=value` string at its first `=`. A key may have a label, as in `sentDataRate(node=0)=2Mbit/s`.
 *
 * @param option the flag to name in errors, such as `--set`
 * @throws UsageError for a missing `=`, an empty key, or a duplicate key
 */
export function readSettings(where: string, option: string, texts: readonly string[]): Settings {
  const settings = new Map<string, string>();
  for (const text of texts) {
    const equals = text.indexOf("=", LABELED_KEY.exec(text)?.[0].length);
    if (equals < 1) throw new UsageError(`${where}: ${option} must be key=value, got ${show(text)}`);
    const key = text.slice(0, equals).trim();
    if (settings.has(key)) throw new UsageError(`${where}: ${key} must be set once, got it twice`);
    settings.set(key, trimmed(text.slice(equals + 1)));
  }
  return Object.fromEntries(settings);
}

/** Trims a value. The contents of a file stay whole, because YAML depends on the indentation of the first line. */
export const trimmed = (text: string): string => (text.trim().includes("\n") ? text : text.trim());

export const only = (settings: Settings, names: readonly string[]): Settings =>
  Object.fromEntries(Object.entries(settings).filter(([name]) => names.includes(name)));

export function without(settings: Settings, names: readonly string[]): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !names.includes(name)));
}
