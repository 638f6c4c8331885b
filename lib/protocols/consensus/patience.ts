/**
 * When to send again: how long nothing may move before messages are taken for lost.
 *
 * Whoever repeats what is merely slow makes it slower still, until nothing but repetitions gets through. So patience does not
 * run while the own port is still sending, and each time it was in vain the next one is longer (Jacobson, "Congestion
 * Avoidance and Control", SIGCOMM 1988, §2 and appendix).
 *
 * Counted in looks, which whoever looks spaces by a round trip at least.
 */

import { adaptiveTimeout } from "../../simulation/adaptive-timeout.ts";
import type { Context, MessageShape } from "../../simulation/protocol.ts";

type Link = Pick<Context<unknown, MessageShape>, "backlog" | "transferDelay">;

/** The longest wait between two repetitions, in looks: that a link is mended is found out soon. */
const LONGEST = 16;
/** Of the time between two looks: what the port still needs for longer than this is worth waiting for. */
const SHORT = 0.5;

/** Whether the own port still needs so long, of the time between two looks, that nothing can be said of what is missing. */
export const isBusy = (backlog: number, interval: number): boolean => backlog > SHORT * interval;

/** Whether what has waited for so many looks is to be sent again: after `least`, a power of two, and then ever less often. */
export function isDue(looks: number, least: number): boolean {
  const times = looks / least;
  return times >= 1 && Number.isInteger(times) && ((times & (times - 1)) === 0 || looks % LONGEST === 0);
}

/**
 * Returns the number of checks without progress after which a message may be lost. That is `least`, or more while transfers
 * are slow. Use it where the timer cannot be adaptive itself, because it also sends heartbeats.
 */
export function leastChecks(least: number, interval: number, link: Link): number {
  const timeout = least * interval;
  return least * (adaptiveTimeout(timeout, link) / timeout);
}

/** Patience with things that are done in order: a log's. */
export class Patience {
  private readonly least: number;
  private settled = 0;
  private still = 0;

  /** @param least looks without a move after which something is taken for lost, at the least: a power of two */
  constructor(least: number) {
    this.least = least;
  }

  /**
   * Looks whether things move.
   *
   * @param settled all before this number is done
   * @param next the first number that nobody has asked for
   * @param interval seconds between two looks
   * @returns true when what is open is to be sent again
   */
  look(settled: number, next: number, link: Link, interval: number): boolean {
    if (settled > this.settled || settled >= next) {
      this.settled = settled;
      this.still = 0;
      return false;
    }
    if (isBusy(link.backlog(), interval)) return false;
    return isDue(++this.still, this.least) && this.still >= leastChecks(this.least, interval, link);
  }
}
