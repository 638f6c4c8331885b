/** Presents a load tester's report as a table with one row per run. */
import { DataError, orElse } from "../../core/errors.ts";
import { sum } from "../../core/math/sum.ts";
import { readFileText } from "../file-text.ts";
import { loadGenerator, runNotes, runOutput, targetOf } from "../latency/formats.ts";
import type { ToolOutput } from "../latency/output.ts";
import type { LatencySummary } from "../latency/summary.ts";
import type { HeadedTable } from "../tables/headed-table.ts";
import type { TextSource } from "../text-source.ts";
import { clientsIn, failuresOfRun, throughputsIn } from "./benchmark-output.ts";
import type { Failures } from "./failed-requests.ts";
import { goYcsbOperations } from "./go-ycsb.ts";
import { offeredRate, pgbenchRate, scheduleLag } from "./offered-rate.ts";
import { type RunText, runsOf } from "./runs.ts";
import { redisCommand } from "./tool-texts.ts";
import { type WrkRun, wrkRunOf } from "./wrk-run.ts";

type Cells = Readonly<Record<string, number | string | undefined>>;

/** The percentiles that get a column if the report states them. */
const PERCENTILES = [50, 75, 90, 95, 99, 99.9, 99.99];

/** Matches the mean latency of ApacheBench and pgbench, whose percentiles come without it. */
const MEAN_IN_MS = /^Time per request:\s+([\d.]+) \[ms\] \(mean\)|^latency average = ([\d.]+) ms/m;
/** Matches k6's virtual users, if their number did not change. */
const STEADY_USERS = /\bvus\.+: +\d+ +min=(\d+) +max=\1\b/;

function numberIn(text: string, pattern: RegExp): number | undefined {
  const found = pattern.exec(text);
  return found === null ? undefined : Number(found.slice(1).join(""));
}

/** A load tester times its requests at the client. */
function latencyCells({ mean, quantiles }: LatencySummary, operation = ""): Cells {
  const name = `${operation} client latency`.trim().toLowerCase();
  const stated = PERCENTILES.flatMap((percent) => {
    const time = quantiles.find(([p]) => Math.abs(100 * p - percent) < 1e-9)?.[1];
    return time === undefined ? [] : [[`${name} p${percent} (ms)`, 1000 * time]];
  });
  return { [`${name} (ms)`]: mean && 1000 * mean, ...Object.fromEntries(stated) };
}

/** Keeps the statistics of wrk that describe the real requests. */
function supported(summary: LatencySummary, wrk: WrkRun | undefined): LatencySummary {
  if (wrk === undefined) return summary;
  const quantiles = summary.quantiles.filter(([p]) => wrk.supports(p));
  return { ...summary, mean: wrk.mean ?? Number.NaN, quantiles };
}

/** Returns the latencies of all requests, or else those of each operation with their common mean. */
function latenciesOf({ kind, measurements, usual }: ToolOutput, wrk: WrkRun | undefined): Cells {
  const chosen = measurements.filter(({ name }) => usual === undefined || name === usual);
  const parts = chosen.flatMap(({ name, read }) => {
    const { summary } = read();
    return summary === undefined ? [] : [{ name, summary: supported(summary, wrk) }];
  });
  const isOperation = usual === undefined && ["operation", "command"].includes(kind);
  const requests = sum(parts.map(({ summary }) => summary.count ?? Number.NaN));
  if (parts.length === 1)
    return {
      operation: isOperation ? parts[0].name : undefined,
      ...latencyCells(parts[0].summary),
      requests,
    };
  // YCSB lists some requests twice: within a READ-MODIFY-WRITE, and from their intended start.
  const isPartition = isOperation && !parts.some(({ name }) => /MODIFY|^Intended-/.test(name));
  const total = sum(parts.map(({ summary: { count = 0, mean = Number.NaN } }) => count * mean));
  return Object.assign(
    isPartition ? { ...latencyCells({ mean: total / requests, quantiles: [] }), requests } : {},
    ...parts.map(({ name, summary }) => latencyCells(summary, name)),
  );
}

