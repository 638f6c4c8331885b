/** Finds the bottleneck of a point, and any resource whose backlog grows, from the samples of its runs. */

import { groupBy } from "../../core/collections/records.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { percent } from "../../core/words.ts";
import { type Backlog, MACHINE_RESOURCES, type Pool } from "../../simulation/timed/load-watch.ts";
import { nodeCores } from "../../simulation/timed/node-machines.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { meanInterval } from "../estimation/estimates.ts";
import { demandsOf, nodeText } from "./demand.ts";
import type { Runs } from "./state.ts";

/** One resource, as measured by all runs of a point. */
export interface MeasuredResource {
  /** Name of the resource, such as "CPU of node 0 (dispatcher)". */
  readonly resource: string;
  /** The name without the node, such as "CPU". */
  readonly name: string;
  readonly role: string | null;
  readonly utilization: Interval;
  readonly batches: boolean;
  /** Depth of the chain of other resources on which this resource's jobs may block. */
  readonly layers: number;
  /** True if the protocol manages this resource, such as a worker pool. False for a CPU, link, or disk. */
  readonly isSoftware: boolean;
  /** Backlog samples of each run. */
  readonly backlogs: readonly Backlog[];
  /** Number of batches in a run, if `backlogs` are those of batches. Each has only its part of the run's growth. */
  readonly batchesPerRun?: number;
  /** Present if most runs found many resources of this kind. */
  readonly pool?: Pool;
}

type BusyResource = Pick<MeasuredResource, "resource" | "utilization">;

/**
 * Utilization at which a resource counts as saturated. The remaining 2% of spare capacity is too little for a
 * run to detect.
 */
const SATURATED = 0.98;
/** Minimum utilization for a resource to be named as the cause of an overload. */
const BUSY = 0.9;
const HALF_BUSY = 0.5;
/** Difference in utilization below which two resources count as equally busy. */
const TIE = 0.05;
/**
 * A resource may be saturated if its mean utilization reaches `mean` and the upper confidence bound reaches
 * `high`. Both thresholds are below 1, because short runs give wide intervals and polling leaves small idle
 * gaps.
 */
const POSSIBLY_FULL = { mean: 0.8, high: 0.97 };
/**
 * After n requests, a backlog of at least this constant times √n suggests that the resource is at capacity.
 */
const CRITICAL_BACKLOG = 0.25;
/**
 * At capacity, Poisson arrivals make a backlog a reflected random walk, whose standard deviation after n requests
 * is at least 0.6 √n. A backlog that varies by less than this constant times √n is held level, as by batching.
 */
const LEVEL_SPREAD = 0.1;
/**
 * A backlog indicates overload if it grows by this fraction of its mid-run size during the second half of a
 * run. For comparison, a backlog that grows linearly from the start gives 0.71 with the default warm-up, and
 * 0.33 with a warm-up as long as the run.
 */
const OVERLOAD_GROWTH = 0.25;
/**
 * A slowly growing backlog can happen to be empty when it is sampled. The backlog still counts as growing if
 * it is empty in at most this fraction of the runs.
 */
const FEW_EMPTIED = 0.1;

/**
 * Returns the resources that are among the busiest in at least half of the runs, in descending order of
 * utilization.
 */
