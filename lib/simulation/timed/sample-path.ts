/**
 * Tracks N(t), the number of operations in the system, to audit Little's law.
 *
 * The area under N(t) is accumulated from arrivals and departures. Separately, the time in the system is
 * summed over operations. By Little's law, the two are exactly equal on every sample path (Stidham 1974), so
 * any lost, duplicated, or mistimed operation shows up as a difference. Times are relative to a moving base,
 * which keeps the sums small and the relative error below 1e-9 in long runs.
 */

/**
 * Number of events after which the base time is moved forward. The number is small so that the first move
 * happens before V8 optimizes the code. A branch that is first taken after optimization would force a
 * deoptimization.
 */
const REBASE_EVERY = 256;

export class SamplePath {
  private base = 0;
  private area = 0;
  /** Number of operations in the system at time `base`. */
  private atBase = 0;
  private net = 0;
  private signedTimes = 0;
  private events = 0;
  private timeInSystem = 0;

  arrive(time: number): void {
    this.net++;
    this.signedTimes += time - this.base;
    this.countEvent(time);
  }

  depart(time: number, inSystem: number): void {
    this.net--;
    this.signedTimes -= time - this.base;
    this.timeInSystem += inSystem;
    this.countEvent(time);
  }

  /**
   * Returns the area under N(t) up to `end` and the total time in the system.
   *
   * @param open the invocation times of the operations still in flight
   */
  close(end: number, open: Iterable<number>): { area: number; timeInSystem: number } {
    this.rebase(end);
    let waiting = 0;
    for (const invoked of open) waiting += end - invoked;
    return { area: this.area, timeInSystem: this.timeInSystem + waiting };
  }

  private countEvent(time: number): void {
    if (++this.events === REBASE_EVERY) this.rebase(time);
  }

  private rebase(to: number): void {
    const width = to - this.base;
    this.area += (this.atBase + this.net) * width - this.signedTimes;
    this.atBase += this.net;
    this.net = 0;
    this.signedTimes = 0;
    this.base = to;
    this.events = 0;
  }
}
