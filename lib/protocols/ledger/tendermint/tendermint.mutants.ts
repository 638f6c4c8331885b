/** Tendermint mutants, each of which breaks one rule. */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type TendermintRules, tendermintRules } from "./state.ts";
import { tendermint } from "./tendermint.ts";

const PAPER = "Buchman, Kwon, Milosevic 2018, Algorithm 1";

const mutant = (id: string, name: string, source: string, patch: Partial<TendermintRules>): Mutant => ({
  id,
  name,
  source,
  kind: "safety",
  nodes: 4,
  protocol: erased({ ...tendermint, rules: { ...tendermintRules, ...patch } }),
});

let votes = 0;

export const tendermintMutants: readonly Mutant[] = [
  mutant("T1", "forgets-its-lock", `${PAPER}, lines 23 and 29`, { mayPrevote: () => true }),
  mutant("T2", "one-node-votes-twice", `${PAPER}, line 49: 2f + 1 messages from distinct processes`, {
    voterOf: () => votes++,
  }),
  mutant("T3", "signs-again-after-a-restart", "CometBFT, privval/file.go: the last signed state", {
    remembers: false,
  }),
];
