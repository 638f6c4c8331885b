/** Reads scalability measurements (throughput against node count) from tables. */

import { checkNames, DataError, show, unknownName } from "../core/errors.ts";
import { namesRequestRate, rateHeading, rateUnit } from "../core/rates.ts";
import type { UslPoint } from "../models/queueing/usl-fit.ts";
import { rejectReport } from "./benchmarks/runs.ts";
import { choicesIn, readFileText } from "./file-text.ts";
import { timeColumns, wordsOf } from "./tables/column-names.ts";
import { readSheet } from "./tables/json-sheet.ts";
import {
  type Column,
  chooseColumn,
  columnNamed,
  type NumberTable,
  nameOf,
  numbersIn,
  numberTable,
} from "./tables/number-columns.ts";
import { namesOfRows, rowsNamed, singleSeries } from "./tables/row-groups.ts";

const SIZES =
  /^(?:n|p|nodes?|servers?|clients?|threads?|users?|cores?|cpus?|processes|processors?|load|concurrency|instances?|replicas?|workers?|vus|connections?|knoten)$/;
const RATES =
  /^(?:x|throughput|[km]?(?:ops|reqs?)|requests?|operations?|transactions?|queries|rate|tput|speedup|durchsatz)$/;
/**
 * Fallback names for the column of system sizes (nodes, clients, or threads). They are used if no column
 * matches `SIZES`.
 */
const OTHER_SIZES =
  /^(?:hosts?|machines?|brokers?|shards?|partitions?|pods?|containers?|vms?|parallelism|size)$/;

/** Whether a name has a period, as `messages/s` and `jobs per hour` do. */
const isPerTime = (name: string): boolean => rateHeading(name).period !== undefined;

/** Column names for `scalingPoints`, needed if they cannot be inferred from the header. */
export interface ScalingOptions {
  readonly nodes?: string;
  readonly throughput?: string;
}

/**
 * Reads a table of throughput against the number of nodes, clients, or threads, for `fitUsl` and `fitAmdahl`.
 *
 * Like `readRows`, it prints a line to standard error about anything that it leaves out or assumes.
 *
 * @param path file to look up in the working directory and then in the project. `FILE#NAME` selects the rows
 *   of one system or dataset, and `FILE#NODES#THROUGHPUT` selects the two columns.
 * @throws DataError if the two columns cannot be identified or a cell is not a valid number
 * @example
 * fitUsl(scalingPoints("data/published/usl_datasets.csv#specsdm91")).single > 60; // => true
 */
export function scalingPoints(path: string, options: ScalingOptions = {}): UslPoint[] {
  const { table, columns } = scalingTable(path, options);
  const { points, notes } = pointsIn(table, columns);
  for (const note of notes) console.error(`${table.sheet.path}: ${note}`);
  return points;
}

/**
 * Like `scalingPoints`, but returns its notes.
 *
 * @throws DataError if the table mixes several systems and none is selected
 */
export function scalingOfOne(path: string): Scaling {
  const { table, columns, isChosen } = scalingTable(path, {});
  return pointsIn(isChosen ? table : singleSeries(table).table, columns);
}

interface Scaling {
  readonly points: UslPoint[];
  readonly notes: string[];
}

interface ChosenTable {
  readonly table: NumberTable;
  readonly columns: ScalingOptions;
  /** True if the path selected the rows of one system. */
  readonly isChosen: boolean;
}

function scalingTable(path: string, options: ScalingOptions): ChosenTable {
  checkNames("scalingPoints", "option", Object.getOwnPropertyNames(options), ["nodes", "throughput"]);
  const [file, choices] = choicesIn(path);
  const text = readFileText(file);
  rejectReport({ path: file, start: text }, "a table of throughputs");
  let table = numberTable(readSheet(file, text));
  const columns = choices.filter((choice) => table.names.includes(choice));
  const rows = choices.filter((choice) => !columns.includes(choice));
  for (const wanted of rows) {
    const chosen = rowsNamed(table, wanted);
    if (chosen === undefined) throw unknownName(file, "row", wanted, [...table.names, ...namesOfRows(table)]);
    table = chosen.table;
  }
  const [first, second] = columns;
  const one = sizeColumns(table, {}).length === 1 ? { throughput: first } : { nodes: first };
  const both = second === undefined ? one : { nodes: first, throughput: second };
  return { table, isChosen: rows.length > 0, columns: { ...(first === undefined ? {} : both), ...options } };
}

/**
 * Returns the index of the column named `wanted`. If `wanted` is undefined, returns the indexes of all
 * columns whose names match `words`.
 */
const named = (table: NumberTable, wanted: string | undefined, words: RegExp): number[] =>
  wanted !== undefined
    ? [columnNamed(table, wanted)]
    : table.names.flatMap((name, i) => (wordsOf(name).some((word) => words.test(word)) ? [i] : []));

