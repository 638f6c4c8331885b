/**
 * PigPaxos mutants: variants that each break one relay rule, or a Multi-Paxos rule that relays affect.
 *
 * A relay aggregates votes, and an aggregate must count for exactly the votes in it (Charapko, Ailijiang &
 * Demirbas, SIGMOD 2021, §3). Stale votes at the leader itself are covered by Multi-Paxos mutant P15.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { includes, including } from "../vote-sets.ts";
import { type PigPaxosRules, pigPaxos, pigPaxosRules } from "./pig-paxos.ts";
import { relayGroups } from "./relay.ts";

const SOURCE = "Charapko, Ailijiang & Demirbas, PigPaxos, SIGMOD 2021, §3";

type More = Partial<Pick<Mutant, "kind" | "reason" | "nodes" | "settings" | "source" | "scenario">>;

function mutant(id: string, name: string, patch: Partial<PigPaxosRules>, more: More = {}): Mutant {
  const protocol = erased({ ...pigPaxos, rules: { ...pigPaxosRules, ...patch } });
  return { id, name, source: SOURCE, kind: "safety", ...more, protocol };
}

const nothing = (): void => {};
const FIVE_NODES = { nodes: 5 } as const;
/** Puts all followers in one group, so that a single relay collects every vote. */
const ONE_GROUP = { nodes: 5, settings: { groups: 1 } } as const;
const SIMPLE = { source: "Lamport, Paxos Made Simple, 2001, §2.2" } as const;

export const pigPaxosMutants: readonly Mutant[] = [
  mutant(
    "G1",
    "silence-is-consent",
    { answersFor: (aggregate) => aggregate.group },
    { scenario: "pig-paxos-silence" },
  ),
  mutant(
    "G2",
    "aggregate-stands-for-its-group",
    {
      votersOf: (m, from, ctx) =>
        relayGroups(ctx.self, ctx.nodes, ctx.settings.groups).find((group) => includes(group, from)) ??
        m.voters,
    },
    FIVE_NODES,
  ),
  mutant(
    "G3",
    "relay-votes-before-its-disk",
    {
      countsOwn(aggregate, relay) {
        aggregate.voters = including(aggregate.voters, relay);
      },
    },
    { ...FIVE_NODES, scenario: "pig-paxos-relay-votes" },
  ),
  mutant("G4", "refusal-counts-as-vote", {
    isVote: (answer) => answer.kind === "accepted" || answer.kind === "refused",
  }),
  mutant(
    "G5",
    "aggregate-mixes-ballots",
    { belongsTo: () => true },
    {
      ...ONE_GROUP,
      kind: "scripted",
      reason:
        "the bug shows only if a delayed vote reaches a relay that is collecting votes for the same slot in a later ballot, and the voter's record of that vote is lost",
      scenario: "pig-paxos-mixed-ballots",
    },
  ),
  // Counts a duplicate vote as an additional voter.
  mutant(
    "G6",
    "count-duplicate-relayed-votes",
    {
      addRelayed: (voters, from) =>
        includes(voters, from) ? Number(voters) | (Number(voters) + 1) : including(voters, from),
    },
    ONE_GROUP,
  ),
  mutant("G7", "relayed-accept-below-promise", { mayAccept: () => true }, SIMPLE),
  mutant(
    "G8",
    "relayed-accept-not-persisted",
    {
      saveAccept: ({ ballot }, ctx) => ctx.persist({ kind: "promised", ballot }),
    },
    SIMPLE,
  ),
  mutant(
    "G9",
    "promise-not-persisted",
    { savePromise: nothing },
    { ...SIMPLE, scenario: "pig-paxos-forgotten-promise" },
  ),
];
