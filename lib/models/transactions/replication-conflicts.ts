/**
 * How lock waits, reconciliations, and deadlocks grow with the number of replicas under eager and lazy
 * replication.
 *
 * Source: Gray, Helland, O'Neil, and Shasha, "The dangers of replication and a solution", SIGMOD 1996, §3 to
 * 5. The paper's exponents hold, but its deadlock estimate (waits squared over transactions) is three to four
 * times too high. See `twoPhaseLocking`.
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
  title: "Conflicts of replicated data",
  cites: ["Gray et al. 1996, §3 to 5"],
  assumes: [
    "every action writes a key drawn from all, which are alike; waits are rare and short",
    "every node has all keys, their number does not grow with the nodes; updates are applied one after the other",
    "lazy groups: what would have waited must be reconciled",
  ],
  inputs: {
    scheme: {
      kind: "choice",
      choices: SCHEMES,
      default: "eager-group",
      tex: "\\mathit{scheme}",
      meaning: "whether all replicas are updated with the transaction, later, or later from one master",
    },
    nodes: { ...above, tex: "n", meaning: "nodes" },
    arrivalRate: { ...rate("\\lambda", "transactions a second begun at each node"), min: 0 },
    transactionSize: { ...above, tex: "k", meaning: "actions of a transaction" },
    actionTime: { tex: "a", dimension: "time", min: 0, meaning: "time of an action at one node" },
    keys: { ...above, tex: "D", meaning: "keys, or objects" },
  },
  between: {
    waiting: { tex: "p", dimension: "one", meaning: "share of the accesses that wait" },
    power: { tex: "q", dimension: "one", meaning: "power of the nodes that conflicts grow with" },
  },
  outputs: {
    conflictRate: rate("C", "lock waits a second; of lazy groups, reconciliations"),
    deadlockRate: rate("F", "deadlocks a second; of lazy groups, none between nodes"),
  },
  functions: {
    powerOf: {
      tex: "q",
      arguments: ["choice"],
      result: "one",
      meaning: "3, with a master 2",
      compute: (scheme: Scheme) => (scheme === "lazy-master" ? 2 : 3),
    },
    locksOf: {
      tex: "\\ell",
      arguments: ["choice"],
      result: "one",
      meaning: "0 of lazy groups, otherwise 1",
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
