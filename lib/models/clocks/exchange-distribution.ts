/**
 * Expected delays and errors of clock synchronization under jitter. Means without a closed form are
 * integrated numerically.
 */
import type { Distribution } from "../../core/distributions.ts";

/** Number of quadrature points. For smooth distributions, the relative error is below 0.1%. */
const POINTS = 200;

/** Tail probability at which the integral is truncated. */
const TAIL_CUTOFF = 1e-5;

/** Integrates f over [0, to] with the midpoint rule. */
function integral(to: number, f: (x: number) => number): number {
  const step = to / POINTS;
  let sum = 0;
  for (let i = 0; i < POINTS; i++) sum += f((i + 0.5) * step);
  return sum * step;
}

/** Returns the mean of the minimum of `draws` independent delays. */
export function meanShortest(delay: Distribution, draws: number): number {
  if (delay.variance === 0 || draws === 1) return delay.mean;
  const rest = (x: number): number => delay.survival(delay.minimum + x) ** draws;
  const longest = delay.quantile(1 - TAIL_CUTOFF ** (1 / draws));
  return delay.minimum + integral(longest - delay.minimum, rest);
}

/**
 * Returns the mean round-trip time of the poll that NTP's clock filter selects as the best of the last
 * `samples` polls. To account for drift, the filter penalizes an older poll by `aging` seconds for each later
 * poll.
 */
export function meanBestRoundTrip(
  there: Distribution,
  back: Distribution,
  samples: number,
  aging: number,
): number {
  const least = there.minimum + back.minimum;
  if (there.variance === 0 && back.variance === 0) return least;
  const outboundDelays = Array.from({ length: POINTS }, (_, i) => there.quantile((i + 0.5) / POINTS));
  const roundTripSurvival = (x: number): number =>
    outboundDelays.reduce((sum, out) => sum + (x <= out + back.minimum ? 1 : back.survival(x - out)), 0) /
    POINTS;
  return (
    least +
    integral(there.quantile(0.9999) + back.quantile(0.9999) - least, (x) => {
      let all = 1;
      for (let age = 0; age < samples; age++) all *= roundTripSurvival(least + x - age * aging);
      return all;
    })
  );
}

/** Returns the mean absolute value of an error that drifts linearly from `start` to `start + change`. */
export function meanDistance(start: number, change: number): number {
  if (change === 0) return Math.abs(start);
  const end = start + change;
  return (end * Math.abs(end) - start * Math.abs(start)) / (2 * change);
}
