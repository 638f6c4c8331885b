/**
 * EPaxos: lists of one number for every replica, such as what a command comes after.
 *
 * Source: own design. With n replicas a command takes some 3n messages, each with such a list: copied and compared every
 * time, they would make its cost grow with n². So replicas share a list as long as they agree.
 */

/** One for every replica. A plain loop: `Array.from` would take a walk a tenth of its time. */
export function perReplica<T>(group: number, make: () => T): T[] {
  const all: T[] = [];
  for (let r = 0; r < group; r++) all.push(make());
  return all;
}

export function noDeps(group: number): number[] {
  const deps: number[] = [];
  for (let r = 0; r < group; r++) deps.push(-1);
  return deps;
}

/** By number of replicas. */
const afterNone: (readonly number[])[] = [];

/**
 * What an instance comes after before anything is known of it: one list for all, since every replica makes one of every
 * command, and lists as long as the group would be most of what a large group allocates.
 */
export function comesAfterNone(group: number): readonly number[] {
  afterNone[group] ??= noDeps(group);
  return afterNone[group];
}

/**
 * Of two vectors the greater in every place: one of the two itself where the other adds nothing. So replicas that agree share
 * one vector, and to compare them again takes one step however many they are.
 */
export function greatest(known: readonly number[], told: readonly number[]): readonly number[] {
  if (known === told) return known;
  let [adds, lacks] = [false, false];
  for (let r = 0; r < told.length; r++) {
    if (told[r] > known[r]) adds = true;
    else if (told[r] < known[r]) lacks = true;
  }
  if (!adds) return known;
  return lacks ? known.map((n, r) => Math.max(n, told[r])) : told;
}
