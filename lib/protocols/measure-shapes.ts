/** Metrics that several protocols share, defined once so that their names and descriptions match. */
import {
  largestShare,
  meanOfNodes,
  type OwnMeasure,
  partOf,
  perOther,
  shareOf,
  total,
} from "../simulation/custom-metrics.ts";

/**
 * Metrics for single-leader protocols. Each node must keep the counter `timesLed`, the number of times that
 * it became leader.
 */
export const leaderMeasures: Readonly<Record<string, OwnMeasure>> = {
  leaderChanges: {
    dimension: "one",
    title: "leader changes",
    better: "lower",
    meaning: "number of times that a node became leader",
    of: total("timesLed"),
  },
};

/** Metrics for protocols with a fast path. Nodes must count `fastCommits` and `slowCommits`. */
export const fastPathMeasures: Readonly<Record<string, OwnMeasure>> = {
  fastPathShare: {
    dimension: "one",
    title: "fast-path fraction",
    better: "higher",
    meaning: "fraction of committed commands that took the fast path",
    of: shareOf("fastCommits", "slowCommits"),
  },
};

/**
 * The time-to-commit metric, for protocols that reply to the client some time after they commit. Each node
 * must keep the counters `ownCommits` (commands committed) and `commitSeconds` (their total time to commit).
 */
export const timeToCommit: OwnMeasure = {
  dimension: "time",
  title: "time to commit",
  better: "lower",
  meaning:
    "mean time from a command's proposal to its commit at the proposing replica; unlike commit latency, it excludes waiting for dependencies to execute; a command that is still uncommitted at the end of the run counts if it has waited longer than the rpcTimeout setting",
  of: perOther("commitSeconds", "ownCommits"),
};

/**
 * Metrics for locks and the resource that they protect. Each node must keep the counters `late`, `refused`,
 * and `abandoned`.
 */
export const lockMeasures: Readonly<Record<"lateWrites" | "refusedWrites" | "abandonedVisits", OwnMeasure>> =
  {
    lateWrites: {
      dimension: "one",
      title: "late writes",
      better: "lower",
      meaning: "writes that the resource accepted after a write from a later lock holder",
      of: total("late"),
    },
    refusedWrites: {
      dimension: "one",
      title: "rejected writes",
      better: "lower",
      meaning: "writes that fencing rejected",
      of: total("refused"),
    },
    abandonedVisits: {
      dimension: "one",
      title: "abandoned critical sections",
      better: "lower",
      meaning: "critical sections in which the client noticed that it had lost the lock and did not write",
      of: total("abandoned"),
    },
  };

/**
 * Builds the metric for the fraction of client requests that were rejected, from the names of two counters.
 */
export const refusedShare = (refused: string, requested: string): OwnMeasure => ({
  dimension: "one",
  title: "rejected requests",
  better: "lower",
  meaning: "fraction of client requests that were rejected, on arrival or because their last attempt failed",
  isRejection: true,
  of: partOf(refused, requested),
});

/**
 * Builds a metric for the fraction of all requests that the busiest server handled. `served` is the name of
 * the counter in which each server counts the requests that it handles.
 */
export const busiestShare = (served: string): OwnMeasure => ({
  dimension: "one",
  title: "load on the busiest server",
  better: "lower",
  meaning: "fraction of all requests that the busiest server handled",
  of: largestShare(served),
});

/** Metrics for stores that allow stale reads. The history checker provides the counters. */
export const stalenessMeasures: Readonly<Record<"staleShare" | "versionsBehind" | "staleAge", OwnMeasure>> = {
  staleShare: {
    dimension: "one",
    title: "stale reads",
    better: "lower",
    meaning:
      "fraction of reads that returned a stale value; a value is stale if a write that is newer in the store's version order had completed before the read began",
    of: partOf("staleReads", "reads"),
  },
  versionsBehind: {
    dimension: "one",
    title: "versions behind",
    better: "lower",
    meaning: "mean number of completed, newer writes that a read missed, over all reads",
    of: perOther("versionsMissed", "reads"),
  },
  staleAge: {
    dimension: "time",
    title: "age of stale reads",
    better: "lower",
    meaning:
      "mean time for which a stale read's value had been out of date, measured from the completion of the first write that the read missed",
    of: perOther("secondsStale", "staleReads"),
  },
};

/**
 * The false-suspicion rate of a failure detector. Each node must keep two counters. `mistakes` is the node's
 * number of false suspicions. `watched` is the number of seconds that the node has spent monitoring, summed
 * over its peers.
 */
export const mistakeRateMeasure: OwnMeasure = {
  dimension: "rate",
  title: "mistake rate",
  better: "lower",
  meaning: "rate at which a live node is falsely suspected, per node that monitors it",
  of: perOther("mistakes", "watched"),
};

/** A metric for message load. Each node must count the messages that it sends in the counter `sent`. */
export const messageRateMeasure: OwnMeasure = {
  dimension: "rate",
  title: "messages per node per second",
  better: "lower",
  meaning: "messages sent per second, averaged over all nodes",
  of: (counts, seconds) => meanOfNodes("sent")(counts, seconds) / seconds,
};

/**
 * Metrics for atomic commit: how often and how long a participant that voted yes is blocked on the outcome.
 */
export const blockingMeasures: Readonly<Record<"blockedShare" | "blockedTime", OwnMeasure>> = {
  blockedShare: {
    dimension: "one",
    title: "fraction blocked",
    better: "lower",
    meaning:
      "fraction of yes votes after which the participant was blocked, meaning that it requested the outcome twice without a reply; includes participants that are still blocked at the end of the run",
    of: partOf("blocked", "resolved"),
  },
  blockedTime: {
    dimension: "time",
    title: "blocked time",
    better: "lower",
    meaning: "mean time from a blocked participant's yes vote until it learns the outcome or the run ends",
    of: perOther("secondsBlocked", "blocked"),
  },
};

/** A metric for stores that restart aborted transactions. Nodes must count `restarts` and `committed`. */
export const restartsMeasure: OwnMeasure = {
  dimension: "one",
  title: "restarts",
  better: "lower",
  meaning: "restarts per committed transaction",
  of: perOther("restarts", "committed"),
};

/**
 * Metrics for lock contention. Each node must keep four counters:
 *
 * - `lockings`: lock requests
 * - `waits`: lock requests that had to wait
 * - `waited`: waits that ended with the lock being granted
 * - `secondsWaited`: total duration of the waits counted in `waited`
 */
export const lockWaitMeasures: Readonly<Record<"lockWaitShare" | "lockWait", OwnMeasure>> = {
  lockWaitShare: {
    dimension: "one",
    title: "contended locks",
    better: "lower",
    meaning: "fraction of lock requests that had to wait",
    of: partOf("waits", "lockings"),
  },
  lockWait: {
    dimension: "time",
    title: "lock wait time",
    better: "lower",
    meaning:
      "mean wait of contended lock requests that were granted; a request that is still waiting at the end of the run counts if it has waited longer than rpcTimeout",
    of: perOther("secondsWaited", "waited"),
  },
};

/**
 * A metric for stores with isolation weaker than serializability. The history checker provides the counters.
 */
export const anomalyShareMeasure: OwnMeasure = {
  dimension: "one",
  title: "transactions with an anomaly",
  better: "lower",
  meaning:
    "fraction of transactions with an anomaly that serializability forbids, such as write skew or a lost update",
  of: partOf("anomalous", "transactions"),
};
