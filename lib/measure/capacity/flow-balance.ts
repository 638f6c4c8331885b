/**
 * Decides whether a closed loop has run long enough to show a capacity. If a fraction p of the requests visits the
 * bottleneck, each user needs about 1/p requests to get there. Until then, a run shows the speed of the other stages.
 */
import { average, sum } from "../../core/math/sum.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import type { RunResult } from "../../simulation/timed/run.ts";
import { jobsPerUnit, type SaturatedResult } from "./saturated-run.ts";

/** Ratio of the decisive latency to the mean, and to the longest round trip, that no rare visit is needed to explain. */
const USUAL_RATIO = 4;
/** Fraction of the users that may move to a queue during a run. */
const FEW_USERS = 0.2;
/** Fraction of its successes by which a run may be ahead of a constant rate, or behind it. */
const EVEN = 0.03;

/** Estimates the number of requests for each one that visits a slow stage. It is 1 if most of them do. */
export function requestsPerVisit(
  { latency: { mean, decisive }, load, measured }: SaturatedResult,
  system: SystemSpec,
): number {
  const byLatency = decisive > USUAL_RATIO * longestRtt(system.network, "sites") ? decisive / mean : 1;
  // No latency shows the work that a request leaves to the background.
  const busy = (load?.resources ?? []).filter(({ utilization }) => USUAL_RATIO * utilization > 1);
  const most = Math.max(
    byLatency,
    ...busy.map(({ arrived, pool }) => measured / (arrived || measured) / (pool?.size ?? 1)),
  );
  return most > USUAL_RATIO ? most : 1;
}

/** Whether more work entered a resource that never rests than left it. */
export const isGathering = (
  { load, throughput }: SaturatedResult,
  users: number,
  system: SystemSpec,
): boolean =>
  (load?.resources ?? []).some(
    ({ name, utilization, initial, backlog: [middle, late, end] }) =>
      utilization > 0.99 &&
      middle > initial &&
      (Math.min(late, end) - initial) * jobsPerUnit(name, system, throughput) > FEW_USERS * users,
  );

/** Returns the fraction by which chance may have raised a run's throughput, which is three standard errors. */
export const luckOf = ({ latency: { mean, decisive }, measured }: SaturatedResult): number =>
  3 * Math.sqrt((decisive / mean - 1) / measured) || 0;

type Runs = readonly { readonly load?: RunResult["load"] }[];

/** Returns the fraction of the requests that succeed, for each part of the runs. */
function servedIn(runs: Runs): number[] {
  const lost = runs.map(({ load }) => load?.byArrival.lost ?? []);
  return lost[0].map((_, part) => 1 - average(lost.map((parts) => parts[part] ?? 0)));
}

/** Returns the largest fraction of their successes by which runs are ahead of a constant rate, or behind it. */
export function leadOf(runs: Runs): number {
  const served = servedIn(runs);
  const leads = served.map((_, part) => sum(served.slice(0, part)) / sum(served) - part / served.length);
  return Math.max(0, ...leads.map(Math.abs)) || 0;
}

/**
 * Whether runs have no successes, or have them in too few bursts to show their rate, as under a quota per minute.
 *
 * @param requests the number of measured requests of all runs
 */
export function isUneven(runs: Runs, requests: number): boolean {
  const mean = average(servedIn(runs));
  // The second term bounds the lead that independent losses give by chance (Kolmogorov).
  return mean === 0 || leadOf(runs) > EVEN + 2 * Math.sqrt((1 - mean) / (mean * requests));
}
