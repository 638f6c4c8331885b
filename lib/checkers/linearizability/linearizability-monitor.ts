/**
 * An online linearizability checker, which processes completed operations during a run with bounded memory.
 *
 * Each write must use its own ID as its value, as simulated writes do, so the zone test of
 * `register-zones.ts` applies. A zone's `since` only decreases and its `until` only increases. A conflict is
 * therefore permanent, and it is enough to check periodically.
 *
 * Each chunk comes with `openSince`, a lower bound on the invocation times of all operations still to come. A
 * zone is dropped once a newer value was established before that time, because any later read of it would be
 * a violation (see `ZoneSweep.release` for the proof). For each key, the monitor retains the current value,
 * the values that overlap open operations, and all unread writes with an unknown outcome. An operation that
 * never completes blocks this cleanup, so clients should have timeouts.
 *
 * Internally, `key` is an index into `KeyColumns`. Inputs and outputs use the actual keys.
 *
 * A violation identifies operations by ID only. To get the anomaly's name and a minimal witness, record the
 * history and pass it to `linearizable`.
 */

import { IdTable } from "../../core/collections/id-table.ts";
import { DomainError, show } from "../../core/errors.ts";
import type { CheckedOperation, OperationColumns } from "../../core/history-types.ts";
import { KeyColumns, NONE as NO_SLOT, ZoneColumns } from "./zone-columns.ts";
import { ZoneSweep } from "./zone-sweep.ts";

const FAILED = 1;
const UNKNOWN = 2;
const LARGEST_KEY = 2 ** 24 - 1;

/** A linearizability violation that `LinearizabilityMonitor` found. */
export interface MonitorViolation {
  readonly key: number;
  /** IDs of the operations that demonstrate the violation. */
  readonly operations: readonly number[];
  /** One-sentence description that names those operations. */
  readonly message: string;
}

/** The final result of a `LinearizabilityMonitor`. */
export interface MonitorResult {
  /** `unknown` if there was nothing to check, because every operation failed or was a read with no reply. */
  readonly verdict: "linearizable" | "violation" | "unknown";
  /** Number of operations processed. Processing stops at the first violation. */
  readonly operations: number;
  /** Peak number of values retained in memory. */
  readonly held: number;
  readonly violation?: MonitorViolation;
}

/**
 * Checks incrementally, one chunk at a time, whether a history of reads and writes is linearizable.
 *
 * @example
 * new LinearizabilityMonitor().held; // => 0
 */
export class LinearizabilityMonitor {
  /** The first violation found, or null. Once it is set, further input is ignored. */
  violation: MonitorViolation | null = null;
  private readonly slots = new IdTable();
  private readonly zones = new ZoneColumns();
  private readonly keys = new KeyColumns();
  private readonly sweep = new ZoneSweep(this.zones, this.keys);
  private readonly touched: number[] = [];
  private rows = 0;
  /** True once any operation has succeeded, or any write has ended with an unknown outcome. */
  private hasEvidence = false;
  private rowsSinceCheck = 0;
  /** Number of values that have been read but whose write has not been reported yet. */
  private waiting = 0;
  private peakHeld = 0;
  private settled = Number.NEGATIVE_INFINITY;

  /** Number of values currently retained. */
  get held(): number {
    return this.zones.count;
  }

