/** The rules that atomicity depends on. Mutants override them one at a time. */
import type { Ballot, LogRecord, ParticipantState, Settings, Variant, Vote } from "./state.ts";

export interface CommitRules {
  /**
   * Returns true to commit, false to abort, or null to keep waiting. `votes` holds only the votes received,
   * even after a timeout.
   */
  decide(votes: readonly Vote[], participants: number, timedOut: boolean): boolean | null;
  /**
   * Returns whether a kind of log record must be durable before later messages are sent. The kind "alone" is
   * the record of a participant's unilateral decision.
   */
  isForced(variant: Variant, what: LogRecord["what"] | "alone"): boolean;
  /**
   * Returns whether participants must acknowledge this outcome. If so, the coordinator remembers the outcome
   * until all of them have acknowledged it.
   */
  isAcknowledged(variant: Variant, commits: boolean): boolean;
  /**
   * Returns the outcome presumed for a transaction that the coordinator has no record of, or null if none.
   */
  presumed(variant: Variant): boolean | null;
  /**
   * Returns the heuristic outcome that a prepared participant picks on a timeout, or null to keep waiting.
   */
  heuristic(): boolean | null;
  /**
   * Returns whether a participant that has no record of voting may abort the transaction when a peer inquires
   * about it. This is unsafe if read-only votes are enabled, because they leave no record.
   */
  mayAbortFor(settings: Settings): boolean;
  /** Returns the Paxos quorum size. Any two quorums must intersect. */
  quorum(toleratedFaults: number): number;
  mayPromise(ballot: number, promised: number): boolean;
  mayAccept(ballot: number, promised: number): boolean;
  /** Returns the outcome that a new ballot must propose, given a quorum's phase 1b replies. */
  proposed(found: readonly Ballot[], participants: number): boolean;
  /** Returns the action of a 3PC backup coordinator, given the states of the participants that replied. */
  terminate(statuses: readonly ParticipantState[]): "commit" | "abort" | "preCommit";
}

/** Records that each variant need not force to disk (Mohan, Lindsay and Obermarck 1986, §2 to §4). */
const LAZY: Readonly<Record<Variant, readonly string[]>> = {
  "two-phase": [],
  "presumed-abort": ["aborted"],
  "presumed-commit": ["committed"],
  "three-phase": ["committed", "aborted"],
  // The acceptors store the outcome on behalf of the participants.
  paxos: ["committed", "aborted"],
  "faster-paxos": ["committed", "aborted"],
};

export const commitRules: CommitRules = {
  decide(votes, participants, timedOut) {
    if (votes.length < participants) return timedOut ? false : null;
    return !votes.includes("no");
  },
  isForced: (variant, what) => what !== "end" && !LAZY[variant].includes(what),
  isAcknowledged: (variant, commits) =>
    variant === "two-phase" || variant === (commits ? "presumed-abort" : "presumed-commit"),
  presumed: (variant) => (variant === "three-phase" ? null : variant === "presumed-commit"),
  heuristic: () => null,
  mayAbortFor: ({ readOnly }) => readOnly === 0,
  quorum: (toleratedFaults) => toleratedFaults + 1,
  mayPromise: (ballot, promised) => ballot > promised,
  mayAccept: (ballot, promised) => ballot >= promised,
  proposed(found, participants) {
    const last = found.reduce((a, b) => (b.accepted > a.accepted ? b : a));
    if (last.outcome !== null) return last.outcome;
    // Abort unless every participant's yes vote was accepted by some acceptor in the quorum (Gray and Lamport
    // 2006, §4).
    const yes = new Set(
      found.flatMap(({ votes }) => [...votes].flatMap(([who, vote]) => (vote === "yes" ? [who] : []))),
    );
    return yes.size === participants;
  },
  terminate(statuses) {
    if (statuses.includes("committed")) return "commit";
    if (statuses.includes("aborted")) return "abort";
    if (!statuses.includes("preCommitted")) return "abort";
    // Commit only once all participants are precommitted. Otherwise, the next backup coordinator could still
    // abort.
    return statuses.every((status) => status === "preCommitted") ? "commit" : "preCommit";
  },
};
