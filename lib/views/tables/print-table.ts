/**
 * Lays out a study's result as a table for a paper. Units go into the headings, and whatever is the same in
 * every row goes into one note.
 */
import { keysIn } from "../../core/collections/records.ts";
import { checkNames, show, UsageError, unknownName } from "../../core/errors.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import {
  LATENCY_NAMES,
  type MeasureReference,
  protocolsOf,
  readMetric,
  referenceText,
  SHARE_NAMES,
} from "../../measure/metrics/metrics.ts";
import { type PointValue, pointKey } from "../../measure/planning/points.ts";
import type { ResultData } from "../../results/result-data.ts";
import { rateColumn } from "./default-columns.ts";
import { parameterNames } from "./estimate-tables.ts";
import { missingPercentile } from "./measured-columns.ts";
import {
  applying,
  type MetricBlock,
  metricBlock,
  PARTS,
  type Part,
  type PrintColumn,
  type PrintContext,
  withUnit,
} from "./print-columns.ts";
import { printNote } from "./print-note.ts";
import { type Parameter, parameterOf } from "./print-parameters.ts";
import { type Line, recordsOf } from "./table-lines.ts";
import { tableNotes } from "./table-notes.ts";
import { MISSING } from "./table-text.ts";
import { digits, type TableColumn, TextTable } from "./text-table.ts";

/** The options of `StudyResult.table` that ask for the print layout. */
export interface PrintOptions {
  /**
   * The columns, in order. A metric such as `commitLatency.p99` shows the simulated value. The names
   * `model`, `measured`, `error`, and `verdict` add columns to each metric. Parameters that vary always come
   * first, and naming them sets their order.
   */
  readonly columns?: readonly string[];
  /** A swept parameter whose values become columns, such as `protocol`. The other parameters form the rows. */
  readonly across?: string;
  /** Headings for parameters, their values, metrics, and models, such as `{ rate: "Offered load" }`. */
  readonly headings?: Readonly<Record<string, string>>;
  /** Whether cells show their confidence intervals. Defaults to true. */
  readonly intervals?: boolean;
}

/** Longest title of a model that still serves as a column's heading. */
const MAX_MODEL_TITLE = 20;

function modelNamesOf(
  result: ResultData,
  lines: readonly Line[],
  headings: PrintContext["headings"],
): Map<string, string> {
  const used = new Set(
    lines.flatMap(({ row }) => row?.comparisons.filter((c) => c.verdict !== null).map((c) => c.model) ?? []),
  );
  const models = result.study.compared.map(({ model }) => model).filter(({ id }) => used.has(id));
  const titles = models.map(({ title }) => title);
  const areShort =
    new Set(titles).size === titles.length && titles.every(({ length }) => length <= MAX_MODEL_TITLE);
  return new Map(
    models.map(({ id, title }, i) => [id, headings[id] ?? (areShort ? title : `Model ${i + 1}`)]),
  );
}

/** The parameters, metrics, and kinds of columns that the `columns` option names. */
interface Choice {
  readonly parameters: readonly string[];
  readonly metrics: readonly MeasureReference[];
  readonly parts: readonly Part[];
}

function readChoice(result: ResultData, columns: readonly string[] = []): Choice {
  if (!Array.isArray(columns))
    throw new UsageError(`study: table: columns must be a list of names, got ${show(columns)}`);
  const swept = parameterNames(result.rows);
  const names = [...new Set<string>(columns)];
  const others = names.filter((name) => !swept.includes(name) && !PARTS.includes(name as Part));
  const known = keysIn(result.rows, "measures");
  const metrics = others.map((name) => {
    try {
      return readMetric("study: table", name);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const unknown = unknownName("study: table", "column", name, [...swept, ...PARTS, ...known]);
      if (!/^(?:read|write)/i.test(name)) throw unknown;
      throw new UsageError(`${unknown.message}; run({ by: "kind" }) measures reads and writes separately`);
    }
  });
  return {
    parameters: names.filter((name) => swept.includes(name)),
    metrics,
    parts: names.filter((name): name is Part => PARTS.includes(name as Part)),
  };
}

/** Adds the fractions of failed requests, if a latency in the table excludes any. */
function withShares(metrics: readonly MeasureReference[], lines: readonly Line[]): MeasureReference[] {
  const hasLatency = metrics.some(({ measure }) => (LATENCY_NAMES as string[]).includes(measure));
  const shares = SHARE_NAMES.filter(
    (name) =>
      hasLatency &&
      !metrics.some(({ measure }) => measure === name) &&
      lines.some(({ row }) => row && hasMeans(row.state) && row.measures[name]?.mean),
  );
  return [...metrics, ...shares.map((measure) => ({ measure, statistic: "mean" }))];
}

