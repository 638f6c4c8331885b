/**
 * Synchronous rounds, as assumed in the analysis of epidemic protocols.
 *
 * The order of events within a round depends on microseconds of CPU time, and must not affect the result. A
 * node therefore acts on new information only from the next round on, in both its pushes and its replies.
 *
 * Messages carry their round number, because the receiver may not have started that round yet. This happens
 * if its clock is slightly behind or the network has no delay.
 */

interface RoundContext {
  readonly settings: { readonly round: number };
  wallTime(): number;
}

/** Fraction of a round by which a timer may fire early because of floating-point rounding. */
const ROUNDING = 1e-6;

/** Returns the current round by the node's wall clock, starting at 0. */
export const currentRound = (ctx: RoundContext): number =>
  Math.floor(ctx.wallTime() / ctx.settings.round + ROUNDING);

/** Returns the seconds until the node's next round. */
export const untilNextRound = (ctx: RoundContext): number =>
  (currentRound(ctx) + 1) * ctx.settings.round - ctx.wallTime();

/** Returns the round in which a message sent in round `sent` counts as received. */
export const roundOfArrival = (sent: number, ctx: RoundContext): number => Math.max(sent, currentRound(ctx));
