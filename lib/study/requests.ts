/** What became of the requests that a point measured: a latency is of the answered ones alone, so their share belongs next to it. */
import type { FaultSpec } from "../core/fault-types.ts";
import type { SystemSpec } from "../core/system.ts";
import { findProtocol } from "../protocols/index.ts";
import type { MeasureReference } from "./estimation/measures.ts";
import { quantileOfLabel } from "./estimation/measures.ts";
import type { Replication } from "./estimation/task.ts";

/** How the measured requests of one run ended. */
export type EndedRequests = Pick<Replication, "ok" | "failed" | "unknown" | "open">;

/** Measured requests of all replications. `requests` is the sum of the other three. */
export interface RequestCounts {
  readonly requests: number;
  /** Answered: the latencies are theirs. */
  readonly answers: number;
  /** Turned away, or aborted: nothing was done. */
  readonly refused: number;
  /** Given up by their clients, or still open when the run ended. */
  readonly unanswered: number;
}

/** Share of requests without an answer from which on a latency no longer describes what clients see. */
const RELEVANT = 0.01;

/** Requests of one replication that had not ended with it. */
export const openIn = ({ open = 0 }: EndedRequests): number => open;

/** Requests that one replication measured. */
export const requestsIn = (r: EndedRequests): number => r.ok + r.failed + r.unknown + openIn(r);

/** Adds up what became of the requests. */
export function countRequests(runs: readonly EndedRequests[]): RequestCounts {
  const sum = (of: (r: EndedRequests) => number): number => runs.reduce((all, r) => all + of(r), 0);
  return {
    requests: sum(requestsIn),
    answers: sum((r) => r.ok),
    refused: sum((r) => r.failed),
    unanswered: sum((r) => r.unknown + openIn(r)),
  };
}

/** Fraction of the requests that were rejected or got no reply. */
export const lostShare = ({ requests, answers }: RequestCounts): number =>
  requests === 0 ? 0 : (requests - answers) / requests;

/** Whether a fault is in force from some time on until the end of the run. */
export const neverEnds = ({ when }: FaultSpec): boolean =>
  when.times === "scheduled" && when.lasts === null && when.until === null;

/** Whether a fault is in force during the whole run. */
export const isPermanent = (fault: FaultSpec): boolean =>
  neverEnds(fault) && fault.when.times === "scheduled" && fault.when.at === 0;

/** Faults that take nodes away from the others. */
const SEPARATING: readonly string[] = ["crash", "partition", "cut", "isolation"];

/**
 * Share of the requests that the system failed to serve. A refusal counts where the protocol refuses nothing in good health, or
 * where nodes are away for good; else an abort or a taken lock is an answer as good as any.
 */
export function unservedShare(
  { requests, refused, unanswered }: RequestCounts,
  { protocol, faults = [] }: Pick<SystemSpec, "protocol" | "faults">,
): number {
  if (requests === 0) return 0;
  const isOutage =
    findProtocol(protocol)?.refuses !== true ||
    faults.some((fault) => SEPARATING.includes(fault.fault) && neverEnds(fault));
  return (unanswered + (isOutage ? refused : 0)) / requests;
}

const percent = (share: number): string => `${Number((100 * share).toPrecision(3))}%`;

/** Lists the lost fractions, as in `90.4% got no reply and 2% were rejected`. Empty if nothing was lost. */
export function sharesText({ requests, refused, unanswered }: RequestCounts): string {
  return [
    ...(unanswered > 0 ? [`${percent(unanswered / requests)} got no reply`] : []),
    ...(refused > 0 ? [`${percent(refused / requests)} were rejected`] : []),
  ].join(" and ");
}

/** Describes lost requests. */
export const lossMessage = (counts: RequestCounts): string =>
  `${sharesText(counts).replace("%", "% of the requests")}${LOSS_ENDING}`;

const LOSS_ENDING = ", so latencies describe only the successful requests";

/** Whether a message comes from `lossMessage`. A text that states the lost fraction itself can skip it. */
export const isRequestLoss = (message: string): boolean => message.endsWith(LOSS_ENDING);

/** Whether too many requests were not served for a mean, or for a quantile: the slowest 1 % are not known if 1 % never ended. */
export function isIncomplete(unserved: number, { statistic }: Pick<MeasureReference, "statistic">): boolean {
  const p = quantileOfLabel(statistic);
  return unserved > (p === undefined ? RELEVANT : Math.min(RELEVANT, 1 - p));
}
