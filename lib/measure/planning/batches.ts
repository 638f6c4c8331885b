/** Decides whether a point's confidence intervals come from consecutive batches of its runs. */

import { distributionFrom, meanOf } from "../../core/distributions.ts";
import { DomainError, UsageError } from "../../core/errors.ts";
import { changes } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { hasJitter } from "../../core/spec/one-way-delay.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { isPermanent } from "./fault-cycles.ts";
import { MIN_RUNS, MIN_STEADY_OPERATIONS, type RunSettings } from "./options.ts";
import type { PointPlan } from "./plan.ts";
import { pointText } from "./point-function.ts";

function obstacleOf({ system, workload }: Pick<PointPlan, "system" | "workload">): string | null {
  const { answers, clocks, processes } = protocolNamed(system.protocol);
  if (processes !== undefined) return "a protocol in place of processes";
  if (!hasClients(workload) || answers === "decision") return "a steady stream of requests";
  if (changes(workload)) return "a constant load";
  if (!(system.faults ?? []).every(isPermanent))
    return "a system without faults that begin or end during a run";
  return clocks === undefined ? null : "a system without drifting clocks";
}

/** Mean number of requests per fsync from which disks rest too rarely for batches. */
const RESTLESS = 3;

/**
 * Whether disks keep their phases for a whole run. Disks with a constant fsync time that never rest do, and a quorum's
 * latency depends on those phases. They are the same in every run only if one leader starts them over constant links.
 */
export function locksDisks({ system, workload }: Pick<PointPlan, "system" | "workload">): boolean {
  const { disk, network } = system;
  if (disk === null || network.placement.length === 1 || !hasClients(workload)) return false;
  const { mean, variance } = distributionFrom(disk.fsync);
  const { arrivals } = workload;
  const isRestless = arrivals.process === "closed" ? arrivals.clients > 1 : arrivals.rate * mean > RESTLESS;
  const hasRandomPhases = protocolNamed(system.protocol).entry === "any" || hasJitter(system);
  return variance === 0 && isRestless && hasRandomPhases;
}

/** Returns the seconds by which the phases of the disks can shift every latency of one run. */
export const phaseErrorOf = (plan: Pick<PointPlan, "system" | "workload">): number =>
  plan.system.disk !== null && locksDisks(plan) ? meanOf(plan.system.disk.fsync) : 0;

/** Returns the settings for one point. It gets independent runs if batches would share the phases of its disks. */
export const settingsAt = (
  plan: Pick<PointPlan, "system" | "workload">,
  settings: RunSettings,
): RunSettings =>
  settings.minReplications < MIN_RUNS && locksDisks(plan)
    ? { ...settings, minReplications: MIN_RUNS, maxReplications: MIN_RUNS }
    : settings;

export const LOCKED_DISKS: Warning = warningOf(
  "more-runs",
  `${MIN_RUNS} runs were needed, because busy disks with a constant fsync time keep their phases for a whole run; give fsync a distribution to allow fewer`,
);

/** Rejects batches that would not be alike, or that would be too short. */
export function checkBatches(
  plan: Pick<PointPlan, "system" | "workload" | "point" | "operations">,
  runs: number,
  batches: number,
): void {
  const obstacle = obstacleOf(plan);
  if (obstacle !== null)
    throw new UsageError(
      `study: runs=${runs} needs ${obstacle}, because its confidence intervals come from consecutive batches; set runs to at least ${MIN_RUNS}`,
    );
  const { arrivals } = plan.workload;
  // Users may all send at one instant, which a batch must outlast.
  const least =
    batches * Math.max(MIN_STEADY_OPERATIONS, arrivals.process === "closed" ? arrivals.clients : 0);
  if (plan.operations < least)
    throw new DomainError(
      `study: with runs=${runs}, a run needs at least ${least} operations for its ${batches} batches, got ${plan.operations}${pointText(plan.point)}`,
    );
}
