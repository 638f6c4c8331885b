/** Finds the records in a JSON object that has no list, such as results by system and node count. */
import { type Fields, isFields } from "../../core/collections/records.ts";

/** A value and the keys that lead to it. */
interface Keyed {
  readonly keys: readonly string[];
  readonly fields: Fields;
}

const isFilled = ({ fields }: Keyed): boolean => Object.keys(fields).length > 0;
const isInteger = (key: string): boolean => /^\d+$/.test(key);

/** Returns the objects one level down, or undefined if that level has anything else. */
function levelBelow(level: readonly Keyed[]): Keyed[] | undefined {
  const entries = level.flatMap(({ keys, fields }) =>
    Object.entries(fields).map(([key, item]) => ({ keys: [...keys, key], fields: item ?? {} })),
  );
  const areObjects = entries.every((entry): entry is Keyed & typeof entry => isFields(entry.fields));
  return areObjects && entries.some(isFilled) ? entries : undefined;
}

/** Whether every object shares a field with the first. An empty one is a record without values. */
function areAlike(level: readonly Keyed[]): boolean {
  const filled = level.filter(isFilled);
  return filled.every(({ fields }) =>
    Object.keys(fields).some((name) => Object.hasOwn(filled[0].fields, name)),
  );
}

/** Returns the deepest level whose objects are alike. That may be the document itself. */
function recordLevel(document: Fields): readonly Keyed[] {
  let found: readonly Keyed[] = [{ keys: [], fields: document }];
  for (let level = levelBelow(found); level !== undefined; level = levelBelow(level))
    if (areAlike(level)) found = level;
  return found;
}

/** Puts a record's keys before its fields, under names that no field has. */
function withKeys({ keys, fields }: Keyed, taken: ReadonlySet<string>): Fields {
  const numbered = Array.from({ length: keys.length + taken.size }, (_, i) =>
    i === 0 ? "key" : `key ${i + 1}`,
  );
  const names = numbered.filter((name) => !taken.has(name));
  return { ...Object.fromEntries(keys.map((key, i) => [names[i], key])), ...fields };
}

/** Whether the objects are named columns with numbered rows, as pandas writes them. */
const areColumns = (level: readonly Keyed[]): boolean =>
  level.every(
    ({ keys, fields }) => keys.length === 1 && !isInteger(keys[0]) && Object.keys(fields).every(isInteger),
  );

/** Turns columns into records. Row numbers that only count from 0 are no data. */
function transposed(columns: readonly Keyed[]): Keyed[] {
  const numbers = [...new Set(columns.flatMap(({ fields }) => Object.keys(fields)))];
  const isCount = numbers.every((number, i) => number === String(i));
  return numbers.map((number) => ({
    keys: isCount ? [] : [number],
    fields: Object.fromEntries(columns.map(({ keys, fields }) => [keys[0], fields[number]])),
  }));
}

/** Returns an object's records, with the keys that lead to each in the fields `key`, `key 2`, and so on. */
export function recordsInObject(document: Fields): Fields[] {
  const level = recordLevel(document);
  const records = areColumns(level) ? transposed(level) : level;
  const names = records.flatMap(({ fields }) => Object.keys(fields));
  const taken = new Set(names.filter((name) => name.startsWith("key")));
  return records.map((record) => withKeys(record, taken));
}

/** Matches the name of a field that states the unit of the data beside it. */
export const UNIT_FIELD = /^units?$/i;

const hasContent = (value: unknown): boolean =>
  value !== null && (typeof value !== "object" || Object.keys(value).length > 0);

/** A part of a document, and its keys joined by periods. */
export interface Part {
  readonly name: string;
  readonly value: unknown;
}

/** Returns the largest parts of a document that lie outside the paths that are read. */
export function unreadParts(document: unknown, read: readonly (readonly string[])[]): Part[] {
  if (read.some((path) => path.length === 0)) return [];
  // A path passes through a list of one record without a key.
  if (Array.isArray(document)) return unreadParts(document[0], read);
  return Object.entries(document as Fields).flatMap(([key, value]) => {
    const below = read.filter(([first]) => first === key).map((path) => path.slice(1));
    if (below.length > 0)
      return unreadParts(value, below).map((part) => ({ ...part, name: `${key}.${part.name}` }));
    return hasContent(value) && !UNIT_FIELD.test(key) ? [{ name: key, value }] : [];
  });
}
