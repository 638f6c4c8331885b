/** PBFT mutants, each of which breaks one rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { pbft } from "./pbft.ts";
import { type PbftRules, pbftRules } from "./state.ts";

const mutant = (id: string, name: string, source: string, patch: Partial<PbftRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  nodes: 4,
  protocol: erased({ ...pbft, rules: { ...pbftRules, ...patch } }),
});

let votes = 0;

export const pbftMutants: readonly Mutant[] = [
  mutant("B1", "view-change-drops-what-is-prepared", "Castro and Liskov 1999, §4.4: the set P", {
    carried: () => [],
  }),
  mutant("B2", "takes-over-the-oldest", "Castro and Liskov 1999, §4.4: the highest view number", {
    wins: (one, other) => one.view < other.view,
  }),
  mutant("B3", "votes-for-two-batches", "Castro and Liskov 1999, §4.2: no other pre-prepare for v and n", {
    mayAccept: () => true,
  }),
  mutant("B4", "one-node-votes-twice", "Castro and Liskov 1999, §4.2: 2f prepares from different backups", {
    voterOf: () => votes++,
  }),
];
