/**
 * The interface shared by all key placement algorithms. Placements are immutable. Adding or removing a node
 * returns a new placement, and the keys whose owners differ between the two are the ones that must move.
 */
import { DomainError, show } from "../../../core/errors.ts";
import type { NodeId } from "../../../core/spec/system.ts";
import type { Key } from "./key-hash.ts";

/** An immutable mapping from keys to the nodes that own them. */
export interface Placement {
  /** The algorithm's common name. */
  readonly name: string;
  /** The nodes, in the order given. */
  readonly nodes: readonly NodeId[];
  owner(key: Key): NodeId;
  /**
   * Returns the fraction of uniformly hashed keys that each node owns, in the order of `nodes`. The fractions
   * sum to 1.
   */
  shares(): readonly number[];
  /**
   * Returns a placement with a node added.
   * @throws DomainError if the node is already present
   */
  with(node: NodeId): Placement;
  /**
   * Returns a placement with a node removed.
   * @throws DomainError if the node is not present or is the only one
   */
  without(node: NodeId): Placement;
  /**
   * Returns `count` distinct nodes for a key's replicas, starting with its owner. Absent if the algorithm
   * defines no replicas.
   */
  replicas?(key: Key, count: number): NodeId[];
}

/** Validates that `nodes` is a nonempty list of distinct node IDs, and returns a copy. */
export function checkedNodes(where: string, nodes: readonly NodeId[]): readonly NodeId[] {
  if (!Array.isArray(nodes) || nodes.length === 0)
    throw new DomainError(`${where}: nodes must be a list of at least 1 node, got ${show(nodes)}`);
  for (const node of nodes)
    if (!Number.isInteger(node) || node < 0 || node > 0x7fffffff)
      throw new DomainError(`${where}: node must be an integer >= 0 and < 2^31, got ${show(node)}`);
  if (new Set(nodes).size !== nodes.length)
    throw new DomainError(`${where}: nodes must be distinct, got ${show(nodes)}`);
  return [...nodes];
}

/** Validates that a hash seed is an unsigned 32-bit integer. */
export function checkedSeed(where: string, seed: number): number {
  if (!Number.isInteger(seed) || seed < 0 || seed > 0xffffffff)
    throw new DomainError(`${where}: seed must be an integer >= 0 and < 2^32, got ${show(seed)}`);
  return seed;
}

/** Validates that `count` is an integer from 1 to `limit`. */
export function checkedCount(where: string, name: string, count: number, limit: number): number {
  if (!Number.isInteger(count) || count < 1 || count > limit)
    throw new DomainError(`${where}: ${name} must be an integer >= 1 and <= ${limit}, got ${show(count)}`);
  return count;
}

/** Returns `nodes` with a node appended. Throws if it is already present. */
export function nodesWith(where: string, nodes: readonly NodeId[], node: NodeId): NodeId[] {
  if (nodes.includes(node)) throw new DomainError(`${where}: node must be new, got ${node}`);
  return [...nodes, node];
}

/** Returns `nodes` without the given node. Throws if it is not present. */
export function nodesWithout(where: string, nodes: readonly NodeId[], node: NodeId): NodeId[] {
  if (!nodes.includes(node))
    throw new DomainError(`${where}: node must be one of ${nodes.join(", ")}, got ${show(node)}`);
  return nodes.filter((other) => other !== node);
}
