/** Charts a sweep that is still running: the models' whole curves, and the points that have finished. */
import type { Chart } from "../../charts/chart.ts";
import { UNDIAGNOSED } from "../../measure/diagnosis/diagnose.ts";
import { referenceText } from "../../measure/metrics/metrics.ts";
import { built } from "../../measure/planning/plan.ts";
import type { PlannedSweep } from "../../results/preview.ts";
import type { ResultData } from "../../results/result-data.ts";
import { makeRow, type StudyRow } from "../../results/row.ts";
import { studySource } from "./study-source.ts";
import { defaultX } from "./sweep-options.ts";
import { sweepPlot } from "./sweep-plot.ts";

/** Returns a function that draws the finished rows, given by key. It throws if there is nothing to draw yet. */
export function partialPlotter(sweep: PlannedSweep): (finished: ReadonlyMap<string, StudyRow>) => Chart {
  const { study, plans, predictions, settings, measures } = sweep;
  const unrun = {
    warmUp: 0,
    summaries: [],
    diagnosis: UNDIAGNOSED,
    precisionReached: false,
    control: null,
  };
  const pending = plans.map((plan) =>
    makeRow({ ...unrun, plan: built(plan) }, predictions[plan.index], [], settings),
  );
  const started = new Date();
  const facts = {
    complete: false,
    points: plans.length,
    settings,
    measures,
    workers: 1,
    started,
    ended: started,
  };
  // An incomplete result would get a warning that the sweep was stopped.
  const known = {
    study,
    facts,
    mainMeasure: measures[0],
    complete: true,
    measurements: [],
    warnings: [],
    assumptions: [],
  };
  return (finished) => {
    const data: ResultData = { ...known, rows: pending.map((row) => finished.get(row.key) ?? row) };
    const source = studySource(data);
    const rows = source.rows.map((row, i) => ({ ...row, isPending: !finished.has(pending[i].key) }));
    return sweepPlot(
      "study: plot",
      { ...source, rows, notes: () => [] },
      {
        x: defaultX(rows) as string,
        y: referenceText(measures[0]),
        title: `${study.title}: ${finished.size} of ${plans.length} points`,
        note: "",
      },
    );
  };
}
