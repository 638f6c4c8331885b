/**
 * Lock service mutants, each of which breaks one rule.
 *
 * Only bugs that affect fencing tokens violate safety. If a lease is revoked early or released by another
 * client, the resource rejects the holder's write and the client's operation merely fails.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { raftMutants } from "../../consensus/raft/raft.mutants.ts";
import { LOGS } from "../../parts/logs.ts";
import { lockServiceOver } from "./lock-service.ts";
import { joined, type LockRules, lockQueue, lockRules, semanticsBy } from "./state.ts";

const KLEPPMANN = "Kleppmann, How to do distributed locking, 2016";
/**
 * Settings for randomized checking, where the clock counts actions instead of seconds. The lease is long
 * enough for a client to acquire the lock and write.
 */
const settings = { lease: 10 } as const;

const mutant = (id: string, name: string, patch: Partial<LockRules>): Mutant => ({
  id,
  name,
  source: KLEPPMANN,
  kind: "safety",
  settings,
  protocol: erased(lockServiceOver(LOGS, { ...lockRules, ...patch })),
});

/**
 * Returns a lock service mutant that runs on the named Raft mutant. If the buggy log loses a grant, the lock
 * is granted twice.
 */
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
    // A free lock is deleted, which resets its token counter.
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
