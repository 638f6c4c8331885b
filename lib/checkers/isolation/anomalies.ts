/**
 * Names of isolation anomalies.
 *
 * Sources:
 *
 * - G0 to G2: A. Adya, "Weak consistency: a generalized theory and optimistic implementations for distributed
 *   transactions", PhD thesis, MIT 1999.
 * - Lost update, read skew, and write skew: H. Berenson et al., "A critique of ANSI SQL isolation levels",
 *   SIGMOD 1995.
 * - Fractured read: P. Bailis et al., "Scalable atomic visibility with RAMP transactions", SIGMOD 2014.
 * - Garbage read, dirty update, and internal inconsistency: K. Kingsbury & P. Alvaro, "Elle: inferring
 *   isolation anomalies from experimental observations", PVLDB 14(3), 2020.
 * - Real-time anomalies: D. J. Abadi, "Correctness anomalies under serializable isolation", DBMS Musings, 28
 *   June 2019.
 */

/** The isolation anomalies with their descriptions, ordered by the weakest level that forbids each. */
export const ISOLATION_ANOMALIES = {
  "garbage read": "a transaction read or overwrote a value that was never written to the key",
  "internal inconsistency": "a transaction's read did not reflect its own earlier writes",
  "dirty update": "a transaction overwrote a version that an aborted transaction wrote",
  "forked versions": "two transactions overwrote the same version, so the key has no single version order",
  "dirty write": "G0: transactions overwrote each other's writes in a cycle",
  "aborted read": "G1a: a transaction read a value that an aborted transaction wrote",
  "intermediate read": "G1b: a transaction read a value that was not its writer's final write to the key",
  "circular information flow": "G1c: transactions read or overwrote each other's writes in a cycle",
  "lost update":
    "G-single: a transaction read a key, another transaction updated it, and the first then overwrote that update",
  "write conflict":
    "G-single: a transaction overwrote a write that committed after its snapshot, violating first-committer-wins",
  "non-repeatable read": "G-single: a transaction read a key twice and got different versions",
  "fractured read": "G-single: a transaction saw some, but not all, of another transaction's writes",
  "read skew":
    "G-single: a transaction saw another transaction's writes but missed an earlier write on which those writes depend",
  "long fork": "G-nonadjacent: transactions saw independent writes in different orders",
  "write skew":
    "G2-item: concurrent transactions each made a write based on data that another was overwriting",
  "stale read": "a transaction missed a write that had committed before the transaction began",
  "immortal write":
    "a transaction's write was ordered before a write that had committed before the transaction began",
  "read from the future": "a transaction read a value whose writer began only after the reader had ended",
  "causal reverse": "transaction B was ordered before transaction A, although A had ended before B began",
  "no order": "no order of the transactions explains their reads, under any order of their writes",
} as const;

/** The name of an isolation anomaly, as a key of `ISOLATION_ANOMALIES`. */
export type IsolationAnomaly = keyof typeof ISOLATION_ANOMALIES;
