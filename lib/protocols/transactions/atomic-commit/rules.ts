/** What atomicity rests on: who writes what before it says what, what silence means, and what may be decided. */
import type { Ballot, LogRecord, Settings, Standing, Variant, Vote } from "./state.ts";

export interface CommitRules {
  /** The outcome once the votes allow one, null before. Silence has no vote: who is given up is none of `votes`. */
  decide(votes: readonly Vote[], participants: number, givenUp: boolean): boolean | null;
  /** Whether a record is forced: durable before anything else is said. `alone`: an outcome that a participant makes by itself. */
  isForced(variant: Variant, what: LogRecord["what"] | "alone"): boolean;
  /** Whether the participants acknowledge an outcome, which the coordinator remembers until then. */
  isAcknowledged(variant: Variant, commits: boolean): boolean;
  /** The outcome of a transaction that the coordinator knows nothing of; null: it does not say. */
  presumed(variant: Variant): boolean | null;
  /** What a participant that has voted yes does by itself when it hears nothing; null: it waits. */
  heuristic(): boolean | null;
  /** Whether who has not voted may abort for one that asks; it must not have forgotten that it has. */
  mayAbortFor(settings: Settings): boolean;
  /** Paxos: the acceptors that any two of whose groups meet. */
  quorum(toleratedFaults: number): number;
  mayPromise(ballot: number, promised: number): boolean;
  mayAccept(ballot: number, promised: number): boolean;
  /** What a new ballot must propose after what a quorum has accepted. */
  proposed(found: readonly Ballot[], participants: number): boolean;
  /** Three-phase commit: what a new coordinator does among those that have answered it. */
  terminate(standings: readonly Standing[]): "commit" | "abort" | "preCommit";
}

/** Mohan, Lindsay and Obermarck 1986, §2 to §4: what each of their variants need not force. */
const LAZY: Readonly<Record<Variant, readonly string[]>> = {
  "two-phase": [],
  "presumed-abort": ["aborted"],
  "presumed-commit": ["committed"],
  "three-phase": ["committed", "aborted"],
  // Acceptors remember the outcome for everybody.
  paxos: ["committed", "aborted"],
  "faster-paxos": ["committed", "aborted"],
};

export const commitRules: CommitRules = {
  decide(votes, participants, givenUp) {
    if (votes.length < participants) return givenUp ? false : null;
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
    // An instance of which nobody has accepted anything is proposed to abort (Gray and Lamport 2006, §4).
    const yes = new Set(
      found.flatMap(({ votes }) => [...votes].flatMap(([who, vote]) => (vote === "yes" ? [who] : []))),
    );
    return yes.size === participants;
  },
  terminate(standings) {
    if (standings.includes("committed")) return "commit";
    if (standings.includes("aborted")) return "abort";
    if (!standings.includes("preCommitted")) return "abort";
    // Whoever fails next must leave nobody that could think otherwise.
    return standings.every((standing) => standing === "preCommitted") ? "commit" : "preCommit";
  },
};
