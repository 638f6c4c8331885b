/**
 * JSON whose numbers keep their text: Python writes `1.0` and `7e-05`, JavaScript `1` and `0.00007`. A saved notebook must
 * differ only where it was changed, so an object or list remembers the texts of such numbers. Copies made with `...`
 * remember them too.
 */

/** By key, the texts of the numbers that JavaScript would write differently. */
const TEXTS = Symbol("texts of numbers");

interface Remembering {
  [TEXTS]?: Map<string, string>;
  [key: string]: unknown;
}

/** Begins a text that takes the place of a number while JSON is parsed or written. */
const MARK = "\0number ";
const TOKEN = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;
const MARKED = /"\\u0000number ([-+.\deE]+)"/g;

/** Parses JSON like `JSON.parse`, and remembers the texts of its numbers. */
export function parseJson(text: string): unknown {
  const value = JSON.parse(text) as unknown;
  // A file that holds the mark itself is read plainly.
  if (text.includes("\\u0000number ")) return value;
  let isUnusual = false;
  const marked = text.replace(TOKEN, (token) => {
    if (token.startsWith('"') || String(Number(token)) === token) return token;
    isUnusual = true;
    return JSON.stringify(`${MARK}${token}`);
  });
  return isUnusual ? restored({ "": JSON.parse(marked) as unknown }, "") : value;
}

/** Puts the numbers back into what was parsed. */
function restored(parent: Remembering, key: string): unknown {
  const value = parent[key];
  if (typeof value === "string" && value.startsWith(MARK)) {
    const text = value.slice(MARK.length);
    parent[TEXTS] = (parent[TEXTS] ?? new Map<string, string>()).set(key, text);
    return Number(text);
  }
  if (value !== null && typeof value === "object")
    for (const inner of Object.keys(value))
      Object.defineProperty(value, inner, {
        value: restored(value as Remembering, inner),
        enumerable: true,
        configurable: true,
        writable: true,
      });
  return value;
}

/** JSON with sorted keys, indented by one space, with numbers as they were read unless they have changed. */
export function sortedJson(value: unknown): string {
  return JSON.stringify(sorted(value), null, 1).replace(MARKED, "$1");
}

function sorted(value: unknown): unknown {
  if (value === null || typeof value !== "object") return value;
  const texts = (value as Remembering)[TEXTS];
  const inner = (key: string, one: unknown): unknown => {
    const text = texts?.get(key);
    return text !== undefined && Object.is(Number(text), one) ? `${MARK}${text}` : sorted(one);
  };
  if (Array.isArray(value)) return value.map((one, i) => inner(String(i), one));
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return Object.fromEntries(entries.map(([key, one]) => [key, inner(key, one)]));
}
