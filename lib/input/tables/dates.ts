/** Parses and compares dates in the formats that programs, spreadsheets, and people write. */

export type Order = "month first" | "day first";

const LANGUAGES = ["en", "de", "fr", "es", "it", "pt", "nl", "sv"];
let months: Map<string, number> | undefined;

/**
 * Returns a map from month names, lowercase and without accents, to month indexes. The map is built on first
 * use, because building it takes about 20 ms.
 */
function monthNames(): ReadonlyMap<string, number> {
  if (months !== undefined) return months;
  months = new Map();
  for (const language of LANGUAGES) {
    for (const month of ["long", "short"] as const) {
      const format = new Intl.DateTimeFormat(language, { month, timeZone: "UTC" });
      for (let i = 0; i < 12; i++) months.set(letters(format.format(Date.UTC(2026, i, 15))), i);
    }
  }
  return months;
}

function letters(word: string): string {
  return word
    .normalize("NFD")
    .replace(/[^A-Za-z]/g, "")
    .toLowerCase();
}

// Web server logs put a colon before the hour: 25/Dec/2026:09:00:00 +0000.
const TIME =
  /(?:[T ]|,\s|(?<=\/\d{4}):)(\d{1,2})[:.](\d\d)(?:[:.](\d\d(?:[.,]\d+)?))?\s*([AP]\.?M\.?)?\s*(?:Z|UTC|GMT|[A-Z]{1,3}T|([+-]\d\d):?(\d\d)?)?$/i;

function dayOf(year: number, month: number, day: number): number | undefined {
  const date = Date.UTC(year < 100 ? 2000 + year : year, month - 1, day);
  const real = new Date(date);
  return real.getUTCMonth() === month - 1 && real.getUTCDate() === day ? date : undefined;
}

/**
 * Parses a date with a month name, such as `16 Aug 2026`, `August 16, 2026`, `16. August 2026`, or `Aug
 * 2026`.
 */
function parseWithMonthName(text: string): number | undefined {
  const month = (text.match(/\p{L}+/gu) ?? [])
    .map((word) => monthNames().get(letters(word)))
    .find((m) => m !== undefined);
  const numbers: readonly string[] = text.match(/\d+/g) ?? [];
  if (month === undefined || numbers.length === 0 || numbers.length > 2) return undefined;
  const year =
    numbers.find((number) => number.length === 4) ?? (numbers.length === 2 ? numbers[1] : undefined);
  if (year === undefined) return undefined;
  const day = numbers.length === 1 ? 1 : Number(numbers[numbers.indexOf(year) === 0 ? 1 : 0]);
  return dayOf(Number(year), month + 1, day);
}

/** Parses a date with an optional time to Unix milliseconds. Returns undefined if it is not a valid date. */
function timeOf(text: string, order: Order): number | undefined {
  const time = TIME.exec(text);
  const date = (time === null ? text : text.slice(0, time.index)).trim();
  const day = dateOf(date, order);
  if (time === null || day === undefined) return day;
  const [hour, minute, second] = time.slice(1, 4).map((part) => Number((part ?? "0").replace(",", ".")));
  const half = time[4]?.toUpperCase().replaceAll(".", "");
  const hours = half === undefined ? hour : (hour % 12) + (half === "PM" ? 12 : 0);
  const east = Number(time[5] ?? 0);
  const more = Number(time[6] ?? 0);
  const offset = east * 60 + (time[5]?.startsWith("-") ? -more : more);
  return day + ((hours * 60 + minute - offset) * 60 + second) * 1000;
}

function dateOf(text: string, order: Order): number | undefined {
  const yearFirst = /^(\d{4})([-/.])(\d{1,2})(?:\2(\d{1,2}))?$/.exec(text);
  if (yearFirst !== null) return dayOf(Number(yearFirst[1]), Number(yearFirst[3]), Number(yearFirst[4] ?? 1));
  const yearLast = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4}|\d\d)$/.exec(text);
  if (yearLast === null) return /\p{L}/u.test(text) ? parseWithMonthName(text) : undefined;
  const [first, second, year] = [yearLast[1], yearLast[3], yearLast[4]].map(Number);
  const monthFirst = order === "month first" && yearLast[2] !== ".";
  return monthFirst ? dayOf(year, first, second) : dayOf(year, second, first);
}

/** The two ways to interpret a date such as 01/10. */
export const ORDERS = ["month first", "day first"] as const;

const ISO_TIMESTAMP =
  /^(\d{4})(-?)(\d\d)\2(\d\d)[T _-]?(\d\d)([:-]?)(\d\d)\6(\d\d(?:[.,]\d+)?)(?:Z|([+-]\d\d):?(\d\d)?)?$/;

