/** Decides which omissions keep a default model from being compared at all. */
import { meanOf } from "../../core/distributions.ts";
import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { slowestSiteLink } from "../../core/spec/site-links.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { recurringSystem } from "../capacity/saturated-run.ts";
import { GENERAL_NAMES, referenceText } from "../metrics/metrics.ts";
import type { CompareSpec } from "./comparison.ts";
import { omittedLimit } from "./omitted-limits.ts";
import type { Metrics } from "./operational-laws.ts";

/** Fraction of a round trip from which a value's time on a link between sites rules a model out. */
const SLOW_LINK = 0.05;
/** Utilization from which such a link rules a model out, if it carries a copy of each value for every other node. */
const BUSY_LINK = 0.5;

/** The settings of a load balancer that decide its latency. Its model reads them only in some combinations. */
export const POOL_SETTINGS: Readonly<Record<string, string>> = {
  fastServers: "servers of unequal speed with this policy",
  weights: "weights with this policy or fan-out",
  serverLimit: "a limit on connections with several dispatchers",
};

export const isBatching = (feature: string): boolean => /^batch(ing|es)/.test(feature);

/** Whether closed-loop users return soon enough to fill a batch. A closed loop is solved as if each waited out the delay. */
function fillsBatches({ settings }: SystemSpec, { arrivals, payload }: WorkloadSpec): boolean {
  if (arrivals.process !== "closed") return false;
  const limit = Number(settings.batchMax ?? Number(settings.batchSize) / meanOf(payload));
  const delay = Number(settings.batchDelay ?? settings.linger ?? 0);
  return arrivals.clients >= limit && meanOf(arrivals.think) < 10 * delay;
}

/** Whether the slowest link between sites may add much to a latency, by its transmission time or by its queue. */
function slowsDown({ network }: SystemSpec, { arrivals, payload }: WorkloadSpec): boolean {
  const seconds = (8 * meanOf(payload)) / (slowestSiteLink(network) ?? Number.POSITIVE_INFINITY);
  const rtt = longestRtt(network, "sites");
  const rate =
    "rate" in arrivals ? arrivals.rate : arrivals.process === "closed" ? arrivals.clients / rtt : 0;
  return seconds > SLOW_LINK * rtt || rate * seconds * (network.placement.length - 1) > BUSY_LINK;
}

/**
 * Names a feature that a model ignores and that can change the latency several times over. If there is such a
 * feature, a model that was selected by default is not compared with the simulation. A model that the user
 * chose is always compared.
 *
 * @param outputs the model's outputs, or null if it is unstable
 */
export function majorGap(
  { map, model }: CompareSpec,
  ignored: readonly string[],
  workload: WorkloadSpec,
  outputs: Metrics | null,
  system: SystemSpec,
): string | undefined {
  // A model of a recovery time, or of a protocol's own metric, may describe the fault without reading it.
  const isOfRequests = map.some(({ reference }) => GENERAL_NAMES.includes(reference.measure));
  const isOfCapacity = map.some(({ reference }) => reference.measure === "capacity");
  const predicted = Object.fromEntries(
    map.map(({ reference, output }) => [referenceText(reference), outputs?.[output] ?? Number.NaN]),
  );
  const feelsFaults = isOfRequests || (isOfCapacity && Boolean(recurringSystem(system).faults?.length));
  if (feelsFaults && ignored.includes("faults")) return "faults";
  if (
    ignored.includes("bandwidth between sites") &&
    (isOfCapacity || (isOfRequests && slowsDown(system, workload)))
  )
    return "the bandwidth between sites";
  if (isOfRequests && ignored.includes("delays by pair of nodes")) return "delays by pair of nodes";
  const ofPool = Object.keys(POOL_SETTINGS).find((name) => ignored.includes(name));
  if (ofPool !== undefined) return POOL_SETTINGS[ofPool];
  const limit =
    isOfRequests || isOfCapacity ? omittedLimit(model, ignored, system, workload, predicted) : undefined;
  if (limit !== undefined) return limit;
  if (isOfRequests && outputs?.pipelinesDrift === 1)
    return "how a batch delay shifts the full pipelines of followers against each other";
  if (ignored.includes("disk")) return "disk writes";
  if (ignored.includes("one fsync per record")) return "disks without group commit";
  if (ignored.includes("forwarding")) return "forwarding to the leader";
  if (ignored.includes("concurrent proposers")) return "collisions of concurrent proposers";
  if (ignored.includes("users who share a batch") && fillsBatches(system, workload))
    return "users who fill a batch before its delay ends";
  if (outputs === null && ignored.some(isBatching)) return "the batches that form at this rate";
  return workload.reads > 0 && ignored.some((name) => /^reads?\b/.test(name)) ? "these reads" : undefined;
}
