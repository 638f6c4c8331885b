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
  title: "Commit latency of Percolator, two-phase commit, parallel commit, and Spanner",
  cites: ["Peng, Dabek 2010, §2.2", "Taft et al. 2020, §3", "Corbett et al. 2012, §4.2.1"],
  assumes: [
    "all keys in a round are written in parallel, except that Percolator may lock keys one at a time; the input times are those of the slowest key",
    "there is no contention, and the client gets a reply as soon as the outcome is decided",
    "in Spanner, the groups are as far from one another as from the client, and the commit wait ends before the outcome is decided",
  ],
  inputs: {
    protocol: {
      kind: "choice",
      choices: PROTOCOLS,
      default: "two-phase",
      tex: "\\mathit{protocol}",
      meaning: "commit protocol",
    },
    writes: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 1e6,
      meaning: "number of keys that the transaction writes",
    },
    prewrites: {
      kind: "choice",
      choices: ["sequential", "parallel"],
      default: "sequential",
      tex: "\\mathit{prewrites}",
      meaning: "whether Percolator locks keys one at a time, as in the paper, or in parallel, as in TiKV",
    },
    roundTrip: time("D", "round-trip time to the node of the farthest key"),
    writeTime: time("C", "time for a write to become durable, on disk or in the group's replicated log"),
    readTime: {
      ...time("r", "time for a local read; only Percolator reads during commit"),
      default: 0,
    },
    clockTime: {
      ...time("o", "round-trip time to the timestamp oracle, used only by Percolator"),
      default: 0,
    },
  },
  between: {
    lockTime: { tex: "L_l", dimension: "time", meaning: "time until the last lock request is sent" },
  },
  outputs: {
    commitLatency: { tex: "L", dimension: "time", meaning: "time from the commit request until the reply" },
    storageReads: one("M_r", "storage reads per commit"),
    storageWrites: one("M_w", "storage writes per commit, including asynchronous ones"),
  },
  functions: {
    laterLocks: {
      tex: "n_l",
      arguments: ["choice", "choice", "one"],
      result: "one",
      meaning: "number of lock requests that cannot be sent until the previous lock has been acquired",
      compute: (protocol: Protocol, prewrites: string, writes: number): number =>
        protocol === "percolator" && prewrites === "sequential" ? writes - 1 : 0,
    },
    trips: count("n_d", 0, "sequential round trips until the client gets a reply"),
    rounds: count("n_r", 1, "sequential writes until the outcome is decided"),
    clocks: count("n_o", 2, "timestamp requests during commit"),
    readsOf: count("n_k", 3, "reads per key during commit"),
    writesOf: count(
      "n_w",
      4,
      "writes per key: one for the lock or write intent, and one for the record that replaces it",
    ),
    records: count(
      "n_t",
      5,
      "writes of the transaction record; −1 for Spanner, whose coordinator group skips its prepare record",
    ),
  },
  equations: [
    "lockTime = laterLocks(protocol, prewrites, writes) * (roundTrip + readTime + writeTime)",
    "commitLatency = lockTime + trips(protocol) * roundTrip + rounds(protocol) * writeTime + readsOf(protocol) * readTime + clocks(protocol) * clockTime",
    "storageReads = readsOf(protocol) * writes",
    "storageWrites = writesOf(protocol) * writes + records(protocol)",
  ],
});
