/** Estimates the request rate from the start times of traces. */

/** A pause in the recording lasts this many microseconds, and this many times the mean of the shorter gaps. */
const PAUSE = { least: 10e6, factor: 50 } as const;
/** Fraction and number of the gaps that always count as traffic. */
const TRAFFIC = { fraction: 0.9, least: 10 } as const;

export interface TracedRate {
  /** Traced requests per second outside the pauses, or null if the traces span no time. */
  readonly rate: number | null;
  /** Total length in seconds of the pauses, such as the time between two captures. */
  readonly paused: number;
}

/** Returns the rate of start times, which are in microseconds and in ascending order. */
export function tracedRate(starts: readonly number[]): TracedRate {
  const gaps = Float64Array.from(starts.slice(1), (start, i) => start - starts[i]).sort((a, b) => a - b);
  const certain = Math.max(TRAFFIC.least, TRAFFIC.fraction * gaps.length);
  let count = 0;
  let total = 0;
  for (const gap of gaps) {
    if (count >= certain && total > 0 && gap > Math.max(PAUSE.least, (PAUSE.factor * total) / count)) break;
    count++;
    total += gap;
  }
  return {
    rate: total > 0 ? count / (total / 1e6) : null,
    paused: gaps.subarray(count).reduce((sum, gap) => sum + gap, 0) / 1e6,
  };
}
