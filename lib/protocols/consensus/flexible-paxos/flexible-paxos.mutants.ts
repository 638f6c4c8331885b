/**
 * Flexible Paxos mutants: variants that each break one rule, mostly by confusing the two quorum sizes. They
 * run on four nodes with q1 = 3 and q2 = 2, or on five with q1 = 4 and q2 = 2.
 *
 * Source: Howard, Malkhi & Spiegelman, "Flexible Paxos", OPODIS 2016, §3. F5 and F6 break rules from Lamport,
 * "Paxos Made Simple", 2001.
 */
import type { Mutant } from "../../../simulation/mutant.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type MultiPaxosRules, multiPaxosRules } from "../multi-paxos/rules.ts";
import { countVotes, intersection } from "../vote-sets.ts";
import { flexiblePaxos } from "./flexible-paxos.ts";

const SOURCE = "Howard, Malkhi & Spiegelman, Flexible Paxos, OPODIS 2016, §3";
const FOUR_NODES = { nodes: 4, settings: { quorum: 2, prepareQuorum: 3 } } as const;
const FIVE_NODES = { nodes: 5, settings: { quorum: 2, prepareQuorum: 4 } } as const;
const { quorums } = multiPaxosRules;

function mutant(
  id: string,
  name: string,
  patch: Partial<MultiPaxosRules>,
  more: Pick<Mutant, "nodes" | "settings"> & Partial<Mutant>,
): Mutant {
  const protocol = erased({ ...flexiblePaxos, rules: { ...multiPaxosRules, ...patch } });
  return { id, name, source: SOURCE, kind: "safety", ...more, protocol };
}

export const flexiblePaxosMutants: readonly Mutant[] = [
  mutant(
    "F1",
    "phase-1-by-the-replication-quorum",
    {
      quorums(...given) {
        const { quorum } = quorums(...given);
        return { prepareQuorum: quorum, quorum };
      },
    },
    { ...FOUR_NODES, scenario: "flexible-paxos-prepare" },
  ),
  mutant(
    "F2",
    "phase-1-by-a-majority",
    {
      quorums: (settings, members, first) => ({
        ...quorums(settings, members, first),
        prepareQuorum: Math.floor(members / 2) + 1,
      }),
    },
    FIVE_NODES,
  ),
  mutant(
    "F3",
    "quorums-one-short-of-meeting",
    {
      quorums(...given) {
        const { prepareQuorum, quorum } = quorums(...given);
        return { prepareQuorum, quorum: quorum - 1 };
      },
    },
    FOUR_NODES,
  ),
  mutant(
    "F4",
    "promises-of-others-assumed",
    {
      hasPromises: (config, promises) =>
        countVotes(intersection(promises, config.members)) + 1 >= config.prepareQuorum,
    },
    FOUR_NODES,
  ),
  mutant("F5", "promises-of-an-earlier-ballot-kept", { forget() {} }, FOUR_NODES),
  mutant("F6", "ignore-accepted-values", { adopts: () => false }, FOUR_NODES),
  mutant(
    "F7",
    "quorums-swapped",
    {
      quorums(...given) {
        const { prepareQuorum: quorum, quorum: prepareQuorum } = quorums(...given);
        return { prepareQuorum, quorum };
      },
    },
    {
      ...FOUR_NODES,
      kind: "equivalent",
      reason:
        "swapped quorums still intersect, so only the number of replies that each phase waits for changes",
    },
  ),
];
