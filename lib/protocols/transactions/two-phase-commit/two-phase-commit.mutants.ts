/**
 * Two-phase commit with one rule broken at a time, and right itself over a log that is not.
 *
 * Sources: Gray & Lamport, "Consensus on Transaction Commit", TODS 2006, §3 (stability and consistency); Lampson & Lomet, VLDB
 * 1993, §2, for what must be written when. The logs' own bugs are those of their own lists.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { raftMutants } from "../../consensus/raft/raft.mutants.ts";
import { type TwoPhaseRules, twoPhaseRules } from "./state.ts";
import { twoPhaseCommit, twoPhaseCommitOver } from "./two-phase-commit.ts";

const COMMIT = "Gray & Lamport, Consensus on Transaction Commit, TODS 2006, §3";
const WRITES = "Lampson & Lomet, A New Presumed Commit Optimization for Two Phase Commit, VLDB 1993, §2";

/** Participants that cannot commit now and then. */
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

/** A bug of Raft's in the logs of replicated participants. */
function inLog(id: string, bug: string): Mutant {
  const found = raftMutants.find(({ name }) => name === bug) as Mutant;
  const protocol = erased(twoPhaseCommitOver([found.protocol]));
  const [name, settings] = [`log-${bug}`, { ...found.settings, replicas: 3 }];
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
