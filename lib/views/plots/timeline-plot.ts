/** Charts throughput and latency over the time around a fault. */
import type { Chart } from "../../charts/chart.ts";
import type { EstimatePoint } from "../../charts/figures/series-input.ts";
import { timelineFigure } from "../../charts/figures/timeline.ts";
import { extent } from "../../charts/ticks.ts";
import { DomainError, UsageError } from "../../core/errors.ts";
import { formatQuantity, parseQuantity, type TimeInput } from "../../core/units.ts";
import { asNote, type Note } from "../../core/warning.ts";
import { quantileOfLabel } from "../../measure/metrics/metrics.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { doubtsOf, Replayer } from "../replay/replayer.ts";
import { labelsOf, notesWith, type ReplayPlotOptions } from "./replayed-plots.ts";
import { refuseCrowded, runsWithRequests } from "./replays.ts";
import { type PlotSource, percentOf, textOf } from "./source.ts";
import { studyRows } from "./standard-plots.ts";
import { checkOptions } from "./sweep-options.ts";

/** Options of `timelinePlot`. The default window depends on how long the fault disturbs the system. */
export interface TimelinePlotOptions extends ReplayPlotOptions {
  /** `clientLatency`, which is the default, or one of its percentiles, such as `clientLatency.p99`. */
  readonly y?: string;
  /** Time to show before the fault begins. */
  readonly before?: TimeInput;
  /** Time to show after the fault begins. */
  readonly after?: TimeInput;
  /** Length of the intervals in which replies are counted. Defaults to about a thirtieth of the window. */
  readonly interval?: TimeInput;
  /** Scale of the latency axis. */
  readonly yScale?: "linear" | "log";
}

/** One run. Times are in seconds since its first fault began. */
interface FaultRun {
  readonly kind: string;
  /** Duration of the fault, or Infinity if it never ended. */
  readonly lasts: number;
  /** The period in which clients sent requests. */
  readonly from: number;
  readonly to: number;
  /** The successful requests, in order of their replies. */
  readonly replies: readonly { readonly at: number; readonly latency: number }[];
}

const WHERE = "timelinePlot";
const INTERVALS = 30;
const MAX_INTERVALS = 2000;
/** The default window has room for at least this many requests, so that few intervals are empty by chance. */
const MIN_REQUESTS = 500;

