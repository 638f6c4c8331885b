/**
 * Commit wait with one rule broken at a time, and right itself over clocks that are not.
 *
 * Source: Corbett et al., "Spanner", OSDI 2012, §4.1.2: the start rule (no time stamp before TT.now().latest) and the commit wait rule
 * (no answer before TT.after of it). The clocks' own bugs are those of their own list.
 */
import type { Mutant } from "../../simulation/mutant.ts";
import { type AnyProtocol, erased } from "../../simulation/protocol.ts";
import { clockSyncMutants } from "./clock-sync.mutants.ts";
import { type CommitRules, commitRules, commitWait, commitWaitBy } from "./commit-wait.ts";

const SPANNER = "Corbett et al., Spanner, OSDI 2012, §4.1.2";

/** Two groups of one node, and clocks that drift so much that two hundred actions show it. */
const HUNTED = { kind: "safety", settings: { groups: 2, maxDrift: 0.1 } } as const;

const mutant = (id: string, name: string, patch: Partial<CommitRules>): Mutant => ({
  id,
  name,
  source: SPANNER,
  ...HUNTED,
  protocol: erased({ ...commitWait, rules: { ...commitRules, ...patch } }),
});

/** A bug of the clocks'. */
function inClocks(id: string, bug: string): Mutant {
  const { source, protocol } = clockSyncMutants.find(({ name }) => name === bug) as Mutant;
  return {
    id,
    name: `clock-${bug}`,
    source,
    ...HUNTED,
    protocol: erased(commitWaitBy(protocol as AnyProtocol)),
  };
}

export const commitWaitMutants: readonly Mutant[] = [
  mutant("CW1", "answer-without-wait", { hasPassed: () => true }),
  mutant("CW2", "stamp-by-the-middle-of-the-interval", {
    stamp: ({ earliest, latest }) => (earliest + latest) / 2,
  }),
  mutant("CW3", "wait-by-the-latest-time", { hasPassed: (stamp, { latest }) => latest > stamp }),
  inClocks("CW4", "drift-between-polls-forgotten"),
];
