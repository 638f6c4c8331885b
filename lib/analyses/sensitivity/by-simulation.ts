/** Evaluates the points of a sensitivity analysis by simulation with common random numbers. */

import { growthOf, warningsFor } from "../../measure/diagnosis/relevance.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { intervalOf, intervalOnly, valueIn } from "../../measure/estimation/estimates.ts";
import type { PointOutcome } from "../../measure/execution/point-run.ts";
import type { MeasureReference } from "../../measure/metrics/metrics.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { differenceOf } from "../difference/differences.ts";
import type { Difference, Session } from "../difference/session.ts";
import type { Evaluator, Outcomes } from "./evaluator.ts";

/**
 * Number of runs per sampled point. Two runs allow sampling noise to be separated from a parameter's effect.
 */
const RUNS_PER_POINT = 2;

/** Returns an evaluator that simulates points in the given session. */
export function simulationEvaluator(session: Session, { settings, references }: Difference): Evaluator {
  const outcomesOf = (points: readonly PointOutcome[]): Outcomes[] =>
    references.map((reference) => outcomesFrom(points, reference, settings.level));
  return {
    models: [],
    largestSample: 0,
    async outcomes(points, pursue) {
      return outcomesOf(await session.together(points, (paired) => outcomesOf(paired).flatMap(pursue)));
    },
    async values(groups) {
      const asked = groups.flatMap((points, group) => {
        const seed = seedOfRun(settings.seed, `sample ${group}`, 0);
        return points.map((point) => ({ point, seed }));
      });
      const found = (await session.apart(asked, RUNS_PER_POINT)).map((summaries) =>
        summaries.map((summary) => valueIn(summary, references[0])),
      );
      if (!found.flat().every(Number.isFinite)) return "some runs had nothing to measure";
      let next = 0;
      return groups.map((points) => points.map(() => found[next++]));
    },
    close: () => session.close(),
  };
}

function outcomesFrom(points: readonly PointOutcome[], reference: MeasureReference, level: number): Outcomes {
  const isKnown = (point: number): boolean =>
    hasMeans(points[point].diagnosis.state) && growthOf(points[point].diagnosis, reference) === null;
  return {
    value: (point) =>
      (isKnown(point) ? intervalOf(points[point].summaries, reference, level) : undefined) ?? null,
    change: (from, to) => {
      if (!isKnown(from) || !isKnown(to)) return null;
      const change = differenceOf(points[from], points[to], reference, level);
      return change === undefined ? null : intervalOnly(change);
    },
    warnings: (point) => warningsFor(points[point], [reference]),
    reason: (point) => {
      const { diagnosis } = points[point];
      return hasMeans(diagnosis.state)
        ? growthOf(diagnosis, reference)
        : (diagnosis.reason ?? diagnosis.state);
    },
  };
}
