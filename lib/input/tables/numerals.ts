/** Parses numbers in any locale's format. */
import { DataError, show } from "../../core/errors.ts";
import type { Sheet } from "./sheet.ts";

export type Mark = "." | ",";

/** A cell's text and location. */
export interface Cell {
  readonly text: string;
  readonly line: number;
  readonly column: string;
}

/** Returns true if a cell marks a missing value, as with `n/a`, `timeout`, or an empty string. */
export const isGap = (text: string): boolean =>
  !/\d$/.test(text) &&
  /^[([<]?(?:|[-–—−.*x?/]+|n\.?\/?a\.?|#.*|-?nan|null|none|nil|[+-]?inf(?:inity)?|∞|k\.\s?a\.|undefined|unknown|missing|(?:request )?time(?:d )?-?\s?out|err(?:or)?|fail(?:ed|ure)?|lost|loss|unreachable|refused|reset|aborted|cancell?ed|skipped|exception|econn[a-z]+|etimedout|ehostunreach|enetunreach|(?:context )?deadline exceeded|connection (?:refused|reset|closed|timed out)|n\/d|no (?:reply|answer|response|data|value))[)\]>]?$/i.test(
    text,
  );

/** The factors that may follow a number, as in `2.5K`. */
export const FACTORS: ReadonlyMap<string, number> = new Map([
  ["k", 1e3],
  ["K", 1e3],
  ["M", 1e6],
]);

/** Multiplies a number by a factor, without the rounding error of a binary fraction. */
export const scaled = (value: number, factor: number): number =>
  factor === 1 ? value : Number((value * factor).toPrecision(15));

/** Splits text such as `2.5K` into its digits and its factor, which is 1 if there is none. */
function withoutFactor(text: string): readonly [digits: string, factor: number] {
  const factor = FACTORS.get(text.slice(-1));
  return factor === undefined ? [text, 1] : [text.slice(0, -1).trimEnd(), factor];
}

/**
 * Splits text such as `183 ms`, `0.2s`, or `~183 ± 2 ms` into number and unit. The unit is empty if there is
 * none. A factor belongs to the number.
 */
export function numberAndUnit(text: string): readonly [number: string, unit: string] {
  if (/^[\d.,]+$/.test(text)) return [text, ""];
  // Spreadsheets prefix text cells with an apostrophe.
  const plain = text.replace(/^(?:[~≈]\s*|'(?=\d))/, "").replace(/\s*(?:±|\+\/-)\s*[\d.,]+/, "");
  const parts = /\d$/.test(plain) ? null : /^(.*?\d[.,]?)\s*(\p{L}+)$/u.exec(plain);
  return parts === null || FACTORS.has(parts[2]) ? [plain, ""] : [parts[1], parts[2]];
}

const PLAIN = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/;

/** Parses a number with a decimal point. Returns `undefined` if the text is not a number or it overflows. */
export function numberIn(text: string): number | undefined {
  const value = PLAIN.test(text) ? Number(text) : Number.NaN;
  return Number.isFinite(value) ? value : undefined;
}

const NUMERAL = /^[+-]?[\d.,]*\d[\d.,]*(?:[eE][+-]?\d+)?$/;

/**
 * Normalizes the text of a number. Removes a leading `<` and any spaces or apostrophes that separate
 * thousands, and normalizes the minus sign.
 */
const clean = (text: string): string => {
  if (/^[\d.,]+$/.test(text)) return text;
  const plain = text.replace("\u2212", "-").replace(/^<\s*/, "");
  return /^[+-]?\d{1,3}(?:[ '’]\d{3})+(?:[.,]\d+)?$/.test(plain) ? plain.replace(/[ '’]/g, "") : plain;
};

const other = (mark: Mark): Mark => (mark === "." ? "," : ".");

/**
 * Infers the decimal mark from one number. `unsure` is true for numbers such as 1.234 and 1,234, in which the
 * mark could also be a thousands separator.
 */
function inferMark(text: string): { readonly mark: Mark; readonly unsure: boolean } | undefined {
  const marks = text.match(/[.,]/g) as Mark[] | null;
  if (marks === null) return undefined;
  const last = marks[marks.length - 1];
  if (marks.some((mark) => mark !== last)) return { mark: last, unsure: false };
  if (marks.length > 1) return { mark: other(last), unsure: false };
  return { mark: last, unsure: /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/.test(text) };
}

/** Returns the decimal mark that a number shows beyond doubt. */
export function shownMark(text: string): Mark | undefined {
  const form = inferMark(clean(text));
  return form?.unsure ? undefined : form?.mark;
}

/** The table around a column of numbers. */
interface Surroundings extends Pick<Sheet, "path" | "separator"> {
  /** Returns a cell for each decimal mark that the table's numbers show. */
  readonly marks: () => ReadonlyMap<Mark, Cell>;
}

/**
 * Parses the numbers of one column. Get one from `tableNumerals`, and call `see` on every cell before calling `read`.
 *
 * A column decides its own decimal mark. The other columns count only if it has nothing but numbers such as `1,125`.
 */
export class Numerals {
  /** A note if other columns gave this one a decimal comma that its separator does not suggest. */
  assumption: string | undefined;
  private readonly table: Surroundings;
  private readonly remedy: string | undefined;
  private readonly seen = new Map<Mark, Cell>();
  private unsure: Cell | undefined;
  private found: Mark | undefined;
  private limits = 0;

  constructor(table: Surroundings, remedy?: string) {
    this.table = table;
    this.remedy = remedy;
  }

  /** Sets the decimal mark, whatever the cells show. */
  withMark(mark: Mark): this {
    this.found = mark;
    return this;
  }

  /** Records a cell's number format. Non-numeric cells are ignored. */
  see(text: string, line: number, column: string): void {
    const numeral = clean(withoutFactor(text)[0]);
    if (!NUMERAL.test(numeral)) return;
    const form = inferMark(numeral);
    if (form === undefined) return;
    if (form.unsure) this.unsure ??= { text, line, column };
    else if (!this.seen.has(form.mark)) this.seen.set(form.mark, { text, line, column });
  }

  /** Returns the mark that the cells show, if any. Throws a `DataError` if they show both. */
  private onlyMark(marks: ReadonlyMap<Mark, Cell>): Mark | undefined {
    const [first, second] = [...marks.values()].sort((a, b) => a.line - b.line);
    if (second === undefined) return [...marks.keys()].at(0);
    throw new DataError(
      `${this.table.path}:${second.line}: column ${show(second.column)} must have one decimal mark, got ${show(second.text)} after ${show(first.text)} on line ${first.line}`,
    );
  }

  /** Returns the column's decimal mark. Throws a `DataError` if the cells are inconsistent or ambiguous. */
  private findMark(): Mark {
    const { path, separator, marks } = this.table;
    const own = this.onlyMark(this.seen);
    if (own !== undefined || this.unsure === undefined) return own ?? ".";
    const { text, line, column } = this.unsure;
    // Semicolons suggest a locale in which a period separates thousands.
    const isLikelyPoint = text.includes(".") && separator !== ";";
    if (isLikelyPoint && (separator === "json" || marks().has(".") || !marks().has(","))) return ".";
    const shared = this.onlyMark(marks());
    if (shared === "," && separator !== ";")
      this.assumption = `${show(text)} in column ${show(column)} is read with a decimal comma, like other numbers`;
    if (shared !== undefined || separator === "json") return shared ?? ".";
    const digits = text.replace(/[.,]/, "");
    const [name, suffix] = text.includes(".") ? ["period", ",0"] : ["comma", ".0"];
    const edit = `append "${suffix}" to this number if the ${name} separates thousands, or "0" if it is a decimal mark`;
    throw new DataError(
      `${path}:${line}: column ${show(column)} may mean ${digits} or ${text.replace(",", ".")}, got ${show(text)}; ${this.remedy ?? edit}`,
    );
  }

  /** Parses a number, or returns undefined. An upper bound such as `<1` is read as half of the bound. */
  read(text: string): number | undefined {
    if (this.found === "." && PLAIN.test(text)) return numberIn(text);
    const [digits, factor] = withoutFactor(text);
    const plain = this.valueOf(digits);
    if (plain === undefined) return undefined;
    const value = scaled(plain, factor);
    if (!text.startsWith("<")) return value;
    this.limits++;
    return value / 2;
  }

  private valueOf(text: string): number | undefined {
    const numeral = clean(text);
    if (/^[+-]?\d+$/.test(numeral)) return numberIn(numeral);
    if (!NUMERAL.test(numeral)) return undefined;
    this.found ??= this.findMark();
    const groups = other(this.found);
    const grouped = new RegExp(`^[+-]?\\d{1,3}(?:\\${groups}\\d{3})+(?:\\${this.found}\\d*)?$`);
    const bare = grouped.test(numeral) ? numeral.replaceAll(groups, "") : numeral;
    return bare.includes(groups) ? undefined : numberIn(bare.replace(this.found, "."));
  }

  /** Notes on how the numbers were read. */
  get notes(): readonly string[] {
    const { found, limits, assumption } = this;
    return [
      ...(found === "," ? [assumption ?? "decimal commas"] : []),
      ...(limits === 0 ? [] : [`${limits} upper bounds such as <1 read as half the bound`]),
    ];
  }
}
