/** Measures the acknowledged writes that a failover loses. */
import {
  type Counts,
  countOf,
  type OwnMeasure,
  type TalliedMeasure,
  tallied,
} from "../../simulation/custom-metrics.ts";

/** Heartbeat intervals of silence from which a failover counts as pending. */
export const SILENT_INTERVALS = 2;
/** Allows for the rounding of a sum of fractions. */
const WHOLE = 1 - 1e-9;

/**
 * Returns the fraction `lost / acknowledged`. It has no value and no trials in a run that ends while a failover is
 * pending, because the loss is known only afterward. The counter `pendingFailover` sums to at least 1 in such a run.
 */
export function lostInFailover(acknowledged: string): TalliedMeasure {
  const known = (counts: readonly Counts[], name: string): number =>
    countOf(counts, "pendingFailover") >= WHOLE ? 0 : countOf(counts, name);
  const lost = (counts: readonly Counts[]): number => known(counts, "lost");
  const all = (counts: readonly Counts[]): number => known(counts, acknowledged);
  const fraction = (counts: readonly Counts[]): number =>
    all(counts) === 0 ? Number.NaN : lost(counts) / all(counts);
  return tallied(fraction, lost, all, { isShare: true });
}

export const lostWrites: OwnMeasure = {
  dimension: "one",
  title: "lost writes",
  better: "lower",
  isLoss: true,
  meaning:
    "fraction of acknowledged writes lost in a failover, counted when the old primary rejoins or the run ends; a run that ends before the failover has no value",
  of: lostInFailover("acknowledged"),
};

/**
 * Adds the writes of a former primary that has not rejoined. A primary loses its latest writes, so any beyond
 * the acknowledged count are from the warm-up. The failover from that primary is no longer pending.
 */
export const withMissingWrites = (counts: Counts, missing: number): Counts => ({
  ...counts,
  pendingFailover: 0,
  lost: Math.min(counts["acknowledged"], counts["lost"] + missing),
});
