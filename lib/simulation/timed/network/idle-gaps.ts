/**
 * The recent periods in which an incoming link was idle.
 *
 * A message passes the link only once its last bit has arrived, and so after shorter messages that came in
 * between. Its own packets would have used the gaps between those.
 */

export class IdleGaps {
  /** The start and end of each gap, in order. Only the first `size` numbers are in use. */
  private readonly times: number[] = [];
  private size = 0;

  /**
   * Records a gap. Gaps must be added in order.
   *
   * @param horizon the time before which no message can use a gap anymore
   */
  add(from: number, to: number, horizon: number): void {
    const { times } = this;
    // Forget gaps only once half of them are stale, so that the amortized cost is constant.
    if (this.size > 0 && times[(this.size >> 1) | 1] <= horizon) this.forget(horizon);
    times[this.size++] = from;
    times[this.size++] = to;
  }

  /** Fills up to `seconds` of the idle time after `since`, and returns the seconds that did not fit. */
  fill(since: number, seconds: number): number {
    const { times } = this;
    let left = seconds;
    for (; this.size > 0 && times[this.size - 1] > since; this.size -= 2) {
      const from = times[this.size - 2];
      const to = times[this.size - 1];
      const end = Math.max(from, since, to - left);
      left -= to - end;
      times[this.size - 1] = end;
      if (end > from) break;
    }
    return Math.max(0, left);
  }

  list(): { readonly from: number; readonly to: number }[] {
    return Array.from({ length: this.size / 2 }, (_, i) => ({
      from: this.times[2 * i],
      to: this.times[2 * i + 1],
    }));
  }

  private forget(horizon: number): void {
    const { times, size } = this;
    this.size = 0;
    for (let i = 0; i < size; i += 2) {
      if (times[i + 1] <= horizon) continue;
      times[this.size++] = times[i];
      times[this.size++] = times[i + 1];
    }
  }
}
