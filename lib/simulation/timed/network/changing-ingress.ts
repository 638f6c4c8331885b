/** A node's incoming link under a bandwidth fault. */
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import type { IdleGaps } from "./idle-gaps.ts";

/** Times that differ by fewer seconds than this differ only by rounding. */
export const ROUNDING = 1e-9;

/** The state of all incoming links, by node. */
interface IncomingLinks {
  readonly gaps: readonly IdleGaps[];
  readonly ingressFree: Float64Array;
  readonly ingressBusy: Float64Array;
  readonly longest: number;
}

/**
 * Returns when a message has passed the link. The bytes arrive at an even rate. Each period of constant speed carries
 * only those that have arrived by its end, and leaves its backlog to the next.
 *
 * @param usual the seconds that the link would normally need for the message
 */
export function receiveAtChangingSpeed(
  links: IncomingLinks,
  to: number,
  usual: number,
  firstBit: number,
  lastBit: number,
  changes: BandwidthChanges,
): number {
  const { ingressFree, ingressBusy, longest } = links;
  const [gaps, horizon] = [links.gaps[to], lastBit - longest];
  // A message that waited for a paused process had arrived before `lastBit`, and leaves no idle time.
  const lasts = Math.min(lastBit - firstBit, longest);
  const hasWaited = firstBit <= horizon - ROUNDING;
  let [from, free, left] = [firstBit, ingressFree[to], usual];
  do {
    const [speed, until] = [changes.speedAt(from), Math.min(lastBit, changes.steadyUntil(from))];
    const notArrived = until < firstBit + lasts - ROUNDING ? usual * (1 - (until - firstBit) / lasts) : 0;
    const needed = Math.max(0, left - notArrived) / speed;
    const rest = gaps.fillBetween(from, until, needed);
    const atEnd = Math.min(rest, Math.max(0, until - Math.max(free, from)));
    if (!hasWaited && until - atEnd > Math.max(free, horizon)) gaps.add(free, until - atEnd, horizon);
    const busy = needed - rest + atEnd;
    ingressBusy[to] += busy;
    [from, free, left] = [until, Math.max(free, until), left - busy * speed];
  } while (from < lastBit);
  const backlog = changes.stretch(free, Math.max(0, left));
  ingressBusy[to] += backlog;
  ingressFree[to] = free + backlog;
  return free + backlog;
}
