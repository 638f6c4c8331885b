/** Recovers the rate that vegeta or pgbench was asked for from the one that it reports. */

/** Matches the number of requests and their rate, in vegeta's text and JSON. */
const SENT = /\[total, rate.*?\]\s+(\d+), ([\d.]+)|"requests":\s*(\d+),\s*"rate":\s*([\d.]+)/;

/** Seconds by which the first or the last request may be late. */
const TIMER_ERROR = 0.01;
/** Half a unit in the last digit of the text's rate. */
const ROUNDING = 0.005;
/** The fraction by which pgbench's rate is rounded at most. */
const NEGLIGIBLE = 0.01;
/** If a larger fraction of pgbench's clients was busy, they limited the rate. */
const MOST_BUSY = 0.95;

/** Returns the number with the fewest digits within a tolerance. */
function roundest(rate: number, tolerance: number): number {
  for (let digits = 1; ; digits++) {
    const rounded = Number(rate.toPrecision(digits));
    if (Math.abs(rounded - rate) <= tolerance) return rounded;
  }
}

/**
 * vegeta divides n requests by the time from the first to the last, which holds only n − 1 intervals (`Close` in its
 * `metrics.go`). So 30 s at 100/s are reported as 100.03/s.
 */
function vegetaRate(text: string): number | undefined {
  const [requests, printed] = (SENT.exec(text) ?? []).slice(1).filter(Boolean).map(Number);
  if (!(requests > 1) || Number.isInteger(printed)) return printed;
  const seconds = requests / printed;
  const rate = (requests - 1) / seconds;
  return roundest(rate, ROUNDING + (rate * TIMER_ERROR) / seconds);
}

const numberAfter = (text: string, pattern: RegExp): number => Number(pattern.exec(text)?.[1]);

/** Returns the mean milliseconds for which pgbench's transactions were behind the schedule of `--rate`, or NaN without one. */
export const scheduleLag = (text: string): number =>
  numberAfter(text, /^rate limit schedule lag: avg ([\d.]+)/m);

/** pgbench does not print its `--rate`, so this is the rate of its random schedule, if the run kept up with that. */
export function pgbenchRate(text: string): number | undefined {
  const tps = numberAfter(text, /^tps = ([\d.]+)/m);
  const served = numberAfter(text, /^latency average = ([\d.]+) ms/m) - scheduleLag(text);
  const busy = (tps * served) / 1000;
  if (!(busy < MOST_BUSY * numberAfter(text, /^number of clients: (\d+)/m))) return undefined;
  return roundest(tps, NEGLIGIBLE * tps);
}

/** Returns the roundest rate that explains a report of an open loop, or undefined for any other text. */
export const offeredRate = (text: string): number | undefined => vegetaRate(text) ?? pgbenchRate(text);
