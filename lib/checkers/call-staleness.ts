/**
 * Measures the staleness of reads of counters and sets in eventually consistent stores.
 *
 * A read is *stale* if its result cannot be explained by all updates that completed before it began plus any
 * subset of the concurrent updates. The checker then steps back through the completed updates until it finds
 * a state that explains the result. The updates that it skipped are the missed ones, and the read's age is
 * the time since the first of them completed.
 *
 * Updates that cancel out go undetected, so the count of stale reads, the missed updates, and the age are
 * lower bounds. For a grow-only counter, they are exact apart from concurrent updates.
 *
 * This generalizes `StalenessMonitor` from registers to other objects. See that class for sources.
 */

import type { CalledOperation } from "./linearizability/call-search.ts";
import type { Staleness } from "./staleness-monitor.ts";

/** The updates to one counter or set member, in order of completion. Pending updates complete at Infinity. */
interface Updates {
  readonly began: readonly number[];
  readonly ended: readonly number[];
  /** Increment of each update. For a set member, 1 means added and 0 means removed. */
  readonly by: readonly number[];
  /** Prefix sums of `by`. */
  readonly totals: readonly number[];
  /**
   * Entry i is the earliest start time of the updates at index i and later. This lets a scan for concurrent
   * updates stop early.
   */
  readonly earliest: readonly number[];
}

/**
 * The number of updates that a read missed, and the index of the first missed update. Null if the read is not
 * stale.
 */
type Missed = readonly [count: number, first: number] | null;

const endedBefore = ({ ended }: Updates, time: number): number => {
  let low = 0;
  let high = ended.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (ended[middle] < time) low = middle + 1;
    else high = middle;
  }
  return low;
};

/** Returns the increments of the updates at index `from` or later that began by time `until`. */
function concurrentUpdates({ began, by, earliest }: Updates, from: number, until: number): number[] {
  const found: number[] = [];
  for (let i = from; i < by.length && earliest[i] <= until; i++) if (began[i] <= until) found.push(by[i]);
  return found;
}

/**
 * Finds the counter updates that a read missed. Undoes completed updates, latest first, until the remaining
 * total plus some of the concurrent updates can equal the read's result.
 */
function missedCounterUpdates(updates: Updates, { invoked, completed, answer }: CalledOperation): Missed {
  const known = endedBefore(updates, invoked);
  const concurrent = concurrentUpdates(updates, known, completed);
  const [less, more] = [Math.min, Math.max].map((pick) =>
    concurrent.reduce((sum, by) => sum + pick(0, by), 0),
  );
  for (let first = known; first >= 0; first--) {
    const above = Number(answer) - (updates.totals[first] ?? 0);
    if (less <= above && above <= more) return first === known ? null : [known - first, first];
  }
  // No past state explains the result, so the read saw updates out of order and does not count as stale.
  return null;
}

/**
 * Finds the updates of a set member that a read missed. Steps back through the updates, latest first, until
 * one agrees with the read's result.
 */
function missedSetUpdates(updates: Updates, { invoked, completed, answer }: CalledOperation): Missed {
  const { began, ended, by } = updates;
  const known = endedBefore(updates, invoked);
  const observed = Number(answer === true);
  if (concurrentUpdates(updates, known, completed).includes(observed)) return null;
  const last = by.lastIndexOf(observed, known - 1);
  const since = last < 0 || known === 0 ? Number.NEGATIVE_INFINITY : ended[last];
  const missed = [...began.keys()].slice(Math.max(0, last + 1), known).filter((i) => began[i] > since);
  return missed.length === 0 ? null : [missed.length, missed[0]];
}

/** Collects the calls of a run and measures their staleness when it ends. */
export class CallStaleness {
  private readonly from: number;
  private readonly reads: CalledOperation[] = [];
  private readonly updates: CalledOperation[] = [];

  /** @param from ID of the first read to count. All updates are considered, regardless of ID. */
  constructor(from = 0) {
    this.from = from;
  }

  /** Records a completed operation. */
  take(operation: CalledOperation): void {
    const { kind, outcome, id } = operation;
    if (kind === "write") {
      if (outcome !== "failed") this.updates.push(operation);
    } else if (outcome === "ok" && id >= this.from) this.reads.push(operation);
  }

  result(): Staleness {
    const byTarget = Map.groupBy(this.updates, (update) => targetOf(update));
    const known = new Map([...byTarget].map(([target, updates]) => [target, indexUpdates(updates)]));
    const counts = { reads: 0, staleReads: 0, versionsMissed: 0, secondsStale: 0 };
    for (const read of this.reads) {
      counts.reads++;
      const updates = known.get(targetOf(read));
      if (updates === undefined) continue;
      const missed = (isOfSet(read) ? missedSetUpdates : missedCounterUpdates)(updates, read);
      if (missed === null) continue;
      counts.staleReads++;
      counts.versionsMissed += missed[0];
      counts.secondsStale += read.invoked - updates.ended[missed[1]];
    }
    return counts;
  }
}

const isOfSet = ({ call }: CalledOperation): boolean => call.semantics.name === "set";

/** Identifies the target of a call: a key, or one member of the set at a key. */
const targetOf = (operation: CalledOperation): string =>
  isOfSet(operation) ? `${operation.key} ${operation.call.given[0]}` : String(operation.key);

const endOf = ({ outcome, completed }: CalledOperation): number =>
  outcome === "ok" ? completed : Number.POSITIVE_INFINITY;

function indexUpdates(updates: readonly CalledOperation[]): Updates {
  const sorted = [...updates].sort((a, b) => (endOf(a) === endOf(b) ? a.id - b.id : endOf(a) - endOf(b)));
  const began = sorted.map(({ invoked }) => invoked);
  const by = sorted.map((update) =>
    isOfSet(update) ? Number(update.call.name === "add") : Number(update.call.apply(0)[0]),
  );
  const totals = [0];
  for (const added of by) totals.push(totals[totals.length - 1] + added);
  const earliest = began.slice();
  for (let i = earliest.length - 2; i >= 0; i--) earliest[i] = Math.min(earliest[i], earliest[i + 1]);
  return { began, ended: sorted.map(endOf), by, totals, earliest };
}
