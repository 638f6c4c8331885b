/** Finds runs of a user's system that agree exactly although they are random, so that they may all lack a rare event. */

import { MANY_DRAWS } from "../../../core/random/count-draws.ts";
import type { SystemSpec } from "../../../core/spec/system.ts";
import { percent } from "../../../core/words.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { profileOf } from "../../../simulation/profile.ts";
import { intervalOf } from "../../estimation/estimates.ts";
import type { RunSummary } from "../../estimation/task.ts";
import { referenceText } from "../../metrics/metrics.ts";
import { COMPLETE } from "../regime.ts";
import { advising, type Rule } from "../rule.ts";
import { hasMeans } from "../state.ts";

/** Relative half-width that rounding alone can cause. */
const ROUNDING = 1e-9;

/** Whether each run depends on a few draws, by the user's code or by random faults. */
export const hasFewDraws = (runs: readonly RunSummary[], { faults = [] }: SystemSpec): boolean =>
  runs.every(({ draws = 0 }) => draws < MANY_DRAWS) &&
  (runs.some(({ draws }) => draws) || faults.some(({ when }) => when.times === "random"));

export const identicalRuns: Rule = {
  code: "identical-runs",
  regimes: COMPLETE,
  effect: "warn",
  check({ summaries, system, measures, level }, state) {
    const protocol = protocolNamed(system.protocol);
    const isRandom =
      hasFewDraws(summaries, system) ||
      (!profileOf(protocol).hasArrivals && summaries.some(({ draws }) => draws));
    if (!protocol.isUserDefined || !isRandom || !hasMeans(state)) return [];
    const rarest = percent(1 - (1 - level) ** (1 / summaries.length));
    return measures.flatMap((reference) => {
      const found = reference.statistic === "mean" ? intervalOf(summaries, reference, level) : undefined;
      if (found === undefined || found.halfWidth > ROUNDING * Math.abs(found.mean)) return [];
      const finding = `all ${summaries.length} runs gave the same ${referenceText(reference)}, although they are random`;
      const advice = `if an event in up to ${rarest} of the runs could change it, set more runs`;
      return advising(finding, advice, { metrics: [reference.measure] });
    });
  },
};
