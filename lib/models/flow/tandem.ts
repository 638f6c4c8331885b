/**
 * Estimates how much of the queueing delay at a link or CPU a stream of messages has already paid at earlier ones.
 *
 * Messages that have passed a link are at least one transmission time apart. With constant times, links in
 * series therefore add up to the wait at the slowest one alone (Friedman, "Reduction methods for tandem
 * queuing systems", Operations Research 13(1), 1965).
 */

export class SpacedStream {
  private busy = 0;
  private square = 0;

  /** Adds `rate` messages per second that are at least `spacing` seconds apart and take `time` here. */
  add(rate: number, spacing: number, time: number): void {
    const covered = Math.min(spacing, time);
    this.busy += rate * covered;
    this.square += rate * covered ** 2;
  }

  /**
   * Returns the part of the M/G/1 wait that does not occur again. Random delays between the links bunch the
   * messages up. As an approximation, this restores one standard deviation times the logarithm of the mean
   * number of messages in a busy period, because a message waits for the most delayed one before it.
   *
   * @param variance the variance of the delay between the links
   */
  savedWait(variance: number): number {
    const idle = 1 - this.busy;
    return idle > 0 ? Math.max(0, this.square / (2 * idle) + Math.sqrt(variance) * Math.log(idle)) : 0;
  }
}
