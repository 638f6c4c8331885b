/** Reads lists of machine prices. */
import { DataError, show } from "../core/errors.ts";
import { HOURS_A_MONTH } from "../core/spec/prices.ts";
import { cellsText, wordsOf } from "./tables/column-names.ts";
import { sheetIn } from "./tables/json-sheet.ts";
import { columnNumerals, namedTable, nameKey, openTable } from "./tables/named-table.ts";
import type { Sheet, SheetRow } from "./tables/sheet.ts";

/** A row of a price list. */
export interface PriceRow extends SheetRow {
  /** Name in the form `aws/c7g.large@eu-central-1`. The cloud and the region are optional. */
  readonly name: string;
  /** The cell of the price, as written. */
  readonly price: string;
  /** Parses the row on demand, so that a missing price matters only for its own machine. */
  readonly machine: () => {
    readonly name: string;
    readonly vcpu: number;
    readonly memoryGiB: number;
    readonly perHour: number;
    readonly date: string;
  };
}

/** Names of the column that identifies a machine, most specific first. */
const MACHINE_NAMES = [
  "machine",
  "machinetype",
  "machinename",
  "apiname",
  "instancetype",
  "instance",
  "instancename",
  "vmsize",
  "armskuname",
  "sku",
  "name",
  "type",
  "size",
  "key",
];

const PERIODS: readonly (readonly [words: RegExp, hours: number])[] = [
  [/^(?:h|hr|hrs|hour|hours|hourly)$/, 1],
  [/^(?:mo|month|monthly)$/, HOURS_A_MONTH],
  [/^(?:yr|year|yearly|annual|annually)$/, 12 * HOURS_A_MONTH],
  [/^(?:day|daily)$/, 24],
  [/^(?:min|minute)$/, 1 / 60],
  [/^(?:s|sec|second)$/, 1 / 3600],
];

/** Returns the hours in the billing period that a text names, as in `USD/month`. */
function hoursIn(text: string): number | undefined {
  // In `1 yr reserved`, the year is the term of the contract.
  const words = wordsOf(text.replace(/\b[13][ -]?(?:yr|year)s?\b(?= *\p{L})/giu, ""));
  return PERIODS.find(([names]) => words.some((word) => names.test(word)))?.[1];
}

const OTHER_CURRENCY = /[€£¥₹]|(?<!\p{L})(?:eur|euros?|gbp|jpy|cny|inr|chf|cad|aud|cents?)(?!\p{L})/iu;

const isPriceName = (name: string): boolean =>
  name.includes("$") ||
  OTHER_CURRENCY.test(name) ||
  wordsOf(name).some((word) => /^(?:usd|price|prices|cost|dollars?|hourly|monthly|demand)$/.test(word));

