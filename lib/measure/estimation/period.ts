/** Completes the counters of a run, a batch, or an interval, and reads the metrics of load from them. */
import type { RequestOutcomes } from "../../core/general-metrics.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { lagWatchFor } from "../../simulation/timed/replica-lag.ts";
import type { RunResult, SimulateOptions } from "../../simulation/timed/run.ts";
import { loadInfo, UTILIZATION } from "../metrics/load-metrics.ts";
import type { Period } from "../metrics/metric.ts";
import { unsampledDemands } from "../planning/offered-load.ts";
import type { StudyTask } from "./task.ts";

type Point = Pick<StudyTask, "system" | "workload">;
type Counters = Omit<Period, "system" | "leader" | "unsampled" | "outcomes"> & Pick<RunResult, "outcome">;

/** Returns the leader at the end, since the initial one may have crashed long before. Falls back to the initial one. */
function leaderOf({ system }: Point, { outcome }: Counters): number {
  const last = Number(outcome.leader ?? outcome.coordinator ?? -1);
  return last >= 0 ? last : Math.max(0, Number(system.settings.initialLeader ?? 0));
}

export const periodOf = (
  point: Point,
  protocol: AnyProtocol,
  counters: Counters,
  outcomes: RequestOutcomes,
): Period => ({
  ...counters,
  outcomes,
  system: point.system,
  leader: leaderOf(point, counters),
  unsampled: unsampledDemands(point.system, point.workload, protocol),
});

/** Returns the options with which a run keeps the counters of some metrics of load. */
export function watchesFor(
  names: readonly string[],
  protocol: AnyProtocol,
  { system }: Point,
): Required<Pick<SimulateOptions, "traffic" | "lag">> {
  const watched = names.map((name) => loadInfo(name)?.watches);
  return {
    traffic: watched.includes("traffic"),
    lag: watched.includes("lag") ? lagWatchFor(protocol, system.settings) : undefined,
  };
}

/** Lists the metrics that a run has without a request: the utilization, which its samples already hold. Processes report their own. */
export const usualLoad = ({ measures = {}, profile }: AnyProtocol, { load }: Period): string[] =>
  load && profile === undefined && !(UTILIZATION in measures) ? [UTILIZATION] : [];

export const loadValues = (names: readonly string[], period: Period): Record<string, number> =>
  Object.fromEntries(names.map((name) => [name, loadInfo(name)?.of?.(period) ?? Number.NaN]));
