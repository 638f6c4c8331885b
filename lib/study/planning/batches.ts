/** Decides whether a point's confidence intervals come from consecutive batches of its runs. */
import { DomainError, UsageError } from "../../core/errors.ts";
import { changes } from "../../core/spec/features.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { isPermanent } from "./fault-cycles.ts";
import { MIN_RUNS, MIN_STEADY_OPERATIONS } from "./options.ts";
import type { PointPlan } from "./plan.ts";
import { pointText } from "./point-function.ts";

function obstacleOf({ system, workload }: Pick<PointPlan, "system" | "workload">): string | null {
  const { answers, clocks } = protocolNamed(system.protocol);
  if (!hasClients(workload) || answers === "decision") return "a steady stream of requests";
  if (changes(workload)) return "a constant load";
  if (!(system.faults ?? []).every(isPermanent))
    return "a system without faults that begin or end during a run";
  return clocks === undefined ? null : "a system without drifting clocks";
}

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
