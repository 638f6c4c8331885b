/**
 * The speed of a node's link over time, as a multiple of its bandwidth.
 *
 * A message is priced when it is queued, so the link reads a change's starts and ends before they happen.
 */
class Change {
  readonly factor: number;
  /** The starts and ends that have been read so far, in turn. */
  private readonly times: number[] = [];
  private later: Iterator<number>;

  constructor(factor: number, times: Iterable<number>) {
    this.factor = factor;
    this.later = times[Symbol.iterator]();
  }

  /** Returns the number of starts and ends up to a time. It is odd while the change applies. */
  switchesBy(time: number): number {
    const { times } = this;
    while ((times.at(-1) ?? time) <= time) times.push(this.later.next().value ?? Number.POSITIVE_INFINITY);
    let low = 0;
    let high = times.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (times[middle] <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  isOver(time: number): boolean {
    return this.switchesBy(time) % 2 === 0 && this.nextSwitch(time) === Number.POSITIVE_INFINITY;
  }

  /** Continues a change that is over with more starts and ends. */
  resume(times: Iterable<number>): void {
    this.times.pop();
    this.later = times[Symbol.iterator]();
  }

  nextSwitch(time: number): number {
    return this.times[this.switchesBy(time)];
  }
}

export class BandwidthChanges {
  private readonly changes: Change[] = [];

  /** @param times the starts and ends of the change, in turn. They may be endless. */
  add(factor: number, times: Iterable<number>, now: number): void {
    const past = this.changes.find((one) => one.factor === factor && one.isOver(now));
    if (past) past.resume(times);
    else this.changes.push(new Change(factor, times));
  }

  /** An upper bound on the speed at any time. */
  get topSpeed(): number {
    return this.changes.reduce((speed, { factor }) => speed * Math.max(1, factor), 1);
  }

  /** Returns the first time after `time` at which the speed may change. */
  steadyUntil(time: number): number {
    let first = Number.POSITIVE_INFINITY;
    for (const one of this.changes) first = Math.min(first, one.nextSwitch(time));
    return first;
  }

  speedAt(time: number): number {
    let speed = 1;
    for (const one of this.changes) if (one.switchesBy(time) % 2 === 1) speed *= one.factor;
    return speed;
  }

  /** Returns the duration of a transmission that begins at `start` and would normally take `seconds`. */
  stretch(start: number, seconds: number): number {
    for (let time = start, left = seconds; ;) {
      const speed = this.speedAt(time);
      const until = this.steadyUntil(time);
      if (left <= speed * (until - time)) return time - start + left / speed;
      left -= speed * (until - time);
      time = until;
    }
  }

  /**
   * Returns the seconds by which a receiver must count a message's start later, if it takes the bytes as arriving at an
   * even rate. A message that speeds up on the way leaves the receiver's link idle at first, which is never made up.
   *
   * @param seconds the message's transmission time without faults
   * @param receiving the time that the receiver's link needs for it
   */
  leadOf(start: number, seconds: number, receiving: number): number {
    const end = start + this.stretch(start, seconds);
    let latest = start + receiving;
    for (let time = this.steadyUntil(start); time < end; time = this.steadyUntil(time))
      latest = Math.max(latest, time + receiving * (1 - this.carried(start, time) / seconds));
    return latest > end ? latest - receiving - start : 0;
  }

  /** Returns the seconds that the link would normally need for the bytes that it can carry between two times. */
  carried(from: number, to: number): number {
    let seconds = 0;
    for (let time = from; time < to; time = this.steadyUntil(time))
      seconds += this.speedAt(time) * (Math.min(to, this.steadyUntil(time)) - time);
    return seconds;
  }
}
