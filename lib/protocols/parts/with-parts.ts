/**
 * A protocol whose nodes hold others as parts: all that those need of it, so that its own file shows only what is its own.
 *
 * Messages, timers and invariants of the parts keep their names, and its own have others.
 */
import { DomainError } from "../../core/errors.ts";
import { type ParameterTable, readParameters, type ValuesOf } from "../../core/parameters.ts";
import type {
  AnyProtocol,
  Context,
  DurableState,
  MessageShape,
  NodeId,
  Protocol,
  SystemFacts,
} from "../../simulation/protocol.ts";
import {
  GroupMessage,
  type Inner,
  type Onward,
  Part,
  type PartHandler,
  PartRecord,
  type Seat,
} from "./part.ts";

/** Facts of the network for the settings of a part: those of the whole system have been derived from them already. */
export const DERIVED: Omit<SystemFacts, "nodes"> = { longestRtt: 0, regions: 1, write: 0 };

/** A node that holds parts: one for each of its seats. */
export interface Holder {
  readonly parts: readonly Part[];
}

/** What the nodes hold. */
export interface Parts<Settings> {
  /** All that may run in a part, under whatever settings. */
  readonly protocols: readonly AnyProtocol[];
  /** How many groups there are, where a node may sit in several; absent: in one at most, and all groups run the same. */
  groups?(settings: Settings): number;
  /** What a group runs. */
  inner(settings: Settings, group: number): Omit<Inner, "which">;
  /** Where a node sits, in ascending order of group. */
  seatsOf(node: NodeId, settings: Settings, nodes: number): readonly Seat[];
}

/** A protocol but for what follows from its parts. */
export type Own<
  Table extends ParameterTable,
  Node extends Holder,
  Message extends MessageShape,
  Durable,
  Rules,
> = Omit<Protocol<Table, Node, Message, Durable, Rules>, "boot" | "durable" | "always"> & {
  readonly durable?: DurableState<ValuesOf<Table>, Durable, Rules>;
  readonly always?: Protocol<Table, Node, Message, Durable>["always"];
  boot(
    context: Context<ValuesOf<Table>, Message, Rules>,
    durable: Durable | null,
    parts: readonly Part[],
  ): Node;
};

/** A disk that a node and its parts write to. */
export interface SharedDisk<Durable> {
  readonly own: Durable | null;
  /** By group. */
  readonly parts: Map<number, object>;
}

/**
 * Settings of a part: those that it shares with its holder by name, and for the rest its defaults.
 *
 * @throws DomainError where the part refuses them
 */
export function settingsOfPart(
  protocol: AnyProtocol,
  given: Readonly<Record<string, unknown>>,
  facts: SystemFacts,
): ValuesOf<ParameterTable> {
  const shared = Object.entries(given).filter(([name]) => name in protocol.parameters);
  const read = readParameters(protocol.name, protocol.parameters, Object.fromEntries(shared));
  const settings = protocol.derive?.(read, facts) ?? read;
  protocol.check?.(settings, facts.nodes);
  return settings;
}

/** The protocol whole, with its parts. */
export function withParts<
  Table extends ParameterTable,
  Node extends Holder,
  Message extends MessageShape,
  Durable = object,
  Rules = unknown,
>(
  own: Own<Table, Node, Message, Durable, Rules>,
  parts: Parts<ValuesOf<Table>>,
): Protocol<Table, Node, Message, SharedDisk<Durable>, Rules> {
  type Whole = Protocol<Table, Node, Message, SharedDisk<Durable>, Rules>;
  const innerOf = remembered(parts);
  const { always = {}, revision, describe } = own;
  const several = parts.groups !== undefined;
  return {
    ...own,
    // Those of the parts first: they are the most, and found the soonest.
    messages: {
      ...ofParts(own, parts, "messages", (kind) => handlerOf(kind, parts)),
      onward: (_node: Node, { to, message }: Onward, _from: NodeId, ctx: Outer) => ctx.send(to, message),
      ...own.messages,
    } as unknown as Whole["messages"],
    timers: {
      ...ofParts(own, parts, "timers", (name) => (node: Node, ctx: object, group = 0) => {
        (several ? partIn(node, group) : node.parts[0])?.fire(name, ctx);
      }),
      ...own.timers,
    },
    ...(parts.groups === undefined
      ? {}
      : { timerSets: (settings) => Math.max(1, parts.groups?.(settings) ?? 1) }),
    always: { ...ofParts(own, parts, "always", invariantOf), ...always },
    revision: (node) =>
      node.parts.reduce(
        (sum, part) => sum + part.countChanges(),
        revision?.(node) ?? (Object.keys(always).length === 0 ? 0 : Number.NaN),
      ),
    ready: (nodes) => own.ready(nodes) && groupsOf(nodes).every((part) => isReady(part, nodes)),
    boot(ctx, disk) {
      const { self, settings, nodes } = ctx;
      const held = parts.seatsOf(self, settings, nodes).map((seat) => {
        const inner = innerOf(settings, seat.group);
        // After a crash a part that has written nothing starts from an empty disk, too.
        const kept = disk && (disk.parts.get(seat.group) ?? emptyDisk(inner, seat));
        return new Part(inner, seat, several, kept, ctx as unknown as Outer);
      });
      return own.boot(ctx, disk?.own ?? null, held);
    },
    durable: sharedDisk(own.durable),
    bytes(message, settings) {
      if (message.kind in own.messages) return own.bytes(message, settings);
      const carried = message instanceof GroupMessage ? message : { group: 0, message };
      const { protocol, settings: inside } = innerOf(settings, carried.group);
      return protocol.bytes(carried.message, inside);
    },
    recordBytes: (record, settings) =>
      record instanceof PartRecord
        ? (record.part.protocol.recordBytes?.(record.record, record.part.settings) ?? 0)
        : (own.recordBytes?.(record, settings) ?? 0),
    describe: (node) =>
      [describe?.(node), ...node.parts.map(({ protocol, state }) => protocol.describe?.(state))]
        .filter((text) => text !== undefined && text !== "")
        .join("; "),
  };
}

