/**
 * Estimates the CPU wait caused by bursts of work. A burst occurs when one disk write makes several records
 * durable at once. The resulting work can land on the node that wrote the records, or on a node that receives
 * messages from that node.
 *
 * A burst of work w that arrives over a time b and drains at rate c leaves a backlog of w − cb. The backlog
 * lasts w/c. A job that arrives in that time finds a mean backlog of (w − cb)/2, on top of ordinary queueing.
 *
 * A burst shifts work in time but does not add any. After a burst, the same disk releases no more work until
 * its next write ends, so the backlog drains faster. The model assumes that this pause covers half of the
 * time spent draining.
 */

/** Cap on the utilization, which keeps the drain rate positive. */
const MAX_UTILIZATION = 0.999;

/** The bursts that arrive at one CPU. */
export class Bursts {
  private readonly busy: number;
  private readonly loads = new Map<number, number>();
  private readonly all: { source: number; load: number; work: number; lasts: number }[] = [];

  constructor(busy: number) {
    this.busy = Math.min(MAX_UTILIZATION, busy);
  }

  /**
   * Records a stream of jobs that arrive in bursts, each time a disk write on node `source` completes. There
   * are `rate` jobs per second, with a mean CPU time of `time`.
   *
   * @param work CPU time of the other jobs in the same burst
   * @param lasts time over which the burst arrives
   */
  add(source: number, rate: number, time: number, work: number, lasts: number): void {
    const load = rate * time;
    this.loads.set(source, (this.loads.get(source) ?? 0) + load);
    this.all.push({ source, load, work, lasts });
  }

  private drainRate(source: number): number {
    return 1 - this.busy + (this.loads.get(source) ?? 0) / 2;
  }

  /** Returns the peak backlog left by a burst from the disk of node `source`. */
  peakBacklog(source: number, work: number, lasts: number): number {
    return Math.max(0, work - this.drainRate(source) * lasts);
  }

  /** Returns the mean wait behind bursts, or only behind those from the disk of node `only`. */
  wait(only?: number): number {
    return this.all
      .filter(({ source }) => source === (only ?? source))
      .reduce(
        (sum, { source, load, work, lasts }) =>
          sum + (load * this.peakBacklog(source, work, lasts)) / (2 * this.drainRate(source)),
        0,
      );
  }
}
