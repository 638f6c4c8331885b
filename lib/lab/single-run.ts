/** Charts of a single run: latency over time around a crash, and a space-time diagram of the messages. */
import type { Figure } from "../charts/figure.ts";
import { seriesFigure } from "../charts/series-figure.ts";
import { spaceTime } from "../charts/space-time.ts";
import { svgWithTips } from "../charts/static-svg.ts";
import { fault } from "../core/faults.ts";
import { longestRtt } from "../core/longest-rtt.ts";
import type { WorkloadSpec } from "../core/system.ts";
import { parseQuantity } from "../core/units.ts";
import { workload } from "../core/workloads.ts";
import { protocolNamed } from "../protocols/index.ts";
import { type RunResult, simulateRun } from "../simulation/timed/run.ts";
import { Explored } from "./explore-study.ts";
import { crashedNodes, type ExploreState, healthChecks } from "./explore-table.ts";
import type { TimeLine } from "./messages.ts";

/**
 * The maximum simulated rate, in operations per second. It is high enough to fill every time bucket of the
 * chart, and low enough for the simulation to keep up with a moving slider.
 */
const MAX_RATE = 300;
/**
 * Returns the run's length in simulated seconds. The length grows with the longest round-trip or service
 * time, because elections and retries take several round trips or service times.
 */
const secondsFor = (longest: number): number => Math.max(10, Math.ceil(100 * longest));
/** The number of time buckets in the chart. */
const BUCKETS = 60;
/** The fraction of the run during which the crashed nodes are down. */
const DOWNTIME_FRACTION = 0.2;

/**
 * Simulates a crash and charts latency against the time at which operations started. The lowest-numbered
 * nodes or servers crash. If the system has a leader, the leader is among them.
 *
 * Clients that get no reply retry at the next node. If the system has a load balancer, the balancer retries
 * on the clients' behalf and stops using the failed server.
 */
export function timeLine(state: ExploreState, width: number): TimeLine {
  const explored = new Explored(state);
  const settings = { ...explored.system.settings, ...healthChecks(state.values) };
  const service = Number(settings["serviceTime"] ?? 0);
  const seconds = secondsFor(Math.max(longestRtt(explored.system.network, "nodes"), service));
  const at = Math.min(parseQuantity("explore: crash", state.crash ?? "0 s", "time"), seconds);
  const lasts = DOWNTIME_FRACTION * seconds;
  const rate = Number(Math.min(MAX_RATE, explored.limit() / 2).toPrecision(2));
  const { load, retry } = retryingLoad(state, rate, seconds);
  const faults = crashedNodes(state).map((node) => fault.crash({ node, at, lasts }));
  const system = { ...explored.system, settings, faults };
  const operations = Math.ceil(rate * seconds);
  const options = { seed: state.seed, operations, history: "keep" } as const;
  const run = simulateRun(protocolNamed(system.protocol), system, load, options);
  const { middle, slowest, worst } = latencies(run, seconds);
  const figure = seriesFigure({
    title: false,
    x: { name: "time", dimension: "time" },
    y: { name: "client latency", dimension: "time", scale: "log" },
    series: [
      { measure: "median", simulated: middle },
      { measure: "slowest", simulated: slowest },
    ],
    knees: [
      { x: at, label: "crash" },
      { x: Math.min(seconds, at + lasts), label: "recovery" },
    ],
    width,
    height: 300,
  });
  const { margin, xaxis } = figure.layout as unknown as {
    readonly margin: { readonly l: number; readonly r: number };
    readonly xaxis: { readonly range: readonly [number, number] };
  };
  return {
    svg: svgWithTips({ ...figure, data: asLines(figure.data) }),
    run: { seconds, rate, lasts, retry },
    at,
    plot: { left: margin.l / width, right: 1 - margin.r / width, from: xaxis.range[0], to: xaxis.range[1] },
    worst,
    successor: failoverTime(run, at),
  };
}

/** Removes the markers from a chart's lines, because the points are too dense to distinguish. */
export function asLines(data: Figure["data"]): Figure["data"] {
  return data
    .filter(({ name }) => name !== "simulated")
    .map((trace) =>
      "mode" in trace && trace.mode === "lines+markers" ? { ...trace, mode: "lines" } : trace,
    );
}

/**
 * Returns a workload whose clients retry at the next node if they get no reply, and time out after `seconds`.
 */
export function retryingLoad(
  { system, values }: ExploreState,
  rate: number,
  seconds: number,
): { readonly load: WorkloadSpec; readonly retry: number | null } {
  // ABD clients do not retry, because that could apply a write twice. A load balancer does its own retries.
  const waits = system.id === "abd" || values["serviceTime"] !== undefined;
  const retry = waits ? null : Math.max(0.02, seconds / 250);
  const load = workload.poisson(rate, {
    ...(values["payload"] === undefined ? {} : { payload: values["payload"] }),
    timeout: seconds,
    ...(retry === null ? {} : { retry }),
  });
  return { load, retry };
}

interface Latencies {
  readonly middle: { readonly x: number; readonly y: number }[];
  readonly slowest: { readonly x: number; readonly y: number }[];
  readonly worst: number;
}

/** Returns the median and maximum latency of the operations that started in each time bucket. */
function latencies({ history }: RunResult, seconds: number): Latencies {
  const parts = Array.from({ length: BUCKETS }, (): number[] => []);
  for (const { invoked, completed } of history) {
    const part = parts[Math.floor((invoked / seconds) * BUCKETS)];
    if (Number.isFinite(completed)) part?.push(completed - invoked);
  }
  const drawn = parts.flatMap((found, i) => {
    const sorted = found.sort((a, b) => a - b);
    if (sorted.length === 0) return [];
    const x = ((i + 0.5) * seconds) / BUCKETS;
    return [{ x, middle: sorted[sorted.length >> 1], slowest: sorted[sorted.length - 1] }];
  });
  return {
    middle: drawn.map(({ x, middle: y }) => ({ x, y })),
    slowest: drawn.map(({ x, slowest: y }) => ({ x, y })),
    worst: Math.max(...drawn.map(({ slowest }) => slowest)),
  };
}

/** Returns the seconds from the crash until a new leader first committed an entry, or null if none did. */
function failoverTime({ faults }: RunResult, at: number): number | null {
  const next = faults.leaders.find(({ from, serves }) => from > at && Number.isFinite(serves));
  return next === undefined ? null : next.serves - at;
}

/** The number of warm-up operations before the diagram starts. */
const WARM_UP_OPERATIONS = 100;

/** Draws a space-time diagram of the messages at the given rate. It spans 1.5 times the predicted latency. */
export function messagesAt(state: ExploreState, rate: number, width: number): string {
  const explored = new Explored(state);
  const { latency } = explored.predict(rate);
  const from = WARM_UP_OPERATIONS / rate;
  const to = from + 1.5 * (latency ?? WARM_UP_OPERATIONS / rate);
  const protocol = protocolNamed(explored.system.protocol);
  const options = { seed: state.seed, operations: Math.ceil(1.5 * rate * to) + 10, record: { from, to } };
  const { trace } = simulateRun(protocol, explored.system, explored.load(rate), options);
  return trace === null ? "" : spaceTime(trace, { width: Math.max(500, width) }).svg();
}
