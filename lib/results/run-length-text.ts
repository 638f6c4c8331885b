/** Describes how long the runs of some rows were. */
import { extent } from "simple-statistics";
import { hasClients } from "../core/spec/no-clients.ts";
import { formatQuantity } from "../core/units.ts";
import { momentsOf } from "../measure/metrics/metrics.ts";
import type { RunSettings } from "../measure/planning/options.ts";
import { findProtocol } from "../protocols/index.ts";
import { profileOf } from "../simulation/profile.ts";
import { readRecoveryMetric } from "../simulation/recovery-metric-names.ts";
import type { StudyRow } from "./row.ts";

/** Returns the range of some counts, such as `5 to 13`. */
export function range(values: readonly number[]): string {
  const [low, high] = extent(values);
  return low === high ? String(low) : `${low} to ${high}`;
}

/** Whether runs without clients that report these metrics can end before their horizon. */
export const timesAnEvent = (protocol: string, metrics: readonly string[]): boolean =>
  momentsOf(protocol).length > 0 || metrics.some((name) => readRecoveryMetric(name) !== undefined);

export const processLengthText = (horizon: number | null | undefined): string =>
  horizon ? `of up to ${formatQuantity(horizon, "time")}` : "to completion";

/** Gives the length as a time if all runs measured for the same time, and otherwise in operations. */
export function runLengthText(
  rows: readonly StudyRow[],
  settings: readonly Pick<RunSettings, "warmUp" | "horizon" | "duration">[],
): string {
  if (rows.every((row) => !hasClients(row.workload))) {
    const [horizon, ...others] = new Set(settings.map((each) => each.horizon ?? each.duration));
    if (!profileOf(findProtocol(rows[0]?.system.protocol)).hasArrivals) return processLengthText(horizon);
    const endsEarly = rows.some((row) => timesAnEvent(row.system.protocol, Object.keys(row.measures)));
    return horizon === undefined || others.length > 0 || endsEarly
      ? "without clients, each lasting until the events being timed had occurred"
      : `without clients, each lasting ${formatQuantity(horizon, "time")}`;
  }
  const [{ duration }] = rows;
  const length =
    duration !== undefined && rows.every((row) => row.duration === duration)
      ? formatQuantity(duration, "time")
      : `${range(rows.map((row) => row.operations))} operations`;
  const until = rows.reduce((most, { warmUpUntil = 0 }) => Math.max(most, warmUpUntil), 0);
  const timed = until > 0 ? ` operations or up to ${formatQuantity(until, "time")}` : "";
  const rules = new Set(settings.map(({ warmUp }) => (warmUp?.rule === "mser-5" ? "MSER-5" : "fixed")));
  const spread = rows.some(({ isSpread }) => isSpread) ? ", spread over the phases of the clocks' cycle" : "";
  return `of ${length} after a warm-up of ${range(rows.map((row) => row.warmUp))}${timed} (${[...rules].join(" or ")})${spread}`;
}

/** Says what the confidence intervals of some rows come from, as in `5 to 13 runs` or `10 batches of 1 run`. */
export function samplesText(rows: readonly Pick<StudyRow, "replications" | "batches">[], kind = ""): string {
  const runsOf = (some: typeof rows): string => {
    const count = range(some.map(({ replications }) => replications));
    return `${count} ${kind}${count === "1" ? "run" : "runs"}`;
  };
  const plain = rows.filter(({ batches }) => !batches);
  const batched = rows.filter(({ batches }) => batches);
  return [
    ...(plain.length > 0 ? [runsOf(plain)] : []),
    ...(batched.length > 0
      ? [`${range(batched.map(({ batches = 0 }) => batches))} batches of ${runsOf(batched)}`]
      : []),
  ].join(" or ");
}
