/**
 * Checks external consistency: a transaction that begins after another has ended must get a later timestamp,
 * even if the two share no data. Each operation's `value` is its timestamp.
 *
 * Source: Gifford, "Information Storage in a Decentralized Computer System", Xerox PARC CSL-81-8, 1982;
 * Corbett et al., "Spanner", OSDI 2012, §1 and §4.1.2.
 */
import type { CheckedOperation, OperationColumns } from "../core/history-types.ts";

const OK = 0;

/** Counts over all successful operations. */
export interface TimeOrder {
  readonly stamped: number;
  /**
   * Number of operations with an out-of-order timestamp. Operation B is out of order if some operation A
   * ended before B began, and A's timestamp is greater than or equal to B's.
   */
  readonly outOfOrder: number;
}

/** Checks timestamps incrementally. Operations must be added in order of completion. */
export class TimeOrderMonitor {
  private readonly from: number;
  /**
   * Completion times of the retained operations. A parallel array holds the greatest timestamp seen up to
   * each of those times.
   */
  private ended: number[] = [];
  private greatest: number[] = [];
  private readonly counts = { stamped: 0, outOfOrder: 0 };

  /** @param from ID of the first operation to count */
  constructor(from = 0) {
    this.from = from;
  }

  /** @param openSince lower bound on the invocation time of every operation in later chunks */
  add({ rows, id, value, invoked, completed, outcome }: OperationColumns, openSince: number): void {
    for (let row = 0; row < rows; row++)
      if (outcome[row] === OK) this.take(id[row], value[row], invoked[row], completed[row]);
    const old = this.endedBefore(openSince) - 1;
    if (old <= 0) return;
    this.ended = this.ended.slice(old);
    this.greatest = this.greatest.slice(old);
  }

  /** Records one operation. Returns false if its timestamp is out of order. */
  take(id: number, stamp: number, invoked: number, completed: number): boolean {
    const before = this.endedBefore(invoked);
    const isRight = before === 0 || stamp > this.greatest[before - 1];
    if (id >= this.from) {
      this.counts.stamped++;
      if (!isRight) this.counts.outOfOrder++;
    }
    this.ended.push(completed);
    this.greatest.push(Math.max(stamp, this.greatest.at(-1) ?? Number.NEGATIVE_INFINITY));
    return isRight;
  }

  result(): TimeOrder {
    return { ...this.counts };
  }

  /** Counts the retained operations that ended before `time`. */
  private endedBefore(time: number): number {
    let from = 0;
    let to = this.ended.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if (this.ended[middle] < time) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}

/** Describes the first external consistency violation in a history, or returns null if there is none. */
export function timeOrderViolation(history: readonly CheckedOperation[]): string | null {
  const monitor = new TimeOrderMonitor();
  const ended = history.filter(({ outcome }) => outcome === "ok").sort((a, b) => a.completed - b.completed);
  const wrong = ended.find(
    ({ id, value, invoked, completed }) => !monitor.take(id, value, invoked, completed),
  );
  return wrong === undefined
    ? null
    : `operation ${wrong.id} has timestamp ${wrong.value}, but an operation with an equal or later timestamp ended before it began`;
}
