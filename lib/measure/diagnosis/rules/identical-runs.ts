/** Finds random runs, or paired differences, that agree exactly, so that they may all lack a rare event. */

import { MANY_DRAWS } from "../../../core/random/count-draws.ts";
import type { SystemSpec } from "../../../core/spec/system.ts";
import type { Warning } from "../../../core/warning.ts";
import { warningOf } from "../../../core/warning-codes.ts";
import { percent } from "../../../core/words.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { intervalOf, valueIn } from "../../estimation/estimates.ts";
import type { RunSummary } from "../../estimation/task.ts";
import { type MeasureReference, referenceText } from "../../metrics/metrics.ts";
import type { Evidence } from "../evidence.ts";
import { COMPLETE } from "../regime.ts";
import { advising, type Finding, type Rule } from "../rule.ts";
import { hasMeans } from "../state.ts";

/** Relative half-width that rounding alone can cause. */
const ROUNDING = 1e-9;

/** Whether the runs are of a user's own system, and random apart from their workload. */
const areRandom = (runs: readonly RunSummary[]): boolean => runs.some(({ draws }) => draws);

/** Whether each run depends on a few draws. */
export const hasFewDraws = (runs: readonly RunSummary[]): boolean =>
  areRandom(runs) && runs.every(({ draws = 0 }) => draws < MANY_DRAWS);

/** Whether faults strike at random times, or hit random messages. */
const hasRandomFaults = ({ faults = [] }: SystemSpec): boolean =>
  faults.some(
    (fault) => fault.when.times === "random" || ("probability" in fault && fault.probability % 1 > 0),
  );

/** Advises on runs that agree. An event that all of them lack can only be so common. */
function agreeing(finding: string, { summaries, level }: Evidence, { measure }: MeasureReference): Finding {
  const rarest = percent(1 - (1 - level) ** (1 / summaries.length));
  const advice = `if an event in up to ${rarest} of the runs could change it, set more runs`;
  return advising(`${finding}, although they are random`, advice, { metrics: [measure] });
}

const meansIn = ({ measures }: Evidence): MeasureReference[] =>
  measures.filter(({ statistic }) => statistic === "mean");

export const identicalRuns: Rule = {
  code: "identical-runs",
  regimes: COMPLETE,
  effect: "warn",
  check(e, state) {
    const { summaries, level } = e;
    if (!areRandom(summaries) || !hasMeans(state)) return [];
    return meansIn(e).flatMap((reference) => {
      const found = intervalOf(summaries, reference, level);
      if (found === undefined || found.halfWidth > ROUNDING * Math.abs(found.mean)) return [];
      return agreeing(`all ${summaries.length} runs gave the same ${referenceText(reference)}`, e, reference);
    });
  },
};

/** Whether values agree, apart from the rounding of numbers of the given size. */
const areSame = (values: readonly number[], size: number): boolean =>
  values.every((value) => Math.abs(value - values[0]) <= ROUNDING * size);

/**
 * Warns of the means that vary from run to run, but whose paired difference from a baseline does not. The two may be
 * equivalent, or differ only in a rare event. A shipped system without random faults declares its rare events.
 */
export function identicalDifferences(baseline: Evidence, e: Evidence): Warning[] {
  const both = [baseline, e];
  const mayHide = both.some(
    ({ system }) => protocolNamed(system.protocol).isUserDefined || hasRandomFaults(system),
  );
  if (!mayHide || new Set(both.map(({ system, workload }) => JSON.stringify([system, workload]))).size === 1)
    return [];
  return meansIn(e).flatMap((reference) => {
    const [before, after] = both.map(({ summaries }) => summaries.map((run) => valueIn(run, reference)));
    const size = Math.abs(before[0]) + Math.abs(after[0]);
    const differences = after.map((value, i) => value - before[i]);
    if (areSame(before, size) || !areSame(differences, size)) return [];
    const finding = `all ${after.length} paired runs gave the same difference in ${referenceText(reference)}`;
    const { message, ...details } = agreeing(finding, e, reference);
    return warningOf("identical-runs", message, details);
  });
}
