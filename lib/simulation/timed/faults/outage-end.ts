/**
 * Finds the time at which requests stop failing or hanging after a fault, for metrics such as `everyoneServedAfterPause`.
 *
 * The first success is not enough: with one of four servers down, most requests succeed throughout the outage. Nor is
 * the last failure, because transactions abort without a fault, and a later fault has failures of its own. So an
 * outage ends where the failures, in send order, exceed the tolerated ones by the most.
 */
import type { Clients } from "../clients/clients.ts";
import { OK } from "../history.ts";

/** A request that has ended. Times are in seconds. */
export interface EndedRequest {
  readonly sent: number;
  readonly ended: number;
  readonly isOk: boolean;
}

/** The facts of a run that delimit an outage. Times are in seconds. */
export interface OutageFacts {
  /** The start of the fault. Requests that ended earlier show the usual failures and latencies. */
  readonly healthyUntil: number;
  /** The time from which requests count. */
  readonly begun: number;
  /** The starts and ends of all faults, in order. */
  readonly changes: readonly number[];
  /** The send times of the requests that were still in flight at the end of the run. */
  readonly pending: readonly number[];
  /** True if clients retry. Their probes of a dead node are slow, but do not show an outage. */
  readonly hasRetries: boolean;
}

/** Fraction of the requests that may fail outside an outage, even if none failed before the fault. */
const STRAY_FAILURES = 0.001;
/** Mean gaps between failures that must follow the last one. A lasting outage has such a gap with a probability of 1%. */
const QUIET_GAPS = 5;
/** The fraction of failures that the successes before another fault must rule out, if no request has failed yet. */
const FEW_FAILURES = 0.1;

/** A request hangs if it is overtaken by this many seconds, and by this multiple of the longest latency before the fault. */
const HANG = { seconds: 1, factor: 10 };

/** Idle time up to this fraction of an outage counts as a part of it, because the outage began with the fault. */
const SHORT_IDLE = 0.1;
/** Clients are busy if an outage lasts at least `outage` mean gaps between requests, and their idle time at most `idle`. */
const BUSY_GAPS = { outage: 4, idle: 10 };

/** Records the requests of each client location as they end. */
export function recordRequests(clients: Clients): EndedRequest[][] {
  const byPlace = clients.places.map((): EndedRequest[] => []);
  const end = clients.end.bind(clients);
  clients.end = (operation, ended, outcome, value, commitLatency) => {
    const sent = clients.invoked[operation.handle];
    byPlace[clients.placeOf(operation)].push({ sent, ended, isOk: outcome === OK });
    end(operation, ended, outcome, value, commitLatency);
  };
  return byPlace;
}

/** Returns the time at which a request sent after the fault first succeeds, as `servedAt` counts it. */
export function firstSuccess(all: readonly EndedRequest[], facts: OutageFacts): number {
  const requests = all.filter(({ sent }) => sent >= facts.begun);
  return servedAt(all, requests, facts);
}

/**
 * Returns the time of the first success among the candidates, or Infinity. Clients without a request in flight have
 * no outage. So a long wait for their first request, or for the successful one, is subtracted.
 */
function servedAt(
  all: readonly EndedRequest[],
  candidates: readonly EndedRequest[],
  { begun, pending }: OutageFacts,
): number {
  const affected = all.filter(({ ended }) => ended >= begun);
  const later = affected.filter(({ sent }) => sent >= begun);
  if (later.length === 0 && pending.length === 0 && affected.every(({ isOk }) => isOk))
    return affected.reduce((last, { ended }) => Math.max(last, ended), begun);
  const successes = candidates.filter(({ isOk }) => isOk);
  if (successes.length === 0) return Infinity;
  const success = successes.reduce((best, one) => (one.ended < best.ended ? one : best));
  const firstSent = later.reduce((first, { sent }) => Math.min(first, sent), Infinity);
  let idle = 0;
  for (const time of new Set([firstSent, success.sent])) {
    const earlier = affected.filter(({ sent }) => sent < time);
    const busyUntil = earlier.reduce((last, { ended }) => Math.max(last, ended), begun);
    idle += Math.max(0, time - busyUntil);
  }
  const whole = success.ended - begun;
  const gap = meanGap(all);
  const areBusy = whole - idle >= BUSY_GAPS.outage * gap && idle <= BUSY_GAPS.idle * gap;
  return areBusy || idle <= SHORT_IDLE * whole ? success.ended : success.ended - idle;
}

