/** Enumerates the distinct ways in which a given number of nodes or sites can fail. */

import { realSiteNames } from "../../core/spec/real-sites.ts";
import type { NodeId, SystemSpec } from "../../core/spec/system.ts";
import { listed } from "../../core/words.ts";
import { protocolNamed } from "../../protocols/index.ts";

export interface Crash {
  /** Description of the crashed nodes, such as "1 fast server and 2 servers". */
  readonly name: string;
  readonly isPlural: boolean;
  readonly nodes: readonly NodeId[];
}

/** A group of interchangeable nodes: crashing any one of them has the same effect. */
interface NodeClass {
  /** Returns a label for `count` nodes of this class, such as "2 followers". */
  readonly name: (count: number) => string;
  readonly nodes: NodeId[];
}

/**
 * Maximum size of a group in which the crash of each node is tested separately. Separate tests are needed if
 * the protocol does not declare which nodes are interchangeable.
 */
const MAX_NODES_TRIED_SINGLY = 7;
/**
 * Maximum number of crash combinations to test. A combination specifies how many nodes crash in each class of
 * interchangeable nodes. If there are more combinations, only those that concentrate the crashes in one class
 * are tested.
 */
const MAX_COMBINATIONS = 35;

/**
 * Lists the distinct ways in which `count` of the `members` can crash.
 * @param text the label to use if there is only one way
 */
export function crashesOf(
  system: SystemSpec,
  members: readonly NodeId[],
  count: number,
  text: string,
): Crash[] {
  const classes = classesOf(system, members);
  if (classes.length <= 1 || count >= members.length)
    return [{ name: text, isPlural: count > 1, nodes: members.slice(0, count) }];
  const sizes = classes.map(({ nodes }) => nodes.length);
  return splitsOf(sizes, count).map((split) => ({
    name: listed(classes.flatMap(({ name }, i) => (split[i] === 0 ? [] : [name(split[i])]))),
    isPlural: count > 1,
    nodes: classes.flatMap(({ nodes }, i) => nodes.slice(0, split[i])),
  }));
}

/** Lists the ways in which `count` sites can fail. Sites without nodes are ignored. */
export function siteCrashes(
  sites: readonly (readonly [name: string, nodes: NodeId[]])[],
  count: number,
): Crash[] {
  const used = sites.filter(([, nodes]) => nodes.length > 0).sort(([a], [b]) => (a < b ? -1 : 1));
  const ones = used.map(() => 1);
  return splitsOf(ones, Math.min(count, used.length), Number.POSITIVE_INFINITY).map((split) => {
    const failed = used.filter((_, i) => split[i] === 1);
    const nodes = failed.flatMap(([, inSite]) => inSite);
    return { name: listed(failed.map(([name]) => name)), isPlural: failed.length > 1, nodes };
  });
}

/** Groups nodes into interchangeable classes by role, site, machine type, and existing faults. */
function classesOf(system: SystemSpec, members: readonly NodeId[]): NodeClass[] {
  const { protocol, settings, network, machines = [], faults = [] } = system;
  const { nodeClass, role, entry } = protocolNamed(protocol);
  const leader = entry === "leader" ? Math.max(0, Number(settings.initialLeader ?? 0)) : -1;
  const sites = realSiteNames(network);
  const isSpread = new Set(members.map((node) => sites[node])).size > 1;
  const isKnown = nodeClass !== undefined || entry === "leader";
  const isUnique = (node: NodeId): boolean =>
    faults.some((fault) => "node" in fault && fault.node === node) ||
    (!isKnown &&
      (members.length <= MAX_NODES_TRIED_SINGLY || node === members[0] || node === members.at(-1)));
  const classes = new Map<string, NodeClass>();
  for (const node of members) {
    const noun = nodeClass?.(node, settings) ?? role?.(node, settings) ?? (leader < 0 ? "node" : "follower");
    const machine = machines.find(({ nodes }) => nodes.includes(node));
    const site = isSpread ? ` in ${sites[node]}` : "";
    const like =
      machine === undefined || members.every((one) => machine.nodes.includes(one))
        ? ""
        : ` like node ${machine.nodes[0]}`;
    const name = (count: number): string => {
      if (node === leader) return "the initial leader";
      return isUnique(node)
        ? `node ${node}`
        : `${count} ${noun}${count === 1 || noun.endsWith("s") ? "" : "s"}${like}${site}`;
    };
    const known = classes.get(name(1)) ?? { name, nodes: [] };
    known.nodes.push(node);
    classes.set(name(1), known);
  }
  return [...classes.values()];
}

/**
 * Lists the ways to pick `count` items from classes of the given sizes. Each result has one count per class.
 */
function splitsOf(sizes: readonly number[], count: number, most = MAX_COMBINATIONS): number[][] {
  const splits: number[][] = [];
  const limit = Math.max(most, sizes.length);
  const extend = (taken: readonly number[], left: number): void => {
    const rest = sizes.slice(taken.length);
    if (splits.length > limit || left > rest.reduce((sum, size) => sum + size, 0)) return;
    if (left === 0) splits.push([...taken, ...rest.map(() => 0)]);
    else for (let here = Math.min(left, rest[0]); here >= 0; here--) extend([...taken, here], left - here);
  };
  extend([], count);
  return splits.length <= limit ? splits : sizes.map((_, first) => concentrated(sizes, count, first));
}

/**
 * Picks as many items as possible from class `first`, and the rest from the following classes, wrapping
 * around.
 */
function concentrated(sizes: readonly number[], count: number, first: number): number[] {
  const split = sizes.map(() => 0);
  for (let step = 0, left = count; step < sizes.length; step++) {
    const at = (first + step) % sizes.length;
    split[at] = Math.min(left, sizes[at]);
    left -= split[at];
  }
  return split;
}