/** Returns the chosen columns that have a value. If none are chosen, these are all but the verdicts. */
function chosenColumns(
  { columns }: MetricBlock,
  lines: readonly Line[],
  { metrics, parts }: Choice,
): PrintColumn[] {
  const hasEstimate = parts.includes("simulated");
  const chosen = hasEstimate ? parts : ["simulated", ...parts];
  const kinds = metrics.length + parts.length === 0 ? PARTS.filter((part) => part !== "verdict") : chosen;
  return kinds.flatMap((kind) =>
    columns.filter(({ part, cell }) => part === kind && lines.some((line) => cell(line) !== "")),
  );
}

/** Returns the headings of one value. A name stands alone, and other values share their parameter's heading. */
const valueHeadings = ({ title, unit, text }: Parameter, value: PointValue): string[] =>
  typeof value === "string" ? [text(value)] : [withUnit(title, unit), text(value)];

interface Laid extends TableColumn {
  readonly cells: readonly string[];
}

/** Spreads a metric's columns over the values of the `across` parameter, and omits the empty ones. */
function laidOut(
  { name, heading, columns }: MetricBlock,
  groups: readonly (readonly Line[])[],
  across: Parameter | undefined,
): Laid[] {
  const isAlone = columns.length === 1 && columns[0].part === "simulated";
  return (across?.values ?? [undefined]).flatMap((value) =>
    columns.flatMap(({ path, title, quantity, part, cell }): Laid[] => {
      const cells = groups.map((group) => {
        const line = group.find(({ point }) => across === undefined || point[across.name] === value);
        return (line && cell(line)) || MISSING;
      });
      if (cells.every((text) => text === MISSING)) return [];
      const middle = across === undefined || value === undefined ? [] : valueHeadings(across, value);
      const all = [
        quantity === undefined ? heading : `${name} ${quantity}`,
        ...middle,
        ...(isAlone ? [] : path),
      ];
      return [
        {
          heading: all[all.length - 1],
          groups: all.slice(0, -1),
          ...(title === undefined ? {} : { fullHeading: [name, ...middle, title].join(", ") }),
          align: part === "verdict" ? "left" : "right",
          cells,
        },
      ];
    }),
  );
}

function checkHeadings(
  result: ResultData,
  lines: readonly Line[],
  metrics: readonly string[],
  headings: PrintContext["headings"],
): void {
  const values = lines.flatMap(({ point }) =>
    Object.values(point)
      .filter((value) => typeof value !== "number")
      .map(String),
  );
  const known = [
    ...parameterNames(lines),
    ...values,
    ...metrics,
    ...result.study.compared.map(({ model }) => model.id),
  ];
  checkNames("study: table: headings", "name", Object.keys(headings), [...new Set(known)]);
  if (Object.values(headings).some((heading) => typeof heading !== "string"))
    throw new UsageError(`study: table: headings must be strings, got ${show(headings)}`);
}

function noValueError(result: ResultData, reference: MeasureReference): UsageError {
  const why = missingPercentile(result, reference);
  const detail = why ? ` because ${why.cause}; ${why.remedy}` : ` for ${protocolsOf(result.rows).join(", ")}`;
  return new UsageError(`study: table: ${referenceText(reference)} has no value${detail}`);
}

/**
 * Builds the table for print.
 *
 * @param defaults the metrics to show unless `columns` names some
 * @throws UsageError for an unknown name, or a named metric that has no value at any point
 */
export function printTable(
  result: ResultData,
  lines: readonly Line[],
  defaults: readonly MeasureReference[],
  options: PrintOptions,
  names: "titles" | "ids",
): TextTable {
  // The notes come first, so that the memory which they need for a while is free again for the cells.
  const { metrics } = readChoice(result, options.columns);
  const notes = tableNotes(result, metrics.length > 0 ? metrics : defaults);
  const { columns, cells, footnote } = contentsOf(result, lines, defaults, options, names);
  const forCsv = (): TextTable => printTable(result, lines, defaults, options, "ids");
  return new TextTable(columns, cells, recordsOf(lines), notes, { footnote, forCsv });
}

