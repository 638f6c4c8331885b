/** States how a schedule was read: whether its rate ramps, and how long it lasts. */
import type { ScheduleSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Case } from "./free-resources.ts";

/** Returns one sentence for each distinct shape of schedule among the workloads. */
export function scheduleNotes(cases: readonly Case[]): string[] {
  const specs = new Set(cases.map(({ workload }) => workload?.arrivals));
  return [...new Set([...specs].flatMap((spec) => (spec?.process === "schedule" ? [describe(spec)] : [])))];
}

function describe({ points, every }: ScheduleSpec): string {
  const all = every === null ? points : [...points, [every, points[0][1]]];
  const ramps = all.some(([at, rate], i) => i > 0 && at > all[i - 1][0] && rate !== all[i - 1][1]);
  const length = formatQuantity(all[all.length - 1][0], "time");
  const lasts = every === null ? `lasts ${length}, up to its last listed time` : `repeats every ${length}`;
  const shape = ramps
    ? "ramps linearly between the listed times (list a time twice for a step)"
    : "is constant between steps";
  return `The schedule ${lasts}. Its rate ${shape}.`;
}
