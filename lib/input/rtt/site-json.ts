/** Reads round-trip times from JSON whose keys are sites, such as `{"Oslo": {"Lima": 183}}`. */
import { type Fields, isFields } from "../../core/collections/records.ts";
import { DataError, show } from "../../core/errors.ts";
import { cellsText, endColumns, unitIn, wordsOf } from "../tables/column-names.ts";
import { chooseList } from "../tables/json-lists.ts";
import { recordsInObject, unreadParts } from "../tables/json-objects.ts";
import { parseJson } from "../tables/json-records.ts";
import { sheetOfCells, unitsBeside } from "../tables/json-sheet.ts";
import type { Sheet } from "../tables/sheet.ts";
import { isJsonLines } from "../text-source.ts";

/** An object whose keys are sites, and the keys that lead to it. */
interface SiteMap {
  readonly keys: readonly string[];
  readonly sites: Fields;
}

const fieldsIn = (value: Fields): [string, Fields][] =>
  Object.entries(value).filter((entry): entry is [string, Fields] => isFields(entry[1]));

function findSites(value: Fields, isSiteMap: (value: Fields) => boolean): SiteMap | undefined {
  if (isSiteMap(value)) return { keys: [], sites: value };
  for (const [key, inner] of fieldsIn(value)) {
    const found = findSites(inner, isSiteMap);
    if (found !== undefined) return { keys: [key, ...found.keys], sites: found.sites };
  }
  return undefined;
}

/** Whether a key of a nested object is also a top-level key, as when a site is both a source and a destination. */
function sharesNames(value: Fields): boolean {
  const inner = fieldsIn(value);
  const ends = new Set(inner.flatMap(([, there]) => Object.keys(there)));
  const hasLists = inner.some(([, there]) => Object.values(there).some(Array.isArray));
  return !hasLists && inner.some(([name]) => ends.has(name));
}

/** Whether an inner object holds a number. This also matches a map that has only one source site. */
const holdsNumbers = (value: Fields): boolean =>
  fieldsIn(value).some(([, there]) => Object.values(there).some((item) => /^\d/.test(String(item))));

/** Whether a document is a table like any other: it has a list, or records that name both ends of a link. */
const isTable = (document: Fields): boolean =>
  chooseList(document) !== undefined || endColumns(Object.keys(recordsInObject(document)[0])).length > 0;

/** Returns a header and one row per pair of sites. */
function pairRows(path: string, { keys, sites }: SiteMap, units: readonly string[]): unknown[][] {
  const pairs = fieldsIn(sites).flatMap(([from, there]) =>
    Object.entries(there).map(([to, item]) => ({ from, to, item })),
  );
  const records = pairs.map(({ item }) => item).filter(isFields);
  if (records.length === 0) {
    const unit = [...keys.slice(-1), ...units].find((text) => unitIn(wordsOf(text)) !== undefined);
    return [["from", "to", `rtt ${unit ?? ""}`], ...pairs.map(({ from, to, item }) => [from, to, item])];
  }
  const odd = pairs.find(({ from, to, item }) => from !== to && item !== null && !isFields(item));
  if (odd !== undefined)
    throw new DataError(
      `${path}: ${show(`${odd.from}.${odd.to}`)} must be a record like the others, got ${show(odd.item)}`,
    );
  const names = [...new Set(records.flatMap(Object.keys))];
  const cellsOf = (item: unknown): unknown[] => names.map((name) => (isFields(item) ? item[name] : null));
  return [["from", "to", ...names], ...pairs.map(({ from, to, item }) => [from, to, ...cellsOf(item)])];
}

/** Returns the table of a map of sites, or of pairs such as `{"Oslo-Lima": 183}`. Returns undefined for any other text. */
export function siteSheet(path: string, text: string): Sheet | undefined {
  if (!/^\s*\{/.test(text) || isJsonLines(text)) return undefined;
  const document = parseJson(path, text) as Fields;
  const shared = findSites(document, sharesNames);
  if (shared === undefined && isTable(document)) return undefined;
  const units = unitsBeside(document);
  const comments = units.map((unit) => `in ${unit}`);
  const map = shared ?? findSites(document, holdsNumbers);
  const pairs = Object.entries(document).filter(([, item]) => typeof item === "number");
  if (map === undefined && pairs.length < 2) return undefined;
  const sheet = sheetOfCells(path, map === undefined ? pairs : pairRows(path, map, units));
  const read =
    map === undefined
      ? pairs.map(([key]) => [key])
      : fieldsIn(map.sites).map(([site]) => [...map.keys, site]);
  const unread = unreadParts(document, read).map(({ name }) => name);
  const notes = unread.length === 0 ? [] : [`left out ${cellsText(unread)}`];
  return { ...sheet, comments, notes: [...sheet.notes, ...notes] };
}