  /**
   * Processes a chunk of completed operations, which may be in any order.
   *
   * @param openSince lower bound, in seconds, on the invocation time of every operation in later chunks
   * @throws DomainError if `openSince` decreases, or if an operation ends before it begins, begins before an
   *   earlier `openSince`, writes a value other than its ID, or has a key outside 0 to 2^24 − 1
   */
  add(chunk: OperationColumns, openSince: number): void {
    if (this.violation !== null) return;
    if (!(openSince >= this.settled))
      throw new DomainError(
        `monitor: openSince must be >= ${show(this.settled)} s, got ${show(openSince)} s`,
      );
    this.hasEvidence ||= chunk.outcome
      .subarray(0, chunk.rows)
      .some((outcome, row) => outcome === 0 || (outcome === 2 && chunk.isRead[row] === 0));
    const quick = this.waiting === 0 && this.onlyWrites(chunk, openSince);
    for (let row = 0; row < chunk.rows && this.violation === null; row++)
      if (!quick || !this.trySkipWrite(chunk, row)) this.processRow(chunk, row);
    if (quick) this.keys.forgetChunk(chunk);
    this.settled = openSince;
    this.rowsSinceCheck += chunk.rows;
    if (this.zones.count > this.peakHeld) this.peakHeld = this.zones.count;
    // The cost of a check grows with the number of retained values (zones). To amortize it, wait until a
    // proportional number of operations has arrived.
    if (4 * this.rowsSinceCheck >= this.zones.count) this.checkTouchedKeys();
  }

  /**
   * Returns true if a chunk has no reads. If so, sets each key's `chunkUntil` to the latest invocation time
   * of a write that completed before `settled`.
   */
  private onlyWrites(chunk: OperationColumns, settled: number): boolean {
    const { rows, isRead, key, invoked, completed, outcome } = chunk;
    for (let row = 0; row < rows; row++)
      if (isRead[row] === 1 || !(key[row] >= 0 && key[row] <= LARGEST_KEY)) return false;
    const { keys } = this;
    for (let row = 0; row < rows; row++) {
      const at = keys.indexOf(key[row]);
      if (outcome[row] === 0 && completed[row] < settled && invoked[row] > keys.chunkUntil[at])
        keys.chunkUntil[at] = invoked[row];
    }
    return true;
  }

  /**
   * Fast path for write-only chunks. If the write in `row` need not be tracked, counts the write as processed
   * and returns true.
   *
   * A write that ended before a later write in the chunk began would be dropped at the next check anyway (see
   * `ZoneSweep.release`). Such a write can be skipped if it also cannot conflict with a retained value. That
   * is the case if the write ended after every operation on the retained values began.
   */
  private trySkipWrite(chunk: OperationColumns, row: number): boolean {
    const { keys } = this;
    const key = keys.indexOf(chunk.key[row]);
    const id = chunk.id[row];
    const invoked = chunk.invoked[row];
    const completed = chunk.completed[row];
    if (
      chunk.outcome[row] !== 0 ||
      chunk.value[row] !== id ||
      !(id >= 0 && completed >= invoked && invoked >= this.settled) ||
      !(
        completed < keys.chunkUntil[key] &&
        completed >= keys.heldUntil[key] &&
        completed >= keys.firstSince[key]
      )
    )
      return false;
    this.rows++;
    return true;
  }

  /**
   * Checks the remaining operations and returns the verdict.
   *
   * @param inProgress operations that were still in progress when the run ended. Their writes may have taken
   *   effect.
   * @throws DomainError if there were no operations at all
   */
  finish(inProgress: readonly CheckedOperation[] = []): MonitorResult {
    if (this.rows + inProgress.length === 0)
      throw new DomainError("monitor: history must have at least 1 operation, got 0");
    for (const { kind, key, id, invoked } of inProgress) {
      if (kind === "write" && this.violation === null)
        this.recordWrite(id, this.keys.indexOf(key), invoked, Number.POSITIVE_INFINITY);
    }
    this.settled = Number.POSITIVE_INFINITY;
    if (this.violation === null) this.checkTouchedKeys();
    const { violation, rows, peakHeld } = this;
    if (violation !== null) return { verdict: "violation", operations: rows, held: peakHeld, violation };
    const isConclusive = this.hasEvidence || inProgress.some(({ kind }) => kind === "write");
    return { verdict: isConclusive ? "linearizable" : "unknown", operations: rows, held: peakHeld };
  }

