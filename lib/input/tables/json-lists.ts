/** Finds the list that holds the table in a JSON document, which may have other lists. */
import { type Fields, isFields } from "../../core/collections/records.ts";
import { show } from "../../core/errors.ts";
import { cellsText } from "./column-names.ts";
import { UNIT_FIELD, unreadParts } from "./json-objects.ts";

/**
 * A JSON array that holds a table. Its items are either whole rows or the values of a single column, which is
 * called `name`.
 */
export interface List {
  readonly name: string;
  readonly items: readonly unknown[];
  /** The keys that lead to it. For a table that is made of several arrays, the last entry lists their keys. */
  readonly path: readonly string[];
  /** How deeply it is nested. A list of one record adds no level for the lists in that record. */
  readonly depth: number;
  /** The paths of the arrays that it is made of. */
  readonly parts: readonly (readonly string[])[];
  /** If it joins several lists of records, the column that has their keys. */
  readonly joinedBy?: string;
}

/** A table that is made of several arrays of one object, with their keys. */
interface Combined extends Pick<List, "items" | "joinedBy"> {
  readonly keys: readonly string[];
}

/** Matches the key of a header that names only columns, unlike the labels of a matrix. */
const COLUMNS = /^(?:columns?|cols|headers?|fields)$/i;

const isObject = (value: unknown): boolean => typeof value === "object" && value !== null;
const isTexts = (list: readonly unknown[]): boolean => list.every((item) => typeof item === "string");
const isNames = (list: readonly unknown[]): boolean =>
  isTexts(list) && !list.some((item) => /^\d/.test(String(item)));

/** Whether two lists have records, and the first records have a field in common. */
function isAlike(list: readonly unknown[], other: readonly unknown[]): boolean {
  const [first] = list;
  const [second] = other;
  const overlaps = isFields(first) && isFields(second) && Object.keys(first).some((key) => key in second);
  return overlaps && list.every(isFields);
}

function joined(lists: readonly (readonly [key: string, records: readonly Fields[]])[]): Combined {
  const isFree = (name: string): boolean =>
    lists.every(([key, records]) => records.every((record) => (record[name] ?? key) === key));
  let joinedBy = isFree("from") ? "from" : "list";
  for (let number = 2; !isFree(joinedBy); number++) joinedBy = `list ${number}`;
  return {
    keys: lists.map(([key]) => key),
    items: lists.flatMap(([key, records]) => records.map((record) => ({ [joinedBy]: key, ...record }))),
    joinedBy,
  };
}

function combinedIn(value: Fields): Combined | undefined {
  const arrays = Object.entries(value).filter((entry): entry is [string, unknown[]] =>
    Array.isArray(entry[1]),
  );
  const lists = arrays.filter(([, list]) => list.length > 0);
  const texts = lists.filter(([, list]) => isTexts(list));
  const header = texts.find(([key]) => COLUMNS.test(key)) ?? texts.at(0);
  const body = lists.find(([, list]) => list.every(Array.isArray));
  if (header !== undefined && body !== undefined) {
    const [key, names] = header;
    const matrix = body[1] as unknown[][];
    const isSquare = matrix.length === names.length && matrix.every((row) => row.length === names.length);
    return {
      keys: [key, body[0]],
      items:
        isSquare && !COLUMNS.test(key)
          ? [["", ...names], ...matrix.map((row, i) => [names[i], ...row])]
          : [names, ...matrix],
    };
  }
  // One list per source site or system: {"Oslo": [{"to": "Lima", "ms": 183}]}
  if (arrays.length > 1 && arrays.every(([, list]) => isAlike(list, arrays[0][1])))
    return joined(arrays as [string, Fields[]][]);
  const columns = lists.filter(([, list]) => !list.some(isObject));
  if (columns.length < 2) return undefined;
  const keys = columns.map(([key]) => key);
  const longest = Math.max(...columns.map(([, list]) => list.length));
  return {
    keys,
    items: [keys, ...Array.from({ length: longest }, (_, i) => columns.map(([, list]) => list[i]))],
  };
}

