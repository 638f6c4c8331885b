/** Parses call syntax such as `lognormal(p50=1 ms, p99=6 ms)`. Values may be nested calls. */
import { show, UsageError } from "../errors.ts";

export interface Call {
  readonly name: string;
  readonly given: Readonly<Record<string, string>>;
}

const CALL = /^\s*([A-Za-z]\w*)\s*\(([\s\S]*)\)\s*$/;
const NAMED = /^\s*([A-Za-z]\w*)\s*=([\s\S]*)$/;

/** Splits at commas outside parentheses. Returns undefined if the parentheses are unbalanced. */
export function splitTop(text: string): string[] | undefined {
  const parts: string[] = [];
  let depth = 0;
  let from = 0;
  for (let i = 0; i < text.length; i++) {
    if (text[i] === "(") depth++;
    if (text[i] === ")") depth--;
    if (depth < 0) return undefined;
    if (text[i] === "," && depth === 0) {
      parts.push(text.slice(from, i));
      from = i + 1;
    }
  }
  parts.push(text.slice(from));
  return depth === 0 ? parts : undefined;
}

/** Returns true if the text starts with a letter, like a distribution name and unlike a number. */
export function looksLikeCall(text: string): boolean {
  return /^\s*[A-Za-z]/.test(text);
}

/**
 * Splits a call into its name and its named arguments.
 *
 * @param example valid call to show in the error message
 * @throws UsageError if the text is not of the form `name(key=value, …)` or a key is repeated
 */
export function parseCall(where: string, text: string, example: string): Call {
  const fail = (): never => {
    throw new UsageError(`${where} must be written as ${example}, got ${show(text)}`);
  };
  const match = CALL.exec(text);
  if (match === null) return fail();
  const given: Record<string, string> = {};
  const inside = match[2];
  const parts = splitTop(inside) ?? fail();
  for (const part of inside.trim() === "" ? [] : parts) {
    const named = NAMED.exec(part);
    if (named === null) return fail();
    const key = named[1];
    if (Object.hasOwn(given, key)) throw new UsageError(`${where}: ${key} is given twice in ${show(text)}`);
    given[key] = named[2].trim();
  }
  return { name: match[1], given };
}
