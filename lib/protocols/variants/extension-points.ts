/** The rules that a variant may replace. They stay the same when a protocol's internal rules change. */
import type { NodeId } from "../../simulation/protocol.ts";
import type { EPaxosRules } from "../consensus/epaxos/rounds.ts";
import type { MultiPaxosRules } from "../consensus/multi-paxos/rules.ts";
import type { RaftRules } from "../consensus/raft/rules.ts";
import { intersection, type NodeSet, nodesIn } from "../consensus/vote-sets.ts";

/** Returns whether `voters` are a quorum of `members`. Every superset of a quorum must be a quorum too. */
export type QuorumRule<Settings> = (
  voters: readonly NodeId[],
  members: readonly NodeId[],
  context: { readonly settings: Settings; readonly nodes: number },
) => boolean;

/** The rules that `extendProtocol` can replace, by base protocol. */
export interface ExtensionPoints<Settings> {
  readonly raft: {
    /** Decides elections, commits, and reads. */
    readonly isQuorum?: QuorumRule<Settings>;
  };
  readonly "multi-paxos": {
    /** Decides phase 2. Without `isPrepareQuorum`, it also decides phase 1. */
    readonly isQuorum?: QuorumRule<Settings>;
    readonly isPrepareQuorum?: QuorumRule<Settings>;
  };
  readonly epaxos: Partial<Pick<EPaxosRules, "mayCommitFast" | "majority">>;
}

type Points = ExtensionPoints<unknown>;
type Rule = QuorumRule<unknown>;

const holds = (rule: Rule, votes: NodeSet, members: NodeSet, context: Parameters<Rule>[2]): boolean =>
  rule(nodesIn(intersection(votes, members)), nodesIn(members), context);

/** The names of each protocol's extension points, and their translation into its internal rules. */
export const EXTENSION_POINTS: Readonly<
  Record<string, readonly [names: readonly string[], translate: (given: never) => object] | undefined>
> = {
  raft: [
    ["isQuorum"],
    ({ isQuorum: rule }: Points["raft"]): Partial<RaftRules> => ({
      ...(rule && {
        isQuorum: ({ voters, next }, votes, ctx) =>
          holds(rule, votes, voters, ctx) && (next === 0 || holds(rule, votes, next, ctx)),
      }),
    }),
  ],
  "multi-paxos": [
    ["isQuorum", "isPrepareQuorum"],
    ({ isQuorum, isPrepareQuorum: first = isQuorum }: Points["multi-paxos"]): Partial<MultiPaxosRules> => ({
      ...(isQuorum && { hasVotes: ({ members }, votes, ctx) => holds(isQuorum, votes, members, ctx) }),
      ...(first && { hasPromises: ({ members }, votes, ctx) => holds(first, votes, members, ctx) }),
    }),
  ],
  epaxos: [["mayCommitFast", "majority"], (given: Points["epaxos"]) => given],
};
