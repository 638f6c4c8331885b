/** What it rests on that all servers come to the same state. */

export interface CalvinRules {
  /** The last epoch whose requests are all known, by the last one heard of from each node. */
  complete(heard: readonly number[]): number;
  /** Below 0 where the first of two places comes first. */
  compare(a: number, b: number): number;
  /** Whether a node's requests are durable before another hears of them. */
  isForced(): boolean;
  /** Whether a step that only reads locks its key too. */
  locksReads(): boolean;
  /** The last epoch that nobody will ask about any more, by the last one that each node is done with. */
  settled(done: readonly number[]): number;
}

export const calvinRules: CalvinRules = {
  complete: (heard) => heard.reduce((a, b) => Math.min(a, b)),
  compare: (a, b) => a - b,
  isForced: () => true,
  locksReads: () => true,
  settled: (done) => done.reduce((a, b) => Math.min(a, b)),
};
