/** Updates the faults of the message animation when the user clicks a node or a link. */
import type { AnimationFault } from "../messages.ts";

type FaultTarget = AnimationFault["what"];

/** Returns the canonical form of an undirected link, with the lower node id first. */
export const linkOf = (a: number, b: number): FaultTarget => (a < b ? [a, b] : [b, a]);

export const isSame = (a: FaultTarget, b: FaultTarget): boolean => String(a) === String(b);

/**
 * Returns the updated list of faults after the user clicks a node or link at time `now`. The click fails a
 * healthy target or restores a failed target. Faults and recoveries scheduled after `now` are discarded.
 */
export function toggleFault(
  faults: readonly AnimationFault[],
  target: FaultTarget,
  now: number,
): AnimationFault[] {
  const past = faults
    .filter(({ at }) => at < now)
    .map((fault) => (fault.until !== null && fault.until >= now ? { ...fault, until: null } : fault));
  const isOpen = (fault: AnimationFault): boolean => fault.until === null && isSame(fault.what, target);
  if (past.some(isOpen)) return past.map((fault) => (isOpen(fault) ? { ...fault, until: now } : fault));
  // A second click at the same instant undoes the first.
  const isUndo = faults.some(({ at, what: other }) => at === now && isSame(other, target));
  return isUndo ? past : [...past, { what: target, at: now, until: null }];
}
