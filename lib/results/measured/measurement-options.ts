/** The options of `withMeasurements`, and the words that recommend them in errors. */
import { checkNames, show, UsageError } from "../../core/errors.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";

/** Options of `StudyResult.withMeasurements`. */
export interface MeasurementOptions {
  /** Name of the experiment in tables and legends. Defaults to `measured`. */
  readonly label?: string;
  /** Replacement headers, such as `{ load: "rate", lat: "clientLatency.p99 (ms)" }`. Null skips a column. */
  readonly columns?: Readonly<Record<string, string | null>>;
  /** Headers of the metrics to read. Columns of parameters and renamed columns are read too. Defaults to all. */
  readonly select?: readonly string[];
  /** Keeps only the rows that have these values, such as `{ db: "etcd", nodes: [3, 5] }`. The keys are headers. */
  readonly where?: Readonly<Record<string, PointValue | readonly PointValue[]>>;
  /** Values of swept parameters that have no column, such as `{ protocol: "Hermes" }`. */
  readonly at?: PointShape;
  /** Unit of the times whose cells and headers state none: `s`, `ms`, `us`, or `ns`. */
  readonly unit?: string;
}

/** Throws a `UsageError` for an unknown or invalid option. */
export function checkOptions(options: MeasurementOptions): void {
  const { label = "measured", columns = {}, select = [], where = {}, unit = "s" } = options;
  const isValue = (value: unknown): boolean => ["string", "number", "boolean"].includes(typeof value);
  const isRecord = (value: unknown): boolean => typeof value === "object" && value !== null;
  const rules: Record<keyof MeasurementOptions, readonly [isValid: boolean, rule: string]> = {
    label: [typeof label === "string" && label.trim() !== "", "be a nonempty string"],
    columns: [
      isRecord(columns) && Object.values(columns).every((name) => name === null || typeof name === "string"),
      "map each header to a name or null",
    ],
    select: [
      Array.isArray(select) && select.every((name) => typeof name === "string"),
      "be a list of headers",
    ],
    where: [isRecord(where) && Object.values(where).flat().every(isValue), "map each header to its values"],
    at: [isRecord(options.at ?? {}), "map each parameter to a value"],
    unit: [/^(?:s|ms|us|µs|ns)$/.test(unit), "be s, ms, us, or ns"],
  };
  checkNames("withMeasurements", "option", Object.keys(options), Object.keys(rules));
  for (const [name, [isValid, rule]] of Object.entries(rules))
    if (!isValid)
      throw new UsageError(`withMeasurements: ${name} must ${rule}, got ${show(Reflect.get(options, name))}`);
}

const shellWord = (text: string): string =>
  /^[\w.,:=%/+-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

type Setting = readonly [key: string, value: PointValue | null];

/** Writes an option for the shell and for code, as in `--where db=etcd (in code, where: { db: "etcd" })`. */
export function remedy(flag: "rename" | "skip" | "where" | "at", ...settings: readonly Setting[]): string {
  // The headers of `--skip` and the values of `--where` are lists.
  const item = (text: string): string =>
    flag === "skip" || flag === "where" ? text.replaceAll(",", "\\,") : text;
  const flags = settings.map(
    ([key, value]) => `--${flag} ${shellWord(value === null ? item(key) : `${key}=${item(String(value))}`)}`,
  );
  const fields = settings.map(
    ([key, value]) => `${/^[a-z_]\w*$/i.test(key) ? key : JSON.stringify(key)}: ${JSON.stringify(value)}`,
  );
  const option = flag === "rename" || flag === "skip" ? "columns" : flag;
  return `${flags.join(" ")} (in code, ${option}: { ${fields.join(", ")} })`;
}

/** Returns the remedy that skips columns. */
export const skipping = (...headers: readonly string[]): string =>
  remedy("skip", ...headers.map((header): Setting => [header, null]));
