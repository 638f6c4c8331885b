/**
 * Counts the outcomes of measured requests. Latencies cover only successful requests, so results report the
 * fraction of unsuccessful requests next to the latencies.
 */

import type { SystemSpec } from "../../core/spec/system.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { percent } from "../../core/words.ts";
import { findProtocol } from "../../protocols/index.ts";
import type { MeasureReference } from "../metrics/metrics.ts";
import { LATENCY_NAMES, quantileOfLabel } from "../metrics/metrics.ts";
import { neverEnds } from "../planning/fault-cycles.ts";
import { perRun, starvedIn } from "./starved.ts";
import type { RunSummary } from "./task.ts";

/** The request outcomes of one run. */
export type EndedRequests = Pick<RunSummary, "ok" | "failed" | "unknown" | "open" | "unserved" | "isAdded">;

/** The request outcomes of all runs of a point. `requests` is the sum of the next three fields. */
export interface RequestCounts {
  readonly requests: number;
  /** Requests that succeeded. Latencies cover only these. */
  readonly answers: number;
  /** Requests that were rejected or aborted, and so had no effect. */
  readonly refused: number;
  /** Requests that timed out or were still pending when the run ended, including starved users' from the warm-up. */
  readonly unanswered: number;
  /** Fraction of the users, or of an open-loop load, that starved. Absent if no client did. */
  readonly starved?: number;
}

/** Fraction of unserved requests above which a latency no longer reflects the clients' experience. */
const MAX_UNSERVED_FRACTION = 0.01;

/** Returns the number of requests that a run measured. */
export const requestsIn = (r: EndedRequests): number => r.ok + r.failed + r.unknown + r.open;

/** Sums the request outcomes of several runs. */
export function countRequests(runs: readonly EndedRequests[]): RequestCounts {
  const sum = (of: (r: EndedRequests) => number): number => runs.reduce((all, r) => all + of(r), 0);
  const starved = starvedIn(runs);
  // In an open loop, the measured requests already represent the starved clients.
  const fromWarmUp = starved.flat().reduce((all, one) => all + (one.users > 0 ? one.fromWarmUp : 0), 0);
  return {
    requests: sum(requestsIn) + fromWarmUp,
    answers: sum((r) => r.ok),
    refused: sum((r) => r.failed),
    unanswered: sum((r) => r.unknown + r.open) + fromWarmUp,
    ...(starved.flat().length > 0 && { starved: Math.min(1, perRun(starved, "fraction")) }),
  };
}

/** Returns the fraction of requests that were rejected or got no reply. */
export const lostShare = ({ requests, answers }: RequestCounts): number =>
  requests === 0 ? 0 : (requests - answers) / requests;

/** Faults that make nodes unreachable. */
const DISCONNECTING_FAULTS: readonly string[] = ["crash", "partition", "cut", "isolation"];

/**
 * Returns the fraction of requests that the system failed to serve.
 *
 * Rejections count only if the protocol never rejects requests when healthy, or if some nodes are permanently
 * unreachable. Otherwise, a rejection such as an abort or a busy lock is a normal reply.
 *
 * A starved user sends no further requests, so the result is at least the fraction of clients that starved.
 */
export function unservedShare(
  { requests, refused, unanswered, starved = 0 }: RequestCounts,
  { protocol, faults = [] }: Pick<SystemSpec, "protocol" | "faults">,
): number {
  if (requests === 0) return 0;
  const isOutage =
    findProtocol(protocol)?.refuses !== true ||
    faults.some((fault) => DISCONNECTING_FAULTS.includes(fault.fault) && neverEnds(fault));
  return Math.max(starved, (unanswered + (isOutage ? refused : 0)) / requests);
}

/** Lists the lost fractions, as in `90.4% got no reply and 2% were rejected`. Empty if nothing was lost. */
export function sharesText({ requests, refused, unanswered }: RequestCounts, ofWhat = ""): string {
  return [
    ...(unanswered > 0 ? [`${percent(unanswered / requests)}${ofWhat} got no reply`] : []),
    ...(refused > 0 ? [`${percent(refused / requests)}${unanswered > 0 ? "" : ofWhat} were rejected`] : []),
  ].join(" and ");
}

/** Returns the warning about requests that were rejected or got no reply. */
export const lossWarning = (counts: RequestCounts, hasProcesses = false): Warning =>
  warningOf(
    "lost-requests",
    `${sharesText(counts, " of the requests")}, so latencies${hasProcesses ? ", and any value that a request records at its end," : ""} describe only the successful requests`,
    { metrics: LATENCY_NAMES, fraction: lostShare(counts) },
  );

/**
 * Returns whether too many requests went unserved for a statistic to be meaningful. At most 1% of the
 * requests may go unserved. High quantiles allow less: p99.9 is unknown if more than 0.1% of requests never
 * finished.
 */
export function isIncomplete(unserved: number, { statistic }: Pick<MeasureReference, "statistic">): boolean {
  const p = quantileOfLabel(statistic);
  return unserved > (p === undefined ? MAX_UNSERVED_FRACTION : Math.min(MAX_UNSERVED_FRACTION, 1 - p));
}
