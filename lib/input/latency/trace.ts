/** Finds the stalls of a server in a trace that has the latency of each request. */
import { empirical } from "../../core/distributions.ts";
import { DataError, show } from "../../core/errors.ts";
import type { StallSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import { toolTable } from "../benchmarks/tool-tables.ts";
import { readFileText, withChoice } from "../file-text.ts";
import { timeColumns, unitIn, unitNamed, wordsOf } from "../tables/column-names.ts";
import { instantOf } from "../tables/dates.ts";
import { readSheet } from "../tables/json-sheet.ts";
import {
  chooseColumn,
  columnNamed,
  columnsOf,
  type NumberTable,
  nameOf,
  numbersIn,
  numberTable,
} from "../tables/number-columns.ts";
import { rowsNamed, singleSeries } from "../tables/row-groups.ts";
import type { SheetRow } from "../tables/sheet.ts";
import { toolOutput } from "./formats.ts";

/** Stalls that were found in a trace. Pass them to `cpu({ stalls })` or to a product. */
export interface MeasuredStalls extends StallSpec {
  /** What was found, and the assumptions made while reading the file. */
  readonly notes: readonly string[];
}

/** A request's start and latency, in seconds. */
type Request = readonly [start: number, latency: number];
type Trace = { readonly requests: readonly Request[]; readonly notes: readonly string[] };

const MIN_REQUESTS = 100;
/** A request has met a stall if it exceeds the median by this many seconds and interquartile ranges. */
const MIN_STALL = 1e-3;
const MIN_STALL_IN_RANGES = 3;
/** With fewer stalls than this, their rate and duration are uncertain by more than 30%. */
const FEW_STALLS = 10;

/** Matches a line of `pgbench -l`: client, transaction, latency in µs, script, and end time in s and µs. */
const PGBENCH_LOG = /^\d+ \d+ (\d+) \d+ (\d{9,}) (\d{1,6})(?: \d+)*\r?$/gm;
const START_WORDS = ["start", "started", "sent", "begin", "offset", "timestamp", "ts", "at", "time", "t"];
const END_WORDS = ["end", "ended", "finished", "completed", "done"];

/**
 * Finds stalls, such as garbage collections, in a trace of requests to one server.
 *
 * The file is the log of `pgbench -l`, the CSV output of hey or JMeter, or a table with a latency and a start
 * time in each row. Without start times, each request is taken to follow the one before it. Record the trace
 * next to a server without replicas, because a request that is waiting for the network misses short stalls.
 *
 * @param path `FILE#COLUMN` selects the latency column or a group of rows, and `FILE#us` gives the unit
 * @throws DataError if the file has fewer than 100 requests or no stall
 * @example measuredStalls("data/published/traces/postgres-commits.csv").every < 1; // => true
 */
export function measuredStalls(path: string): MeasuredStalls {
  const stalls = stallsInTrace(path);
  if (stalls === null)
    throw new DataError(
      `${path}: trace must have a stall, but no request is over 1 ms and 3 interquartile ranges slower than the median`,
    );
  return stalls;
}

/** Like `measuredStalls`, but returns null if the trace has no stall. */
export function stallsInTrace(path: string): MeasuredStalls | null {
  const { requests, notes } = readTrace(path);
  if (requests.length < MIN_REQUESTS)
    throw new DataError(`${path}: trace must have at least ${MIN_REQUESTS} requests, got ${requests.length}`);
  const latencies = empirical(requests.map(([, latency]) => latency));
  const median = latencies.quantile(0.5);
  const spread = latencies.quantile(0.75) - latencies.quantile(0.25);
  const slow = median + Math.max(MIN_STALL, MIN_STALL_IN_RANGES * spread);
  // Requests that waited at the same time met the same stall. Its duration is the longest of their waits.
  const found = overlapping(
    requests.flatMap(([start, latency]): Request[] =>
      latency > slow ? [[start + median, latency - median]] : [],
    ),
  ).map(({ longest }) => Number(longest.toPrecision(3)));
  if (found.length === 0) return null;
  const busy = overlapping(requests);
  const length = busy[busy.length - 1].to - busy[0].from;
  const gaps = busy.slice(1).map(({ from }, i) => from - busy[i].to);
  // A stall goes unnoticed if it fits into a gap between requests. Each stall that was found therefore
  // stands for 1 / P(noticed) stalls of its duration.
  const counts = new Map<number, number>();
  for (const seconds of found) counts.set(seconds, (counts.get(seconds) ?? 0) + 1);
  const weights = [...counts].map(
    ([seconds, count]) =>
      count / (1 - gaps.reduce((sum, gap) => sum + Math.max(0, gap - seconds), 0) / length),
  );
  const lasts = empirical({ values: [...counts.keys()], weights });
  const every = length / weights.reduce((sum, weight) => sum + weight, 0);
  if (every < 2 * lasts.mean)
    throw new DataError(`${path}: stalls must take less than half of the time; the server may be overloaded`);
  const time = (seconds: number): string => formatQuantity(seconds, "time", 3);
  const summary = `${found.length} ${found.length === 1 ? "stall" : "stalls"} of up to ${time(lasts.maximum)} in ${time(length)}; simulated as one every ${time(every)} on each node, ${time(lasts.mean)} on average`;
  const caveat = found.length < FEW_STALLS ? ["so few stalls give only a rough estimate; record longer"] : [];
  return { lasts: lasts.spec, every, notes: [summary, ...caveat, ...notes] };
}

/** Merges requests that overlap in time into periods. */
function overlapping(requests: readonly Request[]): { from: number; to: number; longest: number }[] {
  const periods: { from: number; to: number; longest: number }[] = [];
  for (const [from, seconds] of [...requests].sort((a, b) => a[0] - b[0])) {
    const last = periods[periods.length - 1];
    if (last === undefined || from > last.to) periods.push({ from, to: from + seconds, longest: seconds });
    else {
      last.to = Math.max(last.to, from + seconds);
      last.longest = Math.max(last.longest, seconds);
    }
  }
  return periods;
}

function readTrace(path: string): Trace {
  const [file, { column, unit }] = withChoice(path, {});
  const text = readFileText(file);
  const logged = [...text.matchAll(PGBENCH_LOG)].map(([, latency, seconds, micros]): Request => {
    return [Number(seconds) + (Number(micros) - Number(latency)) / 1e6, Number(latency) / 1e6];
  });
  if (logged.length > 0) return { requests: logged, notes: [] };
  const output = toolOutput(file, text, undefined);
  if (output !== undefined)
    throw new DataError(
      `${file}: trace must be a table with one row per request, got output of ${output.tool}`,
    );
  const whole = numberTable(readSheet(file));
  const chosen = column === undefined ? singleSeries(whole) : rowsNamed(whole, column);
  const named = chosen === undefined ? columnNamed(whole, column as string) : undefined;
  const trace = traceIn(
    chosen?.table ?? whole,
    named,
    unit === undefined ? undefined : unitNamed(path, unit),
  );
  return { ...trace, notes: [...(chosen?.notes ?? []), ...trace.notes] };
}

function traceIn(table: NumberTable, named: number | undefined, givenUnit: number | undefined): Trace {
  const { names } = table;
  const tool = toolTable(names);
  const numbers = columnsOf(table);
  const likely = timeColumns(names.map((name, i) => (numbers.includes(i) ? name : "")));
  const known = tool === undefined ? undefined : names.indexOf(tool.latency[0]);
  const column = named ?? known ?? (table.width === 1 ? 0 : likely.length === 1 ? likely[0] : -1);
  if (column < 0) throw chooseColumn(table, "the latency", likely);
  const { values, rows, inSeconds, notes } = numbersIn(table, column);
  const stated =
    givenUnit ?? unitIn(wordsOf(nameOf(table, column))) ?? table.unitOf(column) ?? tool?.latency[1];
  const latencies = values.map((value) => value / (inSeconds ? 1 : (stated ?? 1e3)));
  const read = [...notes, ...(inSeconds || stated !== undefined ? [] : ["latencies in ms"])];
  const withWord = (words: readonly string[]): number =>
    words
      .map((word) => names.findIndex((name, i) => i !== column && wordsOf(name).includes(word)))
      .find((i) => i >= 0) ?? -1;
  const ends = withWord(END_WORDS);
  const starts = withWord(START_WORDS);
  if (starts < 0 && ends < 0) {
    let elapsed = 0;
    const requests = latencies.map((latency): Request => {
      elapsed += latency;
      return [elapsed - latency, latency];
    });
    return {
      requests,
      notes: [...read, "no start times, so each request is taken to follow the one before it"],
    };
  }
  const isEnd = starts < 0 || starts === ends;
  const times = instantsIn(table, isEnd ? ends : starts, rows, tool?.tool === "hey" ? 1 : undefined);
  const requests = latencies.map((latency, i): Request => [times[i] - (isEnd ? latency : 0), latency]);
  return { requests, notes: read };
}

/** Reads a column of dates, Unix times, or times since the start of the trace, in seconds. */
function instantsIn(table: NumberTable, column: number, rows: readonly SheetRow[], known?: number): number[] {
  const { path } = table.sheet;
  const name = nameOf(table, column);
  const dates = rows.map(({ cells }) => instantOf(cells[column] ?? "", "month first"));
  if (dates.every((date) => date !== undefined)) return dates.map((date) => (date as number) / 1e3);
  const { values, rows: own, inSeconds } = numbersIn(table, column);
  // A Unix time of this century reveals its unit by its magnitude.
  const ofEpoch = [1, 1e3, 1e6, 1e9].find((unit) => values[0] / unit > 9e8 && values[0] / unit < 5e9);
  const unit = inSeconds ? 1 : (unitIn(wordsOf(name)) ?? known ?? ofEpoch);
  if (unit === undefined)
    throw new DataError(`${path}:${table.line}: column ${show(name)} must name its unit, such as start_s`);
  const byRow = new Map(own.map((row, i) => [row, values[i] / unit]));
  return rows.map((row) => {
    const time = byRow.get(row);
    if (time === undefined) throw new DataError(`${path}:${row.line}: column ${show(name)} must have a time`);
    return time;
  });
}
