/** Sums the latencies of the measured requests in send order, so that a study can detect a drift. */
import { sum } from "../../../core/math/sum.ts";
import type { ArrivalParts } from "../load-watch.ts";

const PARTS = 8;
/** Number of bins if the number of requests is unknown. At least half of them are in use in a long run. */
const OPEN_BINS = 256;

export class MeasuredParts {
  /** The sum of latencies and the number of successes in each bin of consecutive requests. */
  private readonly seconds: Float64Array;
  private readonly counts: Float64Array;
  /** Number of requests that the bins cover together. It doubles when a request lies beyond it. */
  private span: number;

  /** @param measured number of measured requests, or null if the run is measured by time */
  constructor(measured: number | null, batches = 1) {
    this.span = measured ?? batches * OPEN_BINS;
    this.seconds = new Float64Array(batches * (measured === null ? OPEN_BINS : PARTS));
    this.counts = new Float64Array(this.seconds.length);
  }

  /** Adds a successful request. The first measured request has the index 0. */
  add(index: number, latency: number): void {
    if (index >= this.span) this.cover(index + 1);
    const bin = ((index * this.counts.length) / this.span) | 0;
    this.seconds[bin] += latency;
    this.counts[bin]++;
  }

  get successes(): number {
    return sum(this.counts);
  }

  get totalSeconds(): number {
    return sum(this.seconds);
  }

  /** Returns the mean latency and the failure rate of each eighth of the measured requests, or of one batch of them. */
  eighths(measured: number, batch = 0, batches = 1): ArrivalParts {
    this.cover(measured);
    const bins = this.counts.length;
    const used = Math.ceil((measured * bins) / this.span);
    const firstOf = (bin: number): number => Math.min(measured, Math.ceil((bin * this.span) / bins));
    const parts = Array.from({ length: PARTS }, (_, part) => {
      const [from, to] = [part, part + 1].map((edge) =>
        Math.round(((batch * PARTS + edge) * used) / (batches * PARTS)),
      );
      const count = sum(this.counts.subarray(from, to));
      const size = firstOf(to) - firstOf(from);
      const latency = count === 0 ? 0 : sum(this.seconds.subarray(from, to)) / count;
      return { latency, lost: size === 0 ? 0 : 1 - count / size };
    });
    return { latency: parts.map(({ latency }) => latency), lost: parts.map(({ lost }) => lost) };
  }

  /** Merges neighboring bins until they cover a number of requests. */
  private cover(requests: number): void {
    for (; this.span < requests; this.span *= 2)
      for (const bins of [this.seconds, this.counts]) {
        for (let bin = 0; bin < bins.length; bin += 2) bins[bin >> 1] = bins[bin] + bins[bin + 1];
        bins.fill(0, bins.length >> 1);
      }
  }
}
