/** Updates the faults of the message animation when the user clicks a node or a link. */
import type { AnimationFault } from "../messages.ts";

type FaultTarget = AnimationFault["what"];

/** Returns the canonical form of an undirected link, with the lower node id first. */
export const linkOf = (a: number, b: number): FaultTarget => (a < b ? [a, b] : [b, a]);

export const isSame = (a: FaultTarget, b: FaultTarget): boolean => String(a) === String(b);

/**
 * Returns the updated list of faults after the user clicks a node or link at time `now`. The click fails a
 * healthy target or restores a failed target. Whatever is scheduled for other targets stays. A failure lasts for good, or
 * until the end of the target's next fault.
 */
export function toggleFault(
  faults: readonly AnimationFault[],
  target: FaultTarget,
  now: number,
): AnimationFault[] {
  const [next] = faults
    .filter(({ what, until }) => isSame(what, target) && (until === null || until > now))
    .sort((a, b) => a.at - b.at);
  if (next === undefined) return [...faults, { what: target, at: now, until: null }];
  // A second click at the same instant undoes the first.
  const changed = next.at === now ? [] : next.at > now ? { ...next, at: now } : { ...next, until: now };
  return faults.flatMap((fault) => (fault === next ? changed : fault));
}
