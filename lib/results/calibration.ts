/** Finds the points that a calibration was fitted to, and the measurements that it therefore cannot confirm. */
import { type Calibration, calibrationOf, experimentOf } from "../core/spec/calibration.ts";
import { fileNotes, withFileNotes } from "../core/spec/file-notes.ts";
import { canonicalJson } from "../core/spec/system.ts";
import type { Note } from "../core/warning.ts";
import type { Case } from "../measure/comparison/bound-inputs.ts";
import { metricIn } from "../measure/metrics/metrics.ts";
import { pointKey } from "../measure/planning/points.ts";
import { isExperiment } from "../upgrade/calibration.ts";
import { isLatency } from "./measured/measurement-groups.ts";
import type { Measurement } from "./measured/measurements.ts";
import type { ResultData, StudyDescription } from "./result-data.ts";
import { caseAt } from "./unsimulated.ts";

export const calibrationNotes = ({ facts }: Pick<ResultData, "facts">): Note[] =>
  (facts.notes ?? []).filter(({ code }) => code === "calibration");

/** The label of a target for which the user gave no measurement. */
const TARGET = "target";
/** A target may be a measurement that was rounded by this fraction. */
const ROUNDING = 0.001;

/** Returns the fits that the systems of a sweep were built with, each with its points in this sweep. */
export function calibrationsAt(study: StudyDescription, plans: readonly Case[]): Calibration[] {
  const all = plans.flatMap(({ system }) => calibrationOf(system).fits);
  const fits = [...new Map(all.map((fit) => [canonicalJson(fit), fit])).values()];
  // Planning may have removed idle hardware from a plan's own system.
  const cases = (fits.length === 0 ? [] : plans).map(({ point }) => ({
    point,
    system: study.systemAt(point),
    workload: study.workloadAt(point),
  }));
  return fits.map((fit) => ({
    ...fit,
    points: cases.filter((one) => isExperiment(fit, one)).map(({ point }) => point),
  }));
}

/** Whether fitting one metric also determines another. In a closed loop, Little's law ties latency to throughput. */
function determines(fitted: string, other: string, { workload }: Case): boolean {
  const isTied = (metric: string): boolean =>
    ["throughput", "capacity"].includes(metric) ||
    (workload.arrivals.process === "closed" && isLatency(metric));
  return (
    metricIn(fitted) === metricIn(other) || [fitted, other].every(isTied) || [fitted, other].every(isLatency)
  );
}

/** Whether a measurement repeats a fit's target on the same cluster. The study may differ in other settings. */
function repeatsTarget(fit: Calibration, { metric, mean }: Measurement, at: Case): boolean {
  const own = experimentOf(at.system, at.workload, metric);
  const { protocol, nodes } = fit.experiment ?? own;
  const isSameValue = determines(fit.metric, metric, at) && Math.abs(mean / fit.target - 1) <= ROUNDING;
  return isSameValue && protocol === own.protocol && nodes === own.nodes;
}

/** Marks the measurements that the calibrations determine, and adds each target that is not among them. */
export function withFitted(
  given: readonly Measurement[],
  result: Pick<ResultData, "study" | "rows" | "facts">,
): readonly Measurement[] {
  const { calibrations = [] } = result.facts;
  if (calibrations.length === 0) return given;
  const rows = new Map(result.rows.map((row) => [row.key, row]));
  const all = given.filter(({ label, fitted }) => !(fitted && label === TARGET));
  for (const { metric, target, points } of calibrations)
    for (const row of points.flatMap((point) => rows.get(pointKey(point)) ?? [])) {
      const isGiven = all.some((one) => pointKey(one.point) === row.key && one.metric === metric);
      if (metricIn(metric) in row.measures && !isGiven)
        all.push({ point: row.point, metric, mean: target, low: null, high: null, count: 1, label: TARGET });
    }
  const located = all.flatMap((one) => {
    const at = rows.get(pointKey(one.point)) ?? caseAt(result, one.point);
    return at === undefined ? [] : [{ one, at, key: pointKey(one.point) }];
  });
  const fitted = calibrations.flatMap((fit) => {
    const exact = located.filter(
      ({ at, key }) => fit.points.map(pointKey).includes(key) || isExperiment(fit, at),
    );
    const found = exact.length > 0 ? exact : located.filter(({ one, at }) => repeatsTarget(fit, one, at));
    const keys = found.map(({ key }) => key);
    return located.flatMap(({ one, at, key }) =>
      keys.includes(key) && determines(fit.metric, one.metric, at) ? [one] : [],
    );
  });
  const marked = all.map((one): Measurement => (fitted.includes(one) ? { ...one, fitted: true } : one));
  return withFileNotes(marked, fileNotes(given));
}
