/** Finds the fire-and-forget calls, including those that happened to end before the request that made them. */

import { median } from "simple-statistics";
import type { Span } from "./spans.ts";
import { answersOf, blurOf, endOf, isVisit } from "./trees.ts";

/** Microseconds by which a span may outlast its parent although the parent waited for it. */
export const OVERRUN = 2000;
/** Fraction and number of a site's calls that must outlast their request to show that it does not wait. */
const OFTEN = 0.05;
const MIN_LATE = 3;
/** Fraction of its time that a request must save when a call ends early, to show that it waits for the call. */
const NOTABLE_SAVING = 0.1;

/** A client span, or a server span that has none. `start` is on the caller's clock, so skew has no effect. */
interface Call {
  readonly span: Span;
  readonly start: number;
}

/** Overlapping calls of one request to one target. Of hedged calls, the request waits for one. */
interface Round {
  readonly calls: Call[];
  readonly visit: Span;
}

const endOfCall = ({ span, start }: Call): number => start + span.duration;
const isLate = (call: Call, visit: Span): boolean => endOfCall(call) > endOf(visit) + OVERRUN;
const endpointOf = ({ service, request }: Span): string => `${service}\n${request}`;

function callsBelow(parent: Span, calls: Call[] = []): Call[] {
  for (const span of parent.children ?? [])
    if (isVisit(span, parent)) {
      if (span.kind !== "consumer" && parent.kind !== "producer") calls.push({ span, start: parent.start });
    } else if (span.kind !== "client") callsBelow(span, calls);
    else if (span.database !== "connect") calls.push({ span, start: span.start });
  return calls;
}

function targetOf({ span }: Call): string {
  const server = span.kind === "client" ? answersOf(span)[0] : span;
  return server === undefined ? span.peer : endpointOf(server);
}

/** Lists a request's rounds, each with its call site: the target, and the position among the calls to it. */
function roundsOf(visit: Span): (Round & { readonly site: string })[] {
  return [...Map.groupBy(callsBelow(visit), targetOf)].flatMap(([target, calls]) => {
    const rounds: Call[][] = [];
    let end = Number.NEGATIVE_INFINITY;
    for (const call of calls.sort((a, b) => a.start - b.start)) {
      if (call.start >= end - blurOf(call.start)) rounds.push([]);
      rounds[rounds.length - 1].push(call);
      end = Math.max(end, endOfCall(call));
    }
    return rounds.map((own, i) => ({ calls: own, visit, site: `${target}\n${i} of ${rounds.length}` }));
  });
}

function isBackground(rounds: readonly Round[]): boolean {
  const late: number[] = [];
  const early: number[] = [];
  for (const { calls, visit } of rounds)
    if (!visit.failed && !calls.some(({ span }) => span.failed))
      (calls.every((call) => isLate(call, visit)) ? late : early).push(endOf(visit) - calls[0].start);
  if (late.length < Math.max(MIN_LATE, OFTEN * rounds.length)) return false;
  // A timeout with a fallback leaves no error, but then the request ends sooner whenever the call does.
  return early.length < MIN_LATE || median(early) >= (1 - NOTABLE_SAVING) * median(late);
}

/** Returns the spans of all calls from the sites whose calls often outlast their request without an error. */
export function backgroundCalls(visits: readonly Span[]): Set<Span> {
  const callers = visits.filter(
    ({ kind, children }) => children !== null && kind !== "client" && kind !== "consumer",
  );
  const suspects = new Set(
    callers.filter((visit) => callsBelow(visit).some((call) => isLate(call, visit))).map(endpointOf),
  );
  const found = new Set<Span>();
  if (suspects.size === 0) return found;
  for (const [endpoint, own] of Map.groupBy(callers, endpointOf)) {
    if (!suspects.has(endpoint)) continue;
    for (const rounds of Map.groupBy(own.flatMap(roundsOf), ({ site }) => site).values())
      if (isBackground(rounds)) for (const { calls } of rounds) for (const { span } of calls) found.add(span);
  }
  return found;
}