  private processRow(chunk: OperationColumns, row: number): void {
    const id = chunk.id[row];
    const name = chunk.key[row];
    const invoked = chunk.invoked[row];
    const completed = chunk.completed[row];
    const outcome = chunk.outcome[row];
    this.rows++;
    if (!(id >= 0 && name >= 0 && name <= LARGEST_KEY && completed >= invoked && invoked >= this.settled))
      this.throwInvalidRow(id, name, invoked, completed);
    const key = this.keys.indexOf(name);
    if (chunk.isRead[row] === 1) {
      if (outcome === 0) this.recordRead(id, key, chunk.value[row], invoked, completed);
    } else if (outcome === FAILED) {
      const slot = this.slots.get(id);
      if (slot !== NO_SLOT) {
        const reader = this.zones.sinceId[slot];
        const message = `read ${reader} returned ${id}, the value of a failed write`;
        this.violate(this.zones.key[slot], [id, reader], message);
      }
    } else {
      if (outcome === 0 && chunk.value[row] !== id)
        throw new DomainError(`monitor: write ${id} must write its id, got ${chunk.value[row]}`);
      this.recordWrite(id, key, invoked, outcome === UNKNOWN ? Number.POSITIVE_INFINITY : completed);
    }
  }

  private throwInvalidRow(id: number, key: number, invoked: number, completed: number): never {
    const wrong = (what: string) => new DomainError(`monitor: ${what}`);
    if (!(id >= 0)) throw wrong(`id must be >= 0, got ${show(id)}`);
    if (!(key >= 0 && key <= LARGEST_KEY)) throw wrong(`key must be >= 0 and <= ${LARGEST_KEY}, got ${key}`);
    if (invoked < this.settled)
      throw wrong(
        `operation ${id} must be invoked at or after openSince ${this.settled} s, got ${invoked} s`,
      );
    throw wrong(`operation ${id} must end at or after ${show(invoked)} s, got ${show(completed)} s`);
  }

  /** Records a successful read. */
  private recordRead(id: number, key: number, value: number, invoked: number, completed: number): void {
    const { keys, zones } = this;
    this.touch(key);
    if (value === -1) {
      if (invoked > keys.emptyUntil[key]) {
        keys.emptyUntil[key] = invoked;
        keys.emptyId[key] = id;
      }
      return;
    }
    let slot = this.slots.get(value);
    if (slot === NO_SLOT) {
      slot = this.open(value, key);
      this.waiting++;
    }
    if (zones.key[slot] !== key) {
      // Two reads returned the same value for different keys. Until the value's write is reported, it is
      // unknown which read is wrong.
      const other = keys.key[zones.key[slot]];
      const reader = zones.sinceId[slot];
      const how = Number.isNaN(zones.began[slot])
        ? `which read ${reader} also returned for key ${other}`
        : "which was not written to this key";
      this.violate(key, [id], `read ${id} returned ${value}, ${how}`);
      return;
    }
    if (completed < zones.began[slot]) {
      this.violate(key, [id, value], `read ${id} returned ${value} before write ${value} began`);
      return;
    }
    if (invoked > zones.until[slot]) this.raiseUntil(slot, invoked, id);
    if (completed < zones.since[slot]) this.lowerSince(slot, completed, id);
  }

  /** Records a write. `done` is the time by which it took effect, or Infinity if it may never have. */
  private recordWrite(id: number, key: number, invoked: number, done: number): void {
    const { zones } = this;
    this.touch(key);
    let slot = this.slots.get(id);
    if (slot === NO_SLOT) slot = this.open(id, key);
    else if (!Number.isNaN(zones.began[slot])) {
      throw new DomainError(`monitor: ids must be unique, got ${id} twice`);
    } else if (zones.key[slot] !== key || zones.since[slot] < invoked) {
      const reader = zones.sinceId[slot];
      const how =
        zones.key[slot] === key
          ? `${id} before write ${id} began`
          : `${id}, which was not written to this key`;
      this.violate(zones.key[slot], [id, reader], `read ${reader} returned ${how}`);
      return;
    } else this.waiting--;
    zones.began[slot] = invoked;
    if (invoked > zones.until[slot]) this.raiseUntil(slot, invoked, id);
    if (done < zones.since[slot]) this.lowerSince(slot, done, id);
  }

