/** Prints the points of a long sweep in the terminal as they finish, above the progress line. */
import { formatQuantity } from "../../core/units.ts";
import type { Estimates } from "../estimation/estimates.ts";
import { pickEstimate } from "../estimation/estimates.ts";
import { metricInfo, statisticTitle } from "../metrics/metrics.ts";
import { terminalLine } from "../progress/progress-line.ts";
import type { PlannedSweep, Preview } from "./preview.ts";
import type { StudyRow } from "./row.ts";
import { pointText } from "./row-warnings.ts";

/** Milliseconds within which a sweep may end without showing any point before its table. */
const QUIET_MS = 5000;
/** The lines of a larger sweep would scroll by unread. */
const MAX_POINTS = 200;

/** Describes a finished point by its main metric. */
export function finishedText({ study, measures: [main] }: PlannedSweep, row: StudyRow): string {
  const protocols = [row.system.protocol];
  const estimate = pickEstimate(row.measures as Estimates, main);
  const { dimension } = metricInfo(main.measure, protocols);
  const text = (value: number, digits: number): string =>
    formatQuantity(Number(value.toPrecision(digits)), dimension);
  const value = estimate
    ? `${statisticTitle(main, protocols)} ${text(estimate.mean, 4)} ± ${text(estimate.halfWidth, 2)}`
    : row.state;
  return `${pointText({ study }, row.point)}: ${value}`;
}

/** Starts showing a sweep, if standard error is a terminal. */
export function terminalPreview(sweep: PlannedSweep): Preview | undefined {
  const { length } = sweep.plans;
  if (!globalThis.process?.stderr?.isTTY || length < 2 || length > MAX_POINTS) return undefined;
  let waiting: StudyRow[] | null = [];
  const print = (row: StudyRow): void => terminalLine().note?.(finishedText(sweep, row));
  const timer = setTimeout(() => {
    waiting?.forEach(print);
    waiting = null;
  }, QUIET_MS);
  return {
    add: (row) => void (waiting === null ? print(row) : waiting.push(row)),
    end: () => clearTimeout(timer),
  };
}
