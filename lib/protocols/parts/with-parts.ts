/**
 * Embeds protocols as *parts* of another protocol's nodes, and routes the parts' messages, timers, disk
 * records, and invariants.
 *
 * The parts' messages, timers, and invariants keep their names, so the enclosing protocol must use different
 * names for its own.
 */

import { DomainError } from "../../core/errors.ts";
import { type ParameterTable, readParameters, type ValuesOf } from "../../core/settings/parameters.ts";
import { observedNames } from "../../simulation/observations.ts";
import type {
  AnyProtocol,
  Context,
  DurableState,
  MessageShape,
  NodeId,
  Protocol,
  SystemFacts,
} from "../../simulation/protocol.ts";
import { rejectTooManyNodes } from "../../simulation/size-limits.ts";
import type { KnowsLayout } from "../../simulation/system-facts.ts";
import type { Treated } from "../wrapped-members.ts";
import { treated } from "../wrapped-members.ts";
import {
  type DeferredSend,
  GroupMessage,
  type Inner,
  Part,
  type PartHandler,
  PartRecord,
  type Seat,
} from "./part.ts";

/**
 * Placeholder network and disk properties, used to derive an embedded protocol's settings. They matter only in untimed
 * drivers, because the enclosing protocol or `Parts.settingsAmong` resolves every default that depends on the real ones.
 */
export const DERIVED: Omit<SystemFacts, "nodes"> = { longestRtt: 0, regions: 1, write: 0 };

/** The state of a node with embedded protocols. It has one part for each group that the node belongs to. */
export interface Holder {
  readonly parts: readonly Part[];
}

/** Describes the groups of nodes and the protocol that each group runs. Create one with `inGroups`. */
export interface Parts<Settings> {
  /** Every protocol that a group could run, under any settings. */
  readonly protocols: readonly AnyProtocol[];
  /**
   * Returns the number of groups. If omitted, a node is in at most one group, and all groups run the same
   * protocol.
   */
  groups?(settings: Settings): number;
  /** Returns the protocol and settings of a group. */
  inner(settings: Settings, group: number): Omit<Inner, "which">;
  /** Limits of the groups that hold for the enclosing protocol too, unless it states its own. */
  readonly noWriteRetry?: ((settings: Settings) => boolean) | undefined;
  readonly maxByzantine?: ((nodes: number, settings: Settings) => number) | undefined;
  /** Returns the checked settings of a group whose defaults follow its own members' links and disks. */
  settingsAmong?(facts: SystemFacts): Inner["settings"];
  /** Returns the groups that a node belongs to, in ascending order. */
  seatsOf(node: NodeId, settings: Settings, nodes: number): readonly Seat[];
}

/** The definition of the enclosing protocol, before the embedded protocols are added to it. */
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

/** The persistent state of a node and of its embedded protocols, which all share one disk. */
export interface SharedDisk<Durable> {
  readonly own: Durable | null;
  /** Each part's persistent state, by group. */
  readonly parts: Map<number, object>;
}

/**
 * Resolves the settings of an embedded protocol. Values come from `given` for the settings that the protocol
 * declares, and from its defaults otherwise.
 *
 * @throws DomainError if the embedded protocol rejects them
 */
export function settingsOfPart(
  protocol: AnyProtocol,
  given: Readonly<Record<string, unknown>>,
  facts: SystemFacts,
): ValuesOf<ParameterTable> {
  rejectTooManyNodes(protocol, facts.nodes);
  const shared = Object.entries(given).filter(([name]) => name in protocol.parameters);
  const read = readParameters(protocol.name, protocol.parameters, Object.fromEntries(shared));
  const settings = protocol.derive?.(read, facts) ?? read;
  protocol.check?.(settings, facts.nodes);
  return settings;
}

