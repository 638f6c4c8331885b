/** The costs that `Study.calibrate` fitted, and the measurements that they therefore cannot confirm. */
import { fileNotes, withFileNotes } from "../../core/spec/file-notes.ts";
import type { Note } from "../../core/warning.ts";
import { metricIn } from "../metrics/metrics.ts";
import { type PointShape, pointKey } from "../planning/points.ts";
import { isLatency } from "./measurement-groups.ts";
import type { Measurement } from "./measurements.ts";
import type { ResultData } from "./result-data.ts";
import type { StudyRow } from "./row.ts";

/** The outcome of one call of `Study.calibrate`, in SI units. */
export interface Calibration {
  /** The fitted value of each cost. Spread them into another scenario's settings to reuse them. */
  readonly settings: Readonly<Record<string, number>>;
  readonly metric: string;
  readonly target: number;
  /** The metric with the fitted costs. */
  readonly simulated: number;
  /** The swept points that were fitted. It is empty if the target was measured outside the sweep. */
  readonly points: readonly PointShape[];
}

export const calibrationNotes = ({ facts }: Pick<ResultData, "facts">): Note[] =>
  (facts.notes ?? []).filter(({ code }) => code === "calibration");

/** The label of a target for which the user gave no measurement. */
const TARGET = "target";

/** Whether fitting one metric also determines another. In a closed loop, Little's law ties latency to throughput. */
function determines(fitted: string, other: string, { workload }: StudyRow): boolean {
  const isTied = (metric: string): boolean =>
    ["throughput", "capacity"].includes(metric) ||
    (workload.arrivals.process === "closed" && isLatency(metric));
  return (
    metricIn(fitted) === metricIn(other) || [fitted, other].every(isTied) || [fitted, other].every(isLatency)
  );
}

/** Marks the measurements that the calibrations determine, and adds each target that is not among them. */
export function withFitted(
  given: readonly Measurement[],
  rows: readonly StudyRow[],
  calibrations: readonly Calibration[] = [],
): readonly Measurement[] {
  if (calibrations.length === 0) return given;
  let all = given.filter(({ label, fitted }) => !(fitted && label === TARGET));
  for (const { metric, target, points } of calibrations)
    for (const row of rows.filter(({ key }) => points.some((point) => pointKey(point) === key))) {
      const isHere = ({ point }: Measurement): boolean => pointKey(point) === row.key;
      if (metricIn(metric) in row.measures && !all.some((one) => isHere(one) && one.metric === metric))
        all.push({ point: row.point, metric, mean: target, low: null, high: null, count: 1, label: TARGET });
      all = all.map((one) =>
        isHere(one) && determines(metric, one.metric, row) ? { ...one, fitted: true } : one,
      );
    }
  return withFileNotes(all, fileNotes(given));
}