/** Rewrites cells such as `12k` and `1.2M ops/s` as numbers with a factor and no unit. */
function expandSuffixes(table: NumberTable): NumberTable {
  const power = (cell: string): string => {
    const [, number, prefix, what = ""] =
      /^([\d.,'’ ]*\d)\s*([kKMG]?)((?:\s?\p{L}[\p{L}/ ]*)?)$/u.exec(cell) ?? [];
    if (number === undefined || (prefix === "" && what === "")) return cell;
    return `${number}${prefix === "G" ? "e9" : prefix}`;
  };
  const body = table.body.map(({ line, cells }) => ({ line, cells: cells.map(power) }));
  return { ...table, body, every: () => body };
}

/**
 * Returns the factor that converts a cell of throughputs to an amount per second. A period in the cell takes precedence
 * over the heading's. Bytes keep their multiple, because a fit of scalability works in any unit.
 */
function factorOf({ sheet, line }: NumberTable, name: string, cell: string): number {
  const per = /(?:\/|\bper\b).*/.exec(cell)?.[0];
  const own = rateUnit(per ?? cell.replace(/^[^\p{L}]+/u, ""))?.period;
  const { scale, period, unknown } = rateHeading(name);
  const [, size, inSize] = /^(\p{L}*(?:b|bits?|bytes?))(?:ps|(\/.*))?$/iu.exec(unknown ?? "") ?? [];
  const odd = per !== undefined && own === undefined ? per : size === undefined ? unknown : undefined;
  if (odd === undefined) return scale / (own ?? period ?? rateUnit(inSize ?? "")?.period ?? 1);
  throw new DataError(
    `${sheet.path}:${line}: column ${show(name)} has unknown unit ${show(odd)}; write one such as req/min`,
  );
}

function pointsIn(given: NumberTable, options: ScalingOptions): Scaling {
  const table = expandSuffixes(given);
  const [size, rate] = scalingColumns(table, options);
  const nodes = numbersIn(table, size);
  const throughput = numbersIn(table, rate);
  checkRange(table, size, nodes, (value) => value >= 1, ">= 1");
  checkRange(table, rate, throughput, (value) => value > 0, "> 0");
  const name = table.rateNameOf(rate);
  const isRate = isPerTime(name) || wordsOf(name).some((word) => RATES.test(word));
  if (!isRate && timeColumns([name]).length > 0)
    throw new DataError(
      `${table.sheet.path}:${table.line}: column ${show(name)} must hold throughputs, got times; divide the amount of work by each time`,
    );
  const written = new Map(table.body.map((row, i) => [row, given.body[i].cells[rate] ?? ""]));
  const byRow = new Map(
    throughput.rows.map((row, i) => [
      row,
      throughput.values[i] * factorOf(table, name, written.get(row) ?? ""),
    ]),
  );
  const points = nodes.values.flatMap((value, i) => {
    const measured = byRow.get(nodes.rows[i]);
    return measured === undefined ? [] : [{ nodes: value, throughput: measured }];
  });
  return { points, notes: [...table.sheet.omissions, ...nodes.doubts, ...throughput.doubts] };
}

/** Rejects out-of-range values here, where the error can include a line number. */
function checkRange(
  table: NumberTable,
  column: number,
  { values, rows }: Column,
  holds: (value: number) => boolean,
  rule: string,
): void {
  const wrong = values.findIndex((value) => !holds(value));
  if (wrong < 0) return;
  throw new DataError(
    `${table.sheet.path}:${rows[wrong].line}: column ${show(nameOf(table, column))} must be ${rule}, got ${values[wrong]}`,
  );
}

function sizeColumns(table: NumberTable, { nodes }: ScalingOptions): number[] {
  const usual = named(table, nodes, SIZES);
  return usual.length > 0 ? usual : named(table, nodes, OTHER_SIZES);
}

function scalingColumns(table: NumberTable, options: ScalingOptions): readonly [size: number, rate: number] {
  const spelled = named(table, options.throughput, RATES);
  const isUnit = (name: string): boolean =>
    options.throughput === undefined && wordsOf(name).some(namesRequestRate);
  const called = table.names.flatMap((name, i) => (spelled.includes(i) || isUnit(name) ? [i] : []));
  const perTime = table.names.flatMap((name, i) => (isPerTime(name) ? [i] : []));
  const rates = called.length > 0 ? called : perTime;
  // A name such as X(N) looks like both a system size and a throughput. Treat it as a throughput.
  const sizes = sizeColumns(table, options).filter(
    (column) => options.nodes !== undefined || !rates.includes(column),
  );
  const [size] = sizes;
  const others = rates.filter((column) => column !== size);
  if (sizes.length === 1 && others.length === 1) return [size, others[0]];
  // If the table has exactly two columns and neither name is recognized, assume that the first holds the
  // system size and the second the throughput.
  if (table.width === 2 && others.length === 0 && sizes.length === 0) return [0, 1];
  if (table.width === 2 && sizes.length + rates.length === 1)
    return size === 1 || rates[0] === 0 ? [1, 0] : [0, 1];
  throw chooseColumn(table, sizes.length === 1 ? "throughput" : "nodes");
}
