/**
 * Atomic commit mutants, each of which breaks one rule.
 *
 * Sources:
 * - Forced writes, acknowledgments, and presumptions: Mohan, Lindsay & Obermarck, TODS 1986, §2 to §4.
 * - Cooperative termination: Bernstein, Hadzilacos & Goodman, 1987, §7.4.
 * - Acceptor rules: Gray & Lamport, TODS 2006, §4.
 * - Heuristic outcomes, which operators impose on blocked participants: X/Open XA, §2.3.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { atomicCommit } from "./atomic-commit.ts";
import { type CommitRules, commitRules } from "./rules.ts";

const FORCED = "Mohan, Lindsay & Obermarck, TODS 11(4), 1986, §2 to 4";
const COOPERATIVE = "Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery, 1987, §7.4";
const PAXOS = "Gray & Lamport, Consensus on Transaction Commit, TODS 2006, §4";
const XA = "X/Open, Distributed Transaction Processing: The XA Specification, 1991, §2.3";

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<CommitRules>,
  settings: Mutant["settings"] = {},
  nodes = 3,
): Mutant {
  const protocol = erased({ ...atomicCommit, rules: { ...commitRules, ...patch } });
  return { id, name, source, kind: "safety", nodes, settings, protocol };
}

/** Returns a patch that stops forcing one kind of log record to disk. */
const lazy = (one: Parameters<CommitRules["isForced"]>[1]): Partial<CommitRules> => ({
  isForced: (variant, what) => what !== one && commitRules.isForced(variant, what),
});

const SOME_NO = { noVotes: 0.3 } as const;
const SOME_READ = { readOnly: 0.5 } as const;
/** Settings for Paxos Commit. On five nodes, these settings give two participants and three acceptors. */
const ACCEPTORS = { variant: "paxos", toleratedFaults: 1 } as const;

export const atomicCommitMutants: readonly Mutant[] = [
  mutant("A1", "vote-without-prepare-record", FORCED, lazy("prepared")),
  mutant("A2", "decision-not-logged-before-send", FORCED, lazy("committing")),
  mutant("A3", "timeout-counted-as-yes", FORCED, {
    decide: (votes, participants, timedOut) =>
      votes.length < participants && !timedOut ? null : !votes.includes("no"),
  }),
  mutant(
    "A4",
    "commit-by-majority",
    FORCED,
    {
      decide: (votes, participants, timedOut) =>
        votes.length < participants && !timedOut
          ? null
          : votes.filter((vote) => vote !== "no").length > participants / 2,
    },
    SOME_NO,
    4,
  ),
  mutant("A5", "heuristic-abort", XA, { heuristic: () => false }),
  mutant("A6", "heuristic-commit", XA, { heuristic: () => true }),
  mutant("A7", "forgotten-participant", FORCED, { isAcknowledged: () => false }),
  mutant("A8", "collecting-record-not-forced", FORCED, lazy("collecting"), { variant: "presumed-commit" }),
  mutant("A9", "abort-for-another-not-logged", COOPERATIVE, lazy("alone"), {}, 4),
  mutant("A10", "reader-aborts-for-another", COOPERATIVE, { mayAbortFor: () => true }, SOME_READ, 4),
  mutant("A11", "quorum-off-by-one", PAXOS, { quorum: (faults) => faults }, ACCEPTORS, 5),
  mutant("A12", "ballot-forgets-votes", PAXOS, { proposed: () => false }, ACCEPTORS, 5),
  mutant("A13", "ballot-not-persisted", PAXOS, lazy("ballot"), ACCEPTORS, 5),
  mutant("A14", "accept-below-promise", PAXOS, { mayAccept: () => true }, ACCEPTORS, 5),
  mutant("A15", "promise-below-promise", PAXOS, { mayPromise: () => true }, ACCEPTORS, 5),
];
