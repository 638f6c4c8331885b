/**
 * Raft cluster configurations. A node always uses the latest configuration in its log, committed or not
 * (thesis §4.1).
 */
import { majority } from "../../../core/spec/system.ts";
import { countVotes, firstNodes, includes, type NodeSet, union } from "../vote-sets.ts";
import type { Settings } from "./settings.ts";
import { type Configuration, configUpTo, lastIndex, type RaftNode } from "./state.ts";

/**
 * Returns the quorum size for the voters in `group`, which is normally a majority. If the `quorum` setting is
 * k votes above or below a majority of the initial configuration, the result is likewise k votes above or
 * below a majority of `group`.
 */
const quorumOf = (group: NodeSet, settings: Settings): number => {
  const nodes = countVotes(group);
  return Math.min(nodes, majority(nodes) + settings.quorum - majority(settings.members));
};

/** Creates a configuration. `next` is the new voter set during joint consensus, and 0 otherwise. */
export function configuration(voters: NodeSet, next: NodeSet, settings: Settings): Configuration {
  const nextQuorum = next === 0 ? 0 : quorumOf(next, settings);
  return { voters, quorum: quorumOf(voters, settings), next, nextQuorum };
}

/** Returns the initial configuration, whose voters are nodes 0 to `members` - 1. */
export const initialConfiguration = (settings: Settings): Configuration =>
  configuration(firstNodes(settings.members), 0, settings);

/** Returns all voters, both old and new during joint consensus. */
export const membersOf = (config: Configuration): NodeSet => union(config.voters, config.next);

/**
 * Switches the node to the configuration at log index `index`. Any membership change also turns on leader
 * stickiness, because a removed server may not know of its removal and could disrupt the cluster (thesis
 * §4.2.3).
 */
export function applyConfiguration(node: RaftNode, config: Configuration, index: number): void {
  node.config = config;
  node.configIndex = index;
  if (index === 0) return;
  node.tracksLeaderContact = true;
  node.stickyLeader = true;
}

/**
 * Switches to the latest configuration after the log has changed from index `changed` on. If the current
 * configuration was truncated, the node falls back to an earlier one.
 */
export function refreshConfiguration(node: RaftNode, changed: number): void {
  if (node.configIndex >= changed) {
    const { config, index } = configUpTo(node, lastIndex(node));
    applyConfiguration(node, config, index);
    return;
  }
  for (let index = lastIndex(node); index >= changed; index--) {
    const config = node.log.get(index)?.config ?? null;
    if (config === null) continue;
    applyConfiguration(node, config, index);
    return;
  }
}

/**
 * Returns whether the node may start an election. The node must be a voter, or its removal from the cluster
 * must still be uncommitted (thesis §4.2.2).
 */
export const isPromotable = (node: RaftNode): boolean =>
  includes(membersOf(node.config), node.id) || node.configIndex > node.commit;