export function measuredResources({ summaries, level, wholes }: Runs): MeasuredResource[] {
  const groups = groupBy(
    summaries.flatMap(({ load }) => load?.resources ?? []),
    (use) => `${use.name}/${use.role}`,
  );
  return [...groups.values()]
    .filter(({ length }) => length >= Math.max(2, summaries.length / 2))
    .map((uses): MeasuredResource => {
      const [{ name, role, node, label, batches, layers = 0 }] = uses;
      const where = uses.every((use) => use.node === node) ? nodeText(node, role) : busiestText(role);
      const link = uses.every((use) => use.label === label) ? label : `busiest ${name}`;
      const fractions = uses.map(({ utilization }) => utilization);
      const backlogs = uses.map(({ backlog }) => backlog);
      const pools = uses.flatMap(({ pool }) => pool ?? []);
      const mean = (of: keyof Pool): number => Moments.of(pools.map((pool) => pool[of])).mean;
      return {
        // The queues of processes belong to no node.
        resource:
          link ??
          (summaries[0].quantities && !MACHINE_RESOURCES.includes(name) ? name : `${name} of ${where}`),
        name,
        role,
        utilization: meanInterval(fractions, level, 1),
        batches,
        layers,
        isSoftware: !MACHINE_RESOURCES.includes(name),
        backlogs,
        ...(wholes && { batchesPerRun: summaries.length / wholes.length }),
        ...(pools.length > uses.length / 2 && {
          pool: { size: mean("size"), utilization: mean("utilization") },
        }),
      };
    })
    .sort((a, b) => b.utilization.mean - a.utilization.mean);
}

/**
 * Returns the resources that runs do not sample, busiest first. Runs measure the serial ones. By the
 * utilization law, each of the others is busy for its demand per request times the throughput.
 */
export function unsampledResources(runs: Runs): BusyResource[] {
  const { system, workload, summaries, level } = runs;
  if (summaries.length < 2) return [];
  const onePerSecond = { ...workload, arrivals: { process: "poisson", rate: 1 } } as const;
  return (hasClients(workload) ? demandsOf(system, onePerSecond) : [])
    .filter(({ isUnsampled }) => isUnsampled)
    .map(({ resource, utilization, scope }) => {
      const fractions = summaries.map(
        ({ scalars, load }) =>
          (scope && load?.serial?.[scope]) ?? Math.min(1, utilization * scalars.throughput),
      );
      return { resource, utilization: meanInterval(fractions, level, 1) };
    })
    .sort((a, b) => b.utilization.mean - a.utilization.mean);
}

/** Returns a sampled resource, or the busiest unsampled one if that is busier. */
export function busiestOf(runs: Runs, sampled: BusyResource | undefined): BusyResource | undefined {
  const [other] = unsampledResources(runs);
  return other !== undefined && other.utilization.mean > (sampled?.utilization.mean ?? 0) ? other : sampled;
}

const busiestText = (role: string | null): string => `the busiest ${role === null ? "" : `${role} `}node`;

/**
 * Traces a backlog to its cause. If the given resource's jobs are blocked on another busy resource, returns
 * that other resource. Otherwise, returns the given one.
 */
export function rootCause(
  resource: MeasuredResource,
  resources: readonly MeasuredResource[],
): MeasuredResource {
  const hasQueue = ({ backlogs }: MeasuredResource): boolean => backlogs.some((one) => Math.max(...one) > 0);
  return resources
    .filter((one) => one.utilization.mean >= Math.max(BUSY, resource.utilization.mean - TIE) && hasQueue(one))
    .reduce((root, one) => (one.layers < root.layers ? one : root), resource);
}

/**
 * Returns whether a resource is busy enough to be the bottleneck although it is not saturated. This can
 * happen if the protocol leaves the resource idle between rounds.
 */
export const mayLimit = ({ utilization }: Pick<MeasuredResource, "utilization">): boolean =>
  utilization.mean >= HALF_BUSY;

export const isSaturated = ({ utilization }: MeasuredResource): boolean => utilization.mean >= SATURATED;

/**
 * Returns whether the runs show that a resource has no spare capacity at all. Being always busy is not enough
 * for a resource that batches its work, because it can still absorb more load with larger batches.
 */
export const neverRests = (resource: MeasuredResource): boolean =>
  !resource.batches && isSaturated(resource) && resource.utilization.high >= 0.999;

