/**
 * The interface between a protocol and the drivers that run it.
 *
 * A protocol is a set of event handlers. A handler can update its own node's state and call its `Context`,
 * but it has no direct access to the simulation clock, the event queue, or other nodes. The same handlers
 * therefore run under every driver: the timed engine (for latency under load), the untimed random walk (which
 * picks any enabled action next), and scripted scenarios.
 */

import { UsageError } from "../core/errors.ts";
import type { IsolationLevel } from "../core/history-types.ts";
import type { ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import type { NodeId, SystemSpec } from "../core/spec/system.ts";
import type { Capacity } from "./capacity.ts";
import type { Conditional } from "./conditions.ts";
import type { Context, MessageShape, Operation } from "./context.ts";
import type { ProcessModel } from "./processes/model.ts";
import type { SystemProfile } from "./profile.ts";
import type {
  Answers,
  ClientContract,
  Configuration,
  Events,
  FaultTolerance,
  Topology,
} from "./protocol-behavior.ts";
import type { Checking, Labels, Measuring } from "./protocol-inspection.ts";
import type { Settling } from "./settling.ts";

export type { NodeId } from "../core/spec/system.ts";
export type { Context, MessageShape, Operation } from "./context.ts";
export type { Answers, DurableState } from "./protocol-behavior.ts";
export type { KeptClocks, TimeInterval } from "./synchronized-clocks.ts";
export type { RunEnd, ServedLoad, SystemFacts } from "./system-facts.ts";

/**
 * A protocol definition: its parameters, handlers, and correctness properties. The members listed here are
 * required. The interfaces that it extends group the optional ones by concern.
 *
 * `always` lists invariants over the nodes that are up. A run that violates one fails. `sometimes` lists
 * conditions that must be reachable, so that a simulation that does nothing cannot pass.
 */
export interface Protocol<
  Table extends ParameterTable,
  Node,
  Message extends MessageShape,
  Durable = object,
  Rules = unknown,
> extends Configuration<ValuesOf<Table>>,
    Conditional<ValuesOf<Table>>,
    Topology<ValuesOf<Table>, Node>,
    ClientContract<ValuesOf<Table>>,
    Events<ValuesOf<Table>, Node, Message, Rules>,
    FaultTolerance<ValuesOf<Table>, Durable, Rules>,
    Checking<Node, Rules>,
    Measuring<ValuesOf<Table>, Node, Rules>,
    Labels<Node>,
    Capacity<ValuesOf<Table>, Node>,
    Settling<ValuesOf<Table>>,
    Generated {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  readonly promises: string;
  readonly assumes: string;
  readonly leavesOut: string;
  readonly parameters: Table;
  /** Where clients send requests: to the leader or, with `"any"`, to the nearest node. */
  readonly entry: "leader" | "any";
  /**
   * Creates a node's state. `durable` is null on first boot. After a crash, `durable` is the state on disk,
   * or the result of `empty` if the node wrote nothing. Copy any part of `durable` that you will modify,
   * because the disk keeps the original.
   */
  boot(context: Context<ValuesOf<Table>, Message, Rules>, durable: Durable | null): Node;
  /** Returns true once the system can accept clients, for example when a leader has been elected. */
  ready(nodes: readonly Node[]): boolean;
  /**
   * Handles a client request. Finish it with `context.reply` or `context.refuse`, in this or a later handler.
   */
  request(node: Node, operation: Operation, context: Context<ValuesOf<Table>, Message, Rules>): void;
  /** Message handlers, by message `kind`. */
  readonly messages: MessageHandlers<ValuesOf<Table>, Node, Message, Rules>;
  /** Timer handlers, by the name that is passed to `context.setTimer`. */
  readonly timers: Readonly<
    Record<string, (node: Node, context: Context<ValuesOf<Table>, Message, Rules>, set?: number) => void>
  >;
  /** Returns the size of a message as sent over the network, in bytes. */
  bytes(message: Message, settings: ValuesOf<Table>): number;
  /**
   * Invariants by name. If an invariant receives the argument `changed`, that node is the only one that has
   * changed since all invariants last held.
   */
  readonly always: Readonly<Record<string, (nodes: readonly Node[], changed?: Node) => boolean>>;
  /** Conditions that must be reachable, by name. Fuzzing runs report how often each one occurred. */
  readonly sometimes: Readonly<Record<string, (nodes: readonly Node[]) => boolean>>;
}

type MessageHandlers<Settings, Node, Message extends MessageShape, Rules> = {
  readonly [K in Message["kind"]]: (
    node: Node,
    message: Extract<Message, { kind: K }>,
    from: NodeId,
    context: Context<Settings, Message, Rules>,
  ) => void;
};

/** The members that `defineProtocol` adds. */
interface Generated {
  /**
   * Variants of the protocol that each contain a known bug, by name. A fault can make a node run one of them.
   * `defineProtocol` builds them from `mutants`.
   */
  readonly bugs?: Readonly<Record<string, AnyProtocol>>;
  /** The message kinds that clients handle. `defineProtocol` sets this field if `request` runs at the client. */
  readonly clientMessages?: readonly string[];
  /** Set by `withParts`: the `observed` metrics of embedded protocols. A run reports only those in `measures`. */
  readonly observedByParts?: readonly string[];
  /** Set by `defineProtocol`. Drivers then watch for messages that change after they are sent. */
  readonly isUserDefined?: true;
  /** Set by `simulation`. The timed engine then runs these processes. */
  readonly processes?: ProcessModel;
  /** Absent if it is the usual one of a protocol. Read it with `profileOf`. */
  readonly profile?: SystemProfile;
}

/** A protocol with its type parameters erased, as stored by the engine and the protocol index. */
export type AnyProtocol = Protocol<ParameterTable, object, MessageShape>;

/** Rejects a simulation of processes in an analysis that steps through or reads a protocol's handlers. */
export function requireHandlers(where: string, { name, processes }: AnyProtocol, instead: string): void {
  if (processes !== undefined)
    throw new UsageError(
      `${where} needs a protocol's message handlers, but ${name} consists of processes; ${instead}`,
    );
}

/** Resolves `Protocol.answers` for the given settings. */
export function replySemanticsOf(
  { answers = "register" }: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
): Answers {
  return typeof answers === "function" ? answers(settings) : answers;
}

/** Returns whether retrying a write is unsafe under the given settings. */
export const forbidsWriteRetry = (
  { noWriteRetry }: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
): boolean => (typeof noWriteRetry === "function" ? noWriteRetry(settings) : noWriteRetry === true);

/** Resolves `Protocol.replyQuorum` for a system. */
export const replyQuorumOf = ({ replyQuorum }: AnyProtocol, { network, settings }: SystemSpec): number =>
  replyQuorum?.(network.placement.length, settings) ?? 1;

/** Resolves `Protocol.isolation` for the given settings. */
export const isolationOf = ({ isolation }: AnyProtocol, settings: ValuesOf<ParameterTable>): IsolationLevel =>
  isolation?.(settings) ?? "strict-serializable";

/**
 * Erases a protocol's type parameters so that a driver can run it. This is safe because a driver only passes
 * a protocol its own state and messages.
 */
export function erased<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable,
  Rules,
>(protocol: Protocol<Table, Node, Message, Durable, Rules>): AnyProtocol {
  return protocol as unknown as AnyProtocol;
}

/** Maps the name of every timer instance (see `timerSets`) to its handler. */
export function timersOf(
  { timers, timerSets }: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
): AnyProtocol["timers"] {
  const sets = Array.from({ length: timerSets?.(settings) ?? 1 }, (_, set) =>
    Object.entries(timers).map(([name, fire]): [string, typeof fire] => [
      timerName(set, name),
      set === 0 ? fire : (node, context) => fire(node, context, set),
    ]),
  );
  return Object.fromEntries(sets.flat());
}

/** Returns the name of a timer instance: `election` for set 0, `election/3` for set 3. */
export const timerName = (set: number, name: string): string => (set === 0 ? name : `${name}/${set}`);

/** Splits a timer's name, such as `retry/17`, into the name of its handler and its value. */
export function readTimerName(name: string): readonly [handler: string, value: number] {
  const [, handler = name, value = 0] = /^(.+)\/(\d+)$/.exec(name) ?? [];
  return [handler, Number(value)];
}

/** Name of the timer that ends the collection of a batch in the replicated logs. */
export const BATCH_TIMER = "requestBatchDue";