/** Returns the enclosing protocol combined with its parts. */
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
  const innerOf = memoizeInner(parts);
  const { always = {}, revision, describe } = own;
  const several = parts.groups !== undefined;
  refuseUnfitParts(own.name, parts.protocols);
  const combined: { readonly [Name in Treated<"parts", "combined">]: Whole[Name] | undefined } = {
    executes: own.executes === true || parts.protocols.some(({ executes }) => executes),
    noWriteRetry: own.noWriteRetry ?? parts.noWriteRetry,
    maxByzantine: own.maxByzantine ?? parts.maxByzantine,
    ...combinedDeclarations(own, parts, innerOf),
    // Messages of the embedded protocols are the most frequent, so list them first for faster dispatch.
    messages: {
      ...tableForParts(own, parts, "messages", (kind) => handlerOf(kind, parts)),
      onward: (_node: Node, { to, message }: DeferredSend, _from: NodeId, ctx: Outer) =>
        ctx.send(to, message),
      ...own.messages,
    } as unknown as Whole["messages"],
    timers: {
      ...tableForParts(own, parts, "timers", (name) => (node: Node, ctx: object, group = 0) => {
        (several ? partIn(node, group) : node.parts[0])?.fire(name, ctx);
      }),
      ...own.timers,
    },
    timerSets: several
      ? (settings) => Math.max(own.timerSets?.(settings) ?? 1, parts.groups?.(settings) ?? 1)
      : undefined,
    always: { ...tableForParts(own, parts, "always", invariantOf), ...always },
    revision: (node) =>
      node.parts.reduce(
        (sum, part) => sum + part.countChanges(),
        revision?.(node) ?? (Object.keys(always).length === 0 ? 0 : Number.NaN),
      ),
    ready: (nodes) => own.ready(nodes) && areGroupsReady(nodes),
    boot(ctx, disk) {
      const { self, settings, nodes } = ctx;
      const held = parts.seatsOf(self, settings, nodes).map((seat) => {
        const inner = adapted(innerOf(settings, seat.group), parts, seat, ctx as Partial<KnowsLayout>);
        // After a crash, an embedded protocol that has written nothing boots with an empty disk. Passing null
        // instead would tell the protocol that this is its first boot.
        const kept = disk && (disk.parts.get(seat.group) ?? emptyDisk(inner, seat));
        return new Part(inner, seat, several, kept, ctx as unknown as Outer);
      });
      return own.boot(ctx, disk?.own ?? null, held);
    },
    durable: sharedDisk(own.durable),
    bytes(message, settings) {
      const isTagged = message instanceof GroupMessage;
      if (!isTagged && message.kind in own.messages) return own.bytes(message, settings);
      const { protocol, settings: inside } = innerOf(settings, isTagged ? message.group : 0);
      return protocol.bytes(isTagged ? message.message : message, inside);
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
  const present = Object.entries(combined).filter(([, member]) => member !== undefined);
  return { ...own, ...Object.fromEntries(present) } as unknown as Whole;
}

function adapted(
  inner: Inner,
  { settingsAmong }: Pick<Parts<never>, "settingsAmong">,
  { members }: Seat,
  context: Partial<KnowsLayout>,
): Inner {
  if (settingsAmong === undefined) return inner;
  const facts = context.factsAmong?.(members) ?? { ...DERIVED, nodes: members.length };
  return { ...inner, settings: settingsAmong(facts) };
}

function refuseUnfitParts(where: string, protocols: readonly AnyProtocol[]): void {
  const nested = protocols.find(({ messages }) => "onward" in messages && "replied" in messages);
  if (nested !== undefined)
    throw new DomainError(`${where}: ${nested.name} cannot be a part, because it has parts of its own`);
  const unfit = protocols.find((protocol) =>
    treated("parts", "refused").some((member) => protocol[member] !== undefined),
  );
  if (unfit !== undefined)
    throw new DomainError(
      `${where}: ${unfit.name} cannot be a part, because it has processes or handlers that run at its clients`,
    );
}

/** The declarations that hold for a node if they hold for the enclosing protocol or for any part. */
type Declarations<Settings> = Pick<AnyProtocol, "secondConnection" | "readsPayload" | "observedByParts"> & {
  readonly nagle?: (settings: Settings) => readonly string[];
  readonly driftBound?: (settings: Settings) => number;
  readonly stay?: (settings: Settings) => number;
};

/** Combines the declarations of the enclosing protocol with those of its parts, if the parts have any. */
function combinedDeclarations<Settings>(
  own: Declarations<Settings>,
  parts: Parts<Settings>,
  innerOf: (settings: Settings, group: number) => Inner,
): { readonly [Name in keyof Required<Declarations<Settings>>]: Declarations<Settings>[Name] | undefined } {
  const has = (field: keyof Declarations<Settings>): boolean =>
    parts.protocols.some((protocol) => protocol[field] !== undefined);
  const inners = (settings: Settings): Inner[] =>
    Array.from({ length: parts.groups?.(settings) ?? 1 }, (_, group) => innerOf(settings, group));
  const secondConnection = [own, ...parts.protocols].flatMap((one) => one.secondConnection ?? []);
  const observedByParts = parts.protocols.flatMap((one) => [
    ...observedNames(one.measures),
    ...(one.observedByParts ?? []),
  ]);
  const nagle = (outer: Settings): string[] => [
    ...new Set([
      ...(own.nagle?.(outer) ?? []),
      ...inners(outer).flatMap(({ protocol, settings }) => protocol.nagle?.(settings) ?? []),
    ]),
  ];
  const driftBound = (outer: Settings): number =>
    inners(outer).reduce(
      (least, { protocol, settings }) => Math.min(least, protocol.driftBound?.(settings) ?? least),
      own.driftBound?.(outer) ?? Number.POSITIVE_INFINITY,
    );
  const stay = (outer: Settings): number =>
    inners(outer).reduce(
      (most, { protocol, settings }) => Math.max(most, protocol.stay?.(settings) ?? 0),
      own.stay?.(outer) ?? 0,
    );
  return {
    secondConnection: has("secondConnection") ? secondConnection : undefined,
    observedByParts: observedByParts.length > 0 ? observedByParts : undefined,
    readsPayload: has("readsPayload") || undefined,
    nagle: has("nagle") ? nagle : undefined,
    driftBound: has("driftBound") ? driftBound : undefined,
    stay: has("stay") ? stay : undefined,
  };
}

const emptyDisk = ({ protocol, settings }: Inner, { members }: Seat): object | null =>
  protocol.durable?.empty(settings, members.length, protocol.rules) ?? null;

type Outer = Context<ValuesOf<ParameterTable>, MessageShape>;

/** Memoizes each group's protocol and settings for the current run's settings. */
function memoizeInner<Settings>(parts: Parts<Settings>): (settings: Settings, group: number) => Inner {
  let known: Settings | null = null;
  let inners: Inner[] = [];
  return (settings, group) => {
    if (known !== settings) {
      known = settings;
      inners = [];
    }
    if (inners[group] === undefined) {
      const inner = parts.inner(settings, group);
      inners[group] = { ...inner, which: parts.protocols.indexOf(inner.protocol) };
    }
    return inners[group];
  };
}

/**
 * Builds a table with an entry for every message, timer, or invariant name that any embedded protocol uses.
 */
function tableForParts<T>(
  own: { readonly name: string; readonly [table: string]: unknown },
  { protocols }: Pick<Parts<never>, "protocols">,
  table: "messages" | "timers" | "always",
  entry: (name: string) => T,
): Record<string, T> {
  const names = new Set(protocols.flatMap((protocol) => Object.keys(protocol[table])));
  const both = [...names].find((name) => name in ((own[table] as object | undefined) ?? {}));
  if (both !== undefined)
    throw new DomainError(
      `${own.name}: ${table} must not reuse a name from an embedded protocol, got ${both}`,
    );
  return Object.fromEntries([...names].map((name) => [name, entry(name)]));
}

/** Builds the handler that routes one kind of message to the right part. */
function handlerOf(kind: string, { protocols, groups }: Pick<Parts<never>, "protocols" | "groups">) {
  // Index the handlers by protocol, because a lookup by name would be the slowest step of delivery.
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

/**
 * Returns a node's instance of the protocol embedded in `group`, or undefined if the node is not a member.
 */
export function partIn({ parts }: Holder, group: number): Part | undefined {
  if (group < parts.length && parts[group].group === group) return parts[group];
  for (const part of parts) if (part.group === group) return part;
  return undefined;
}

/**
 * Routes each disk record to the persistent state of the protocol that wrote it, which is either an embedded
 * protocol or the enclosing protocol.
 */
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

/**
 * Turns an embedded protocol's invariant into an invariant of the enclosing protocol. The result checks every
 * group or, if only one node has changed, just that node's groups.
 */
const invariantOf =
  (name: string) =>
  (nodes: readonly Holder[], changed?: Holder): boolean =>
    (changed?.parts ?? groupsOf(nodes)).every((part) => {
      const holds = part.protocol.always[name];
      return holds === undefined || holds(statesIn(part.group, nodes), changed && part.state);
    });

/** Returns whether every group is ready. Stops at the first that is not, because startup calls this often. */
function areGroupsReady(nodes: readonly Holder[]): boolean {
  const checked = new Set<number>();
  for (const { parts } of nodes)
    for (const { protocol, group } of parts) {
      if (!checked.has(group) && !protocol.ready(statesIn(group, nodes))) return false;
      checked.add(group);
    }
  return true;
}

/** Returns the embedded protocol's state on each of `nodes` that belongs to `group`. */
function statesIn(group: number, nodes: readonly Holder[]): object[] {
  const states: object[] = [];
  for (const node of nodes) {
    const part = partIn(node, group);
    if (part !== undefined) states.push(part.state);
  }
  return states;
}

/** Returns one instance of the embedded protocol from each group that has a member among `nodes`. */
function groupsOf(nodes: readonly Holder[]): Part[] {
  const groups = new Map<number, Part>();
  for (const { parts } of nodes) for (const part of parts) groups.set(part.group, part);
  return [...groups.values()];
}
