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
  "garbage read": "a transaction read or replaced a value that was never written to the key",
  "internal inconsistency": "a transaction did not read what it had itself written last",
  "dirty update": "a transaction replaced a version of one that was aborted",
  "forked versions": "two transactions replaced the same version, so the key has no one order of versions",
  "dirty write": "G0: transactions overwrote each other in a circle",
  "aborted read": "G1a: a transaction read what an aborted one had written",
  "intermediate read": "G1b: a transaction read a version that its writer then replaced itself",
  "circular information flow": "G1c: transactions read or overwrote each other's writes in a circle",
  "lost update": "G-single: a transaction wrote a key that another had written since it read it",
  "write conflict":
    "G-single: a transaction overwrote one that had committed since its reads: the first committer did not win",
  "non-repeatable read": "G-single: a transaction read a key twice and found different versions",
  "fractured read": "G-single: a transaction saw one write of another and missed another",
  "read skew": "G-single: a transaction saw the effects of another whose past it missed",
  "long fork": "G-nonadjacent: transactions saw independent writes in different orders",
  "write skew": "G2-item: transactions each wrote on the strength of what another was overwriting",
  "stale read": "a transaction missed a write that had been committed before it began",
  "immortal write": "a transaction's write counts as older than one that had been committed before it began",
  "read from the future": "a transaction read from one that began after it had ended",
  "causal reverse": "a later transaction took effect before one that had ended before it began",
  "no order": "no order of the transactions explains what they read, whichever of their writes came first",
} as const;

/** The name of an isolation anomaly, as a key of `ISOLATION_ANOMALIES`. */
export type IsolationAnomaly = keyof typeof ISOLATION_ANOMALIES;
