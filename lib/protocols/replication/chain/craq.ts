/**
 * CRAQ: chain replication in which every server in the chain serves queries.
 *
 * Source: Terrace & Freedman, "Object Storage on CRAQ: High-throughput chain replication for read-mostly
 * workloads", ATC 2009.
 *
 * Promises and assumptions: The same as for chain replication (see `chain.ts`).
 *
 * Leaves out: Weaker read consistency (§2.4), chains that span data centers (§3.1), and incremental state
 * transfer.
 *
 * A server reads a clean object locally. For a dirty object, which has uncommitted versions, it sends a
 * version query to the tail (§2.3). Read throughput therefore scales with the chain's length when writes are
 * rare. Under heavy writes, each read costs the tail one small message.
 */

import { partOf } from "../../../simulation/custom-metrics.ts";
import { BY_KEY, LEADERLESS } from "../../usual-load.ts";
import { type ChainProtocol, chain } from "./chain.ts";
import {
  busiestServer,
  type Chain,
  type ChainRules,
  type Ctx,
  chainRules,
  settingsValidator,
} from "./state.ts";

/** Picks this node if it is in the chain. Otherwise, picks a member by node ID to spread the queries. */
function pickQueryServer({ members }: Chain, { self }: Ctx): number {
  return members.includes(self) ? self : members[self % members.length];
}

export const craqRules: ChainRules = { ...chainRules, queried: pickQueryServer };

/**
 * CRAQ: chain replication in which every server in a chain serves reads. The last node is the master.
 *
 * @example craq({ network: network.lan({ nodes: 4, rtt: ms(1) }), replicas: 2 }).settings.servers; // => 3
 */
export const craq: ChainProtocol = {
  ...chain,
  traits: ({ replicas, chains }) => ({ copies: replicas, shards: chains }),
  // Every server answers reads, which wait only for the writes of their own key.
  defaults: { ...LEADERLESS, ...BY_KEY },
  name: "craq",
  title: "CRAQ: chain replication with queries at any server",
  source: "Terrace & Freedman, Object Storage on CRAQ, ATC 2009",
  rules: craqRules,
  check: settingsValidator("craq"),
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
      better: "lower",
      meaning: "fraction of queries at non-tail servers that needed a version query to the tail",
      of: partOf("dirtyReads", "readsElsewhere"),
    },
  },
};
