/** Describes the result of a run with a crash in words. */
import { formatQuantity } from "../../core/units.ts";
import type { TimeLine } from "../messages.ts";

const time = (seconds: number): string => formatQuantity(seconds, "time");

/** Reports the failover, the slowest latency, and the failures. An operation that failed has no latency. */
export function crashSummary({ worst, successor, operations, run }: TimeLine): string {
  const { sent, timedOut, rejected } = operations;
  const failures = [
    ...(timedOut === 0 ? [] : [`${timedOut} timed out after ${time(run.seconds)}`]),
    ...(rejected === 0 ? [] : [`${rejected} ${rejected === 1 ? "was" : "were"} rejected`]),
  ];
  const shaded = worst === null ? "" : " (shaded red)";
  return [
    ...(successor === null ? [] : [`A new leader takes over ${time(successor)} after the crash.`]),
    ...(worst === null ? [] : [`The slowest successful operation took ${time(worst)}.`]),
    failures.length === 0
      ? "No operation failed."
      : `Of ${sent} operations, ${failures.join(" and ")}${shaded}.`,
  ].join(" ");
}
