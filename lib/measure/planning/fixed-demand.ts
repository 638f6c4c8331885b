/** Decides before any run whether a system's work per request depends on the load. */

import { type Feature, isActive } from "../../core/spec/features.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { protocolIndex } from "../../protocols/index.ts";

/** The features with which the work per request depends on the load, or with which a window may limit it first. */
const DEPENDS_ON_LOAD: readonly Feature[] = [
  ...(["batching", "batch delay", "limited pipeline", "reads", "uneven keys", "stalls"] as const),
  ...([
    "client timeout",
    "slowly varying delays",
    "overtaken appends",
    "packet loss",
    "pacing",
    "slow start",
  ] as const),
];

/** Whether a system's description shows that each request costs the same work at any load. */
export function hasFixedDemand(system: SystemSpec, workload: WorkloadSpec): boolean {
  const { network, settings, faults = [] } = system;
  const traits = protocolIndex.get(system.protocol)?.traits?.(settings, network.placement.length);
  if (!traits?.hasFixedDemand || faults.length > 0) return false;
  return workload.roles === undefined && !DEPENDS_ON_LOAD.some((one) => isActive(one, system, workload));
}
