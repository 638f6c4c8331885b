/** The rules that keep execution deterministic across servers. Mutants override them one at a time. */

export interface CalvinRules {
  /**
   * Returns the last epoch for which all batches have arrived, given the last epoch received from each node.
   */
  complete(heard: readonly number[]): number;
  /** Compares two positions in the global order. Negative if `a` comes first. */
  compare(a: number, b: number): number;
  /** Returns whether a node persists its batch before sending it. */
  isForced(): boolean;
  /** Returns whether reads acquire locks. */
  locksReads(): boolean;
  /**
   * Returns the last epoch that can be garbage-collected, given the last epoch that each node has finished.
   */
  settled(done: readonly number[]): number;
}

export const calvinRules: CalvinRules = {
  complete: (heard) => heard.reduce((a, b) => Math.min(a, b)),
  compare: (a, b) => a - b,
  isForced: () => true,
  locksReads: () => true,
  settled: (done) => done.reduce((a, b) => Math.min(a, b)),
};