/** Whether a run's printed throughput already leaves out its failures. */
function countsOnlySuccesses({ tool, text }: RunText): boolean {
  // etcd's benchmark prints the summary of hey, but has no status codes.
  if (tool === "hey") return !text.includes("Status code distribution:");
  return tool === "vegeta" || tool === "pgbench" || goYcsbOperations(text).size > 0;
}

function cellsOf(path: string, run: RunText, { failed, total }: Failures): Cells {
  const { tool, text } = run;
  // wrk2's short list has the usual percentiles, which its detailed table lacks.
  const output = orElse([DataError], undefined, () => loadGenerator(path, text) ?? runOutput(path, text));
  const { requests, operation, ...latencies } =
    output === undefined ? {} : latenciesOf(output, wrkRunOf(text));
  const [printed] = throughputsIn(text);
  // wrk's throughput counts only the requests that got a reply.
  const counted = countsOnlySuccesses(run) ? total - failed : tool === "wrk" ? Number(requests) : total;
  const successes = failed > 0 && counted > 0 ? Math.max(0, total - failed) / counted : 1;
  const isOnSchedule = pgbenchRate(text) !== undefined;
  const stated = numberIn(text, MEAN_IN_MS);
  // Clients that cannot follow pgbench's schedule are a closed loop, and their lag only grows with the run.
  const mean = stated && stated - (isOnSchedule ? 0 : scheduleLag(text) || 0);
  return {
    target: targetOf(text),
    operation: operation ?? redisCommand(text),
    clients: isOnSchedule ? undefined : (clientsIn(text) ?? numberIn(text, STEADY_USERS)),
    "rate (req/s)": offeredRate(text),
    "throughput (req/s)": printed * successes,
    // A run in which nothing completed prints latencies of 0.
    ...(printed !== 0 && { ...latencies, ...(mean !== undefined && { "client latency (ms)": mean }) }),
    requests: total > 0 ? total : requests,
    failed: total > 0 ? failed : undefined,
  };
}

const textOf = (cell: Cells[string] = ""): string =>
  typeof cell === "string" ? cell : Number.isFinite(cell) ? String(Number(cell.toPrecision(12))) : "";

/** Returns the notes of all runs. A note names its runs, unless it is true of all. */
function notesOf(runs: readonly RunText[]): string[] {
  const notes = runs.flatMap(({ text }, i) => runNotes(text).map((note) => ({ note, run: i + 1 })));
  return Array.from(
    Map.groupBy(notes, ({ note }) => note),
    ([note, same]) =>
      same.length === runs.length ? note : `run ${same.map(({ run }) => run).join(", ")}: ${note}`,
  );
}

/**
 * Reads a load tester's report. Returns undefined for any other file.
 *
 * @throws DataError if no run has a latency or a throughput
 */
export function reportTable({ path, start, isWhole }: TextSource): HeadedTable | undefined {
  const first = runsOf(path, start);
  const [{ tool, line }] = first;
  if (tool === undefined) return undefined;
  const runs = isWhole ? first : runsOf(path, readFileText(path));
  const failures = runs.map(({ text }) => failuresOfRun(path, text));
  const records = runs.map((run, i): Cells => ({ run: i + 1, ...cellsOf(path, run, failures[i]) }));
  const names = [...new Set(records.flatMap(Object.keys))].filter((name) =>
    records.some((record) => textOf(record[name]) !== ""),
  );
  if (!names.some((name) => /latency|throughput/.test(name)))
    throw new DataError(`${path}:${line}: report of ${tool} must have a latency or a throughput, got none`);
  const rows = records.map((record, i) => ({
    line: runs[i].line,
    cells: names.map((name) => textOf(record[name])),
  }));
  return {
    path,
    // As in JSON, numbers have a decimal point.
    separator: "json",
    header: { line, cells: names },
    rows: () => rows,
    failures: new Map(rows.map((row, i) => [row, failures[i]])),
    notes: [`read as a report of ${tool}, with one row per run`, ...notesOf(runs)],
    isNumbered: false,
    preamble: [],
    isQuoted: () => false,
  };
}