/** Replays the first runs of each point, aligns them at their first fault, and averages them. */
export function timelinePlot(source: PlotSource, options: TimelinePlotOptions = {}): Chart {
  checkOptions(WHERE, options, ["at", "runs", "y", "before", "after", "interval", "yScale"]);
  const metric = source.metric(WHERE, options.y ?? "clientLatency");
  if (!metric.key.startsWith("clientLatency"))
    throw new UsageError(`${WHERE}: y must be clientLatency or one of its percentiles, got ${metric.key}`);
  const given = (["before", "after", "interval"] as const).map((name) => positiveTime(name, options[name]));
  const rows = studyRows(WHERE, source, options.at);
  refuseCrowded(WHERE, rows);
  const healthy = rows.find(({ study }) => (study.row.system.faults ?? []).length === 0);
  if (healthy !== undefined)
    throw new UsageError(
      `${WHERE} needs a fault at every point, got none for ${healthy.study.row.system.protocol}`,
    );
  const replayers = rows.map(({ study }) => new Replayer(WHERE, study));
  const runs = rows.map(({ study }, i) => {
    const own = runsWithRequests(WHERE, study, options.runs).flatMap((run) =>
      aroundFault(replayers[i].run(run, { history: "keep" })),
    );
    if (own.length > 0) return own;
    throw new DomainError(
      `${WHERE}: no fault began while clients sent requests; inject it earlier, or run more operations`,
    );
  });
  const all = runs.flat();
  const { first, count, interval } = windowOf(all, given);
  const starts = Array.from({ length: count }, (_, i) => (first + i) * interval);
  const labels = labelsOf(source, rows);
  const lines = runs.map((own) =>
    binned(own, starts, interval, quantileOfLabel(metric.statistic), source.level),
  );
  const relevant = source
    .notes(rows, [])
    .map(asNote)
    .filter(({ code }) => code !== "unsteady")
    .map((note) => (note.code === "faults" ? { ...note, brief: "" } : note));
  const notes = notesWith([...lineNotes(source, runs, interval), ...doubtsOf(replayers)], rows, relevant);
  const latencies = lines.flatMap(({ latency }) => latency.flatMap((point) => point?.y ?? []));
  const isWide = Math.min(...latencies) > 0 && Math.max(...latencies) > 20 * Math.min(...latencies);
  const ends = all.map(({ lasts }) => lasts);
  // Shade the fault only if it has the same duration in all runs.
  const isFixed = Number.isFinite(ends[0]) && ends.every((end) => Math.abs(end - ends[0]) < interval / 2);
  const event = ends.every((end) => end === 0) ? "command" : "fault";
  return timelineFigure({
    ...textOf(source, options, { quantity: `throughput and latency around a ${event}`, rows, notes }),
    x: {
      name: `time since the ${event}`,
      dimension: "time",
      range: [starts[0], starts[0] + count * interval],
    },
    names: labels,
    panels: [
      { y: { name: "throughput", dimension: "rate" }, lines: lines.map(({ throughput }) => throughput) },
      {
        y: {
          name: metric.statistic === "mean" ? "latency" : `${metric.statistic} latency`,
          dimension: "time",
          scale: options.yScale ?? (isWide ? "log" : "linear"),
        },
        lines: lines.map(({ latency }) => latency),
      },
    ],
    event: {
      label: [...new Set(all.map(({ kind }) => kind))].join(" or "),
      from: 0,
      to: isFixed ? ends[0] : 0,
    },
  });
}

/** Explains the lines of a timeline, given the runs of each. */
function lineNotes(source: PlotSource, runs: readonly FaultRun[][], interval: number): (Note | string)[] {
  const counts = [...new Set(runs.map(({ length }) => length))].join(" or ");
  const method =
    counts === "1"
      ? "Lines show one simulated run"
      : `Lines show the mean of ${counts} simulated runs${runs.length > 1 ? "" : `, and bands its ${percentOf(source)}% confidence interval`}`;
  const counting = `Successful requests count toward throughput at their reply, and toward latency when they were sent, in intervals of ${formatQuantity(interval, "time")}`;
  const isStaggered = runs.some((own) => {
    const [shortest, longest] = extent(own.map(disturbance));
    return longest - shortest > 2 * interval;
  });
  const peaks = isStaggered ? ["Runs recover at different times, which can give several peaks"] : [];
  return [
    method,
    { code: "counting", text: counting, brief: "Latency is plotted at the time of sending" },
    ...peaks,
  ];
}

function positiveTime(name: string, given: TimeInput | undefined): number | undefined {
  const seconds = given === undefined ? undefined : parseQuantity(`${WHERE}: ${name}`, given, "time");
  if (seconds !== undefined && !(seconds > 0))
    throw new DomainError(`${WHERE}: ${name} must be > 0, got ${seconds} s`);
  return seconds;
}

/**
 * Aligns a run at the first fault that began while clients sent requests, or else at the first operator command.
 * Returns nothing if there is neither.
 */
function aroundFault({ history, faults }: RunResult): FaultRun[] {
  const lastSent = history.reduce((last, { invoked }) => Math.max(last, invoked), 0);
  const span = [
    ...faults.spans.map(({ spec, from, to }) => ({ kind: spec.fault as string, from, to })),
    ...faults.marks.flatMap(({ kind, label, time }) =>
      kind === "command" ? [{ kind: `command “${label}”`, from: time, to: time }] : [],
    ),
  ].find(({ from }) => from > 0 && from < lastSent);
  if (span === undefined) return [];
  const replies = history
    .filter(({ outcome }) => outcome === "ok")
    .map(({ invoked, completed }) => ({ at: completed - span.from, latency: completed - invoked }))
    .sort((a, b) => a.at - b.at);
  return [
    {
      kind: span.kind,
      lasts: span.to - span.from,
      from: -span.from,
      to: lastSent - span.from,
      replies,
    },
  ];
}

