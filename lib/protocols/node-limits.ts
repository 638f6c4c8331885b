/** Limits the numbers of nodes and groups by how a protocol's work grows with them. */
import { DomainError } from "../core/errors.ts";
import { LIMITS } from "../core/limits.ts";

/** Protocols whose messages or state grow with the square of the number of nodes. */
const GROUPS = [
  ...["multi-paxos", "flexible-paxos", "fast-paxos", "epaxos", "zab", "mencius", "pig-paxos", "pbft"],
  ...["tendermint", "narwhal", "mysticeti", "multi-raft", "sentinel", "chain", "craq", "two-phase-commit"],
  ...["calvin", "spanner", "failure-detector", "commit-wait", "causal-messages"],
];

/** Protocols whose work grows linearly with the number of nodes, but which keep much state for each node. */
const FLEETS = [
  ...["raft", "paxos", "hotstuff", "abd", "primary-backup", "atomic-commit"],
  ...["services", "llm-serving", "block-store", "log", "job-scheduler", "sharded-store", "quorum-store"],
  ...["dynamo-store", "crdt", "transaction-store", "percolator", "saga", "mutex", "lock-service", "redlock"],
  ...["clock-sync", "swim", "proof-of-work", "proof-of-stake"],
];

/** Returns the largest number of nodes with which a protocol can be simulated. */
export const nodeLimitOf = (protocol: string): number =>
  GROUPS.includes(protocol)
    ? LIMITS.groupNodes
    : FLEETS.includes(protocol)
      ? LIMITS.fleetNodes
      : LIMITS.nodes;

/** Throws a `DomainError` if a protocol has too many nodes to be simulated. */
export function rejectTooManyNodes(protocol: string, nodes: number): void {
  const limit = nodeLimitOf(protocol);
  if (nodes > limit) throw new DomainError(`${protocol}: nodes must be <= ${limit}, got ${nodes}`);
}

/** Throws a `DomainError` if a system has too many groups or partitions. */
export function rejectTooManyGroups(protocol: string, groups: number, nodes: number): void {
  const limit = Math.min(LIMITS.groups, Math.floor(LIMITS.nodesTimesGroups / nodes));
  if (groups > limit)
    throw new DomainError(
      `${protocol}: groups, partitions, or slots must be <= ${limit} with ${nodes} nodes, got ${groups}`,
    );
}
