/** Finds the list that holds the table in a JSON document, which may have other lists. */
import { type Fields, isFields } from "../../core/collections/records.ts";

/**
 * A JSON array that holds a table. Its items are either whole rows or the values of a single column, which is
 * called `name`.
 */
export interface List {
  readonly name: string;
  readonly items: readonly unknown[];
  /** The keys that lead to it. For a table that is made of several arrays, the last entry lists their keys. */
  readonly path: readonly string[];
}

/** A table that is made of several arrays of one object, with their keys. */
interface Combined {
  readonly keys: readonly string[];
  readonly items: readonly unknown[];
}

const isObject = (value: unknown): boolean => typeof value === "object" && value !== null;
const isTexts = (list: readonly unknown[]): boolean => list.every((item) => typeof item === "string");
const isNames = (list: readonly unknown[]): boolean =>
  isTexts(list) && !list.some((item) => /^\d/.test(String(item)));

function combinedIn(value: Fields): Combined | undefined {
  const arrays = Object.entries(value).filter((entry): entry is [string, unknown[]] =>
    Array.isArray(entry[1]),
  );
  const lists = arrays.filter(([, list]) => list.length > 0);
  const header = lists.find(([, list]) => isTexts(list));
  const body = lists.find(([, list]) => list.every(Array.isArray));
  if (header !== undefined && body !== undefined) {
    const texts = header[1];
    const matrix = body[1] as unknown[][];
    const isSquare = matrix.length === texts.length && matrix.every((row) => row.length === texts.length);
    return {
      keys: [header[0], body[0]],
      items: isSquare ? [["", ...texts], ...matrix.map((row, i) => [texts[i], ...row])] : [texts, ...matrix],
    };
  }
  // One list per source site: {"Oslo": [{"to": "Lima", "ms": 183}]}
  if (arrays.length > 1 && arrays.every(([, list]) => list.length > 0 && list.every(isFields)))
    return {
      keys: arrays.map(([key]) => key),
      items: arrays.flatMap(([from, list]) => list.map((record) => ({ from, ...(record as Fields) }))),
    };
  const columns = lists.filter(([, list]) => !list.some(isObject));
  if (columns.length < 2) return undefined;
  const keys = columns.map(([key]) => key);
  const longest = Math.max(...columns.map(([, list]) => list.length));
  return {
    keys,
    items: [keys, ...Array.from({ length: longest }, (_, i) => columns.map(([, list]) => list[i]))],
  };
}

/** Lists the table-like structures in a value, in the order of the document. */
function listsIn(value: unknown, path: readonly string[]): List[] {
  const name = path.at(-1) ?? "value";
  if (Array.isArray(value)) {
    const wrapped = value.length === 1 ? listsIn(value[0], path) : [];
    return wrapped.length > 0 || value.length === 0 ? wrapped : [{ name, items: value, path }];
  }
  if (!isFields(value)) return [];
  const combined = combinedIn(value);
  const used = new Set(combined?.keys);
  const others = Object.entries(value).flatMap(([key, item]) =>
    used.has(key) ? [] : listsIn(item, [...path, key]),
  );
  if (combined === undefined) return others;
  return [{ name, items: combined.items, path: [...path, combined.keys.join("+")] }, ...others];
}

/** Whether a later list has rows, and is nested less deeply than an earlier one or follows a mere list of names. */
const isBetter = (later: List, earlier: List): boolean =>
  later.items.every(isObject) && (later.path.length < earlier.path.length || isNames(earlier.items));

/** Returns the list to read and the document's other lists, or undefined if it has none. */
export function chooseList(value: unknown): { list: List; others: List[] } | undefined {
  const lists = listsIn(value, []);
  if (lists.length === 0) return undefined;
  const list = lists.reduce((best, one) => (isBetter(one, best) ? one : best));
  return { list, others: lists.filter((one) => one !== list) };
}
