/**
 * A combination of Raft settings to test. The variants cover each feature alone, and compatible ones
 * together.
 */

export interface RaftVariant {
  readonly name: string;
  readonly settings: Readonly<Record<string, number | boolean | string>>;
  /**
   * True if the timeouts are counted in steps of a random walk, which makes them meaningless in a timed run.
   */
  readonly steps?: boolean;
}

/** Timeouts in steps of a random walk. */
const STEPS = { heartbeatInterval: 3, electionTimeoutMin: 25, electionTimeoutMax: 50 } as const;

export const raftVariants: readonly RaftVariant[] = [
  { name: "defaults", settings: {} },
  { name: "no initial leader", settings: { initialLeader: -1 } },
  { name: "batches", settings: { batchMax: 4, batchDelay: 0.002, pipeline: 1 } },
  { name: "pre-vote and check-quorum", settings: { preVote: true, checkQuorum: true } },
  { name: "snapshots", settings: { snapshotAfter: 3 } },
  { name: "ReadIndex reads", settings: { reads: "readIndex" } },
  {
    name: "all",
    settings: {
      preVote: true,
      checkQuorum: true,
      snapshotAfter: 4,
      reads: "readIndex",
      batchMax: 8,
      batchDelay: 0.001,
      pipeline: 2,
    },
  },
  { name: "leases", settings: { reads: "lease" } },
  { name: "leases, in steps", settings: { reads: "lease", ...STEPS }, steps: true },
  {
    name: "leader stickiness, in steps",
    settings: { preVote: true, checkQuorum: true, snapshotAfter: 3, reads: "lease", ...STEPS },
    steps: true,
  },
];
