/**
 * Commit latency and storage operations of transactions that span several replicated groups.
 *
 * - Percolator reads each key, locks it along with its new value, and later replaces the lock with a commit
 *   record. It locks the keys one at a time (Peng and Dabek, "Large-scale incremental processing using
 *   distributed transactions and notifications", OSDI 2010, §2.2 and figure 6).
 * - Parallel commit writes the transaction record concurrently with the intents rather than after them (Taft
 *   et al., "CockroachDB: the resilient geo-distributed SQL database", SIGMOD 2020, §3).
 * - In Spanner, the client contacts all groups at once, and they send their votes to the coordinator group
 *   (Corbett et al., "Spanner", OSDI 2012, §4.2.1).
 */
import { defineModel } from "../../formula/model.ts";

const PROTOCOLS = ["percolator", "two-phase", "parallel", "spanner"] as const;
type Protocol = (typeof PROTOCOLS)[number];

/**
 * Counts for each protocol, with all keys written in parallel: [sequential round trips, sequential writes,
 * timestamp requests, reads per key, writes per key, writes of the transaction record].
 */
const COUNTS: Readonly<Record<Protocol, readonly number[]>> = {
  percolator: [2, 2, 1, 1, 2, 0],
  "two-phase": [2, 2, 0, 0, 2, 1],
  parallel: [1, 1, 0, 0, 2, 2],
  // The coordinator group skips its prepare record and writes only the decision, which saves one write.
  spanner: [1.5, 2, 0, 0, 2, -1],
};

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", min: 0, meaning }) as const;
const one = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
const count = (tex: string, at: number, meaning: string) => ({
  tex,
  arguments: ["choice"],
  result: "one",
  meaning,
  compute: (protocol: Protocol) => COUNTS[protocol][at],
});

/**
 * Predicts the commit latency and storage operations of Percolator, two-phase commit, parallel commit, or
 * Spanner.
 *
 * @example
 * models.commitRounds({ protocol: "two-phase", writes: 3, roundTrip: ms(1), writeTime: ms(10) }).commitLatency; // => 0.022
 * models.commitRounds({ protocol: "parallel", writes: 3, roundTrip: ms(1), writeTime: ms(10) }).commitLatency; // => 0.011
 */
export const commitRounds = defineModel({
  id: "commitRounds",
  title: "Commits by their rounds: Percolator, two-phase, parallel, Spanner",
  cites: ["Peng, Dabek 2010, §2.2", "Taft et al. 2020, §3", "Corbett et al. 2012, §4.2.1"],
  assumes: [
    "all keys of a round are written at the same time, the slowest of them as fast as stated, except Percolator's locks",
    "no other transaction has the keys; the client is answered as soon as the outcome is decided",
    "Spanner's groups are as far from one another as from the client, and its commit wait is over when the outcome is decided",
  ],
  inputs: {
    protocol: {
      kind: "choice",
      choices: PROTOCOLS,
      default: "two-phase",
      tex: "\\mathit{protocol}",
      meaning: "how the writes of a transaction come to count",
    },
    writes: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "keys that the transaction writes",
    },
    prewrites: {
      kind: "choice",
      choices: ["sequential", "parallel"],
      default: "sequential",
      tex: "\\mathit{prewrites}",
      meaning:
        "whether Percolator locks one key after the other, as published, or all at the same time, as TiKV does",
    },
    roundTrip: time("D", "round trip to the furthest key's node"),
    writeTime: time("C", "time until a write is durable at its node: its disk, or its group's log"),
    readTime: {
      ...time("r", "time of a read at its node; only Percolator has one in its commit"),
      default: 0,
    },
    clockTime: { ...time("o", "round trip to the server of time stamps, which Percolator asks"), default: 0 },
  },
  between: {
    lockTime: { tex: "L_l", dimension: "time", meaning: "time until the last lock is asked for" },
  },
  outputs: {
    commitLatency: { tex: "L", dimension: "time", meaning: "from the wish to commit to its answer" },
    storageReads: one("M_r", "reads of the storage"),
    storageWrites: one("M_w", "writes to it, including those that no message waits for"),
  },
  functions: {
    laterLocks: {
      tex: "n_l",
      arguments: ["choice", "choice", "one"],
      result: "one",
      meaning: "locks that wait for the one before",
      compute: (protocol: Protocol, prewrites: string, writes: number): number =>
        protocol === "percolator" && prewrites === "sequential" ? writes - 1 : 0,
    },
    trips: count("n_d", 0, "round trips one after the other until the client is answered"),
    rounds: count("n_r", 1, "writes one after the other until the outcome is decided"),
    clocks: count("n_o", 2, "time stamps asked for in the commit"),
    readsOf: count("n_k", 3, "reads of each key in the commit"),
    writesOf: count("n_w", 4, "writes of each key: its lock or intent, and what replaces it"),
    records: count(
      "n_t",
      5,
      "writes of the transaction's own record; below 0 where a key's own stands for it and saves one",
    ),
  },
  equations: [
    "lockTime = laterLocks(protocol, prewrites, writes) * (roundTrip + readTime + writeTime)",
    "commitLatency = lockTime + trips(protocol) * roundTrip + rounds(protocol) * writeTime + readsOf(protocol) * readTime + clocks(protocol) * clockTime",
    "storageReads = readsOf(protocol) * writes",
    "storageWrites = writesOf(protocol) * writes + records(protocol)",
  ],
});
