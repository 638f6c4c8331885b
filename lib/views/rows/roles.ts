/** Chooses the columns that split rows into lines, where the call leaves that open. */
import { SERIES_COLOURS } from "../../charts/palette.ts";
import { Memo } from "../../core/collections/memo.ts";
import { UsageError } from "../../core/errors.ts";
import { originOf } from "../../results/record-origin.ts";
import { defaultX } from "../plots/sweep-options.ts";
import {
  areRecords,
  isBound,
  isEstimate,
  isQuantity,
  isTimestamp,
  namesOf,
  RESULT_FIELDS,
  type Row,
  valuesIn,
} from "./columns.ts";
import { MAX_PANELS } from "./panels.ts";

/** The names of columns that number the repetitions of one point. */
const REPETITION = /^(?:run|seed|trial|iteration|rep(?:eat|etition)?)$/i;

export class Roles {
  /** The columns that vary and that the call does not name. */
  readonly varying: readonly string[];
  private readonly rows: readonly Row[];
  /** The columns that the call names, besides x and y. */
  private readonly named: readonly string[];
  /** The columns that vary, and are neither values nor repetitions. */
  private readonly free: readonly string[];
  private readonly repetitions: readonly string[];
  private readonly swept: readonly string[];
  private readonly counts = new Memo<number>(1000);
  private readonly texts: readonly string[];

  constructor(rows: readonly Row[], y: readonly string[], named: readonly string[]) {
    this.rows = rows;
    this.named = named;
    const all = namesOf(rows);
    this.texts = all.filter((name) => !isQuantity(rows, name));
    const values = [...y, ...named, ...(areRecords(rows) ? RESULT_FIELDS : all.filter(isBound))];
    const varying = all.filter((name) => !values.includes(name) && this.count([name]) > 1);
    this.varying = varying;
    this.repetitions = varying.filter((name) => REPETITION.test(name) && !this.isUnique(name));
    this.free = varying.filter(
      (name) => !REPETITION.test(name) && !rows.some((row) => isEstimate(row[name])),
    );
    this.swept = this.free.filter((name) => name in { ...originOf(rows[0])?.point.row.point });
  }

  /** Counts the distinct combinations of some columns. */
  private count(names: readonly string[]): number {
    const keyOf = (row: Row): string => JSON.stringify(names.map((name) => row[name]));
    return this.counts.get(JSON.stringify(names), () => new Set(this.rows.map(keyOf)).size);
  }

  private isUnique(name: string): boolean {
    return this.count([name]) === this.rows.length;
  }

  private isText(name: string): boolean {
    return this.texts.includes(name);
  }

  /** Returns those candidates that tell more rows apart than `known` and the candidates before them. */
  private telling(known: readonly string[], candidates: readonly string[]): string[] {
    const found: string[] = [];
    for (const name of candidates)
      if (this.count([...known, ...found, name]) > this.count([...known, ...found])) found.push(name);
    return found;
  }

  /** Chooses x among the first columns that tell the rows apart. Later numbers that differ in every row are results. */
  defaultX(): string | undefined {
    const settings = this.free.filter(
      (name, i) => i === 0 || this.isText(name) || name === "time" || !this.isUnique(name),
    );
    const keys = this.telling([...this.named, ...this.repetitions], settings);
    return keys.find((name) => isTimestamp(this.rows, name)) ?? this.mainOf(keys);
  }

  /** Lists the text columns that have few enough values for a color each. */
  categories(): string[] {
    return this.free.filter((name) => this.isText(name) && this.count([name]) <= SERIES_COLOURS.length);
  }

  /** Lists the repeated columns before x, which are probably settings, if they change along a line without being averaged. */
  changingAlong(x: string, lines: readonly string[]): string[] {
    const known = [...this.named, ...lines];
    const changing = this.telling(known, this.before(x));
    return changing.filter((name) => this.telling([...known, x], [name]).length === 0);
  }

  private before(x: string): string[] {
    return this.free.slice(0, Math.max(0, this.free.indexOf(x))).filter((name) => !this.isUnique(name));
  }

  private mainOf(names: readonly string[]): string | undefined {
    return defaultX(
      this.rows.map((row) => ({
        point: Object.fromEntries(names.map((name) => [name, row[name] as number])),
      })),
    );
  }

  /** Whether a column has more values than a chart has panels, whichever values of `selected` are shown. */
  private overflows(name: string, selected: readonly string[]): boolean {
    if (this.count([name]) <= MAX_PANELS) return false;
    const groups = Map.groupBy(this.rows, (row) => JSON.stringify(selected.map((one) => row[one])));
    return [...groups.values()].every((rows) => valuesIn(rows, name).length > MAX_PANELS);
  }

  /**
   * Returns the columns that split the rows along x, besides the named ones. Text splits. Numbers split only rows
   * that nothing else tells apart. A column that no chart can hold is averaged, unless it alone would form the lines.
   *
   * @param selected the columns of which the call selects some values
   * @throws UsageError if only a name in each row could do so, and the rows are too many for a line each
   */
  splitting(x: string, hasSeries: boolean, selected: readonly string[]): string[] {
    const { named, repetitions, rows } = this;
    const others = this.free.filter((name) => name !== x);
    const hasLines = hasSeries || this.categories().some((name) => name !== x);
    // If most values lie at one x, the lines would be single points.
    const formsLines = (name: string): boolean =>
      !hasLines && !isTimestamp(rows, name) && this.count([x, name]) > 1.5 * this.count([name]);
    const isAveraged = (name: string): boolean =>
      this.overflows(name, selected) && !this.swept.includes(name) && !formsLines(name);
    const repeated = others.filter((name) => !this.isUnique(name) && !isAveraged(name));
    const labels = repeated.filter((name) => this.isText(name) || this.swept.includes(name));
    // Systems at different values of x still get their own lines, if there are enough colors.
    const lines = this.telling(named, labels);
    const isCrowded = hasSeries || this.isText(x) || this.count(lines) > SERIES_COLOURS.length;
    const first = isCrowded ? this.telling([...named, x], labels) : lines;
    const known = [x, ...named, ...repetitions, ...first];
    const numbers = this.telling(known, repeated);
    const isLog = hasLines || this.varying.some((name) => isTimestamp(rows, name));
    const names = others.filter(
      (name) => !hasSeries && this.isText(name) && !isTimestamp(rows, name) && !(isLog && isAveraged(name)),
    );
    const unique = this.telling([...known, ...numbers], names);
    if (unique.length > 0 && rows.length > SERIES_COLOURS.length)
      throw new UsageError(
        `plot: rows with the same ${x} differ in ${unique[0]}; name the column of the lines with series, or average them with series: false`,
      );
    return [...first, ...numbers, ...unique];
  }

  /**
   * If x is itself a result, such as a throughput, returns the setting that drives it. A line follows that setting, so that
   * it can bend back. It must be swept, or form a full grid with the lines.
   */
  driverOf(x: string): string | undefined {
    const candidates =
      this.swept.length > 0 ? this.swept : this.telling([...this.named, ...this.repetitions], this.before(x));
    const driver = this.mainOf(candidates.filter((name) => !this.isText(name)));
    if (driver === undefined || this.swept.includes(x) || this.isText(x) || !this.isUnique(x))
      return undefined;
    const others = [...this.named, ...this.repetitions, ...candidates.filter((name) => name !== driver)];
    const isGrid = this.swept.length > 0 || this.count(others) * this.count([driver]) === this.rows.length;
    return isGrid && this.count([driver, ...others]) === this.rows.length ? driver : undefined;
  }
}
