/** Decides which omissions keep a default model from being compared at all. */
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { GENERAL_NAMES } from "../metrics/metrics.ts";
import type { CompareSpec } from "./comparison.ts";

export const isBatching = (feature: string): boolean => /^batch(ing|es)/.test(feature);

/**
 * Names a feature that a model ignores and that can change the latency several times over. If there is such a
 * feature, a model that was selected by default is not compared with the simulation. A model that the user
 * chose is always compared.
 */
export function majorGap(
  { map }: CompareSpec,
  ignored: readonly string[],
  { reads }: WorkloadSpec,
  isStable: boolean,
): string | undefined {
  // A model of a recovery time, or of a protocol's own metric, may describe the fault without reading it.
  const isOfRequests = map.some(({ reference }) => GENERAL_NAMES.includes(reference.measure));
  if (isOfRequests && ignored.includes("faults")) return "faults";
  if (ignored.includes("disk")) return "disk writes";
  if (ignored.includes("one fsync per record")) return "disks without group commit";
  if (ignored.includes("forwarding")) return "forwarding to the leader";
  if (ignored.includes("concurrent proposers")) return "collisions of concurrent proposers";
  if (!isStable && ignored.some(isBatching)) return "the batches that form at this rate";
  return reads > 0 && ignored.some((name) => /^reads?\b/.test(name)) ? "these reads" : undefined;
}
