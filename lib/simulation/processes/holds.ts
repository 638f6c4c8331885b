/** Records how long requests hold the slots of resources, so that a study can recognize a heavy tail. */

/** Number of the longest holds that a run keeps for each resource. */
export const LONGEST_HOLDS = 50;

/** The holds of all resources of one kind during the measured part of a run. Times are in seconds. */
export interface Holds {
  /** Number of resources of this kind, and the slots of one of them. */
  peers: number;
  slots: number;
  count: number;
  /** The sums of the holds, and of the waits before them. */
  held: number;
  waited: number;
  /** In descending order. */
  readonly longest: number[];
}

/** Returns the kind of a resource, which those called `server1` and `server2` have in common. */
export const kindOf = (name: string): string => name.replace(/\d+/g, "N");

export function addHold(holds: Holds, held: number, waited: number): void {
  const { longest } = holds;
  holds.count++;
  holds.held += held;
  holds.waited += waited;
  let at = longest.length;
  while (at > 0 && longest[at - 1] < held) at--;
  if (at === LONGEST_HOLDS) return;
  longest.splice(at, 0, held);
  if (longest.length > LONGEST_HOLDS) longest.pop();
}
