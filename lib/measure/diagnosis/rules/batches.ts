/** The rules for runs whose batches stand in for independent runs. */

import { average } from "../../../core/math/sum.ts";
import { Moments } from "../../../statistics/moments.ts";
import { hasFixedDemand } from "../../planning/fixed-demand.ts";
import { MIN_RUNS } from "../../planning/options.ts";
import { ROUNDING } from "../demand.ts";
import { ANY } from "../regime.ts";
import type { Rule } from "../rule.ts";
import { NEGLIGIBLE, type Runs } from "../state.ts";

/**
 * Largest correlation between neighboring eighths of the batches. If it decays geometrically, the confidence interval
 * is then at most 8% too narrow.
 */
const MAX_CORRELATION = 0.5;

/** Whether neighboring batches are so alike that their spread understates the uncertainty. */
export function areCorrelated({ wholes = [] }: Runs): boolean {
  const runs = wholes.map(({ batches = [] }) =>
    batches.flatMap(({ load }) => load?.byArrival.latency ?? []).filter((latency) => latency > 0),
  );
  const mean = average(runs.flat());
  const variance = average(runs.flat().map((one) => (one - mean) ** 2));
  const products = runs.flatMap((parts) => parts.slice(1).map((one, i) => (one - mean) * (parts[i] - mean)));
  return average(products) > Math.max(MAX_CORRELATION * variance, (ROUNDING * mean) ** 2);
}

export const correlatedBatches: Rule = {
  code: "correlated-batches",
  regimes: ["constant", "recurring"],
  effect: "doubt",
  check: (e) =>
    areCorrelated(e) &&
    "the run is too short for independent batches, so the confidence intervals may be too narrow; measure more operations, or leave out runs",
};

/** Longer runs pay only if the batches differ by a notable part of the precision. */
export const shortBatches: Rule = {
  ...correlatedBatches,
  effect: "lengthen",
  check: (e, state) =>
    e.wholes &&
    2 * Moments.of(e.latency.samples.map(({ mean }) => mean)).standardDeviation >
      NEGLIGIBLE * e.precision * e.latency.mean &&
    correlatedBatches.check(e, state),
};

/** The coverage of batches was measured for single nodes, and for replicated logs with a fixed demand. */
export const fewRuns: Rule = {
  code: "few-runs",
  regimes: ANY,
  effect: "warn",
  check: ({ wholes, system, workload }) =>
    wholes &&
    system.network.placement.length > 1 &&
    !hasFixedDemand(system, workload) &&
    `with fewer than ${MIN_RUNS} runs, the intervals may be several times too narrow, because they omit differences between runs; set runs to at least ${MIN_RUNS}`,
};