/** Returns the mean time between two requests, or NaN for a single one. */
function meanGap(all: readonly EndedRequest[]): number {
  const first = all.reduce((time, { sent }) => Math.min(time, sent), Infinity);
  const last = all.reduce((time, { sent }) => Math.max(time, sent), -Infinity);
  return (last - first) / (all.length - 1);
}

/** Returns the time of the first success after the outage of one location, or Infinity if the run shows no end. */
export function outageEnd(all: readonly EndedRequest[], facts: OutageFacts): number {
  const before = all.filter(({ ended }) => ended < facts.healthyUntil);
  const served = before.filter(({ isOk }) => isOk);
  const usual = (before.length - served.length) / Math.max(1, before.length);
  const longest = served.reduce((most, { sent, ended }) => Math.max(most, ended - sent), 0);
  const limit =
    facts.hasRetries || served.length === 0 ? Infinity : Math.max(HANG.seconds, HANG.factor * longest);
  const requests = all.filter(({ sent }) => sent >= facts.begun).sort((a, b) => a.sent - b.sent);
  // A backlog that drains in order serves everyone, so a request hangs only while later ones overtake it.
  const hanging = new Set<EndedRequest>();
  let earliest = Infinity;
  for (const request of requests.filter(({ isOk }) => isOk).reverse()) {
    earliest = Math.min(earliest, request.ended);
    if (request.ended - earliest > limit) hanging.add(request);
  }
  const length = outageLength(
    requests,
    (request) => !request.isOk || hanging.has(request),
    STRAY_FAILURES + Math.min(2 * usual, (1 + usual) / 2),
    // A later fault also hits the requests that are in flight when it begins.
    {
      ...facts,
      changes: facts.changes.filter((time) => time > facts.begun).map((time) => time - 2 * longest),
    },
  );
  return servedAt(all, requests.slice(length), facts);
}

/**
 * Returns the number of requests, in send order, that an outage spans. It spans all if the run shows no end.
 *
 * @param tolerated the fraction of the requests that may fail outside an outage
 */
function outageLength(
  requests: readonly EndedRequest[],
  fails: (request: EndedRequest) => boolean,
  tolerated: number,
  { begun, changes, pending }: OutageFacts,
): number {
  let failures = 0;
  let change = 0;
  let outage = { length: 0, failures: 0, excess: 0 };
  // This is the negative logarithm of the probability that the outage would have let so many requests pass.
  const quietAt = (index: number): number =>
    (outage.length - index) * Math.log(1 - Math.max(outage.failures, FEW_FAILURES) / (outage.length + 1));
  for (const [i, request] of requests.entries()) {
    for (; change < changes.length && request.sent >= changes[change]; change++)
      if (quietAt(i) >= 2 * QUIET_GAPS) return outage.length;
    if (fails(request)) failures++;
    const excess = failures - tolerated * (i + 1);
    if (excess > outage.excess) outage = { length: i + 1, failures, excess };
  }
  // A pending request may yet fail, so the successes that overtook it prove nothing.
  const lastFailure = requests[outage.length - 1]?.sent ?? begun;
  const known = pending.reduce(
    (first, sent) => (sent > lastFailure ? Math.min(first, sent) : first),
    Infinity,
  );
  const isOver =
    outage.failures === 0 || quietAt(requests.filter(({ sent }) => sent < known).length) >= QUIET_GAPS;
  return isOver ? outage.length : requests.length;
}