  /**
   * Raises `until` to the invocation time of operation `id`. A zone summarizes the operations on one value,
   * and its `until` is their latest invocation time.
   */
  private raiseUntil(slot: number, invoked: number, id: number): void {
    const { zones, keys } = this;
    zones.until[slot] = invoked;
    zones.untilId[slot] = id;
    const key = zones.key[slot];
    if (invoked > keys.heldUntil[key]) keys.heldUntil[key] = invoked;
  }

  /**
   * Lowers `since` to the completion time of operation `id`, and adds the zone to its key's list. A zone
   * summarizes the operations on one value, and its `since` is their earliest completion time.
   */
  private lowerSince(slot: number, time: number, id: number): void {
    const { zones, keys } = this;
    zones.since[slot] = time;
    zones.sinceId[slot] = id;
    if (zones.next[slot] !== slot) return;
    const key = zones.key[slot];
    if (keys.head[key] === NO_SLOT) keys.head[key] = slot;
    else zones.next[keys.tail[key]] = slot;
    keys.tail[key] = slot;
    zones.next[slot] = NO_SLOT;
  }

  private open(value: number, key: number): number {
    const { zones } = this;
    const slot = zones.take();
    zones.since[slot] = Number.POSITIVE_INFINITY;
    zones.until[slot] = Number.NEGATIVE_INFINITY;
    zones.began[slot] = Number.NaN;
    zones.value[slot] = value;
    zones.key[slot] = key;
    zones.next[slot] = slot;
    this.slots.add(value, slot);
    return slot;
  }

  private touch(key: number): void {
    const { keys } = this;
    if (keys.touched[key] === 1) return;
    keys.touched[key] = 1;
    this.touched.push(key);
  }

  /** Checks every key that has had new operations, and releases the zones that are no longer needed. */
  private checkTouchedKeys(): void {
    const { sweep, zones } = this;
    const drop = (slot: number): void => {
      this.slots.remove(zones.value[slot]);
      zones.release(slot);
    };
    let kept = 0;
    for (const key of this.touched) {
      if (this.violation !== null) break;
      sweep.gather(key);
      this.checkKey(key);
      if (this.violation === null) sweep.release(key, this.settled, drop);
      // If a read is still waiting for its write, check this key again even if it gets no more operations.
      if (sweep.waits) this.touched[kept++] = key;
      else this.keys.touched[key] = 0;
    }
    this.touched.length = kept;
    this.rowsSinceCheck = 0;
  }

  private checkKey(key: number): void {
    const { zones, sweep } = this;
    const orphan = sweep.unwritten(this.settled);
    if (orphan !== NO_SLOT) {
      const reader = zones.sinceId[orphan];
      const value = zones.value[orphan];
      this.violate(
        key,
        [reader],
        `read ${reader} returned ${value}, which was either never written or overwritten long before`,
      );
      return;
    }
    const conflict = sweep.findConflict(key);
    if (conflict === null) return;
    const { a, b, c, d } = conflict;
    const forth = a === NO_SLOT ? "its value had been there" : `${a} ended`;
    const back = `${c} ended before ${d} began`;
    const message = `operations on one value came both before and after operations on another: ${b === NO_SLOT ? "" : `${forth} before ${b} began, and `}${back}`;
    this.violate(
      key,
      [...new Set([a, b, c, d])].filter((id) => id !== NO_SLOT),
      message,
    );
  }

  private violate(keyIndex: number, operations: readonly number[], message: string): void {
    const key = this.keys.key[keyIndex];
    this.violation ??= { key, operations, message: `key ${key}: ${message}` };
  }
}