/** Fast path for ISO 8601 timestamps such as `2026-10-01T09:00:00.25Z`, which often come in large numbers. */
function parseIsoTimestamp(text: string): number | undefined {
  const parts = ISO_TIMESTAMP.exec(text);
  if (parts === null) return undefined;
  const [year, month, date, hour, minute] = [1, 3, 4, 5, 7].map((i) => Number(parts[i]));
  const day = dayOf(year, month, date);
  const east = parts[9] ?? "";
  const more = parts[10] ?? "0";
  const offset = Number(east) * 60 + Number(more) * (east.startsWith("-") ? -1 : 1);
  const minutes = hour * 60 + minute - offset;
  return day === undefined ? undefined : day + (minutes * 60 + Number(parts[8].replace(",", "."))) * 1000;
}

/** Parses a date with a time to Unix milliseconds. Returns undefined for any other text. */
export function instantOf(text: string, order: Order): number | undefined {
  const instant = parseIsoTimestamp(text);
  if (instant !== undefined) return instant;
  const plain = text
    .replace(/^\[(.*)\]$/, "$1")
    // Strip Java's zone ID: 2026-10-13T09:00:03+02:00[Europe/Berlin]
    .replace(/\[[\w/+-]+\]$/, "")
    .replace(/ (?:à|um|at|a las) (?=\d)/i, " ")
    // Reorder the ctime format: Tue Oct 13 09:00:03 2026
    .replace(/^(?:\w{3} )?(\w{3} +\d{1,2}) ([\d:.]+)(?: \w{3,4})? (\d{4})$/, "$1 $3 $2")
    .replace(/(\d)[年月]/g, "$1-")
    .replace(/(\d)日/, "$1");
  return TIME.test(plain) ? timeOf(plain, order) : undefined;
}

/** Returns true if the text is a date with a time, in either order of day and month. */
export const isInstant = (text: string): boolean =>
  parseIsoTimestamp(text) !== undefined ||
  (/\d(?::| \d{1,2}\.)\d\d/.test(text) && ORDERS.some((order) => instantOf(text, order) !== undefined));

/** Returns true if the text is a date without a time. */
export const isDay = (text: string): boolean =>
  /^\d/.test(text) && !text.includes(":") && ORDERS.some((order) => dateOf(text, order) !== undefined);

const CLOCK = /^(\d{1,2}):(\d\d)(?::(\d\d(?:[.,]\d+)?)|([.,]\d+))?\s*([AP]\.?M\.?)?$/i;

/**
 * Parses a time of day, such as `09:00:01.5` or `9:00 PM`, to seconds since midnight. As in spreadsheets,
 * `00:01.5` means minutes and seconds.
 */
export function clockTime(text: string): number | undefined {
  const parts = CLOCK.exec(text);
  if (parts === null) return undefined;
  const [first, second, third] = parts.slice(1, 4).map((part) => Number((part ?? "0").replace(",", ".")));
  if (parts[4] !== undefined) return first * 60 + second + Number(parts[4].replace(",", "."));
  const half = parts[5]?.toUpperCase().replaceAll(".", "");
  const hours = half === undefined ? first : (first % 12) + (half === "PM" ? 12 : 0);
  return hours < 24 && second < 60 && third < 61 ? (hours * 60 + second) * 60 + third : undefined;
}

/** The dates in one column, all read with the same order of day and month. */
export class Dates {
  private readonly texts: readonly string[];
  /** The orders of day and month under which every date is valid. */
  private readonly orders: readonly Order[];

  /** @param texts the column's distinct values, of which there must be at least one */
  constructor(texts: readonly string[]) {
    this.texts = texts;
    this.orders = ORDERS.filter((order) => texts.every((text) => timeOf(text, order) !== undefined));
  }

  /**
   * Returns the latest date, as a list. The list is empty if the values are not dates. The list has two
   * entries if reading the day first and reading the month first give different latest dates.
   */
  latest(): readonly string[] {
    if (this.texts.length === 1) return this.texts;
    const latestBy = (time: (text: string) => number): string =>
      this.texts.reduce((a, b) => (time(b) > time(a) ? b : a));
    if (this.orders.length > 0)
      return [...new Set(this.orders.map((order) => latestBy((text) => timeOf(text, order) as number)))];
    // Plain numbers, such as serial dates, Unix times, or years.
    if (this.texts.every((text) => /^\d+(?:\.\d+)?$/.test(text))) return [latestBy(Number)];
    // Labels that start with the year, such as 2026-Q3 or 2026-W31, sort chronologically as strings.
    const shapes = new Set(this.texts.map((text) => text.replace(/\d/g, "0")));
    return shapes.size === 1 && /^\d{4}/.test(this.texts[0]) ? [latestBy((text) => this.rank(text))] : [];
  }

  private rank(text: string): number {
    return [...this.texts].sort((a, b) => (a < b ? -1 : 1)).indexOf(text);
  }

  /** Returns the column's spelling of the date `wanted`, or undefined if it is absent or ambiguous. */
  same(wanted: string): string | undefined {
    if (this.texts.includes(wanted)) return wanted;
    if (this.orders.length !== 1 && this.texts.some((text) => /^\d{1,2}[-/]/.test(text))) return undefined;
    const [order] = this.orders;
    const time = order === undefined ? undefined : timeOf(wanted, order);
    return time === undefined ? undefined : this.texts.find((text) => timeOf(text, order) === time);
  }
}
