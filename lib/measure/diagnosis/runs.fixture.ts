/** Hand-made systems and runs, for testing decisions without simulating. */
import assert from "node:assert/strict";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { ProductOrigin } from "../../core/spec/origin.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { withGiven } from "../../protocols/given-settings.ts";
import { ownProtocols, registerProtocol } from "../../protocols/registry.ts";
import type { Demand } from "../../simulation/capacity.ts";
import type { OwnMeasure } from "../../simulation/custom-metrics.ts";
import type { Deployment } from "../../simulation/deployment.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import type { Backlog, LoadProfile, ResourceUse } from "../../simulation/timed/load-watch.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import type { Interval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import type { LatencySample, RunSummary } from "../estimation/task.ts";
import { SCALAR_NAMES } from "../metrics/metrics.ts";
import { FULL, type MeasuredResource } from "./resources.ts";
import type { Runs } from "./state.ts";
import { trendOf } from "./trend.ts";

type Check = (value: number) => unknown;

const isFinding = (result: unknown): boolean => (Array.isArray(result) ? result.length > 0 : Boolean(result));
const around = (threshold: number, check: Check): boolean[] =>
  [0.9999, 1.0001].map((factor) => isFinding(check(factor * threshold)));

/** Asserts that a check has a finding just above a threshold, and none (a falsy value or `[]`) just below. */
export const startsAt = (threshold: number, check: Check): void =>
  assert.deepEqual(around(threshold, check), [false, true]);

/** Asserts that a check has a finding just below a threshold, and none just above. */
export const endsAt = (threshold: number, check: Check): void =>
  assert.deepEqual(around(threshold, check), [true, false]);

/** The 97.5th percentile of Student's t with one degree of freedom, which is the Cauchy distribution. */
export const T_OF_TWO_RUNS = Math.tan(0.475 * Math.PI);

/** Returns two values whose 95% confidence interval is `mean` ± `halfWidth`. */
export const spread = (mean: number, halfWidth: number): number[] =>
  [-1, 1].map((sign) => mean + (sign * halfWidth) / T_OF_TWO_RUNS);

export function interval(mean: number, low = mean, high = mean): Interval {
  return { mean, low, high, halfWidth: (high - low) / 2, level: 0.95, n: 2 };
}

export const copies = <T>(length: number, value: T): T[] => Array.from({ length }, () => value);

export const lan = (nodes: number, rtt = 0): SystemSpec["network"] => networks.lan({ nodes, rtt });

/** Builds three nodes with free resources. Their protocol declares only `traits`, and cannot be simulated. */
export function stub(traits: Partial<AnyProtocol> = {}, more: Partial<SystemSpec> = {}): SystemSpec {
  const name = `stub-${ownProtocols().length}`;
  const protocol = { name, entry: "any", parameters: {}, ...traits } as AnyProtocol;
  registerProtocol({ protocol, mutants: [], place: undefined });
  // A stated transport keeps the diagnosis from planning trial runs.
  const network = { ...lan(3), transport: "ideal" } as const;
  const settings = traits.deployment
    ? { services: JSON.stringify({ api: { endpoints: { get: { steps: [{ work: "1 ms" }] } } } }) }
    : {};
  return { protocol: name, settings, network, cpu: cpu({ receive: 0 }), disk: null, ...more };
}

export const PLAIN = stub();

/** Builds a system whose only known demand is on a pool. */
export const demanding = (utilization: number, more: Partial<Demand> = {}): SystemSpec =>
  stub({ demands: () => [{ resource: "pool", utilization, ...more }] });

/** Builds a system that observes a duration called `wait`. */
export function observing(more: Partial<OwnMeasure> = {}): SystemSpec {
  const wait: OwnMeasure = { dimension: "time", title: "wait", meaning: "", of: () => 0, isObserved: true };
  return stub({ deployment: deployment({ measures: () => ({ wait: { ...wait, ...more } }) }) });
}

export const deployment = (more: Partial<Deployment<unknown>> = {}): Deployment<unknown> => ({
  measures: () => ({}),
  zones: (_, { placement }) => placement.map(() => "a"),
  spread: (_, network) => network,
  outages: () => [],
  machines: () => ({}),
  caveats: () => [],
  ...more,
});

/** Returns a copy of a system that counts as a product called "store". */
export function asProduct(system: SystemSpec, more: Partial<ProductOrigin> = {}): SystemSpec {
  const product = { name: "store", stated: {}, preset: [], changed: [], ...more };
  return withGiven(system, { settings: {}, product });
}

export function sample(values: readonly number[]): LatencySample {
  return { moments: Moments.of(values).toJSON(), histogram: LatencyHistogram.of(values).toJSON() };
}

/** The fields of a run, with the nested ones flattened. */
export interface RunParts extends Partial<Omit<RunSummary, "scalars">> {
  readonly scalars?: Partial<RunSummary["scalars"]>;
  /** A sample of the latencies, in seconds. */
  readonly values?: readonly number[];
  /** Mean latency of each eighth of the run, in arrival order. */
  readonly trend?: readonly number[];
  /** Fraction of lost requests in each eighth of the run. */
  readonly lost?: readonly number[];
  readonly resources?: readonly ResourceUse[];
  readonly profile?: Partial<LoadProfile>;
}

const ZEROS = Object.fromEntries(SCALAR_NAMES.map((name) => [name, 0])) as RunSummary["scalars"];

/** Builds a run. By default, it serves 10,000 requests in 200 ms each, measured from 10 s to 110 s. */
export function run(parts: RunParts = {}): RunSummary {
  const { values = [0.2], trend = copies(8, 0.2), lost = copies(8, 0), resources = [], ...rest } = parts;
  const latency = sample(values);
  return {
    latencies: { clientLatency: latency, commitLatency: latency },
    load: {
      from: 10,
      to: 110,
      byArrival: { latency: trend, lost },
      resources,
      busiest: 0,
      open: {},
      ...parts.profile,
    },
    own: {},
    halves: [0.2, 0.2],
    eighths: null,
    unfinished: {},
    postponedTimeouts: 0,
    orderDelay: 0,
    successRate: 1,
    open: 0,
    seconds: 110,
    cut: false,
    ok: 10_000 - (parts.failed ?? 0) - (parts.unknown ?? 0),
    failed: 0,
    unknown: 0,
    parts: null,
    untraced: 0,
    partsError: 0,
    seen: [],
    used: { disk: false, egress: false, ingress: false },
    events: 0,
    ...rest,
    scalars: { ...ZEROS, throughput: 100, ...parts.scalars },
  };
}

/** Builds the runs of a point at 100/s. A single description gives two equal runs, so intervals have no width. */
export const runs = (each: RunParts | RunParts[] = {}, more: Partial<Runs> = {}): Runs => ({
  summaries: (Array.isArray(each) ? each : [each, each]).map(run),
  system: PLAIN,
  workload: workload.poisson(100),
  operations: 10_000,
  warmUp: 1000,
  measures: [],
  precision: 0.05,
  level: 0.95,
  canLengthen: false,
  ...more,
});

/** Describes a run whose latency grows by `slope` seconds per second. An eighth of it lasts 12.5 s. */
export const rising = (slope: number): RunParts => ({
  trend: Array.from({ length: 8 }, (_, i) => 5 + slope * 12.5 * i),
});

/** Returns eight values that change once, in the middle. */
export const halves = (first: number, second: number): number[] => [
  ...copies(4, first),
  ...copies(4, second),
];

export const GROWING: Backlog = [100, 150, 200];
export const CLOSED = { workload: workload.closed(10) };
export const SCHEDULED = {
  workload: workload.schedule([
    { at: 0, rate: 50 },
    { at: 100, rate: 150 },
  ]),
};
export const RECOVERY: Partial<Runs> = {
  measures: [{ measure: "leaderElectedAfterCrash", statistic: "mean" }],
};

export const withFaults = (...faults: NonNullable<SystemSpec["faults"]>): { system: SystemSpec } => ({
  system: { ...PLAIN, faults },
});

/** Builds one run's sample of a resource. */
export function use(name: string, utilization: number, more: Partial<ResourceUse> = {}): ResourceUse {
  return { name, role: null, node: 0, utilization, initial: 0, backlog: [0, 0, 0], batches: false, ...more };
}

/** Builds a pool as measured by two runs. */
export const pool = (utilization: number, more: Partial<MeasuredResource> = {}): MeasuredResource => ({
  resource: "pool",
  name: "pool",
  role: null,
  utilization: interval(utilization, utilization - 0.1, 1),
  batches: false,
  layers: 0,
  isSoftware: true,
  isBounded: false,
  isOverloaded: false,
  isFull: utilization >= FULL,
  spread: 0,
  arrived: Infinity,
  backlog: trendOf([GROWING, GROWING], 0.95),
  ...more,
});
