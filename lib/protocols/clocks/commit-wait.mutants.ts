/**
 * Commit wait mutants: variants that each break one rule, or that run correctly on top of a buggy clock.
 *
 * The rules are from Corbett et al., "Spanner", OSDI 2012, §4.1.2. The start rule requires a timestamp of at
 * least TT.now().latest. The commit wait rule forbids a reply until TT.after(timestamp) is true.
 */
import type { Mutant } from "../../simulation/mutant.ts";
import { type AnyProtocol, erased } from "../../simulation/protocol.ts";
import { clockSyncMutants } from "./clock-sync.mutants.ts";
import { type CommitRules, commitRules, commitWait, commitWaitWith } from "./commit-wait.ts";

const SPANNER = "Corbett et al., Spanner, OSDI 2012, §4.1.2";

/**
 * Defaults for the mutants. They use two single-node groups, and a clock drift large enough to expose a bug
 * within a short randomized test (a random walk of 200 actions).
 */
const MUTANT_DEFAULTS = { kind: "safety", settings: { groups: 2, maxDrift: 0.1 } } as const;

const mutant = (id: string, name: string, patch: Partial<CommitRules>): Mutant => ({
  id,
  name,
  source: SPANNER,
  ...MUTANT_DEFAULTS,
  protocol: erased({ ...commitWait, rules: { ...commitRules, ...patch } }),
});

/** Builds a mutant that runs commit wait on top of the named clock-sync mutant. */
function withClockBug(id: string, bug: string): Mutant {
  const { source, protocol } = clockSyncMutants.find(({ name }) => name === bug) as Mutant;
  return {
    id,
    name: `clock-${bug}`,
    source,
    ...MUTANT_DEFAULTS,
    protocol: erased(commitWaitWith(protocol as AnyProtocol)),
  };
}

export const commitWaitMutants: readonly Mutant[] = [
  mutant("CW1", "answer-without-wait", { hasPassed: () => true }),
  mutant("CW2", "stamp-by-the-middle-of-the-interval", {
    stamp: ({ earliest, latest }) => (earliest + latest) / 2,
  }),
  mutant("CW3", "wait-by-the-latest-time", { hasPassed: (stamp, { latest }) => latest > stamp }),
  withClockBug("CW4", "drift-between-polls-forgotten"),
];
