/** The delays that TCP adds to a FIFO link: interleaved messages, and waits for a connection's window. */
import { incompleteGammaP } from "../../core/math/special.ts";

/** A message that reaches an outgoing link at `start` and would take `seconds` alone on it. */
export interface Transfer {
  readonly start: number;
  readonly seconds: number;
}

/** Whether a message is interleaved with others. A `splitBytes` of 0 stands for a FIFO link. */
export const isSplit = (bytes: number, splitBytes: number): boolean => splitBytes > 0 && bytes > splitBytes;

/** Returns when each transfer ends under processor sharing. The transfers must be ordered by their start. */
export function sharedEnds(transfers: readonly Transfer[]): number[] {
  const left = transfers.map(({ seconds }) => seconds);
  const ends = transfers.map(({ start }) => start);
  let active: number[] = [];
  for (const [next, { start }] of transfers.entries()) {
    const until = transfers[next + 1]?.start ?? Number.POSITIVE_INFINITY;
    active.push(next);
    for (let time = start; active.length > 0 && time < until;) {
      const shortest = Math.min(...active.map((i) => left[i]));
      const served = Math.min(shortest, (until - time) / active.length);
      time = served < shortest ? until : time + served * active.length;
      for (const i of active) {
        left[i] -= served;
        ends[i] = time;
      }
      active = active.filter((i) => left[i] > 0);
    }
  }
  return ends;
}

/** Enough terms for a window that is 95% utilized. Beyond that, the wait is a lower bound. */
const MAX_TERMS = 5000;
/** The terms are summed in blocks, whose width is their index divided by this. The error is below 0.01%. */
const BLOCKS = 32;
/** A term is negligible if the window exceeds the mean arrivals by this many standard deviations. */
const NEGLIGIBLE = 5;

/** Number of quantiles that stand in for an exponential wait. */
const QUANTILES = 32;

/** Returns E[(time − the time of `count` Poisson arrivals)⁺]. */
const excess = (time: number, count: number, rate: number): number =>
  time * incompleteGammaP(count, rate * time) - (count / rate) * incompleteGammaP(count + 1, rate * time);

/**
 * Returns the mean time that the last byte of a message waits for a sliding window, with Poisson arrivals.
 *
 * A window of c messages is an M/D/c queue whose service time is one round trip. Spitzer's identity gives the
 * mean and the probability of its wait. If c is fractional, the last byte waits for a part of the message that
 * came ⌊c⌋ earlier, whose own wait is taken to be either 0 or exponential.
 *
 * @param window bytes per round trip, or 0 if there is no limit
 */
export function windowWait(rate: number, bytes: number, rtt: number, window: number): number {
  if (window === 0 || bytes === 0 || rtt === 0) return 0;
  const fitting = window / bytes;
  if (fitting < 1) {
    // A message of several windows has the connection to itself, as in an M/D/1 queue.
    const service = rtt / fitting;
    const load = (rate * rtt) / fitting;
    return (Math.ceil(1 / fitting) - 1) * rtt + (service * load) / (2 * (1 - load));
  }
  if (rate === 0) return 0;
  let mean = 0;
  let logIdle = 0;
  for (let first = 1, width = 1; first <= MAX_TERMS; first += width) {
    // Later terms change slowly, so the middle one stands for a whole block.
    width = Math.min(Math.ceil(first / BLOCKS), MAX_TERMS + 1 - first);
    const k = first + (width - 1) / 2;
    const arriving = k * rate * rtt;
    if (k * fitting > arriving + NEGLIGIBLE * (1 + Math.sqrt(arriving))) break;
    mean += (width * excess(k * rtt, k * fitting, rate)) / k;
    logIdle -= (width * incompleteGammaP(k * fitting, arriving)) / k;
  }
  if (mean <= 0) return 0;
  const waits = -Math.expm1(logIdle);
  let total = (1 - waits) * excess(rtt, Math.floor(fitting), rate);
  for (let i = 0.5; i < QUANTILES; i++)
    total +=
      (waits / QUANTILES) * excess(rtt - (mean / waits) * Math.log(i / QUANTILES), Math.floor(fitting), rate);
  return total;
}

/** Returns the fraction of a message that is sent after its last wait for the window. */
export const lastFlight = (bytes: number, window: number): number =>
  window === 0 || bytes <= window ? 1 : 1 - ((Math.ceil(bytes / window) - 1) * window) / bytes;
