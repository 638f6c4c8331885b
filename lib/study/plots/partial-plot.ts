/** Charts a sweep that is still running: the models' whole curves, and the points that have finished. */
import type { Chart } from "../../charts/chart.ts";
import { UNDIAGNOSED } from "../diagnosis/diagnose.ts";
import { referenceText } from "../metrics/metrics.ts";
import { built } from "../planning/plan.ts";
import type { PlannedSweep } from "../results/preview.ts";
import type { ResultData } from "../results/result-data.ts";
import { makeRow, type StudyRow } from "../results/row.ts";
import { countValues, isNumeric, type PlotRow, varyingIn } from "./source.ts";
import { studySource } from "./study-source.ts";
import { sweepPlot } from "./sweep-plot.ts";

/** Chooses the rate or load as the x axis, or else the parameter with the most values, preferably numeric. */
function axisOf(rows: readonly PlotRow[]): string {
  const names = varyingIn(rows).sort((a, b) => countValues(rows, b) - countValues(rows, a));
  return ["rate", "load", ...names].find((name) => names.includes(name) && isNumeric(rows, name)) ?? names[0];
}

/** Returns a function that draws the finished rows, given by key. It throws if there is nothing to draw yet. */
export function partialPlotter(sweep: PlannedSweep): (finished: ReadonlyMap<string, StudyRow>) => Chart {
  const { study, plans, predictions, settings, measures } = sweep;
  const unrun = {
    warmUp: 0,
    replications: [],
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
    return sweepPlot(
      "study: plot",
      { ...source, notes: () => [] },
      {
        x: axisOf(source.rows),
        y: referenceText(measures[0]),
        title: `${study.title}: ${finished.size} of ${plans.length} points`,
        note: "",
      },
    );
  };
}
