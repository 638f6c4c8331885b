/**
 * Parses numbers in any locale's format. The decimal mark is inferred once per table, from all of its cells.
 */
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

/**
 * Splits text such as `183 ms`, `0.2s`, or `~183 ± 2 ms` into number and unit. The unit is empty if there is
 * none.
 */
export function numberAndUnit(text: string): readonly [number: string, unit: string] {
  if (/^[\d.,]+$/.test(text)) return [text, ""];
  // Spreadsheets prefix text cells with an apostrophe.
  const plain = text.replace(/^(?:[~≈]\s*|'(?=\d))/, "").replace(/\s*(?:±|\+\/-)\s*[\d.,]+/, "");
  const parts = /\d$/.test(plain) ? null : /^(.*?\d[.,]?)\s*(\p{L}+)$/u.exec(plain);
  return parts === null ? [plain, ""] : [parts[1], parts[2]];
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

/** Parses the numbers of one table. Call `see` on every cell before calling `read`. */
export class Numerals {
  private readonly sheet: Pick<Sheet, "path" | "separator">;
  private readonly seen = new Map<Mark, Cell>();
  private unsure: Cell | undefined;
  private sawInteger = false;
  private limits = 0;

  private readonly remedy: string | undefined;

  /** @param remedy says how the user can state the decimal mark without editing the file */
  constructor(sheet: Pick<Sheet, "path" | "separator">, remedy?: string) {
    this.sheet = sheet;
    this.remedy = remedy;
  }

  /** Sets the decimal mark, whatever the cells show. */
  withMark(mark: Mark): this {
    this.found = mark;
    return this;
  }

  /** Whether some cell shows this decimal mark, and none shows the other. */
  hasOnly(mark: Mark): boolean {
    return this.seen.size === 1 && this.seen.has(mark);
  }

  /** Records a cell's number format. Non-numeric cells are ignored. */
  see(text: string, line: number, column: string): void {
    const numeral = clean(text);
    if (!NUMERAL.test(numeral)) return;
    const form = inferMark(numeral);
    if (form === undefined) this.sawInteger = true;
    else if (form.unsure) this.unsure ??= { text, line, column };
    else if (!this.seen.has(form.mark)) this.seen.set(form.mark, { text, line, column });
  }

  /** True if the cells so far have separators, but none of them shows which one is the decimal mark. */
  get isUnsure(): boolean {
    return this.unsure !== undefined && this.seen.size === 0;
  }

  /** The table's decimal mark. Throws a `DataError` if the cells are inconsistent or ambiguous. */
  private get mark(): Mark {
    const { path, separator } = this.sheet;
    const point = this.seen.get(".");
    const comma = this.seen.get(",");
    if (point !== undefined && comma !== undefined) {
      const [first, second] = point.line <= comma.line ? [point, comma] : [comma, point];
      throw new DataError(
        `${path}:${second.line}: column ${show(second.column)} must have one decimal mark, got ${show(second.text)} after ${show(first.text)} on line ${first.line}`,
      );
    }
    if (point !== undefined || comma !== undefined) return point === undefined ? "," : ".";
    if (this.unsure === undefined) return ".";
    const { text, line, column } = this.unsure;
    // A cell such as 1.234 could also mean 1234. Read the period as a decimal point if the file is
    // comma-separated, or if the table has no plain integers to suggest that the period separates thousands.
    const isDecimalPoint =
      text.includes(".") && (separator === "," || (separator !== ";" && !this.sawInteger));
    if (isDecimalPoint || separator === "json") return ".";
    const digits = text.replace(/[.,]/, "");
    const [name, suffix] = text.includes(".") ? ["period", ",0"] : ["comma", ".0"];
    const edit = `append "${suffix}" to this number if the ${name} separates thousands, or "0" if it is a decimal mark`;
    throw new DataError(
      `${path}:${line}: column ${show(column)} may mean ${digits} or ${text.replace(",", ".")}, got ${show(text)}; ${this.remedy ?? edit}`,
    );
  }

  private found: Mark | undefined;

  /** Parses a number, or returns undefined. An upper bound such as `<1` is read as half of the bound. */
  read(text: string): number | undefined {
    if (this.found === "." && PLAIN.test(text)) return numberIn(text);
    const value = this.valueOf(text);
    if (!text.startsWith("<") || value === undefined) return value;
    this.limits++;
    return value / 2;
  }

  private valueOf(text: string): number | undefined {
    const numeral = clean(text);
    if (/^[+-]?\d+$/.test(numeral)) return numberIn(numeral);
    if (!NUMERAL.test(numeral)) return undefined;
    this.found ??= this.mark;
    const groups = other(this.found);
    const grouped = new RegExp(`^[+-]?\\d{1,3}(?:\\${groups}\\d{3})+(?:\\${this.found}\\d*)?$`);
    const bare = grouped.test(numeral) ? numeral.replaceAll(groups, "") : numeral;
    return bare.includes(groups) ? undefined : numberIn(bare.replace(this.found, "."));
  }

  /** Notes on how the numbers were read. */
  get notes(): readonly string[] {
    const { found, limits } = this;
    return [
      ...(found === "," ? ["decimal commas"] : []),
      ...(limits === 0 ? [] : [`${limits} upper bounds such as <1 read as half the bound`]),
    ];
  }
}
