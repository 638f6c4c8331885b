/** Measures the acknowledged writes that a failover loses. */
import { type Counts, type OwnMeasure, partOf } from "../../simulation/custom-metrics.ts";

export const lostWrites: OwnMeasure = {
  dimension: "one",
  title: "lost writes",
  better: "lower",
  isLoss: true,
  meaning:
    "fraction of acknowledged writes lost in a failover, counted when the old primary rejoins or the run ends",
  of: partOf("lost", "acknowledged"),
};

/**
 * Adds the writes of a former primary that has not rejoined. A primary loses its latest writes, so any beyond
 * the acknowledged count are from the warm-up.
 */
export const withMissingWrites = (counts: Counts, missing: number): Counts => ({
  ...counts,
  lost: Math.min(counts["acknowledged"], counts["lost"] + missing),
});
