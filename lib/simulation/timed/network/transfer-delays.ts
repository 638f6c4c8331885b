/**
 * Tracks how long messages and disk writes take because of their size, and postpones adaptive timers to
 * match.
 *
 * Only size-dependent time counts. Propagation, fsync latency, pauses, and injected slowness do not, so
 * timeouts still detect them. Without group commit, fsyncs count too, because they queue up like bytes.
 *
 * A node may be waiting on a transfer between two other nodes, so all transfers
 * count, but only up to the longest delay that the node has recently seen itself. One overloaded machine
 * therefore does not lengthen every node's timeouts.
 */
import { lengthenedTimeout } from "../../adaptive-timeout.ts";

/** Shortest delay that is recorded, in seconds. */
const MIN_DELAY = 1e-3;
/**
 * Each node remembers the transfer delays that it has recently seen. A remembered delay decays linearly to 0
 * over a period this many times as long as the delay itself.
 */
const MEMORY = 16;
/** A postponed timer is checked again after this fraction of the timer's original duration. */
const CHECK_AFTER = 0.25;

export class TransferDelays {
  /**
   * The delays and end times of the transfers whose delay is longer than that of every later transfer. This is a
   * monotonic queue, so delays decrease as end times increase.
   */
  private readonly delays: number[] = [];
  private readonly ends: number[] = [];
  /** For each node, the time at which the transfer delay that it remembers will have decayed to 0. */
  private readonly fadedAt: Float64Array;
  /** By node: when its disk will have written all submitted bytes. */
  private readonly writtenAt: Float64Array;
  private readonly timerCount: number;
  /** The start, length, and deadline of each adaptive timer. Null until one is set. */
  private timers: Float64Array | null = null;
  private readonly isIgnored: boolean;

  /** @param isIgnored whether timeouts keep their length, whatever the delays */
  constructor(nodes: number, timersPerNode: number, isIgnored = false) {
    this.isIgnored = isIgnored;
    this.fadedAt = new Float64Array(nodes);
    this.writtenAt = new Float64Array(nodes);
    this.timerCount = nodes * timersPerNode;
  }

  /**
   * Returns the longest delay of any transfer in the cluster during the last `window` seconds. The result is
   * capped at the longest delay that this node has recently seen itself.
   */
  of(node: number, window: number, now: number): number {
    const seen = (this.fadedAt[node] - now) / MEMORY;
    if (seen <= 0 || this.isIgnored) return 0;
    const recent = this.firstEndingAfter(now - window);
    if (recent === this.ends.length) return 0;
    const delay = this.delays[recent];
    if (lengthenedTimeout(window, delay) === window) return Math.min(seen, delay);
    // A slow transfer may be the second stage of a longer transfer, as when a message waits at the receiver's
    // link after waiting at the sender's link.
    const began = this.ends[recent] - delay;
    return Math.min(seen, this.delays[this.firstEndingAfter(began - window)]);
  }

  /** Finds the index of a transfer by bisection, because a long backlog leaves many of them in the queue. */
  private firstEndingAfter(time: number): number {
    const { ends } = this;
    let low = 0;
    for (let high = ends.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (ends[middle] > time) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** Records that a message spends `delay` seconds in a queue and in transmission. */
  record(from: number, to: number, delay: number, now: number): void {
    if (delay >= MIN_DELAY) this.remember(from, to, delay, now);
  }

  private remember(from: number, to: number, delay: number, now: number): void {
    const { fadedAt, delays, ends } = this;
    fadedAt[from] = Math.max(fadedAt[from], now + MEMORY * delay);
    fadedAt[to] = Math.max(fadedAt[to], now + MEMORY * delay);
    const end = now + delay;
    const after = this.firstEndingAfter(end);
    if (after < ends.length && delays[after] >= delay) return;
    let first = after;
    while (first > 0 && delays[first - 1] <= delay) first--;
    if (first === after - 1 || first === ends.length) {
      delays[first] = delay;
      ends[first] = end;
    } else {
      delays.splice(first, after - first, delay);
      ends.splice(first, after - first, end);
    }
  }

  /** Records a write whose bytes occupy the node's disk for `seconds`. */
  recordWrite(node: number, seconds: number, now: number): void {
    this.writtenAt[node] = Math.max(this.writtenAt[node], now) + seconds;
    this.recordHeld(node, node, now);
  }

  /** Records a message that waits for the sender's disk. */
  recordHeld(from: number, to: number, now: number): void {
    this.record(from, to, this.writtenAt[from] - now, now);
  }

  /** Records the start of an adaptive timer. `timer` is its index in the timer table. */
  startTimer(timer: number, length: number, now: number): void {
    this.timers ??= new Float64Array(3 * this.timerCount).fill(Number.NaN);
    this.timers[3 * timer] = now;
    this.timers[3 * timer + 1] = length;
    this.timers[3 * timer + 2] = now + length;
  }

  /** Returns the postponed deadline of a timer that is due, or `now` if the timer should fire. */
  deadlineOf(timer: number, node: number, now: number): number {
    const { timers } = this;
    if (timers === null || timers[3 * timer + 2] !== now) return now;
    const length = timers[3 * timer + 1];
    const end = timers[3 * timer] + lengthenedTimeout(length, this.of(node, length, now));
    if (end <= now) return now;
    timers[3 * timer + 2] = Math.min(end, now + Math.max(MIN_DELAY, CHECK_AFTER * length));
    return timers[3 * timer + 2];
  }
}
