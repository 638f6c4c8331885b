/** Builds a day's warnings about overloads, backlogs, lost requests, and runs that stopped early. */

import type { LoadSchedule } from "../../core/spec/load-schedule.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { formatQuantity } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { percent } from "../../core/words.ts";
import { startOf } from "../../measure/planning/fault-cycles.ts";
import type { DayPiece } from "./parts.ts";
import type { Cut, DayRun } from "./run.ts";
import { type BacklogPeriod, MAX_BACKLOG, type PieceTally } from "./stretch.ts";
import type { Totals } from "./totals.ts";

/** The resource that saturates first, calculated from the system's settings without simulating. */
export interface DayBottleneck {
  readonly resource: string;
  /** Arrival rate that saturates the resource, in requests per second. */
  readonly capacity: number;
}

export const countText = (value: number): string => Math.round(value).toLocaleString("en");

/** Formats seconds from the start of the day as `14:30`. Hours do not wrap around at 24. */
export function clockText(seconds: number): string {
  const minutes = Math.round(seconds / 60);
  return [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, "0")).join(":");
}

function durationText(seconds: number): string {
  if (seconds < 10) return "a few seconds";
  if (seconds < 90) return `${Math.round(seconds)} s`;
  return seconds < 5400 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3600).toFixed(1)} h`;
}

interface Period {
  readonly from: number;
  to: number;
}

const lengthOf = ({ from, to }: Period): number => to - from;
const totalLength = (periods: readonly Period[]): number =>
  periods.reduce((sum, period) => sum + lengthOf(period), 0);
const longest = <One extends Period>(periods: readonly One[]): One =>
  periods.reduce((best, period) => (lengthOf(period) > lengthOf(best) ? period : best));

function otherPeriodsText(periods: readonly Period[]): string {
  const others = periods.length - 1;
  if (others === 0) return "";
  const time = durationText(totalLength(periods) - lengthOf(longest(periods)));
  return `, and for ${time} in ${others} other ${others === 1 ? "period" : "periods"}`;
}

/**
 * Returns a warning that lists when the scheduled load exceeds the bottleneck's capacity, if it ever does.
 */
export function capacityWarnings(
  pieces: readonly DayPiece[],
  day: LoadSchedule,
  bottleneck: DayBottleneck | null,
): Warning[] {
  if (bottleneck === null) return [];
  const { resource, capacity } = bottleneck;
  const periods: Period[] = [];
  const overloaded = pieces.filter(({ peak }) => peak >= capacity);
  for (const piece of overloaded)
    for (let second = Math.floor(piece.from); second < piece.to; second++) {
      if (day.at(second).rate < capacity) continue;
      const last = periods.at(-1);
      if (last !== undefined && last.to >= second) last.to = second + 1;
      else periods.push({ from: second, to: second + 1 });
    }
  if (periods.length === 0) return [];
  const fraction = Math.max(...overloaded.map(({ peak }) => peak)) / capacity;
  const main = longest(periods);
  const when = `for ${durationText(lengthOf(main))} starting at ${clockText(main.from)}${otherPeriodsText(periods)}`;
  const message = `the ${resource} is overloaded ${when}; demand peaks at ${percent(fraction)} of its capacity`;
  return [warningOf("overloaded-period", message, { fraction })];
}

/**
 * Returns a warning about backlogs. The warning describes one typical run, which is the run with the median
 * backlog duration among the runs that had a backlog.
 */
export function backlogWarnings(runs: readonly DayRun[], dayLength: number): Warning[] {
  const affected = runs
    .filter(({ backlogs }) => backlogs.length > 0)
    .sort((a, b) => totalLength(a.backlogs) - totalLength(b.backlogs));
  if (affected.length === 0) return [];
  const { backlogs, cuts } = affected[affected.length >> 1];
  const main: BacklogPeriod = longest(backlogs);
  const flood = cuts.find(({ reason, at }) => reason === "flood" && at >= main.from && at <= main.to);
  const end =
    flood !== undefined
      ? `is still growing at ${clockText(flood.at)}`
      : main.to >= dayLength
        ? "has not drained when the day ends"
        : `lasts for ${durationText(lengthOf(main))}, until ${clockText(main.to)}`;
  const size = countText(Number(main.peak.toPrecision(2)));
  const others = backlogs.length - 1;
  const more =
    others === 0
      ? ""
      : ` (this is the longest of ${backlogs.length} backlogs, which last ${durationText(totalLength(backlogs))} in total)`;
  const some = affected.length === runs.length ? "" : `in ${affected.length} of ${runs.length} runs, `;
  const message = `${some}a backlog of up to ${size} requests starts at ${clockText(main.from)} and ${end}${more}`;
  return [warningOf("backlog", message)];
}

/**
 * Returns warnings about requests that were rejected, timed out, or never finished.
 * @param simulated the tally of each simulated piece, summed over all runs
 */
export function lossWarnings(day: Totals, simulated: readonly PieceTally[], pieceLength: number): Warning[] {
  const [requests, answered, rejected, timedOut] = ["requests", "answered", "rejected", "timedOut"].map(
    (key) => day.get(key),
  );
  const warnings: Warning[] = [];
  if (rejected + timedOut > 0) {
    const lost = (piece: PieceTally): number =>
      (piece.rejected + piece.timedOut) / Math.max(1, piece.requests);
    const worst = simulated.reduce((most, piece) => (lost(piece) > lost(most) ? piece : most));
    const causes = [
      ...(rejected > 0 ? [`${percent(rejected / requests)} of the requests are rejected or fail`] : []),
      ...(timedOut > 0 ? [`${percent(timedOut / requests)} of the requests time out`] : []),
    ];
    const peak = `losses peak at ${percent(lost(worst))} around ${clockText(worst.index * pieceLength)}`;
    const message = `${causes.join(" and ")} (${peak}); latencies include only successful requests`;
    warnings.push(warningOf("lost-in-day", message, { fraction: (rejected + timedOut) / requests }));
  }
  if (simulated.some((piece) => piece.answered + piece.rejected + piece.timedOut < piece.requests)) {
    const fraction = (requests - answered - rejected - timedOut) / requests;
    const message = `${percent(fraction)} of the requests never finish and are counted as lost`;
    warnings.push(warningOf("unfinished-requests", message, { fraction }));
  }
  return warnings;
}

const UNDERESTIMATE_NOTE = "so latencies and losses may be higher than shown";

const CUT_MESSAGES: Readonly<Record<Cut["reason"], (at: string) => string>> = {
  flood: (at) =>
    `the backlog exceeds the simulator's limit of ${countText(MAX_BACKLOG)} requests at ${at}, ${UNDERESTIMATE_NOTE}`,
  limit: (at) =>
    `the simulation budget ran out at ${at}, while the load was high enough to build a backlog, ${UNDERESTIMATE_NOTE}; increase "effort"`,
  "cold caches": (at) =>
    `the simulation budget ran out at ${at}, while the caches were still filling, so hit rates may be higher and latencies lower than shown; increase "effort"`,
};

