/** The registry of supported latency formats, and parsers for the output of common HTTP load generators. */

import { DataError, orElse } from "../../core/errors.ts";
import { roundingNotes } from "../benchmarks/apache-bench.ts";
import { failuresInText, lengthNotes } from "../benchmarks/failed-requests.ts";
import { fioLog } from "../benchmarks/fio-log.ts";
import { pings } from "../benchmarks/ping-format.ts";
import { prometheusMetrics, prometheusResponse } from "../benchmarks/prometheus.ts";
import { partNotes } from "../benchmarks/run-parts.ts";
import { type RunText, runsOf } from "../benchmarks/runs.ts";
import { toolJson } from "../benchmarks/tool-json.ts";
import { namedQuantiles } from "../benchmarks/tool-texts.ts";
import { wrkRunOf } from "../benchmarks/wrk-run.ts";
import { DURATION, secondsIn } from "../tables/durations.ts";
import { histogramLog, percentileTable } from "./histogram-formats.ts";
import { namedTimes, timesInLines } from "./named-times.ts";
import { type Format, type Measurement, numbered, type Recorded, type ToolOutput } from "./output.ts";

/** Formats that are recognized but hold no usable latencies, each with advice for the user. */
const UNSUPPORTED: readonly (readonly [sign: RegExp, what: string, help: string])[] = [
  [/^\d;fio-[\d.]+;/m, "fio's terse output", "run it with --output-format=json"],
  [/^HOST: .*\bLoss%/m, "mtr's report", "use ping instead"],
  [/<testResults\b/, "JMeter's XML", "save the results as CSV"],
  [/longest_?[ _]transaction"?:/i, "siege's summary, rounded to 10 ms,", "measure with wrk, hey or ab"],
  [
    /^\s*\d+ \d+ \d+\.\d\d \d+\s*$(?![\s\S])|\bavg: [\d.]+ \(\d+ samples\)/,
    "redis-cli's min, max, and mean latency",
    "use redis-benchmark, which prints quantiles",
  ],
  [/^Bucket +# +% +Histogram/m, "vegeta's histogram", "use vegeta report -type=json"],
  [
    /(?<![\s\S])(?![\s\S]*Percentile)[\s\S]*?^\[[A-Z-]+\], \d+, [\d.]+\s*$/m,
    "YCSB's output without percentiles",
    "run it with -p measurementtype=hdrhistogram",
  ],
  [/^RUN\t\S+\t/m, "Gatling's simulation.log", "use js/global_stats.json from its report"],
];

/** Parses latencies from a tool's output. Returns undefined if the text matches no known format. */
export const toolOutput: Format = (path, text, unit) => {
  const other = UNSUPPORTED.find(([sign]) => sign.test(text));
  if (other !== undefined) throw new DataError(`${path}: ${other[1]} is not supported; ${other[2]}`);
  const runs = runsOf(path, text);
  return runs.length === 1 ? runOutput(path, runs[0].text, unit) : joined(path, runs, unit);
};

/** Says where the numbers of a run are not read as they are printed. */
export const runNotes = (text: string): string[] => [
  ...partNotes(text),
  ...(wrkRunOf(text)?.notes ?? []),
  ...lengthNotes(text),
  ...roundingNotes(text),
];

/** Parses the output of one run. */
export const runOutput: Format = (path, text, unit) => {
  for (const format of FORMATS) {
    const found = format(path, text, unit);
    if (found === undefined) continue;
    const measurements = found.measurements.map((one) => ({
      ...one,
      read: () => withDoubts(one.read(), text),
    }));
    return { ...found, measurements, failures: found.failures ?? failuresInText(text) };
  }
  return undefined;
};

function withDoubts(recorded: Recorded, text: string): Recorded {
  const flaw = wrkRunOf(text)?.flaw;
  return { ...recorded, flaw, notes: [...recorded.notes, ...(flaw === undefined ? runNotes(text) : [flaw])] };
}

/** Lists the measurements of several runs, each with the failures of its own run. */
function joined(path: string, runs: readonly RunText[], unit: number | undefined): ToolOutput | undefined {
  // One run without a reply must not hide the others.
  const outputs = runs.map(({ text }) => orElse([DataError], undefined, () => runOutput(path, text, unit)));
  const first = outputs.find((output) => output !== undefined);
  if (first === undefined) return undefined;
  const measurements = outputs.flatMap((output, i): Measurement[] => {
    const missing = (): never => {
      throw new DataError(`${path}:${runs[i].line}: run ${i + 1} must have latencies, got none`);
    };
    if (output === undefined) return [{ name: "", run: i + 1, isUsual: true, read: missing }];
    return output.measurements.map(({ name, read }) => ({
      // A parser numbers a measurement that has no name.
      name: name === "1" ? "" : name,
      run: i + 1,
      isUsual: name === output.usual || output.measurements.length === 1,
      read: () => ({ ...read(), ...(output.failures && { failures: output.failures }) }),
    }));
  });
  const names = numbered(measurements.map(({ name }) => name));
  return {
    tool: first.tool,
    kind: first.kind,
    measurements: measurements.map((one, i) => ({
      ...one,
      name: one.name === "" ? String(one.run) : names[i],
    })),
  };
}

function timeAfter(text: string, label: string): number | undefined {
  const found = new RegExp(`${label}\\s+(${DURATION})`).exec(text);
  return found === null ? undefined : secondsIn(found[1]);
}

/** Returns the address that wrk or bombardier tested. */
export const targetOf = (text: string): string | undefined =>
  /^\W*(?:Running .* test @|Bombarding) (\S+)/m.exec(text)?.[1];

/** Parses a run of wrk, wrk2, bombardier, hey, oha, ghz, or etcd's benchmark. */
export const loadGenerator: Format = (_path, text) => {
  const run = wrkRun(text) ?? heyRun(text);
  return (
    run && {
      tool: run.tool,
      kind: "run",
      measurements: [{ name: targetOf(text) ?? "1", read: () => run.recorded }],
    }
  );
};

interface Run {
  readonly tool: string;
  readonly recorded: Recorded;
}

/**
 * Parses lines such as `99% in 0.0123 secs`, `99% 5.80ms`, and `99 % in 5.80 ms`. Newer versions of hey print
 * `%%`.
 */
function quantilesIn(text: string): (readonly [number, number])[] {
  const line = new RegExp(`^\\s*([\\d.]+) ?%{1,2}\\s+(?:in )?(${DURATION})`, "gm");
  return [...text.matchAll(line)].flatMap(([, share, time]) => {
    const seconds = secondsIn(time);
    return seconds === undefined ? [] : [[Number(share) / 100, seconds] as const];
  });
}

/**
 * Parses wrk-style output: the mean, standard deviation, and maximum, plus any quantiles from `--latency`.
 */
function wrkRun(text: string): Run | undefined {
  const line = new RegExp(`^\\s*Latency\\s+(${DURATION})\\s+(${DURATION})\\s+(${DURATION})`, "m").exec(text);
  const [mean, deviation, most] = (line ?? []).slice(1).map(secondsIn);
  if (mean === undefined || deviation === undefined || most === undefined) return undefined;
  // Ignore wrk2's second distribution, which is not corrected for coordinated omission.
  const corrected = text.split(/^.*HdrHistogram - Uncorrected/m)[0];
  const quantiles = quantilesIn(corrected);
  const count = Number(/(\d+) requests in/.exec(text)?.[1] ?? 0);
  const summary = { quantiles, mean, deviation, most, ...(count > 0 ? { count } : {}) };
  const fitNote = "lognormal fitted to the mean and standard deviation; run wrk with --latency for quantiles";
  const left = corrected === text ? [] : ["uncorrected latencies left out"];
  // Without quantiles, the maximum is of no use, and a lognormal is fitted instead.
  return {
    tool: "wrk",
    recorded: { summary, notes: [...(quantiles.length === 0 ? [fitNote] : []), ...left] },
  };
}

/**
 * Parses the fastest, slowest, and average times and the quantiles from hey, oha, ghz, or etcd's benchmark.
 */
function heyRun(text: string): Run | undefined {
  const quantiles = quantilesIn(text);
  const [least, most, mean] = ["Fastest:", "Slowest:", "Average:"].map((label) => timeAfter(text, label));
  if (quantiles.length < 2 || least === undefined || most === undefined || mean === undefined)
    return undefined;
  const buckets = [...text.matchAll(/^\s*[\d.]+(?: \w+)? \[(\d+)\]/gm)];
  const count = buckets.reduce((sum, [, bucket]) => sum + Number(bucket), 0);
  const summary = { quantiles, least, most, mean, ...(count > 0 ? { count } : {}) };
  return { tool: "load generator", recorded: { summary, notes: [] } };
}

/**
 * The supported formats, in the order in which they are tried. JSON comes before histogram logs, because a
 * JSON file can embed a histogram log as a string.
 */
const FORMATS: readonly Format[] = [
  prometheusResponse,
  toolJson,
  prometheusMetrics,
  histogramLog,
  percentileTable,
  fioLog,
  pings,
  loadGenerator,
  ...namedQuantiles,
  namedTimes,
  timesInLines,
];
