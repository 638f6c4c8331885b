/** Mutants of Multi-Raft. Each runs the correct routing layer over one of Raft's mutants. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { raftMutants } from "../../consensus/raft/raft.mutants.ts";
import { multiRaftOver } from "./multi-raft.ts";

function inLog(id: string, bug: string): Mutant {
  const found = raftMutants.find(({ name }) => name === bug) as Mutant;
  const protocol = erased(multiRaftOver([found.protocol]));
  const settings = { ...found.settings, groups: 2 };
  return { id, name: `log-${bug}`, source: found.source, kind: "safety", settings, protocol };
}

export const multiRaftMutants: readonly Mutant[] = [
  inLog("G1", "ack-before-fsync"),
  inLog("G2", "vote-not-persisted"),
  inLog("G3", "quorum-off-by-one"),
];
