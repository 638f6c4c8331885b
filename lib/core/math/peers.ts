/** Keeps the loads of like resources, so that a study can choose the busiest one over all of its runs. */
import { average } from "./sum.ts";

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

/** Returns the index of the highest value. */
export const top = (values: readonly number[]): number =>
  values.reduce((best, value, i) => (value > values[best] ? i : best), 0);

/** Number of standard deviations by which two halves must disagree for work to count as moved. */
const MOVED = 6;
const FEW_RIVALS = 20;
/** A queue forgets its state after about this many times ρ/(1 − ρ)² requests. */
const MEMORY = 4;
/** Half a run is brief unless each rival gets this many times the requests that its queue remembers. */
const LONG_ENOUGH = 10;

/**
 * Returns the load of the busiest resource in each half of a period. Each half chooses the resource that is measured in
 * the other. The plain maximum over many equal resources would mostly reflect sampling noise.
 *
 * If the halves disagree by more than that noise, as after a change of leader, the highest total decides.
 *
 * @param requests the number of requests in the period, or 0 if it is unknown
 */
export function crossFitted(
  first: readonly number[],
  second: readonly number[],
  requests: number,
): [number, number] {
  if (first.length === 0) return [0, 0];
  const totals = first.map((value, i) => value + second[i]);
  const [early, late, whole] = [first, second, totals].map(top);
  const rivals = totals.filter((total) => total >= totals[whole] / 2).length;
  // The square root of a count has the standard deviation 1/2, however small the count is.
  const noise = 1 / 2 / Math.sqrt(requests / 2 / rivals);
  // The busiest of many rivals lies further from the others by chance.
  const deviations = MOVED + Math.max(0, Math.log2(rivals / FEW_RIVALS));
  const kept = requests > 0 ? Math.max(0, 1 - deviations * noise) ** 2 : 0.5;
  const hasMoved = first[late] < kept * first[early] || second[early] < kept * second[late];
  return hasMoved ? [first[whole], second[whole]] : [first[late], second[early]];
}

/** Whether many rivals share so few requests that a backlog in one half of a run can fill the other. */
function areBrief({ first, second }: Peers, requests: number): boolean {
  const loads = first.map((early, i) => early + second[i]);
  const rivals = loads.filter((load) => load >= loads[0] / 2);
  const usual = average(rivals);
  const remembered = 1 + (MEMORY * usual) / (1 - usual) ** 2;
  return (
    rivals.length > FEW_RIVALS && requests > 0 && requests / 2 / rivals.length < LONG_ENOUGH * remembered
  );
}

/** Like `peersAmong` for utilizations, which also show whether the halves are independent. */
export function utilizationPeers(
  first: readonly number[],
  second: readonly number[],
  keyOf: (index: number) => string,
  requests: number,
): Peers {
  const peers = peersAmong(first, second, keyOf);
  return areBrief(peers, requests) ? { ...peers, isBrief: true } : peers;
}
