/**
 * A lock service with one rule broken at a time. What the resource refuses does no harm, so only bugs of the tokens show: a lease that
 * is taken too early, or released by somebody else, costs a holder his visit.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { raftMutants } from "../../consensus/raft/raft.mutants.ts";
import { LOGS } from "../../parts/logs.ts";
import { lockServiceOver } from "./lock-service.ts";
import { joined, type LockRules, lockQueue, lockRules, semanticsBy } from "./state.ts";

const KLEPPMANN = "Kleppmann, How to do distributed locking, 2016";
/** Long enough for a visit in walks, which count actions and not seconds. */
const settings = { lease: 10 } as const;

const mutant = (id: string, name: string, patch: Partial<LockRules>): Mutant => ({
  id,
  name,
  source: KLEPPMANN,
  kind: "safety",
  settings,
  protocol: erased(lockServiceOver(LOGS, { ...lockRules, ...patch })),
});

/** A bug of Raft's in the log of the locks: what it forgets is given twice. */
function inLog(id: string, bug: string): Mutant {
  const found = raftMutants.find(({ name }) => name === bug) as Mutant;
  const given = { ...found.settings, ...settings, replicas: 3 };
  const protocol = erased(lockServiceOver([found.protocol]));
  return {
    id,
    name: `log-${bug}`,
    source: found.source,
    kind: "safety",
    nodes: 4,
    settings: given,
    protocol,
  };
}

export const lockServiceMutants: readonly Mutant[] = [
  mutant("L1", "token-not-checked", { accepts: () => true }),
  mutant("L2", "token-starts-anew", {
    // A lock that nobody has is deleted, and its count with it.
    locks: semanticsBy({
      ...lockQueue,
      calls: {
        ...lockQueue.calls,
        enter: {
          ...lockQueue.calls.enter,
          apply: (state, owner: number) =>
            joined(state.waiting.length === 0 ? lockQueue.initial : state, owner),
        },
      },
    }),
  }),
  inLog("L3", "ack-before-fsync"),
  inLog("L4", "quorum-off-by-one"),
];
