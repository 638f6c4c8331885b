/** Updates the faults of the message animation when the user clicks a node or a link. */
import type { WatchedFault } from "./messages.ts";

type Broken = WatchedFault["what"];

/** Returns the canonical form of an undirected link, with the lower node id first. */
export const linkOf = (a: number, b: number): Broken => (a < b ? [a, b] : [b, a]);

export const isSame = (a: Broken, b: Broken): boolean => String(a) === String(b);

/**
 * Returns the faults after a click at time `now`, which fails a healthy target or restores a failed one.
 * Faults and recoveries scheduled after `now` are discarded.
 */
export function toggled(faults: readonly WatchedFault[], what: Broken, now: number): WatchedFault[] {
  const past = faults
    .filter(({ at }) => at < now)
    .map((fault) => (fault.until !== null && fault.until >= now ? { ...fault, until: null } : fault));
  const isOpen = (fault: WatchedFault): boolean => fault.until === null && isSame(fault.what, what);
  if (past.some(isOpen)) return past.map((fault) => (isOpen(fault) ? { ...fault, until: now } : fault));
  // A second click at the same instant undoes the first.
  const isTakenBack = faults.some(({ at, what: other }) => at === now && isSame(other, what));
  return isTakenBack ? past : [...past, { what, at: now, until: null }];
}
