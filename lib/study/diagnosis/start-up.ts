/** Detects runs that end before a system's caches have filled or its autoscaler has settled. */
import { startUpOf } from "../planning/plan.ts";
import type { Runs } from "./state.ts";

/** Describes a warm-up that is less than half as long as the system needs, or returns null. */
export function shortWarmUp({ system, workload, warmUp }: Runs): string | null {
  const { caches, autoscaler } = startUpOf(system, workload);
  const needed = Math.ceil(Math.max(caches.warmUp, autoscaler));
  if (warmUp >= needed / 2) return null;
  const slowest = autoscaler > caches.warmUp ? "the autoscaler to settle" : "the caches to fill";
  return `the warm-up of ${warmUp} requests is too short for ${slowest}; set warmUp to ${needed} to measure the steady state`;
}
