/**
 * CRAQ: chain replication whose queries any server of the chain answers.
 *
 * Source      Terrace & Freedman, "Object Storage on CRAQ: High-throughput chain replication for read-mostly workloads", ATC 2009
 * Promises    as chain replication: every object is linearizable while one server of its chain is left
 * Assumes     as chain replication (`chain.ts`)
 * Leaves out  weaker reads (§2.4); chains over several data centers (§3.1); copying a chain's objects in parts
 *
 * A server answers for an object that is clean by itself. Of one that is dirty it holds several versions, and asks the tail which of
 * them is committed (§2.3). So reads scale with the servers while writes are few, and with writes fall back to one short question.
 */
import { partOf } from "../../../simulation/own-measures.ts";
import { type ChainProtocol, chain } from "./chain.ts";
import { busiestServer, type Chain, type ChainRules, type Ctx, chainRules, checkBy } from "./state.ts";

/** The server itself where it belongs to the chain; else one by the node's number, so that others spread their queries. */
function anyOf({ members }: Chain, { self }: Ctx): number {
  return members.includes(self) ? self : members[self % members.length];
}

export const craqRules: ChainRules = { ...chainRules, queried: anyOf };

/**
 * Chains of servers, all of which answer queries, and a master on the last node.
 * @example craq({ network: network.lan({ nodes: 4, rtt: ms(1) }), replicas: 2 }).settings.servers; // => 3
 */
export const craq: ChainProtocol = {
  ...chain,
  name: "craq",
  title: "CRAQ: chain replication with queries at any server",
  source: "Terrace & Freedman, Object Storage on CRAQ, ATC 2009",
  rules: craqRules,
  check: checkBy("craq"),
  leastUtilisation: (settings, load) => busiestServer(settings, load, false),
  sometimes: {
    ...chain.sometimes,
    readWasClean: (nodes) => nodes.some(({ cleanReads }) => cleanReads > 0),
    readWasDirty: (nodes) => nodes.some(({ dirtyReads }) => dirtyReads > 0),
  },
  counts: (node) => ({
    ...chain.counts?.(node),
    dirtyReads: node.dirtyReads,
    readsElsewhere: node.dirtyReads + node.cleanReads,
  }),
  measures: {
    ...chain.measures,
    dirtyShare: {
      dimension: "one",
      title: "dirty reads",
      meaning: "share of the queries at other servers than the tail that had to ask it for the version",
      of: partOf("dirtyReads", "readsElsewhere"),
    },
  },
};
