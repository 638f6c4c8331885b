/** Simulates a single run with a crash, and charts its latency over time. */
import { withOpacity } from "../../charts/color.ts";
import type { Figure } from "../../charts/figure.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import { svgWithTips } from "../../charts/svg/svg.ts";
import { fault } from "../../core/spec/faults.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import type { ClientSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { parseQuantity } from "../../core/units.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { forbidsWriteRetry } from "../../simulation/protocol.ts";
import { placeOf } from "../../simulation/timed/clients/places.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import type { CrashRun, TimeLine } from "../messages.ts";
import { Explored } from "./study.ts";
import { crashedNodes, type ExploreState, healthChecks } from "./table.ts";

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
/** The smallest mean number of operations in a time bucket. */
const MIN_PER_BUCKET = 5;
/** The number of operations in the run that estimates the latency of a system without a model. */
const PILOT_OPERATIONS = 21;
/** A request rate, per second, at which no request waits for another. */
const IDLE_RATE = 1e-3;
const FAILURE_COLOR = "#a3261d";

/** Returns the latency at light load, in seconds. Without a model, it is the median of a short run. */
export function lightLatency(explored: Explored, seed: number): number {
  const predicted = explored.predict(IDLE_RATE).latency;
  if (predicted !== null && predicted > 0) return predicted;
  const { system, usualRate } = explored;
  const options = { seed, operations: PILOT_OPERATIONS, history: "keep" } as const;
  const { history } = simulateRun(
    protocolNamed(system.protocol),
    system,
    explored.load(usualRate / 10),
    options,
  );
  const times = history.filter(({ outcome }) => outcome === "ok").map((one) => one.completed - one.invoked);
  return times.sort((a, b) => a - b)[times.length >> 1] || 1 / usualRate;
}

/**
 * Returns the clients of a run with faults, or null if they are the workload's own. Clients near the leader would
 * move to the site of each new leader. They stay at the first leader's site instead, where the animation draws them.
 */
export function stayingClients({ system, workload }: Explored): ClientSpec[] | null {
  const { sites } = system.network;
  if (sites.length === 1 || workload.clients.every(({ at }) => at !== "leader")) return null;
  const site = sites[placeOf(system, "leader", "leader").site];
  return workload.clients.map(({ at, share }) => ({ at: at === "leader" ? site : at, share }));
}

/**
 * Returns the system and the workload of a run with faults. Clients time out after `seconds`. Those that get
 * no reply retry at the next node, unless a load balancer retries for them or a retry could apply a write
 * twice.
 */
export function faultTolerant(
  state: ExploreState,
  explored: Explored,
  rate: number,
  seconds: number,
): { readonly system: SystemSpec; readonly load: WorkloadSpec; readonly retry: number | null } {
  const system = { ...explored.system, settings: { ...explored.system.settings, ...healthChecks(state) } };
  const waits =
    state.system.crashes === null ||
    system.protocol === "balancer" ||
    forbidsWriteRetry(protocolNamed(system.protocol), system.settings);
  const staying = stayingClients(explored);
  const clients = staying ?? explored.workload.clients;
  // A write then takes a round trip to the leader, and one to its quorum. An earlier retry would leave a healthy leader.
  const remote = staying === null ? 0 : Number((2.5 * longestRtt(system.network, "nodes")).toPrecision(2));
  const retry = waits ? null : Math.max(0.02, seconds / 250, remote);
  return {
    system,
    load: { ...explored.load(rate), clients, timeout: seconds, ...(retry === null ? {} : { retry }) },
    retry,
  };
}

/** The run with a crash, which the timeline charts and the animation plays. */
export interface CrashPlan {
  readonly run: CrashRun;
  /** The time of the crash, in seconds. */
  readonly at: number;
  /** The system, without the crash. */
  readonly system: SystemSpec;
  readonly load: WorkloadSpec;
  readonly operations: number;
  readonly latency: number;
}

export function crashPlan(state: ExploreState): CrashPlan {
  const explored = new Explored(state);
  const latency = lightLatency(explored, state.seed);
  const { network, settings } = explored.system;
  const service = explored.hasModel ? Number(settings["serviceTime"] ?? 0) : latency;
  const seconds = secondsFor(Math.max(longestRtt(network, "nodes"), service));
  const at = Math.min(parseQuantity("explore: crash", state.crash ?? "0 s", "time"), seconds);
  // Keep about one operation in flight, so that a viewer can follow the animation. A load balancer needs more,
  // to keep several servers busy.
  const followable = state.system.crashes?.what === "server" ? MAX_RATE : 1 / latency;
  const sustainable = explored.hasModel ? explored.limit() / 2 : explored.usualRate;
  const wanted = Math.max(followable, (MIN_PER_BUCKET * BUCKETS) / seconds);
  const rate = Number(Math.min(MAX_RATE, sustainable, wanted).toPrecision(2));
  const { system, load, retry } = faultTolerant(state, explored, rate, seconds);
  const run = { seconds, rate, lasts: DOWNTIME_FRACTION * seconds, retry };
  return { run, at, system, load, latency, operations: Math.ceil(rate * seconds) };
}

