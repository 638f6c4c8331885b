/**
 * Retransmission timeouts with exponential backoff.
 *
 * Retransmitting messages that are merely slow can cause congestion collapse. The timeout is therefore
 * suspended while the node's send queue is backed up, and grows after each unsuccessful retry (Jacobson,
 * "Congestion Avoidance and Control", SIGCOMM 1988, §2 and appendix).
 *
 * Time is counted in periodic checks, which the caller must space at least one round trip apart.
 */

import { adaptiveTimeout } from "../../simulation/adaptive-timeout.ts";
import type { Context, MessageShape } from "../../simulation/protocol.ts";

type Link = Pick<Context<unknown, MessageShape>, "backlog" | "transferDelay">;

/** Maximum number of checks between retransmissions, so that a repaired link is noticed quickly. */
const MAX_BACKOFF_CHECKS = 16;
/** The send queue counts as backed up if draining it takes more than this fraction of the check interval. */
const BUSY_FRACTION = 0.5;

/**
 * Returns whether the send queue is so long that a missing reply is no evidence of loss. Both arguments are
 * in seconds.
 */
export const isBusy = (backlog: number, interval: number): boolean => backlog > BUSY_FRACTION * interval;

/**
 * Returns whether a retransmission is due after `checks` periodic checks without progress. The first
 * retransmission is due after `least` checks, and later retransmissions back off exponentially. `least` must
 * be a power of two.
 */
export function isDue(checks: number, least: number): boolean {
  const times = checks / least;
  return (
    times >= 1 &&
    Number.isInteger(times) &&
    ((times & (times - 1)) === 0 || checks % MAX_BACKOFF_CHECKS === 0)
  );
}

/**
 * Returns how many periodic checks may pass without progress before a message is presumed lost. The result is
 * normally `least`, and is higher while transfers on the link are slow.
 *
 * Use this function when the interval between checks cannot be lengthened, because the same timer also sends
 * heartbeats.
 */
export function leastChecks(least: number, interval: number, link: Link): number {
  const timeout = least * interval;
  return least * (adaptiveTimeout(timeout, link) / timeout);
}

/** A retransmission timer for work that completes in order, such as the slots of a log. */
export class RetransmitTimer {
  private readonly least: number;
  private settled = 0;
  private stalledChecks = 0;

  /** @param least checks without progress before the first retransmission, which must be a power of two */
  constructor(least: number) {
    this.least = least;
  }

  /**
   * Checks for progress since the previous call.
   *
   * @param settled all items below this index are complete
   * @param next the first index that has not been started
   * @param interval seconds between checks
   * @returns true if the incomplete items should be retransmitted
   */
  look(settled: number, next: number, link: Link, interval: number): boolean {
    if (settled > this.settled || settled >= next) {
      this.settled = settled;
      this.stalledChecks = 0;
      return false;
    }
    if (isBusy(link.backlog(), interval)) return false;
    return (
      isDue(++this.stalledChecks, this.least) && this.stalledChecks >= leastChecks(this.least, interval, link)
    );
  }
}
