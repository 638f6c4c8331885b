/**
 * Two-phase commit mutants. Each either breaks one commit rule or runs the correct protocol over a Raft
 * mutant.
 *
 * Sources: Gray & Lamport, "Consensus on Transaction Commit", TODS 2006, §3, for stability and consistency;
 * Lampson & Lomet, VLDB 1993, §2, for the required log writes.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { raftMutants } from "../../consensus/raft/raft.mutants.ts";
import { type TwoPhaseRules, twoPhaseRules } from "./state.ts";
import { twoPhaseCommit, twoPhaseCommitOver } from "./two-phase-commit.ts";

const COMMIT = "Gray & Lamport, Consensus on Transaction Commit, TODS 2006, §3";
const WRITES = "Lampson & Lomet, A New Presumed Commit Optimization for Two Phase Commit, VLDB 1993, §2";

const SOME_VOTE_NO = { noVotes: 0.3 } as const;

function mutant(
  id: string,
  name: string,
  source: string,
  patch: Partial<TwoPhaseRules>,
  settings: Mutant["settings"] = {},
): Mutant {
  const protocol = erased({ ...twoPhaseCommit, rules: { ...twoPhaseRules, ...patch } });
  return { id, name, source, kind: "safety", settings, protocol };
}

/** Returns a mutant whose replicated participants run the named Raft mutant as their log. */
function inLog(id: string, bug: string): Mutant {
  const found = raftMutants.find(({ name }) => name === bug) as Mutant;
  const protocol = erased(twoPhaseCommitOver([found.protocol]));
  const name = `log-${bug}`;
  const settings = { ...found.settings, replicas: 3 };
  return { id, name, source: found.source, kind: "safety", nodes: 7, settings, protocol };
}

export const twoPhaseCommitMutants: readonly Mutant[] = [
  mutant(
    "T1",
    "commit-after-a-no",
    COMMIT,
    { decide: (yes, no, participants) => (yes + no === participants ? true : no > 0 ? false : null) },
    SOME_VOTE_NO,
  ),
  mutant(
    "T2",
    "commit-without-a-vote",
    COMMIT,
    { decide: (yes, no, participants) => (no > 0 ? false : yes >= participants - 1 ? true : null) },
    SOME_VOTE_NO,
  ),
  mutant("T3", "decision-not-persisted", WRITES, { remember() {} }),
  mutant("T4", "vote-before-log", WRITES, { mayVoteYes: () => true }),
  inLog("T5", "ack-before-fsync"),
  inLog("T6", "vote-not-persisted"),
  inLog("T7", "quorum-off-by-one"),
];