/** Splits a price such as `$0.20 per hour` into its number and the text after it. */
const PRICE =
  /^(?:US ?\$|\$|USD)? ?([\d.,][\d.,' ]*?(?:e-?\d+)?) ?(?:\$|USD)? ?((?:\/|per |hourly|monthly).*)?$/i;

/** Returns the number of a cell such as `16 GiB`. */
const leadingNumber = (text: string): string => /^[\d.,]*\d/.exec(text)?.[0] ?? "";

/** Throws a `DataError` if JSON has further prices or a currency beside its list. A price cannot carry a note on them. */
function rejectUnread({ path, unread = [] }: Sheet): void {
  const holdsPrices = (value: unknown): boolean =>
    typeof value === "object" &&
    value !== null &&
    Object.entries(value).some(([key, item]) => isPriceName(key) || holdsPrices(item));
  const part = unread.find(({ value }) => holdsPrices(value) || OTHER_CURRENCY.test(JSON.stringify(value)));
  if (part !== undefined)
    throw new DataError(
      `${path}: JSON must have one list of prices in US dollars, got also ${show(part.name)}: ${show(part.value)}`,
    );
}

/**
 * Reads a price list. Prices are converted to US dollars per hour.
 *
 * @param selectors each is the name of the price column, or a value that a row must contain
 * @throws DataError if a column is missing, or several columns could hold the price
 */
export function priceList(path: string, selectors: readonly string[] = []): PriceRow[] {
  const sheet = sheetIn(openTable(path));
  rejectUnread(sheet);
  const isSelected = (name: string): boolean => selectors.some((one) => nameKey(one) === nameKey(name));
  const table = namedTable(sheet, {
    "of names, such as machine": (name) => MACHINE_NAMES.includes(nameKey(name)),
    "of prices, such as usd_h": (name) => isPriceName(name) || isSelected(name),
  });
  const { header, rows } = table;
  const keys = header.cells.map(nameKey);
  const indexOf = (names: readonly string[]): number =>
    keys.indexOf(names.find((name) => keys.includes(name)) ?? "?");
  const cell = ({ cells }: SheetRow, ...names: readonly string[]): string => cells[indexOf(names)] ?? "";
  const amounts = (...names: readonly string[]): ((row: SheetRow) => number) => {
    const numerals = columnNumerals(table, indexOf(names), leadingNumber);
    return (row) => numerals.read(leadingNumber(cell(row, ...names))) ?? Number.NaN;
  };
  const vcpuOf = amounts("vcpu", "vcpus");
  const memoryOf = amounts("memorygib", "memory");
  const column = priceColumn(path, header, isSelected);
  const title = header.cells[column];
  const numerals = columnNumerals(table, column, (text) => PRICE.exec(text)?.[1] ?? "");
  const filters = selectors.map(nameKey).filter((key) => key !== keys[column]);
  // The comments of JSON state its units.
  const units = sheet.separator === "json" ? sheet.comments.join(" ") : "";
  const perHour = (row: SheetRow): number => {
    const text = row.cells[column] ?? "";
    const where = `${path}:${row.line}: column ${show(title)}`;
    const currency = OTHER_CURRENCY.exec(
      `${title} ${text} ${units} ${cell(row, "currency", "currencycode")}`,
    );
    if (currency !== null)
      throw new DataError(`${where} must be in US dollars, got ${currency[0]}; convert the prices`);
    const [, number = "", after] = PRICE.exec(text) ?? [];
    const value = numerals.read(number);
    const period = after ?? cell(row, "unit", "unitofmeasure", "period", "per");
    const hours =
      hoursIn(period) ?? (after === undefined ? (hoursIn(title) ?? hoursIn(units) ?? 1) : undefined);
    if (value === undefined || hours === undefined)
      throw new DataError(`${where} must be a price >= 0, such as 0.20, got ${show(text)}`);
    return value / hours;
  };
  return rows
    .filter(({ cells }) => filters.every((key) => cells.some((text) => nameKey(text) === key)))
    .map((row) => {
      const cloud = cell(row, "cloud");
      const region = cell(row, "region");
      const name = `${cloud && `${cloud}/`}${cell(row, ...MACHINE_NAMES)}${region && `@${region}`}`;
      const machine: PriceRow["machine"] = () => ({
        name,
        vcpu: vcpuOf(row),
        memoryGiB: memoryOf(row),
        perHour: perHour(row),
        date: cell(row, "date"),
      });
      return { ...row, name, price: row.cells[column] ?? "", machine };
    });
}

function priceColumn(path: string, { cells, line }: SheetRow, isSelected: (name: string) => boolean): number {
  const tests = [isSelected, (name: string) => nameKey(name) === "usdh", isPriceName];
  const found = tests.map((test) => cells.filter(test)).find((names) => names.length > 0) ?? [];
  if (found.length === 1) return cells.indexOf(found[0]);
  throw new DataError(
    `${path}:${line}: one column must be chosen for the price (FILE#MACHINE#COLUMN), got ${cellsText(found)}`,
  );
}

/**
 * Returns the machine with this name, or undefined if there is none.
 *
 * @throws DataError if its rows have different prices
 */
export function pricedMachine(
  path: string,
  rows: readonly PriceRow[],
  name: string,
): ReturnType<PriceRow["machine"]> | undefined {
  const [first, ...others] = rows.filter((row) => row.name === name);
  const other = others.find(({ price }) => price !== first.price);
  if (other === undefined) return first?.machine();
  const choice = first.cells.find(
    (text, i) => text !== other.cells[i] && text !== first.price && text !== "",
  );
  const listed = [first, ...others]
    .slice(0, 4)
    .map(({ line, cells }) => `line ${line} (${cells.join(", ")})`);
  const more = others.length > 3 ? ` and ${others.length - 3} more` : "";
  const advice = choice === undefined ? "remove all but one" : `choose one, as in FILE#${name}#${choice}`;
  throw new DataError(
    `${path}: machine ${show(name)} must have one price, got ${listed.join(" and ")}${more}; ${advice}`,
  );
}
