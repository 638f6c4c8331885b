/**
 * Estimates a run's throughput.
 *
 * Counting the replies in the measured window is biased if replies come in bursts, because the window ends on a
 * burst and so includes a part of one burst too many. Every run makes the same error, so no confidence interval
 * shows it. The estimate is therefore limited to the offered rate, or follows Little's law in a closed loop.
 */
import { distributionFrom } from "../../../core/distributions.ts";
import type { ArrivalSpec } from "../../../core/spec/system.ts";

/** The counts of a run, from its first measured request onward. Times are in seconds. */
export interface MeasuredWindow {
  /** Time until the last request ended. */
  readonly seconds: number;
  /** Requests that ended in the window, with success and without it. */
  readonly succeeded: number;
  readonly lost: number;
  /** Requests that were sent in the window, and the time from the first of them to the last. */
  readonly sent: number;
  readonly sendingSeconds: number;
  /** Requests in flight at the start of the window, plus those at its end. */
  readonly backlog: number;
  /** Number of requests before the window. */
  readonly warmUp: number;
  /** Null if some measured requests have not ended. */
  readonly measured: MeasuredRequests | null;
}

interface MeasuredRequests {
  readonly successRate: number;
  /** The mean latency, including failures. */
  readonly meanLatency: number;
  /** The mean latency of the later half of the requests, minus that of the earlier half. */
  readonly latencyRise: number;
}

type ClosedArrivals = Extract<ArrivalSpec, { readonly process: "closed" }>;

/** An excess of up to this many replies over the random arrivals is sampling noise. */
const MIN_NOISE = 5;

/** Returns the successful requests per second. */
export function throughputOf(arrivals: ArrivalSpec, window: MeasuredWindow): number {
  if (!(window.seconds > 0) || window.succeeded === 0) return 0;
  const counted = window.succeeded / window.seconds;
  if (arrivals.process === "closed") return closedLoop(arrivals, window, counted);
  if (arrivals.process === "mixed" && arrivals.clients > 0) return counted;
  const { succeeded, lost, sent, sendingSeconds, backlog } = window;
  if (!(sendingSeconds > 0)) return counted;
  const admitted = ((sent - 1) / sendingSeconds) * (succeeded / (succeeded + lost));
  const excess = (counted - admitted) * window.seconds;
  if (arrivals.process === "deterministic") return keepsUp(window, admitted, -excess) ? admitted : counted;
  // With random arrivals, the backlog at the two edges differs by chance, like two Poisson counts.
  return excess > Math.max(MIN_NOISE, Math.sqrt(backlog)) ? admitted : counted;
}

/**
 * Returns whether a system keeps up with evenly spaced arrivals, although some replies are missing. Each edge of the
 * window can miss one, and the end can cut a burst. A backlog that grows also raises the latency.
 */
function keepsUp({ measured }: MeasuredWindow, rate: number, missing: number): boolean {
  if (missing < 2) return true;
  if (measured === null) return false;
  // The middles of the two halves are half a window apart.
  const growth = 2 * measured.latencyRise * rate;
  return growth < missing / 2;
}

/** Applies Little's law, if the clients can move in lockstep and the law's steady state holds. */
function closedLoop(arrivals: ClosedArrivals, window: MeasuredWindow, counted: number): number {
  const { clients } = arrivals;
  const { measured, seconds, warmUp } = window;
  const think = distributionFrom(arrivals.think);
  // Long random think times break up bursts.
  if (measured === null || Math.sqrt(think.variance) > measured.meanLatency) return counted;
  // A run that ends before any client has thought has no steady state.
  if (warmUp === 0 && window.sent <= clients && think.mean > seconds) return counted;
  const little = (clients * measured.successRate) / (measured.meanLatency + think.mean);
  // The window's edges miscount at most one request per client. A larger gap has another cause, such as stuck clients.
  if (Math.abs(little - counted) * seconds > clients + 1) return counted;
  // The first request of each client finds the queues still filling, so its latency is too low.
  return warmUp < clients ? Math.min(little, counted) : little;
}