/** Estimates how long a fault disturbs a run, from its duration, the longest outage, and the slowest request. */
function disturbance({ lasts, to, replies }: FaultRun): number {
  let longest = lasts < to ? lasts : 0;
  let previous = 0;
  for (const { at, latency } of replies) {
    if (at <= 0) continue;
    longest = Math.max(longest, at - previous, latency);
    previous = at;
  }
  return Math.max(longest, to - previous);
}

/** Chooses the intervals to show. One of them begins at the fault, and all lie within every run. */
function windowOf(runs: readonly FaultRun[], [before, after, given]: readonly (number | undefined)[]) {
  const perRequest = Math.max(
    ...runs.map(({ from, to, replies }) => (to - from) / Math.max(1, replies.length)),
  );
  const scale = Math.max(...runs.map(disturbance), (MIN_REQUESTS / 4) * perRequest);
  const from = Math.max(-(before ?? scale), ...runs.map((run) => run.from));
  const to = Math.min(after ?? 3 * scale, ...runs.map((run) => run.to));
  const rough = (to - from) / INTERVALS;
  const decade = 10 ** Math.floor(Math.log10(rough));
  const interval = given ?? decade * ([1, 2, 5].find((step) => 1.5 * step * decade >= rough) ?? 10);
  const first = Math.ceil(from / interval - 1e-9);
  const count = Math.floor(to / interval + 1e-9) - first;
  if (count < 2 || count > MAX_INTERVALS)
    throw new DomainError(
      `${WHERE}: the window of ${formatQuantity(to - from, "time")} must have 2 to ${MAX_INTERVALS} intervals, got ${count}`,
    );
  return { first, count, interval };
}

/**
 * Returns the throughput and the latency in each interval. A request's latency counts when it was sent. At its reply,
 * the requests that waited for an outage would form a separate spike for each run.
 */
export function binned(
  runs: readonly Pick<FaultRun, "replies">[],
  starts: readonly number[],
  interval: number,
  probability: number | undefined,
  level: number,
): Record<"throughput" | "latency", (EstimatePoint | null)[]> {
  const binsBy = (time: "sent" | "answered"): number[][][] =>
    runs.map(({ replies }) => {
      const own = starts.map((): number[] => []);
      for (const { at, latency } of replies) {
        // A request that the fault catches in flight counts at the fault, so that no effect precedes it.
        const sent = at > 0 ? Math.max(at - latency, Math.min(at, interval / 2)) : at - latency;
        own[Math.floor(((time === "sent" ? sent : at) - starts[0]) / interval)]?.push(latency);
      }
      return own;
    });
  const statistic = (latencies: number[]): number =>
    probability === undefined
      ? latencies.reduce((a, b) => a + b) / latencies.length
      : latencies.sort((a, b) => a - b)[Math.ceil(probability * latencies.length) - 1];
  const over = (bins: number[][][], value: (latencies: number[]) => number[]): (EstimatePoint | null)[] =>
    starts.map((start, i) => {
      const x = start + interval / 2;
      const values = bins.flatMap((own) => value(own[i]));
      if (values.length < 2) return values.length === 0 ? null : { x, y: values[0] };
      const { mean, low, high } = replicationInterval(values, level);
      return { x, y: mean, low: Math.max(0, low), high };
    });
  return {
    throughput: over(binsBy("answered"), (latencies) => [latencies.length / interval]),
    latency: over(binsBy("sent"), (latencies) => (latencies.length === 0 ? [] : [statistic(latencies)])),
  };
}