/** Returns one warning for each reason that a run stopped early, with the earliest time that it happened. */
export function cutWarnings(runs: readonly DayRun[], pieceLength: number): Warning[] {
  const cuts = runs.flatMap((run) => run.cuts).sort((a, b) => a.at - b.at);
  const messages = Object.entries(CUT_MESSAGES).flatMap(([reason, message]) => {
    const first = cuts.find((cut) => cut.reason === reason);
    return first === undefined ? [] : [message(clockText(first.at))];
  });
  const surprises = runs.flatMap((run) => run.surprises);
  if (messages.length === 0 && surprises.length > 0) {
    const at = clockText(Math.min(...surprises) * pieceLength);
    messages.push(
      `the time slice sampled at ${at} had a backlog that was only partly simulated, ${UNDERESTIMATE_NOTE}; increase "effort"`,
    );
  }
  return messages.map((message) => warningOf("cut-short", message));
}

export function expiryWarning(expiry: number, lead: number): Warning {
  const [expires, simulated] = [expiry, lead].map((time) => formatQuantity(time, "time"));
  const message = `cached entries expire after ${expires}, but the warm-up before each sample is only ${simulated}, so hit rates and latencies are unreliable; increase "effort" or "before"`;
  return warningOf("short-warm-up", message);
}

/** Returns a warning for each fault that starts after the day has ended. `length` is in seconds. */
export const lateFaultWarnings = ({ faults = [] }: SystemSpec, length: number): Warning[] =>
  faults
    .filter((fault) => startOf(fault) >= length)
    .map(({ fault }) =>
      warningOf(
        "missed-fault",
        `the ${fault} fault has no effect, because it begins after the schedule has ended`,
      ),
    );
