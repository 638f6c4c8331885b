/**
 * Predicts the cycle of closed-loop users who share the batches of a leader.
 *
 * The users of a batch get their replies together, and so return together. If they are fewer than a batch holds, all of
 * them wait out one delay. Otherwise batches leave as soon as they are full, and the users who are left over wait for
 * the next batch to return, or for the delay.
 */

import { distributionFrom } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { IDLE_RATE, latencyOf, type Metrics, type OpenModel, stabilityLimit } from "./operational-laws.ts";
import { cycleWithSharedWrites, sharesWrites } from "./shared-writes.ts";

/** Users stay together if the standard deviation of their return is at most this fraction of the batch delay. */
const SPREAD = 0.25;
/** Within this factor of the capacity, batches queue for each other by an amount that their phases decide. */
const NEAR_SATURATION = 1.5;

/** Whether closed-loop writers at one location move through a leader's batches as groups. */
export function sharesBatches(
  { settings, cpu }: SystemSpec,
  { arrivals, clients, reads }: WorkloadSpec,
): boolean {
  if (arrivals.process !== "closed" || arrivals.clients < 2 || clients.length > 1 || reads > 0) return false;
  const delay = Number(settings.batchDelay ?? 0);
  if (!(Number(settings.batchMax) > 1) || (delay === 0 && settings.pipeline !== 1)) return false;
  const variance = [arrivals.think, cpu.requestDelay].reduce(
    (total, time) => total + (time === undefined ? 0 : distributionFrom(time).variance),
    0,
  );
  return Math.sqrt(variance) <= SPREAD * delay;
}

/** @param modelOf returns the model of Poisson arrivals for a variant of the system */
export function withSharedBatches(
  system: SystemSpec,
  workload: WorkloadSpec,
  { clients: users, think }: Extract<WorkloadSpec["arrivals"], { readonly process: "closed" }>,
  modelOf: (system: SystemSpec) => OpenModel,
): Metrics {
  const { batchMax, batchDelay } = system.settings as Readonly<Record<string, number>>;
  const open = modelOf(system);
  const away = distributionFrom(think).mean;
  const idle = open(IDLE_RATE) as Metrics;
  const perRequest =
    1 / stabilityLimit(modelOf({ ...system, settings: { ...system.settings, pipeline: 0 } }));
  const batch = Math.min(users, batchMax);
  const groups = Math.max(1, Math.floor(users / batchMax));
  const alone = away + latencyOf(idle) - (users >= batchMax ? batchDelay : 0) + (batch - 1) * perRequest;
  const asGroups: WorkloadSpec = { ...workload, arrivals: { process: "closed", clients: groups, think } };
  const writing = latencyOf(idle) - latencyOf(modelOf({ ...system, disk: null })(IDLE_RATE));
  const round = sharesWrites(system, asGroups)
    ? cycleWithSharedWrites(system, asGroups, alone, writing)
    : alone;
  const leftOver = 1 - (groups * batch) / users;
  const unloaded = users / Math.min(round / (1 - leftOver), round + leftOver * batchDelay);
  const capacity = stabilityLimit(open);
  if (groups > 1 && Math.abs(Math.log(unloaded / capacity)) < Math.log(NEAR_SATURATION))
    throw new DomainError("no model covers users who fill several batches at a leader that just saturates");
  const throughput = Math.min(unloaded, capacity);
  const clientLatency = users / throughput - away;
  return { throughput, clientLatency, commitLatency: clientLatency - latencyOf(idle) + idle.commitLatency };
}
