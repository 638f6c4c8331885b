/** The public `withParts` and `inGroups`, which embed protocols such as Raft in a user-defined protocol. */
import { checkNames } from "../../core/errors.ts";
import { type ParameterTable, readParameters, type ValuesOf } from "../../core/settings/parameters.ts";
import type { Context, MessageShape, NodeId } from "../../simulation/protocol.ts";
import { completeProtocol } from "../complete-protocol.ts";
import type { ProtocolDefinition } from "../define-protocol.ts";
import { protocolNamed } from "../index.ts";
import type { Inner, Part } from "./part.ts";
import {
  DERIVED,
  type Holder,
  type Parts,
  type SharedDisk,
  settingsOfPart,
  withParts as whole,
} from "./with-parts.ts";

/**
 * A protocol definition that embeds other protocols. Its `boot` handler also receives the node's parts. A
 * part is the node's instance of the embedded protocol in one group.
 */
export type HolderDefinition<
  Table extends ParameterTable,
  Node extends Holder,
  Message extends MessageShape,
  Durable extends object,
  Rules,
> = Omit<ProtocolDefinition<Table, Node, Message, Durable, Rules>, "boot"> & {
  boot(
    context: Context<ValuesOf<Table>, Message, Rules>,
    durable: Durable | null,
    parts: readonly Part[],
  ): Node;
};

/**
 * Describes groups of nodes that each run the named protocol, for use with `withParts`.
 *
 * `members` lists the nodes of each group, and `settings` configures the embedded protocol. Its default timeouts
 * follow the links and disks of each group.
 *
 * @throws UsageError if the protocol or one of the settings is unknown
 * @example inGroups("raft", { members: [[0, 1, 2], [2, 3, 4]] }).seatsOf(2, {}, 5).length; // => 2
 */
export function inGroups<Settings>(
  name: string,
  {
    members,
    settings = {},
  }: {
    readonly members: Members | ((settings: Settings) => Members);
    readonly settings?: Readonly<Record<string, unknown>>;
  },
): Parts<Settings> {
  const protocol = protocolNamed(name);
  const { parameters } = protocol;
  checkNames("inGroups", `setting of ${name}`, Object.keys(settings), Object.keys(parameters));
  const all = (outer: Settings): Members => (typeof members === "function" ? members(outer) : members);
  // The settings are checked when a group starts, because only then is its network known.
  const unchecked = (nodes: number): Inner["settings"] => {
    const read = readParameters(name, parameters, settings);
    return protocol.derive?.(read, { ...DERIVED, nodes }) ?? read;
  };
  const sizes = (outer: Settings): number[] => all(outer).map(({ length }) => length);
  const { noWriteRetry, maxByzantine } = protocol;
  const asksOnceWith = (size: number): boolean =>
    typeof noWriteRetry === "function" ? noWriteRetry(unchecked(size)) : true;
  return {
    protocols: [protocol],
    groups: (outer) => all(outer).length,
    inner: (outer, group) => ({ protocol, settings: unchecked(all(outer)[group].length) }),
    noWriteRetry: noWriteRetry ? (outer) => sizes(outer).some(asksOnceWith) : undefined,
    maxByzantine:
      maxByzantine &&
      ((_, outer) => Math.min(...sizes(outer).map((size) => maxByzantine(size, unchecked(size))))),
    settingsAmong: (facts) => settingsOfPart(protocol, settings, facts),
    seatsOf: (node, outer) =>
      all(outer).flatMap((nodes, group) => (nodes.includes(node) ? [{ group, members: nodes }] : [])),
  };
}

/** The node IDs of each group, indexed by group number. */
type Members = readonly (readonly NodeId[])[];

/**
 * Embeds other protocols, such as Raft groups, in a protocol definition. Pass the result to `defineProtocol`.
 *
 * Each node gets one *part*, an instance of the embedded protocol, per group that it belongs to. The parts'
 * messages, timers, persistent state, and invariants are added to the definition.
 *
 * Submit an operation with `partIn(node, group)?.request(operation, context)`. The result arrives at the same
 * node as a `replied` or `rejected` message.
 *
 * @example withParts({ name: "on-raft", boot: (context, disk, parts) => ({ parts }), request() {}, messages: {} }, inGroups("raft", { members: [[0, 1, 2]] })).name; // => "on-raft"
 */
export function withParts<
  const Table extends ParameterTable = Readonly<Record<never, never>>,
  Node extends Holder = Holder,
  Message extends MessageShape = MessageShape,
  Durable extends object = object,
  Rules = unknown,
>(
  definition: HolderDefinition<Table, Node, Message, Durable, Rules>,
  parts: Parts<ValuesOf<Table>>,
): ProtocolDefinition<Table, Node, Message, SharedDisk<Durable>, Rules> {
  const own = completeProtocol(definition) as unknown as Parameters<
    typeof whole<Table, Node, Message, Durable, Rules>
  >[0];
  const { mutants } = definition;
  return {
    ...whole(own, parts),
    ...(mutants === undefined ? {} : { mutants }),
  } as unknown as ProtocolDefinition<Table, Node, Message, SharedDisk<Durable>, Rules>;
}
