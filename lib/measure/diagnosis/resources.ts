/** Finds the bottleneck of a point, and any resource whose backlog grows, from the samples of its runs. */

import { average } from "../../core/math/sum.ts";
import { percent } from "../../core/words.ts";
import { MACHINE_RESOURCES, type NamedUse, type Pool } from "../../simulation/timed/load-watch.ts";
import type { Interval } from "../../statistics/interval.ts";
import { Moments } from "../../statistics/moments.ts";
import { jobsPerUnit } from "../capacity/saturated-run.ts";
import { meanInterval } from "../estimation/estimates.ts";
import { unsampledDemands, unsampledUse } from "../planning/offered-load.ts";
import { nodeText } from "./demand.ts";
import type { Runs } from "./state.ts";
import { GROWTH, grows, type Trend, trendOf } from "./trend.ts";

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
  readonly isBounded: boolean;
  /** Number of jobs that arrive in a run, or Infinity if the resource does not count them. */
  readonly arrived: number;
  /** The jobs that wait during the second half of the runs, and the standard deviation of that number. */
  readonly backlog: Trend;
  readonly spread: number;
  /** Whether its spare capacity is too small for a run to detect. */
  readonly isFull: boolean;
  /** Whether it is full, and its backlog grows beyond the requests that can be in flight. */
  readonly isOverloaded: boolean;
  /** Present if most runs found many resources of this kind. */
  readonly pool?: Pool;
  /** Whether the busiest of a pool may differ between runs, and so be full only through sampling noise. */
  readonly busiestVaries?: boolean;
}

type BusyResource = Pick<MeasuredResource, "resource" | "utilization">;

/** Utilizations from which a resource has no spare capacity, may be named as a cause, and may be the bottleneck. */
export const FULL = 0.97;
export const BUSY = 0.9;
export const HALF_BUSY = 0.5;
/** Difference in utilization below which two resources count as equally busy. */
const TIE = 0.05;

const kindOf = ({ name, role }: NamedUse): string => `${name}/${role}`;

/** Names the resource of one kind that several runs found. */
function nameOf(uses: readonly NamedUse[], [{ quantities }]: Runs["summaries"]): string {
  const [{ name, role, node, label }] = uses;
  const where = uses.every((use) => use.node === node) ? nodeText(node, role) : busiestText(role);
  const link = uses.every((use) => use.label === label) ? label : `busiest ${name}`;
  // The queues of processes belong to no node.
  return link ?? (quantities && !MACHINE_RESOURCES.includes(name) ? name : `${name} of ${where}`);
}

/** Names the resource that worked most in most runs with faults. It may be idle in their second halves. */
export function busiestUnderFaults(runs: Parameters<typeof unsampledResources>[0]): string | undefined {
  const { summaries } = runs;
  const uses = summaries.flatMap(({ load }) => load?.busiestUse ?? []);
  const [most] = [...Map.groupBy(uses, kindOf).values()].sort((a, b) => b.length - a.length);
  if (most === undefined) return undefined;
  const [other] = unsampledResources(runs);
  const sampled = average(summaries.map(({ load }) => load?.busiest ?? 0));
  return other !== undefined && other.utilization.mean > sampled ? other.resource : nameOf(most, summaries);
}

/**
 * Returns the resources that are among the busiest in at least half of the runs, in descending order of
 * utilization.
 */
export function measuredResources(
  runs: Runs,
  { rate, users, from, seconds }: Readonly<Record<"rate" | "users" | "from" | "seconds", number>>,
): MeasuredResource[] {
  const { summaries, level, wholes = summaries } = runs;
  // After a long warm-up, even a linear rise adds little. A batch has only its part of that.
  const least = (Math.min(GROWTH, seconds / (2 * from + seconds) / 2) * wholes.length) / summaries.length;
  const groups = Map.groupBy(
    summaries.flatMap(({ load }) => load?.resources ?? []),
    kindOf,
  );
  return [...groups.values()]
    .filter(({ length }) => length >= Math.max(2, summaries.length / 2))
    .map((uses): MeasuredResource => {
      const [{ name, role, batches, layers = 0, isBounded = false }] = uses;
      const utilization = meanInterval(
        uses.map((use) => use.utilization),
        level,
        1,
      );
      const unit = jobsPerUnit(name, runs.system, rate || 1);
      const jobs = uses.map((use) => use.backlog.map((waiting) => unit * waiting));
      const backlog = trendOf(jobs, level);
      const isFull = utilization.mean >= FULL;
      const isSoftware = !MACHINE_RESOURCES.includes(name);
      const isGrowing = grows(backlog, least * backlog.first);
      const pools = uses.flatMap(({ pool }) => pool ?? []);
      const mean = (of: keyof Pool): number => Moments.of(pools.map((pool) => pool[of])).mean;
      return {
        resource: nameOf(uses, summaries),
        name,
        role,
        utilization,
        batches,
        layers,
        isBounded,
        backlog,
        isFull,
        isSoftware,
        arrived: average(uses.map(({ arrived = Infinity }) => arrived)),
        spread: Moments.of(jobs.flat()).standardDeviation,
        isOverloaded: isFull && isGrowing && (users === Infinity || backlog.second > users),
        ...(pools.length > uses.length / 2 && {
          pool: { size: mean("size"), utilization: mean("utilization") },
          // A node may have many queues of its protocol, which its number does not tell apart.
          busiestVaries:
            isSoftware || uses.some(({ node, label }) => node !== uses[0].node || label !== uses[0].label),
        }),
      };
    })
    .sort((a, b) => b.utilization.mean - a.utilization.mean);
}

/** Returns the resources that runs do not sample, busiest first. */
export function unsampledResources({
  system,
  workload,
  summaries,
  level,
}: Pick<Runs, "system" | "workload" | "summaries" | "level">): BusyResource[] {
  return (summaries.length > 1 ? unsampledDemands(system, workload) : [])
    .map((demand) => {
      const fractions = summaries.map(({ scalars, load }) => unsampledUse(demand, scalars.throughput, load));
      return { resource: demand.resource, utilization: meanInterval(fractions, level, 1) };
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
  return resources
    .filter(
      (one) =>
        one.utilization.mean >= Math.max(BUSY, resource.utilization.mean - TIE) &&
        one.backlog.means.some(Boolean),
    )
    .reduce((root, one) => (one.layers < root.layers ? one : root), resource);
}

/**
 * Returns whether a resource is busy enough to be the bottleneck although it is not saturated. This can
 * happen if the protocol leaves the resource idle between rounds.
 */
export const mayLimit = ({ utilization }: Pick<MeasuredResource, "utilization">): boolean =>
  utilization.mean >= HALF_BUSY;

/**
 * Returns whether the runs show that a resource has no spare capacity at all. Being always busy is not enough
 * for a resource that batches its work, because it can still absorb more load with larger batches.
 */
export const neverRests = (resource: MeasuredResource): boolean =>
  !resource.batches && resource.isFull && resource.utilization.high >= 0.999;

/**
 * Whether a resource is full far below the capacity, and keeps up all the same. It then serves more load with larger
 * batches, as a leader's CPU does if the protocol limits the batches in flight.
 *
 * @param load the rate as a fraction of the confirmed capacity
 */
export function absorbsLoad(
  resource: Pick<MeasuredResource, "isFull" | "isOverloaded" | "pool" | "busiestVaries" | "utilization">,
  load: number,
): boolean {
  const { isFull, isOverloaded, pool, busiestVaries, utilization } = resource;
  const busy = pool && busiestVaries ? pool.utilization : utilization.mean;
  return isFull && !isOverloaded && busy > load + TIE;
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
