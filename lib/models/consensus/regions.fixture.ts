/** Delay matrices and client groups for tests of the cross-region models. */

/** Returns a matrix with the same one-way delay between every pair of nodes. */
export const equal = (nodes: number, delay: number): number[][] =>
  Array.from({ length: nodes }, (_, i) => Array.from({ length: nodes }, (__, j) => (i === j ? 0 : delay)));

/** Returns equal-sized client groups, each colocated with one of `replicas`. */
export const beside = (...replicas: number[]) =>
  replicas.map((replica) => ({ replica, share: 1 / replicas.length, roundTrip: null }));
