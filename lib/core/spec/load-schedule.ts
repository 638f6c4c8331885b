/**
 * A piecewise-linear arrival rate over time, which may repeat.
 *
 * In a nonhomogeneous Poisson process, the next arrival occurs when the integral of the rate has grown by an
 * exponential sample (Çınlar 1975, §4.7). This class stores that integral and inverts it exactly.
 */
import type { ScheduleSpec } from "./system.ts";

export class LoadSchedule {
  /** For each point: its time, its rate, and the expected number of arrivals up to that time. */
  private readonly times: readonly number[];
  private readonly rates: readonly number[];
  private readonly expected: readonly number[];

  constructor({ points, every }: Pick<ScheduleSpec, "points" | "every">) {
    // A repeating schedule returns to its initial rate at the end of each cycle.
    const all = every === null ? points : [...points, [every, points[0][1]] as const];
    this.times = all.map(([at]) => at);
    this.rates = all.map(([, rate]) => rate);
    let sum = 0;
    this.expected = this.times.map((at, i) => {
      if (i > 0) sum += ((at - this.times[i - 1]) * (this.rates[i] + this.rates[i - 1])) / 2;
      return sum;
    });
    this.repeats = every !== null;
  }

  private readonly repeats: boolean;
  /**
   * Segment found by the last `timeOf` call. Calls usually come in increasing order, so the search starts
   * here.
   */
  private piece = 0;

  /** Expected number of arrivals up to the last point. */
  get whole(): number {
    return this.expected[this.expected.length - 1];
  }

  /**
   * Returns the time at which the expected number of arrivals reaches `count`, or Infinity if it never does.
   */
  timeOf(count: number): number {
    const { times, rates, expected, whole } = this;
    const end = times[times.length - 1];
    if (!this.repeats && count >= whole) return end + (count - whole) / rates[rates.length - 1];
    const cycles = this.repeats ? Math.floor(count / whole) : 0;
    const left = count - cycles * whole;
    let piece = expected[this.piece] <= left ? this.piece : 0;
    while (piece < times.length - 2 && expected[piece + 1] <= left) piece++;
    this.piece = piece;
    const from = rates[piece];
    const to = rates[piece + 1];
    const slope = (to - from) / (times[piece + 1] - times[piece]);
    const more = left - expected[piece];
    // Solve from·t + slope·t²/2 = more, using the form of the quadratic formula that avoids cancellation.
    const root = Math.sqrt(Math.max(0, from * from + 2 * slope * more));
    const time = more === 0 ? 0 : (2 * more) / (from + root);
    return cycles * end + times[piece] + time;
  }

  /** Duration of the schedule, or of one cycle if it repeats. */
  get length(): number {
    return this.times[this.times.length - 1];
  }

  /**
   * Returns the rate at `time` and the expected number of arrivals up to then. If the schedule repeats, a
   * negative time falls in an earlier cycle.
   */
  at(time: number): { readonly rate: number; readonly expected: number } {
    const { times, rates, expected, whole, length, repeats } = this;
    const cycles = repeats ? Math.floor(time / length) : 0;
    const inside = time - cycles * length;
    if (inside <= 0) return { rate: rates[0], expected: cycles * whole };
    const next = this.firstAfter(inside);
    if (next === times.length) {
      const rate = rates[rates.length - 1];
      return { rate, expected: (cycles + 1) * whole + (inside - length) * rate };
    }
    const from = times[next - 1];
    const to = times[next];
    const rate = rates[next - 1] + ((rates[next] - rates[next - 1]) * (inside - from)) / (to - from);
    return {
      rate,
      expected: cycles * whole + expected[next - 1] + ((inside - from) * (rates[next - 1] + rate)) / 2,
    };
  }

  /** Returns the index of the first point after `time`, or the number of points if there is none. */
  private firstAfter(time: number): number {
    let low = 0;
    let high = this.times.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.times[middle] > time) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