/**
 * Simulates a crash and charts latency against the time at which operations started. The lowest-numbered
 * nodes or servers crash. If the system has a leader, the leader is among them.
 */
export function timeLine(state: ExploreState, width: number, height = 380): TimeLine {
  const { run, at, system, load, operations } = crashPlan(state);
  const { seconds, lasts } = run;
  const faults = crashedNodes(state).map((node) => fault.crash({ node, at, lasts }));
  const options = { seed: state.seed, operations, history: "keep" } as const;
  const result = simulateRun(protocolNamed(system.protocol), { ...system, faults }, load, options);
  // Operations that were still in flight when the run ended have neither succeeded nor failed.
  const ended = result.history.filter(
    ({ invoked, completed }) => invoked < seconds && Number.isFinite(completed),
  );
  const { middle, slowest, failing } = latencies(ended, seconds);
  const count = (outcome: string): number => ended.filter((one) => one.outcome === outcome).length;
  const facts = {
    run,
    at,
    worst: slowest.length === 0 ? null : Math.max(...slowest.map(({ y }) => y)),
    operations: { sent: ended.length, timedOut: count("unknown"), rejected: count("failed") },
    successor: failoverTime(result, at),
  };
  if (slowest.length === 0) return { ...facts, svg: "", plot: { left: 0, right: 1, from: 0, to: seconds } };
  const figure = seriesFigure({
    title: false,
    x: { name: "time", dimension: "time", unit: "s", range: [0, seconds] },
    // A client that is served locally and at no cost has a latency of 0, which a log axis cannot show.
    y: {
      name: "client latency",
      dimension: "time",
      scale: middle.every(({ y }) => y > 0) ? "log" : "linear",
    },
    series: [
      { name: "slowest", simulated: slowest },
      { name: "median", simulated: middle },
    ],
    knees: [
      { x: at, label: "crash" },
      { x: Math.min(seconds, at + lasts), label: "restart" },
    ],
    width,
    height,
  });
  const { margin, xaxis } = figure.layout as unknown as {
    readonly margin: { readonly l: number; readonly r: number };
    readonly xaxis: { readonly range: readonly [number, number] };
  };
  const shapes = [...(figure.layout.shapes ?? []), ...failing.map(failureShade)];
  return {
    ...facts,
    svg: svgWithTips({ ...figure, data: asLines(figure.data), layout: { ...figure.layout, shapes } }),
    plot: { left: margin.l / width, right: 1 - margin.r / width, from: xaxis.range[0], to: xaxis.range[1] },
  };
}

const failureShade = ([x0, x1]: readonly [number, number]): NonNullable<
  Figure["layout"]["shapes"]
>[number] => ({
  type: "rect",
  name: "failures",
  xref: "x",
  yref: "paper",
  x0,
  x1,
  y0: 0,
  y1: 1,
  fillcolor: withOpacity(FAILURE_COLOR, 0.18),
  line: { width: 0, color: FAILURE_COLOR },
  layer: "below",
});

/** Removes the markers from a chart's lines, because the points are too dense to distinguish. */
export function asLines(data: Figure["data"]): Figure["data"] {
  return data
    .filter(({ name }) => name !== "simulated")
    .map((trace) =>
      "mode" in trace && trace.mode === "lines+markers" ? { ...trace, mode: "lines" } : trace,
    );
}

interface Latencies {
  readonly middle: { readonly x: number; readonly y: number }[];
  readonly slowest: { readonly x: number; readonly y: number }[];
  /** The time ranges in which some operations that started did not succeed. */
  readonly failing: [number, number][];
}

/** Returns the median and maximum latency of the successful operations that started in each time bucket. */
function latencies(history: RunResult["history"], seconds: number): Latencies {
  const parts = Array.from({ length: BUCKETS }, () => ({ times: [] as number[], fails: false }));
  for (const { invoked, completed, outcome } of history) {
    const part = parts[Math.floor((invoked / seconds) * BUCKETS)];
    if (part === undefined) continue;
    if (outcome === "ok") part.times.push(completed - invoked);
    else part.fails = true;
  }
  const found: Latencies = { middle: [], slowest: [], failing: [] };
  for (const [i, { times, fails }] of parts.entries()) {
    const [from, x, to] = [i, i + 0.5, i + 1].map((bucket) => (bucket * seconds) / BUCKETS);
    if (fails && parts[i - 1]?.fails) found.failing[found.failing.length - 1][1] = to;
    else if (fails) found.failing.push([from, to]);
    if (times.length === 0) continue;
    times.sort((a, b) => a - b);
    found.middle.push({ x, y: times[times.length >> 1] });
    found.slowest.push({ x, y: times[times.length - 1] });
  }
  return found;
}

/** Returns the seconds from the crash until a new leader first committed an entry, or null if none did. */
function failoverTime({ faults }: RunResult, at: number): number | null {
  const next = faults.leaders.find(({ from, serves }) => from > at && Number.isFinite(serves));
  return next === undefined ? null : next.serves - at;
}