function contentsOf(
  result: ResultData,
  lines: readonly Line[],
  defaults: readonly MeasureReference[],
  options: PrintOptions,
  names: "titles" | "ids",
): { readonly columns: TableColumn[]; readonly cells: string[][]; readonly footnote: string } {
  const { headings = {}, intervals = true } = options;
  const choice = readChoice(result, options.columns);
  if (choice.metrics.length > 0 && "measures" in options)
    throw new UsageError("study: table: metrics must be named in either columns or measures, got both");
  const references = withShares(choice.metrics.length > 0 ? choice.metrics : defaults, lines);
  const metrics = references.map(referenceText);
  checkHeadings(result, lines, metrics, headings);
  const overlaps = lines.some((line) => metrics.some((metric) => applying(line, metric).length > 1));
  const modelNames = overlaps ? modelNamesOf(result, lines, headings) : null;
  const context = { result, lines, references, headings, intervals, modelNames, names };
  const parameters = [...new Set([...choice.parameters, ...parameterNames(lines)])].map((name) =>
    parameterOf(context, name),
  );
  const across = parameters.find(({ name }) => name === options.across);
  if (options.across !== undefined && across === undefined)
    throw unknownName(
      "study: table: across",
      "swept parameter",
      String(options.across),
      parameterNames(lines),
    );
  const others = parameters.filter((parameter) => parameter !== across);
  const keys = others.filter(({ name, values }) => values.length > 1 || choice.parameters.includes(name));
  const grouped = across === undefined ? lines.map((line) => [line]) : groupedBy(keys, lines);
  const groups = inOrder(grouped, keys, across !== undefined || choice.parameters.length > 0);
  const blocks = references.map((reference) => {
    const block = metricBlock(context, reference);
    const columns = chosenColumns(block, lines, choice);
    if (columns.length === 0 && choice.metrics.includes(reference)) throw noValueError(result, reference);
    return { ...block, columns };
  });
  const columns: Laid[] = [
    ...keys.map(
      ({ name, title, unit, values, text }): Laid => ({
        heading: withUnit(title, unit),
        align: values.every((value) => typeof value === "number") ? "right" : "left",
        isKey: true,
        cells: groups.map(([{ point }]) => text(point[name])),
      }),
    ),
    ...[...rateBlocks(lines, references), ...blocks].flatMap((block) => laidOut(block, groups, across)),
  ];
  // A point that was measured only for other metrics would be an empty row.
  const cells = groups
    .map((_, i) => columns.map((column) => column.cells[i]))
    .filter(
      (row) => columns.length === keys.length || row.slice(keys.length).some((cell) => cell !== MISSING),
    );
  const constants = others.filter((parameter) => !keys.includes(parameter));
  const footnote = printNote(context, { blocks, metrics, parameters, constants, cells });
  return { columns: columns.map(({ cells: _, ...column }) => column), cells, footnote };
}

/** Returns the column of the rates that result from the setting `load`, if the table on the screen has one. */
function rateBlocks(lines: readonly Line[], shown: readonly MeasureReference[]): MetricBlock[] {
  const cell = ({ row }: Line): string => (row?.rate === undefined ? "" : digits(row.rate));
  const columns = [{ path: [], part: "simulated", cell } as const];
  const rows = lines.flatMap(({ row }) => row ?? []);
  return rateColumn(rows, shown).map(() => ({
    name: "Rate",
    heading: "Rate (1/s)",
    columns,
    notes: [],
    uncertainty: 0,
  }));
}

/** Groups the lines that share a row of the table. */
function groupedBy(keys: readonly Parameter[], lines: readonly Line[]): Line[][] {
  const byKey = new Map<string, Line[]>();
  for (const line of lines) {
    const key = pointKey(Object.fromEntries(keys.map(({ name }) => [name, line.point[name]])));
    if (byKey.has(key)) byKey.get(key)?.push(line);
    else byKey.set(key, [line]);
  }
  return [...byKey.values()];
}

/** Sorts the rows by their key columns, numbers in ascending order, if the layout has changed the sweep's order. */
function inOrder(
  groups: readonly (readonly Line[])[],
  keys: readonly Parameter[],
  isChanged: boolean,
): readonly (readonly Line[])[] {
  if (!isChanged) return groups;
  const rank = ({ name, values }: Parameter, [{ point }]: readonly Line[]): number =>
    values.every((value) => typeof value === "number") ? Number(point[name]) : values.indexOf(point[name]);
  return [...groups].sort(
    (a, b) => keys.map((key) => rank(key, a) - rank(key, b)).find((order) => order !== 0) ?? 0,
  );
}
