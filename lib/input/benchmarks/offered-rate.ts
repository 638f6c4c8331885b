/** Recovers the rate that vegeta was asked for from the one that it reports. */

/** Matches the number of requests and their rate, in vegeta's text and JSON. */
const SENT = /\[total, rate.*?\]\s+(\d+), ([\d.]+)|"requests":\s*(\d+),\s*"rate":\s*([\d.]+)/;

/** Seconds by which the first or the last request may be late. */
const TIMER_ERROR = 0.01;
/** Half a unit in the last digit of the text's rate. */
const ROUNDING = 0.005;

/**
 * Returns the roundest rate that explains a report of vegeta, or undefined for any other text.
 *
 * vegeta divides n requests by the time from the first to the last, which holds only n − 1 intervals (`Close` in its
 * `metrics.go`). So 30 s at 100/s are reported as 100.03/s.
 */
export function offeredRate(text: string): number | undefined {
  const [requests, printed] = (SENT.exec(text) ?? []).slice(1).filter(Boolean).map(Number);
  if (!(requests > 1) || Number.isInteger(printed)) return printed;
  const seconds = requests / printed;
  const rate = (requests - 1) / seconds;
  const tolerance = ROUNDING + (rate * TIMER_ERROR) / seconds;
  for (let digits = 1; ; digits++) {
    const rounded = Number(rate.toPrecision(digits));
    if (Math.abs(rounded - rate) <= tolerance) return rounded;
  }
}
