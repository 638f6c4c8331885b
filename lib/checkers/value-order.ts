/** Checks whether one total order of values can satisfy a set of "older than" constraints. */

import { NO_VALUE } from "../core/history-types.ts";

/** The constraint that `older` precedes `newer`. */
export interface Precedence {
  readonly older: number;
  readonly newer: number;
}

/**
 * Maximum number of cycles to compare when looking for the shortest cycle. Comparing more cycles would rarely
 * yield a smaller counterexample.
 */
const MAX_TRIES = 20;

/**
 * Returns a small set of contradictory constraints, or null if some order satisfies them all.
 *
 * @param accepted constraints that are known to be satisfiable
 * @param added further constraints. The result includes at least one of them.
 */
export function contradiction<D extends Precedence>(
  accepted: readonly D[],
  added: readonly D[],
): readonly D[] | null {
  // No value can be older than the initial value.
  const beforeAll = added.find((constraint) => constraint.newer === NO_VALUE);
  if (beforeAll !== undefined) return [beforeAll];
  const suspects = onCycles([...accepted, ...added]);
  if (suspects.size === 0) return null;
  const byOlder = Map.groupBy(suspects, (constraint) => constraint.older);
  let best: D[] | null = null;
  let tries = MAX_TRIES;
  for (const constraint of added) {
    if (!suspects.has(constraint)) continue;
    const path = shortestPath(byOlder, constraint.newer, constraint.older);
    if (path === null) continue;
    if (best === null || path.length + 1 < best.length) best = [constraint, ...path];
    if (best.length === 2 || --tries === 0) break;
  }
  return best;
}

/**
 * Treats the constraints as edges of a graph, and repeatedly removes the edges of vertices that are sources
 * or sinks. Returns the remaining constraints, which include every cycle.
 */
function onCycles<D extends Precedence>(constraints: readonly D[]): Set<D> {
  let left = constraints;
  for (const [from, to] of [
    ["older", "newer"],
    ["newer", "older"],
  ] as const) {
    const pending = new Map<number, number>();
    const leaving = new Map<number, D[]>();
    for (const constraint of left) {
      pending.set(constraint[to], (pending.get(constraint[to]) ?? 0) + 1);
      const out = leaving.get(constraint[from]);
      if (out === undefined) leaving.set(constraint[from], [constraint]);
      else out.push(constraint);
    }
    const free = [...leaving.keys()].filter((value) => !pending.has(value));
    const gone = new Set<D>();
    for (let value = free.pop(); value !== undefined; value = free.pop()) {
      for (const constraint of leaving.get(value) ?? []) {
        gone.add(constraint);
        const rest = (pending.get(constraint[to]) as number) - 1;
        pending.set(constraint[to], rest);
        if (rest === 0) free.push(constraint[to]);
      }
    }
    left = left.filter((constraint) => !gone.has(constraint));
  }
  return new Set(left);
}

/** Returns the shortest chain of constraints from one value to another, or null. */
function shortestPath<D extends Precedence>(
  byOlder: ReadonlyMap<number, readonly D[]>,
  from: number,
  to: number,
): D[] | null {
  const cameBy = new Map<number, D>();
  const queue = [from];
  for (const value of queue) {
    if (value === to) {
      const path: D[] = [];
      for (let at = to; at !== from;) {
        const constraint = cameBy.get(at) as D;
        path.unshift(constraint);
        at = constraint.older;
      }
      return path;
    }
    for (const constraint of byOlder.get(value) ?? []) {
      if (constraint.newer === from || cameBy.has(constraint.newer)) continue;
      cameBy.set(constraint.newer, constraint);
      queue.push(constraint.newer);
    }
  }
  return null;
}