/**
 * Joins the lists of records that the objects in `parent` keep under the same keys, as in `{"raft": {"rows": […]},
 * "epaxos": {"rows": […]}}`. Objects that state their own units stay apart.
 *
 * @param path the keys that lead to `parent`
 */
function joinedSiblings(parent: Fields, path: readonly string[], lists: readonly List[]): List[] {
  const keyOf = (list: List): string => list.path[path.length];
  const below = (list: List): readonly string[] => list.path.slice(path.length + 1);
  const hasUnit = (list: List): boolean =>
    Object.keys(parent[keyOf(list)] ?? {}).some((name) => UNIT_FIELD.test(name));
  const groups = Map.groupBy(lists, (list) => JSON.stringify(below(list)));
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    const fit = group.every((list) => isAlike(list.items, first.items) && !hasUnit(list));
    if (group.length < 2 || below(first).length === 0 || !fit) return group;
    const { keys, ...table } = joined(group.map((list) => [keyOf(list), list.items as Fields[]]));
    const parts = group.flatMap((list) => list.parts);
    return { ...first, ...table, path: [...path, keys.join("+"), ...below(first)], parts };
  });
}

/** Lists the table-like structures in a value, in the order of the document. */
function listsIn(value: unknown, path: readonly string[], depth: number): List[] {
  const name = path.at(-1) ?? "value";
  if (Array.isArray(value)) {
    const wrapped = value.length === 1 ? listsIn(value[0], path, depth - 1) : [];
    return wrapped.length > 0 || value.length === 0
      ? wrapped
      : [{ name, items: value, path, depth, parts: [path] }];
  }
  if (!isFields(value)) return [];
  const combined = combinedIn(value);
  const used = new Set(combined?.keys);
  const inner = Object.entries(value).flatMap(([key, item]) =>
    used.has(key) ? [] : listsIn(item, [...path, key], depth + 1),
  );
  const others = joinedSiblings(value, path, inner);
  if (combined === undefined) return others;
  const { keys, ...table } = combined;
  const parts = keys.map((key) => [...path, key]);
  return [{ name, ...table, path: [...path, keys.join("+")], depth: depth + 1, parts }, ...others];
}

const cellsIn = ({ items }: List): number =>
  items.reduce<number>((sum, item) => sum + (isObject(item) ? Object.keys(item as object).length : 1), 0);

const parentOf = ({ path }: List): string => JSON.stringify(path.slice(0, -1));

/** Whether a later list is more likely to be the table than an earlier one, which wins if in doubt. */
function isBetter(later: List, earlier: List): boolean {
  const isShallower = later.depth < earlier.depth;
  if (later.items.every(isObject) && (isShallower || isNames(earlier.items))) return true;
  return (isShallower || parentOf(later) === parentOf(earlier)) && cellsIn(later) > cellsIn(earlier);
}

/** Whether a list only labels the numbers beside it, as in `{"tags": ["a"], "throughput": 900}`. */
const labelsNumbers = (document: unknown, { items, parts }: List): boolean =>
  isNames(items) &&
  !/\d/.test(String(items[0])) &&
  unreadParts(document, parts).some(({ value }) => typeof value === "number");

/** Returns the list to read, or undefined if the document has none that holds data. */
export function chooseList(value: unknown): List | undefined {
  const lists = listsIn(value, [], 0).filter((list) => !labelsNumbers(value, list));
  return lists.length === 0 ? undefined : lists.reduce((best, one) => (isBetter(one, best) ? one : best));
}

/** Says what was joined and what was left out, or returns undefined if the list is all that the document has. */
export function choiceText(document: unknown, { path, parts, joinedBy }: List): string | undefined {
  const unread = unreadParts(document, parts).map(({ name }) => name);
  if (unread.length === 0 && joinedBy === undefined) return undefined;
  const name = show(path.join("."));
  const read = joinedBy
    ? `joined the lists ${name}, whose names are in the column ${show(joinedBy)}`
    : `read the list ${name}`;
  return unread.length === 0 ? read : `${read}, and left out ${cellsText(unread)}`;
}