const emptyDisk = ({ protocol, settings }: Inner, { members }: Seat): object | null =>
  protocol.durable?.empty(settings, members.length, protocol.rules) ?? null;

type Outer = Context<ValuesOf<ParameterTable>, MessageShape>;

/** What groups run, found out once for the settings of a run. */
function remembered<Settings>(parts: Parts<Settings>): (settings: Settings, group: number) => Inner {
  let known: Settings | null = null;
  let inners: Inner[] = [];
  return (settings, group) => {
    if (known !== settings) [known, inners] = [settings, []];
    if (inners[group] === undefined) {
      const inner = parts.inner(settings, group);
      inners[group] = { ...inner, which: parts.protocols.indexOf(inner.protocol) };
    }
    return inners[group];
  };
}

/** An entry for each name that a table of some part has. */
function ofParts<T>(
  own: { readonly name: string; readonly [table: string]: unknown },
  { protocols }: Pick<Parts<never>, "protocols">,
  table: "messages" | "timers" | "always",
  entry: (name: string) => T,
): Record<string, T> {
  const names = new Set(protocols.flatMap((protocol) => Object.keys(protocol[table])));
  const both = [...names].find((name) => name in ((own[table] as object | undefined) ?? {}));
  if (both !== undefined)
    throw new DomainError(`${own.name}: ${table} must have other names than its parts', got ${both}`);
  return Object.fromEntries([...names].map((name) => [name, entry(name)]));
}

/** What a node does with a message of its parts. */
function handlerOf(kind: string, { protocols, groups }: Pick<Parts<never>, "protocols" | "groups">) {
  // By protocol, in their order: a look-up by name would be the dearest step of a message.
  const handlers = protocols.map(({ messages }) => (messages as Record<string, PartHandler>)[kind]);
  if (groups === undefined)
    return ({ parts }: Holder, message: MessageShape, from: NodeId, ctx: object): void => {
      const part = parts[0];
      part.take(handlers[part.which], message, from, ctx);
    };
  return (node: Holder, { group, message }: GroupMessage, from: NodeId, ctx: object): void => {
    const part = partIn(node, group);
    if (part !== undefined) part.take(handlers[part.which], message, from, ctx);
  };
}

/** A node's part in a group. Where all nodes are in all groups, the group's number is the index. */
export function partIn({ parts }: Holder, group: number): Part | undefined {
  const part = parts[group];
  return part?.group === group ? part : parts.find((other) => other.group === group);
}

/** Records of parts go to theirs, the others to the node's own. */
function sharedDisk<Settings, Durable, Rules>(
  own: DurableState<Settings, Durable, Rules> | undefined,
): DurableState<Settings, SharedDisk<Durable>, Rules> {
  return {
    empty: (settings, nodes, rules) => ({
      own: own?.empty(settings, nodes, rules) ?? null,
      parts: new Map(),
    }),
    store(disk, record, rules) {
      if (!(record instanceof PartRecord)) {
        if (disk.own !== null) own?.store(disk.own, record, rules);
        return;
      }
      const { group, protocol, settings, nodes } = record.part;
      const kept = disk.parts.get(group) ?? protocol.durable?.empty(settings, nodes, protocol.rules);
      if (kept === undefined) return;
      disk.parts.set(group, kept);
      protocol.durable?.store(kept, record.record, protocol.rules);
    },
  };
}

/** An invariant of the parts, asked of every group; or of those of the one node that has changed. */
const invariantOf =
  (name: string) =>
  (nodes: readonly Holder[], changed?: Holder): boolean =>
    (changed?.parts ?? groupsOf(nodes)).every((part) => {
      const holds = part.protocol.always[name];
      return holds === undefined || holds(statesIn(part.group, nodes), changed && part.state);
    });

const isReady = ({ protocol, group }: Part, nodes: readonly Holder[]): boolean =>
  protocol.ready(statesIn(group, nodes));

/** States of a group's members among some nodes. */
function statesIn(group: number, nodes: readonly Holder[]): object[] {
  const states: object[] = [];
  for (const node of nodes) {
    const part = partIn(node, group);
    if (part !== undefined) states.push(part.state);
  }
  return states;
}

/** Of each group among some nodes one member. */
function groupsOf(nodes: readonly Holder[]): Part[] {
  const groups = new Map<number, Part>();
  for (const { parts } of nodes) for (const part of parts) groups.set(part.group, part);
  return [...groups.values()];
}
