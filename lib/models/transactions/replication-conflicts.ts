/**
 * How lock waits, reconciliations, and deadlocks grow with the number of replicas under eager and lazy
 * replication.
 *
 * Source: Gray, Helland, O'Neil, and Shasha, "The dangers of replication and a solution", SIGMOD 1996, §3 to
 * 5. The paper's growth exponents hold, but its deadlock estimate is three to four times too high. That
 * estimate divides the squared probability of waiting by the number of concurrent transactions. See
 * `twoPhaseLocking`.
 */
import { defineModel } from "../../formula/model.ts";

const SCHEMES = ["eager-group", "lazy-group", "lazy-master"] as const;
type Scheme = (typeof SCHEMES)[number];

const rate = (tex: string, meaning: string) => ({ tex, dimension: "rate", meaning }) as const;
const above = { dimension: "one", min: 1 } as const;

/**
 * Estimates the cluster-wide rates of lock waits, reconciliations, and deadlocks in a replicated database.
 * Use one node for a database without replication.
 *
 * @example
 * models.replicationConflicts({ nodes: 1, arrivalRate: 100, transactionSize: 5, actionTime: ms(10), keys: 1000 }).conflictRate; // => 6.25
 * models.replicationConflicts({ nodes: 10, arrivalRate: 100, transactionSize: 5, actionTime: ms(10), keys: 1000 }).deadlockRate; // => 78.125
 */
export const replicationConflicts = defineModel({
  id: "replicationConflicts",
  title: "Conflicts under eager and lazy replication (Gray et al.)",
  cites: ["Gray et al. 1996, §3 to 5"],
  assumes: [
    "every action writes a uniformly random key, and waits are rare and short",
    "every node stores all keys, the number of keys does not grow with the cluster, and updates are applied sequentially",
    "under lazy-group replication, every conflict that would have caused a wait needs a reconciliation",
  ],
  inputs: {
    scheme: {
      kind: "choice",
      choices: SCHEMES,
      default: "eager-group",
      tex: "\\mathit{scheme}",
      meaning:
        "whether replicas are updated within the transaction (eager-group), asynchronously from any node (lazy-group), or asynchronously from a master (lazy-master)",
    },
    nodes: { ...above, tex: "n", meaning: "number of nodes" },
    arrivalRate: { ...rate("\\lambda", "transactions started per second per node"), min: 0 },
    transactionSize: { ...above, tex: "k", meaning: "number of actions (writes) per transaction" },
    actionTime: { tex: "a", dimension: "time", min: 0, meaning: "time per action at one node" },
    keys: { ...above, tex: "D", meaning: "number of keys or objects" },
  },
  between: {
    waiting: { tex: "p", dimension: "one", meaning: "fraction of accesses that wait" },
    power: {
      tex: "q",
      dimension: "one",
      meaning: "exponent e such that the conflict rate grows as the number of nodes to the power e",
    },
  },
  outputs: {
    conflictRate: rate("C", "lock waits per second, or reconciliations per second for lazy-group"),
    deadlockRate: rate("F", "deadlocks per second; 0 for lazy-group, which takes no locks across nodes"),
  },
  functions: {
    powerOf: {
      tex: "q",
      arguments: ["choice"],
      result: "one",
      meaning:
        "exponent with which the conflict rate grows in the number of nodes: 2 for lazy-master replication, and 3 otherwise",
      compute: (scheme: Scheme) => (scheme === "lazy-master" ? 2 : 3),
    },
    locksOf: {
      tex: "\\ell",
      arguments: ["choice"],
      result: "one",
      meaning: "whether deadlocks can occur: 0 for lazy-group replication, and 1 otherwise",
      compute: (scheme: Scheme) => (scheme === "lazy-group" ? 0 : 1),
    },
  },
  equations: [
    "power = powerOf(scheme)",
    "waiting = arrivalRate * actionTime * transactionSize ^ 2 * nodes / (2 * keys)",
    "conflictRate = arrivalRate ^ 2 * actionTime * transactionSize ^ 3 * nodes ^ power / (2 * keys)",
    "deadlockRate = locksOf(scheme) * arrivalRate ^ 2 * actionTime * transactionSize ^ 5 * nodes ^ power / (4 * keys ^ 2)",
  ],
  requires: ["waiting <= 1"],
});
