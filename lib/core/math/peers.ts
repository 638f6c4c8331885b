/** Keeps the loads of like resources, so that a study can choose the busiest one over all of its runs. */

/** The rivals for the highest load in one run. A resource's load is the sum of its two halves. */
export interface Peers {
  /** Identifies each resource across runs. */
  readonly keys: readonly string[];
  readonly first: readonly number[];
  readonly second: readonly number[];
  /** True if the halves are too short to be independent. A resource may then lead in both by chance. */
  readonly isBrief?: true;
}

/** Fraction of the highest load below which a resource is no rival. */
const RIVAL = 1 / 8;
/** Most rivals that a run keeps. */
const MAX_PEERS = 1000;

/** Keeps the resources that could be the busiest. */
export function peersAmong(
  first: readonly number[],
  second: readonly number[],
  keyOf: (index: number) => string,
): Peers {
  const totals = first.map((value, i) => value + second[i]);
  const top = totals.reduce((most, total) => Math.max(most, total), 0);
  const rivals = [...totals.keys()]
    .filter((i) => totals[i] > RIVAL * top)
    .sort((a, b) => totals[b] - totals[a])
    .slice(0, MAX_PEERS);
  return {
    keys: rivals.map(keyOf),
    first: rivals.map((i) => first[i]),
    second: rivals.map((i) => second[i]),
  };
}
