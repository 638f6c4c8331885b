/**
 * JSON parsing and serialization that preserve the formatting of numbers.
 *
 * Python writes `1.0` and `7e-05` where JavaScript writes `1` and `0.00007`. To keep notebook diffs minimal,
 * each parsed object or array stores the original text of such numbers under a symbol key, which object
 * spread also copies.
 */

/** Key of a map from property name to original text, for numbers that JavaScript would format differently. */
const NUMBER_TEXTS = Symbol("texts of numbers");

interface WithNumberTexts {
  [NUMBER_TEXTS]?: Map<string, string>;
  [key: string]: unknown;
}

/**
 * Prefix of the placeholder string that temporarily replaces a number whose original text must be preserved.
 */
const PLACEHOLDER_PREFIX = "\0number ";
/** Matches a string or a number. An alternative for each character would overflow the stack on a long string. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const PLACEHOLDER = /"\\u0000number ([-+.\deE]+)"/g;

/** Like `JSON.parse`, but records the original text of numbers for `sortedJson`. */
export function parseJson(text: string): unknown {
  const value = JSON.parse(text) as unknown;
  // If the input already contains the placeholder prefix, skip the preservation to avoid corrupting it.
  if (text.includes("\\u0000number ")) return value;
  let isUnusual = false;
  const marked = text.replace(TOKEN, (token) => {
    if (token.startsWith('"') || String(Number(token)) === token) return token;
    isUnusual = true;
    return JSON.stringify(`${PLACEHOLDER_PREFIX}${token}`);
  });
  return isUnusual ? restoreNumbers({ "": JSON.parse(marked) as unknown }, "") : value;
}

/** Recursively converts placeholders back to numbers and records their original text. */
function restoreNumbers(parent: WithNumberTexts, key: string): unknown {
  const value = parent[key];
  if (typeof value === "string" && value.startsWith(PLACEHOLDER_PREFIX)) {
    const text = value.slice(PLACEHOLDER_PREFIX.length);
    parent[NUMBER_TEXTS] = (parent[NUMBER_TEXTS] ?? new Map<string, string>()).set(key, text);
    return Number(text);
  }
  if (value !== null && typeof value === "object")
    for (const inner of Object.keys(value))
      Object.defineProperty(value, inner, {
        value: restoreNumbers(value as WithNumberTexts, inner),
        enumerable: true,
        configurable: true,
        writable: true,
      });
  return value;
}

/** Serializes JSON with sorted keys and one-space indentation. Unchanged numbers keep their original text. */
export function sortedJson(value: unknown): string {
  return JSON.stringify(sorted(value), null, 1).replace(PLACEHOLDER, "$1");
}

function sorted(value: unknown): unknown {
  if (value === null || typeof value !== "object") return value;
  const texts = (value as WithNumberTexts)[NUMBER_TEXTS];
  const inner = (key: string, one: unknown): unknown => {
    const text = texts?.get(key);
    return text !== undefined && Object.is(Number(text), one) ? `${PLACEHOLDER_PREFIX}${text}` : sorted(one);
  };
  if (Array.isArray(value)) return value.map((one, i) => inner(String(i), one));
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return Object.fromEntries(entries.map(([key, one]) => [key, inner(key, one)]));
}
