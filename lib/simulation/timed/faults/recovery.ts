/**
 * Detects when a system has returned to its pre-fault service level, for metrics such as
 * `recoveredAfterPause`.
 *
 * Requests before the first fault set the baseline. A request is good if it succeeds within twice the
 * baseline p99 latency. An outage is a period in which the fraction of good requests is below 90% of the
 * baseline. The system has recovered when the first outage after the fault ends. This includes an overload
 * that starts late or outlasts its trigger (a metastable failure).
 *
 * Outages are detected with a cumulative sum (CUSUM; Page, "Continuous inspection schemes", Biometrika 41,
 * 1954). The sum runs over the requests in issue order. It rises with each bad request and falls with each
 * good one. An outage starts when the sum reaches three times its pre-fault maximum, but the threshold is
 * never lower than the sum of nine consecutive bad requests. An outage ends once it has been followed by as
 * many good requests as it had bad ones.
 */
import { UsageError } from "../../../core/errors.ts";
import type { Operation } from "../../protocol.ts";
import type { Clients } from "../clients/clients.ts";
import { OK } from "../history.ts";

/** Maximum number of pre-fault requests in the baseline. The latest ones are kept. */
const MAX_BASELINE = 10_000;
const MIN_BASELINE = 100;
/** A system that served less than this fraction of its last `MIN_BASELINE` requests was down before the fault. */
const DOWN_FRACTION = 0.1;
/** Latency limit for a good request, as a multiple of the baseline p99. */
const LATENCY_FACTOR = 2;
/**
 * The system counts as healthy while its fraction of good (successful and timely) requests is at least this
 * multiple of the pre-fault fraction.
 */
const HEALTHY_FRACTION = 0.9;
/**
 * Threshold at which the cumulative sum (CUSUM) of bad requests signals an outage, as a multiple of the sum's
 * highest value before the fault. The margin is needed because queueing causes bursts of slow requests even
 * without a fault.
 */
const MARGIN = 3;

interface Ended {
  readonly invoked: number;
  readonly latency: number;
  readonly isOk: boolean;
}

/** Tracks the requests of one run and finds the time of recovery. */
export class Recovery {
  private readonly clients: Clients;
  private readonly baseline: Ended[] = [];
  private count = 0;
  /**
   * The requests that have yet to be classified as good or bad. `open` lists the IDs that were in flight at
   * the first fault, and all IDs from `next` onward follow them. Null before the fault.
   */
  private due: { readonly open: number[]; next: number } | null = null;
  private readonly outOfOrder = new Map<number, Ended>();
  private limit = 0;
  /** Baseline request rate of one closed-loop client, per second. 0 for an open-loop workload. */
  private pace = 0;
  /** The tolerated fraction of bad requests. */
  private allowed = 0;
  /** The value of the cumulative sum at which an outage is declared. */
  private bound = 0;
  private sum = 0;
  private peak = 0;
  private inOutage = false;
  private lastWasPeak = false;
  private isOver = false;
  private wasDown = false;
  private since = 0;

  constructor(clients: Clients) {
    this.clients = clients;
    const end = clients.end.bind(clients);
    clients.end = (operation, time, outcome, value, commitLatency) => {
      const invoked = clients.invoked[operation.handle];
      end(operation, time, outcome, value, commitLatency);
      this.ended(operation, { invoked, latency: time - invoked, isOk: outcome === OK });
    };
  }

  /** Handles the start or end of a fault. The first call fixes the baseline. */
  onFault(name: string, now: number): void {
    if (this.due !== null) return;
    if (this.count < MIN_BASELINE)
      throw new UsageError(
        `${name}: measuring recovery needs ${MIN_BASELINE} completed requests before the first fault, got ${this.count}; schedule the fault later`,
      );
    const times = this.baseline.filter(({ isOk }) => isOk).map(({ latency }) => latency);
    times.sort((a, b) => a - b);
    this.limit = LATENCY_FACTOR * (times[Math.floor(0.99 * times.length)] ?? 0);
    const good = this.baseline.filter((one) => this.isGood(one)).length / this.baseline.length;
    const latest = Array.from(
      { length: MIN_BASELINE },
      (_, i) => this.baseline[(this.count - 1 - i) % MAX_BASELINE],
    );
    this.wasDown = latest.filter(({ isOk }) => isOk).length < DOWN_FRACTION * MIN_BASELINE;
    this.allowed = 1 - HEALTHY_FRACTION * good;
    this.bound = Math.max(9 * (1 - this.allowed), MARGIN * this.highestBaselineSum());
    this.pace = this.clients.source.users === 0 ? 0 : this.count / now / this.clients.source.users;
    const open = this.clients.openRows().map(({ id }) => id);
    this.due = { open: open.sort((a, b) => b - a), next: this.clients.issued };
    this.since = now;
  }

  /**
   * Returns the time of recovery, or Infinity if the outage lasted until `now`, the end of the run. Returns NaN if the
   * system was already down before the fault.
   */
  at(now: number): number {
    if (this.wasDown) return Number.NaN;
    const { due, outOfOrder } = this;
    const open = new Map(this.clients.openRows().map(({ id, invoked }) => [id, invoked]));
    while (due !== null && (due.open.length > 0 || due.next < this.clients.issued)) {
      const id = due.open.pop() ?? due.next++;
      const invoked = open.get(id) ?? now;
      // A request that is still in flight counts as bad once it exceeds the latency limit.
      const request = outOfOrder.get(id) ?? {
        invoked,
        latency: now - invoked,
        isOk: now - invoked <= this.limit,
      };
      outOfOrder.delete(id);
      this.score(request);
    }
    return this.inOutage && !this.isOver ? Number.POSITIVE_INFINITY : this.since;
  }

  private highestBaselineSum(): number {
    let sum = 0;
    let highest = 0;
    for (let i = Math.max(0, this.count - MAX_BASELINE); i < this.count; i++) {
      sum += this.isGood(this.baseline[i % MAX_BASELINE]) ? -this.allowed : 1 - this.allowed;
      sum = Math.max(0, sum);
      highest = Math.max(highest, sum);
    }
    return highest;
  }

  private isGood({ isOk, latency }: Ended): boolean {
    return isOk && latency <= this.limit;
  }

  private ended({ id }: Operation, request: Ended): void {
    const { due, outOfOrder } = this;
    if (due === null) {
      this.baseline[this.count++ % MAX_BASELINE] = request;
      return;
    }
    outOfOrder.set(id, request);
    for (let next = due.open.at(-1) ?? due.next; outOfOrder.has(next); next = due.open.at(-1) ?? due.next) {
      this.score(outOfOrder.get(next) as Ended);
      outOfOrder.delete(next);
      if (due.open.length > 0) due.open.pop();
      else due.next++;
    }
  }

  private score(request: Ended): void {
    if (this.isOver) return;
    // The outage ends when the first request after the last bad (failed or slow) request is issued.
    if (this.lastWasPeak) this.since = request.invoked;
    this.lastWasPeak = false;
    const { allowed, bound } = this;
    if (this.isGood(request)) {
      this.sum -= allowed;
      if (this.inOutage)
        this.isOver = this.peak - this.sum > Math.max(bound, (allowed * this.peak) / (1 - allowed));
      else this.sum = Math.max(0, this.sum);
      return;
    }
    // Correct for coordinated omission: a blocked closed-loop client would have sent more requests.
    this.sum += (1 - allowed) * Math.max(1, this.pace * request.latency);
    if (this.sum < Math.max(this.peak, bound)) return;
    this.inOutage = true;
    this.lastWasPeak = true;
    this.peak = this.sum;
  }
}
