/**
 * Mencius mutants: variants that each break one rule of Mencius (Mao, Junqueira & Marzullo, OSDI 2008, §4) or
 * of the underlying Paxos.
 *
 * Two are implementation pitfalls:
 * - M10 infers skips as if channels were FIFO. The paper assumes that they are, but datagrams can be
 *   reordered.
 * - M12 acknowledges a write as soon as its own slot is chosen. A distant server that has not yet seen the
 *   write could still use an earlier slot.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { mencius } from "./mencius.ts";
import { type MenciusRules, menciusRules } from "./rules.ts";
import type { MenciusNode, MenciusRecord } from "./state.ts";

const SOURCE = "Mao, Junqueira & Marzullo, Mencius, OSDI 2008";

function mutant(
  id: string,
  name: string,
  section: string,
  patch: Partial<MenciusRules>,
  more: Partial<Pick<Mutant, "kind" | "reason" | "nodes" | "source" | "scenario" | "settings">> = {},
): Mutant {
  return {
    id,
    name,
    source: `${SOURCE}, ${section}`,
    kind: "safety",
    // A small `revokeAhead` lets even a short randomized run reach the end of a range of revoked slots. With
    // `writeFirst`, a restarted server resumes exactly at its persisted next slot, so any state that it lost
    // has an immediate effect.
    settings: { revokeAhead: 4, writeFirst: true },
    ...more,
    protocol: erased({ ...mencius, rules: { ...menciusRules, ...patch } }),
  };
}

const nothing = (): void => {};

/** Builds a progress record that omits all skips since the server's last suggestion. */
const withoutSkips = (node: MenciusNode, record: Partial<MenciusRecord> = {}): MenciusRecord => {
  const { skippedFrom, executed, held, highestBallot } = node;
  return { changed: [], next: skippedFrom, skippedFrom, executed, held, highestBallot, ...record };
};

export const menciusMutants: readonly Mutant[] = [
  mutant("M1", "suggestion-not-persisted", "§4.2", { saveSuggestion: nothing }),
  mutant("M2", "vote-not-persisted", "§4.2", { saveVotes: nothing }),
  mutant(
    "M3",
    "skip-not-persisted",
    "§4.3, Rule 2",
    {
      saveVotes(node, slots, ctx) {
        const changed = slots.map((slot) => {
          const { promised, ballot, operation } = node.slots.get(slot) ?? {
            promised: 0,
            ballot: -1,
            operation: null,
          };
          return { slot, promised, ballot, operation };
        });
        ctx.persist(withoutSkips(node, { changed }));
      },
    },
    { scenario: "mencius-skip" },
  ),
  mutant("M4", "promise-not-persisted", "§4.2", { savePromises: nothing }),
  mutant("M5", "vote-below-promise", "§4.2", { mayVote: () => true }),
  mutant("M6", "no-op-whatever-was-accepted", "§4.2", { valueToPropose: () => null }),
  mutant("M7", "lowest-ballot-wins", "§4.2", {
    outranks: (vote, best) => best === undefined || vote.ballot < best.ballot,
  }),
  mutant("M8", "minority-quorum", "§4.2", { quorum: (settings) => settings.quorum - 1 }),
  mutant("M9", "revoked-slots-used", "§4.3, Rule 3", { passRevoked: nothing }),
  mutant("M10", "skips-inferred-without-order", "§4.4, Optimizations 1 and 2", { skipsBegin: () => 0 }),
  mutant("M11", "executed-over-gaps", "§4.3", {
    isReady: (slot) => slot === undefined || slot.ballot < 0 || menciusRules.isReady(slot),
  }),
  mutant("M12", "answered-once-its-own-slot-is-chosen", "§4.3", {
    whenChosen(_node, operation, ctx) {
      if (operation.kind === "write") ctx.reply(operation, operation.id);
    },
  }),
  mutant(
    "M13",
    "ballot-reused-after-restart",
    "§4.2",
    { saveBallot: nothing },
    { scenario: "mencius-ballot-reuse" },
  ),
  mutant(
    "M14",
    "retry-applied-twice",
    "§4.3",
    { apply: (node, operation) => node.machine.write(operation) },
    { source: "Ongaro, Consensus: Bridging Theory and Practice, 2014, §6.3" },
  ),
  mutant(
    "M15",
    "slot-used-again-after-restart",
    "§4.2",
    { leavesAlone: () => 0 },
    { settings: { revokeAhead: 4 } },
  ),
];
