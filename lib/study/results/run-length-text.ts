/** Describes how long the runs of some rows were. */
import { extent } from "simple-statistics";
import { hasClients } from "../../core/spec/no-clients.ts";
import { formatQuantity } from "../../core/units.ts";
import type { RunSettings } from "../planning/options.ts";
import type { StudyRow } from "./row.ts";

/** Returns the range of some counts, such as `5 to 13`. */
export function range(values: readonly number[]): string {
  const [low, high] = extent(values);
  return low === high ? String(low) : `${low} to ${high}`;
}

/** Gives the length as a time if all runs measured for the same time, and otherwise in operations. */
export function runLengthText(
  rows: readonly StudyRow[],
  settings: readonly Pick<RunSettings, "warmUp">[],
): string {
  if (rows.every((row) => !hasClients(row.workload)))
    return "without clients, each lasting until the events being timed had occurred";
  const [{ duration }] = rows;
  const length =
    duration !== undefined && rows.every((row) => row.duration === duration)
      ? formatQuantity(duration, "time")
      : `${range(rows.map((row) => row.operations))} operations`;
  const until = rows.reduce((most, { warmUpUntil = 0 }) => Math.max(most, warmUpUntil), 0);
  const timed = until > 0 ? ` operations or up to ${formatQuantity(until, "time")}` : "";
  const rules = new Set(settings.map(({ warmUp }) => (warmUp?.rule === "mser-5" ? "MSER-5" : "fixed")));
  return `of ${length} after a warm-up of ${range(rows.map((row) => row.warmUp))}${timed} (${[...rules].join(" or ")})`;
}