/** Whether a backlog grows through the whole second half of the runs, by more than sampling noise explains. */
export function grows(backlogs: readonly Backlog[], level: number, least = OVERLOAD_GROWTH): boolean {
  if (backlogs.length < 2) return false;
  const [middle, late, end] = [0, 1, 2].map((at) => Moments.of(backlogs.map((one) => one[at])).mean);
  const growth = replicationInterval(
    backlogs.map(([from, , to]) => to - from),
    level,
  );
  const isEven = Math.min(late - middle, end - late) > growth.mean / 6;
  const emptied = backlogs.filter((one) => Math.min(...one) <= 0).length;
  return isEven && growth.low > least * middle && emptied <= FEW_EMPTIED * backlogs.length;
}

export const isOverloaded = (resource: MeasuredResource, level: number): boolean =>
  isSaturated(resource) && grows(resource.backlogs, level, OVERLOAD_GROWTH / (resource.batchesPerRun ?? 1));

/** Whether a resource's backlog is a number of jobs, rather than seconds of work. */
const countsJobs = (system: Runs["system"], { name, isSoftware }: MeasuredResource): boolean =>
  isSoftware || (name === "CPU" && nodeCores(system).some((cores) => cores > 1));

/**
 * Whether the number of requests in flight varies far less than it would at capacity. The check only spares a
 * point longer runs, so it is skipped if the runs cannot be lengthened.
 */
function hasLevelLatency({
  summaries,
  workload: { arrivals },
  warmUp,
  operations,
  canLengthen,
}: Runs): boolean {
  if (!canLengthen || arrivals.process !== "poisson") return false;
  const latencies = summaries.flatMap(({ load }) => load?.byArrival.latency ?? []);
  if (latencies.length < 2 || !latencies.every(Number.isFinite)) return false;
  return (
    Moments.of(latencies).standardDeviation * arrivals.rate < LEVEL_SPREAD * Math.sqrt(warmUp + operations)
  );
}

/**
 * Finds a resource that is too close to capacity for the runs to show whether it is stable. At exactly 100%
 * utilization, the backlog after n requests is of order √n, so a backlog of that size may still be growing.
 */
export function undecidedResource(
  runs: Runs,
  resources: readonly MeasuredResource[],
): MeasuredResource | undefined {
  const { system, workload, warmUp, operations } = runs;
  const { arrivals } = workload;
  if (arrivals.process === "closed") return undefined;
  return resources.find((one) => {
    const { utilization, backlogs } = one;
    if (utilization.mean < POSSIBLY_FULL.mean || utilization.high < POSSIBLY_FULL.high) return false;
    const scale = (countsJobs(system, one) ? 1 : arrivals.rate) / Math.sqrt(warmUp + operations);
    if (Moments.of(backlogs.flat()).standardDeviation * scale < LEVEL_SPREAD && hasLevelLatency(runs))
      return false;
    return Moments.of(backlogs.map(([, , end]) => end)).mean * scale >= CRITICAL_BACKLOG;
  });
}

/** Whether closed-loop clients account for a resource's whole backlog, so that it cannot keep growing. */
export function isBoundedByClients(
  { workload: { arrivals }, system, summaries }: Runs,
  one: MeasuredResource,
): boolean {
  if (arrivals.process !== "closed") return false;
  const latency = Moments.of(summaries.map(({ latencies }) => latencies.clientLatency.moments.mean)).mean;
  const backlog = Moments.of(one.backlogs.map(([, , end]) => end)).mean;
  return backlog <= (countsJobs(system, one) ? arrivals.clients : latency);
}

export const backlogText = (queue: MeasuredResource, cause = queue): string =>
  `the ${queue.resource} is saturated, and its backlog keeps growing${cause === queue ? "" : causeText(cause)}`;

/** Names the cause of an overload, as a clause to append to the symptom. */
export function causeText(busiest: BusyResource | undefined): string {
  if (busiest === undefined) return "";
  const { resource, utilization } = busiest;
  const busy = `the ${resource}, ${percent(utilization.mean)} busy`;
  if (utilization.mean >= BUSY) return `; the bottleneck is ${busy}`;
  if (mayLimit(busiest)) return `; the busiest resource is ${busy}`;
  return `; the busiest resource is ${busy}, so the limit probably lies in the protocol, such as a lock or a window`;
}
