/**
 * Timeouts that allow for slow transfers.
 *
 * A simulated link sends whole messages one after another, so a large message looks like silence until its
 * last byte arrives, and it delays the heartbeats behind it. Real nodes see data trickle in, and TCP does not
 * resend data that is still queued. An adaptive timeout models this by growing while transfers are slow. It
 * returns to its configured length once a period of that length has passed without a slow transfer.
 */

/**
 * Number of consecutive transfers that a timeout allows for, such as a forwarded request, a proposal, a disk
 * write, and a vote.
 */
const TRANSFERS_IN_A_ROW = 4;

/** Extends a timeout to allow for slow transfers. Never shortens it. Both arguments are in seconds. */
export const lengthenedTimeout = (timeout: number, transferDelay: number): number =>
  Math.max(timeout, timeout / 2 + TRANSFERS_IN_A_ROW * transferDelay);

/** Returns the current length of an adaptive timeout, for handlers that compare clock readings themselves. */
export const adaptiveTimeout = (
  timeout: number,
  context: { transferDelay(window: number): number },
): number => lengthenedTimeout(timeout, context.transferDelay(timeout));
