/** One run looked at closely: latencies over virtual time with a crash in it, or the messages of a moment. */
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

/** Operations a second: enough to see each moment, and few enough to be simulated while a finger moves. */
const RATE = 300;
/** Virtual seconds; more where a round trip or a service is long, since elections and clients wait for several of them. */
const secondsFor = (longest: number): number => Math.max(10, Math.ceil(100 * longest));
/** Points over the whole time. */
const POINTS = 60;
/** Share of the time that the nodes are down. */
const DOWN = 0.2;

/**
 * Crashes the first nodes, among them the leader if there is one, or the first servers of a load balancer, and shows how long
 * operations took that began before, then and afterwards. Clients without an answer ask the next node after a while; a load balancer
 * does it for them, and stops using a server that does not answer.
 */
export function timeLine(state: ExploreState, width: number): TimeLine {
  const explored = new Explored(state);
  const settings = { ...explored.system.settings, ...healthChecks(state.values) };
  const service = Number(settings["serviceTime"] ?? 0);
  const seconds = secondsFor(Math.max(longestRtt(explored.system.network, "nodes"), service));
  const at = Math.min(parseQuantity("explore: crash", state.crash ?? "0 s", "time"), seconds);
  const lasts = DOWN * seconds;
  const rate = Number(Math.min(RATE, explored.limit() / 2).toPrecision(2));
  const { load, retry } = patientLoad(state, rate, seconds);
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
      { x: Math.min(seconds, at + lasts), label: "back" },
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
    successor: successorOf(run, at),
  };
}

/** The lines without their markers: sixty stand too close to be told apart. */
export function asLines(data: Figure["data"]): Figure["data"] {
  return data
    .filter(({ name }) => name !== "simulated")
    .map((trace) =>
      "mode" in trace && trace.mode === "lines+markers" ? { ...trace, mode: "lines" } : trace,
    );
}

/** Clients that ask the next node when one does not answer, and give up in the end. */
export function patientLoad(
  { system, values }: ExploreState,
  rate: number,
  seconds: number,
): { readonly load: WorkloadSpec; readonly retry: number | null } {
  // A register that is asked again may write twice: there clients wait, as they do for a load balancer.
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

/** Median and longest latency of the operations that began in each part of the time. */
function latencies({ history }: RunResult, seconds: number): Latencies {
  const parts = Array.from({ length: POINTS }, (): number[] => []);
  for (const { invoked, completed } of history) {
    const part = parts[Math.floor((invoked / seconds) * POINTS)];
    if (Number.isFinite(completed)) part?.push(completed - invoked);
  }
  const drawn = parts.flatMap((found, i) => {
    const sorted = found.sort((a, b) => a - b);
    if (sorted.length === 0) return [];
    const x = ((i + 0.5) * seconds) / POINTS;
    return [{ x, middle: sorted[sorted.length >> 1], slowest: sorted[sorted.length - 1] }];
  });
  return {
    middle: drawn.map(({ x, middle: y }) => ({ x, y })),
    slowest: drawn.map(({ x, slowest: y }) => ({ x, y })),
    worst: Math.max(...drawn.map(({ slowest }) => slowest)),
  };
}

/** Seconds from the crash until another node led and had committed something; null where nobody leads. */
function successorOf({ faults }: RunResult, at: number): number | null {
  const next = faults.leaders.find(({ from, serves }) => from > at && Number.isFinite(serves));
  return next === undefined ? null : next.serves - at;
}

/** Operations before the moment that is drawn. */
const BEFORE = 100;

/** The messages of a moment at some rate, as a space-time diagram: as long as an operation takes, and half as long again. */
export function messagesAt(state: ExploreState, rate: number, width: number): string {
  const explored = new Explored(state);
  const { latency } = explored.ask(rate);
  const from = BEFORE / rate;
  const to = from + 1.5 * (latency ?? BEFORE / rate);
  const protocol = protocolNamed(explored.system.protocol);
  const options = { seed: state.seed, operations: Math.ceil(1.5 * rate * to) + 10, record: { from, to } };
  const { trace } = simulateRun(protocol, explored.system, explored.load(rate), options);
  return trace === null ? "" : spaceTime(trace, { width: Math.max(500, width) }).svg();
}
