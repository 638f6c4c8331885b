/** Metrics that several protocols share, defined once so that their names and descriptions match. */
import {
  largestShare,
  meanOfNodes,
  type OwnMeasure,
  partOf,
  perOther,
  shareOf,
  total,
} from "../simulation/own-measures.ts";

/** Metrics for single-leader protocols. Nodes must count `timesLed`. */
export const leaderMeasures: Readonly<Record<string, OwnMeasure>> = {
  leaderChanges: {
    dimension: "one",
    title: "changes of leader",
    meaning: "number of times that a node became leader",
    of: total("timesLed"),
  },
};

/** Metrics for protocols with a fast path. Nodes must count `fastCommits` and `slowCommits`. */
export const fastPathMeasures: Readonly<Record<string, OwnMeasure>> = {
  fastPathShare: {
    dimension: "one",
    title: "share of the fast path",
    meaning: "share of the commands that were committed on the fast path, of those committed by either",
    of: shareOf("fastCommits", "slowCommits"),
  },
};

/**
 * A metric for protocols that reply some time after committing. Nodes must count `commitSeconds` and
 * `ownCommits`.
 */
export const timeToCommit: OwnMeasure = {
  dimension: "time",
  title: "time to commit",
  meaning:
    "mean time from a command's proposal to its commit at its replica, or to the end where it waits for longer than the patience; the commit latency lasts until it is executed and answered, after all that it comes after",
  of: perOther("commitSeconds", "ownCommits"),
};

/**
 * Metrics for locks and the resource that they protect. Nodes must count `late`, `refused`, and `abandoned`.
 */
export const lockMeasures: Readonly<Record<"lateWrites" | "refusedWrites" | "abandonedVisits", OwnMeasure>> =
  {
    lateWrites: {
      dimension: "one",
      title: "late writes",
      meaning: "writes that the resource accepted after a write of a later holder",
      of: total("late"),
    },
    refusedWrites: {
      dimension: "one",
      title: "writes refused",
      meaning: "writes that fencing rejected",
      of: total("refused"),
    },
    abandonedVisits: {
      dimension: "one",
      title: "visits abandoned",
      meaning: "visits whose client saw that it had lost the lock, and did not write",
      of: total("abandoned"),
    },
  };

/**
 * Builds the metric for the fraction of client requests that were rejected, from the names of two counters.
 */
export const refusedShare = (refused: string, requested: string): OwnMeasure => ({
  dimension: "one",
  title: "requests refused",
  meaning: "fraction of client requests that were rejected, on arrival or because their last attempt failed",
  of: partOf(refused, requested),
});

/** Builds the metric for the busiest server's fraction of the counter named by `served`. */
export const busiestShare = (served: string): OwnMeasure => ({
  dimension: "one",
  title: "share of the busiest server",
  meaning: "largest share of the work, counted in requests, that one server did",
  of: largestShare(served),
});

/** Metrics for stores that allow stale reads. The history checker provides the counters. */
export const stalenessMeasures: Readonly<Record<"staleShare" | "versionsBehind" | "staleAge", OwnMeasure>> = {
  staleShare: {
    dimension: "one",
    title: "stale reads",
    meaning:
      "share of the reads that missed a write which had ended before they began and is newer, in the store's own order of versions, than what they returned",
    of: partOf("staleReads", "reads"),
  },
  versionsBehind: {
    dimension: "one",
    title: "versions behind",
    meaning: "such writes that a read missed, on average over all reads",
    of: perOther("versionsMissed", "reads"),
  },
  staleAge: {
    dimension: "time",
    title: "age of stale reads",
    meaning: "mean time since the first write had ended that a stale read missed",
    of: perOther("secondsStale", "staleReads"),
  },
};

/**
 * A metric for failure detectors. Nodes must count `mistakes` and `watched`, the seconds summed over all
 * monitored nodes.
 */
export const mistakeRateMeasure: OwnMeasure = {
  dimension: "rate",
  title: "mistake rate",
  meaning: "how often a running node is taken for failed, per node that watches it",
  of: perOther("mistakes", "watched"),
};

/** A metric for message load. Nodes must count `sent`. */
export const messageRateMeasure: OwnMeasure = {
  dimension: "rate",
  title: "messages per node per second",
  meaning: "messages that a node sends per second, on average over all nodes",
  of: (counts, seconds) => meanOfNodes("sent")(counts, seconds) / seconds,
};

/**
 * Metrics for atomic commit: how often and how long a participant that voted yes is blocked on the outcome.
 */
export const blockingMeasures: Readonly<Record<"blockedShare" | "blockedTime", OwnMeasure>> = {
  blockedShare: {
    dimension: "one",
    title: "share blocked",
    meaning:
      "share of the votes of yes whose participant has asked twice for the outcome without an answer; those still blocked at the end count",
    of: partOf("blocked", "resolved"),
  },
  blockedTime: {
    dimension: "time",
    title: "blocked time",
    meaning: "mean time from such a vote until the outcome is known, or until the end of the run",
    of: perOther("secondsBlocked", "blocked"),
  },
};

/** A metric for stores that restart aborted transactions. Nodes must count `restarts` and `committed`. */
export const restartsMeasure: OwnMeasure = {
  dimension: "one",
  title: "restarts",
  meaning: "restarts per committed transaction",
  of: perOther("restarts", "committed"),
};

/**
 * Metrics for lock contention. Nodes must count lock requests (`lockings`), those that had to wait (`waits`),
 * the waits that ended with the lock (`waited`), and their total duration (`secondsWaited`).
 */
export const lockWaitMeasures: Readonly<Record<"lockWaitShare" | "lockWait", OwnMeasure>> = {
  lockWaitShare: {
    dimension: "one",
    title: "locks waited for",
    meaning: "share of the locks that had to be waited for",
    of: partOf("waits", "lockings"),
  },
  lockWait: {
    dimension: "time",
    title: "wait for a lock",
    meaning:
      "mean wait of those that had to wait for a lock and got it, or still wait for it at the end after more than the patience",
    of: perOther("secondsWaited", "waited"),
  },
};

/**
 * A metric for stores with isolation weaker than serializability. The history checker provides the counters.
 */
export const anomalyShareMeasure: OwnMeasure = {
  dimension: "one",
  title: "transactions with an anomaly",
  meaning:
    "share of the transactions with an anomaly that serializability forbids, such as a write skew or a lost update",
  of: partOf("anomalous", "transactions"),
};
