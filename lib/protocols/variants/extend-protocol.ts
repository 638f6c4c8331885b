/** `extendProtocol`, which defines a variant of a built-in protocol. */
import { checkNames, checkNestedKeys, DomainError, UsageError } from "../../core/errors.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import type { AnyProtocol, Context, MessageShape, NodeId, Operation } from "../../simulation/protocol.ts";
import type { epaxos } from "../consensus/epaxos/epaxos.ts";
import type { multiPaxos } from "../consensus/multi-paxos/multi-paxos.ts";
import type { raft } from "../consensus/raft/raft.ts";
import {
  type AnyDefinition,
  defineProtocol,
  mustBeFunction,
  type OwnSystemBuilder,
  type ProtocolDefinition,
} from "../define-protocol.ts";
import { protocolIndex, protocolNamed } from "../index.ts";
import type { Treated } from "../wrapped-members.ts";
import { treated } from "../wrapped-members.ts";
import { EXTENSION_POINTS, type ExtensionPoints } from "./extension-points.ts";
import { variantContext, withOwnTraffic } from "./own-traffic.ts";

type Typed = { raft: typeof raft; "multi-paxos": typeof multiPaxos; epaxos: typeof epaxos };
type Base<Name> = Name extends keyof Typed ? Typed[Name] : AnyProtocol;

/** The messages of a built-in protocol, as in `MessageOf<"raft">`. */
export type MessageOf<Name extends string> = Parameters<Base<Name>["bytes"]>[0];

const ADDED = treated("variant", "added");
const REPLACED = treated("variant", "replaced");
/** Functions and tables of functions that receive `base`, with the number of arguments before it. */
const FUNCTIONS = { request: 3, bytes: 2, recordBytes: 2 };
const TABLES: Record<Exclude<Treated<"variant", "overridden">, "rules" | keyof typeof FUNCTIONS>, number> = {
  messages: 4,
  timers: 3,
  commands: 3,
};
const CONTEXT_POSITION: Readonly<Record<string, number>> = {
  request: 2,
  messages: 3,
  timers: 1,
  commands: 2,
};
const BEHAVIOR = ["state", "secondConnection", ...treated("variant", "overridden")];

type MessageHandlers<Settings, Node, Message extends MessageShape> = {
  readonly [Kind in Message["kind"]]?: (
    node: Node,
    message: Extract<Message, { kind: Kind }>,
    from: NodeId,
    context: Context<Settings, Message>,
    base: (message?: Extract<Message, { kind: Kind }>) => void,
  ) => void;
};

/**
 * The changes that make a variant. A handler replaces that of the base protocol, which it can call as `base`.
 * `Node` and `Settings` include the variant's own `state` and `parameters`.
 */
export interface ProtocolExtension<Settings, Node extends object, Message extends MessageShape>
  extends Pick<
    ProtocolDefinition<ParameterTable, Node, Message>,
    Exclude<Treated<"variant", "replaced" | "added">, "parameters">
  > {
  request?(
    node: Node,
    operation: Operation,
    context: Context<Settings, Message>,
    base: (operation?: Operation) => void,
  ): void;
  // The kernel's compiler types handlers from the first form. Newer ones need the second to infer added kinds.
  readonly messages?:
    | MessageHandlers<Settings, Node, Message>
    | (Readonly<Record<string, unknown>> & MessageHandlers<Settings, Node, Message>);
  readonly timers?: Readonly<
    Record<string, (node: Node, context: Context<Settings, Message>, value: number, base: () => void) => void>
  >;
  /** Operator commands. Null removes a command that the variant does not support. */
  readonly commands?: Readonly<
    Record<
      string,
      null | ((node: Node, argument: number, context: Context<Settings, Message>, base: () => void) => void)
    >
  >;
  /** Returns a message's size. To add message kinds, annotate `message` as `MessageOf<"raft"> | MyMessage`. */
  bytes?(message: Message, settings: Settings, base: () => number): number;
  recordBytes?(record: object, settings: Settings, base: () => number): number;
}

type Handler = (...given: unknown[]) => unknown;
type Fields = Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>>;

/** Passes `base` to a handler after its usual arguments. An argument of `base` replaces the second of them. */
function overriding(where: string, field: string, own: unknown, base: unknown, count: number): Handler {
  mustBeFunction(where, field, own);
  const position = CONTEXT_POSITION[field.split(".")[0]];
  return (first, second, third = 0, fourth) => {
    const inherited = (changed = second): unknown =>
      (base as Handler | undefined)?.(first, changed, third, fourth);
    const usual = [first, second, third, fourth].slice(0, count);
    if (position !== undefined) usual[position] = variantContext(usual[position] as never);
    return (own as Handler)(...usual, inherited);
  };
}

function handlersOf(name: string, base: AnyProtocol, given: Fields): object {
  const hasHandlers = Object.keys(CONTEXT_POSITION).some((field) => field in given);
  const merged: Record<string, unknown> = { ...base, ...(hasHandlers && withOwnTraffic(base)) };
  for (const [field, count] of Object.entries(FUNCTIONS))
    if (given[field] !== undefined)
      merged[field] = overriding(name, field, given[field], merged[field], count);
  for (const [field, count] of Object.entries(TABLES)) {
    if (given[field] === undefined) continue;
    const table: Record<string, unknown> = { ...(merged[field] as object) };
    const known = Object.keys(table);
    for (const [key, own] of Object.entries(given[field] ?? {})) {
      // A handler that expects `base` but has none is a misspelled override, which would never run.
      if (own === null || (own as Handler)?.length > count)
        checkNames(name, field.slice(0, -1), [key], known);
      if (own === null && field === "commands") delete table[key];
      else table[key] = overriding(name, `${field}.${key}`, own, table[key], count);
    }
    merged[field] = field === "commands" && Object.keys(table).length === 0 ? undefined : table;
  }
  return merged;
}

function rulesOf(name: string, base: AnyProtocol, rules: Fields[string]): Partial<AnyProtocol> {
  if (rules === undefined) return {};
  const [names, translate] = EXTENSION_POINTS[base.name] ?? [];
  if (names === undefined)
    throw new UsageError(`${name}: ${base.name} has no rules to replace; override its handlers`);
  checkNestedKeys(name, "rules", rules, names);
  for (const [key, rule] of Object.entries(rules)) mustBeFunction(name, `rules.${key}`, rule);
  return {
    rules: { ...(base.rules as object), ...translate?.(rules as never) },
    check(settings, nodes) {
      base.check?.(settings, nodes);
      if (rules.isQuorum && settings.thrifty)
        throw new DomainError(
          `${name}: thrifty must be off, because it counts nodes and ignores rules.isQuorum`,
        );
    },
  };
}

/** Merges an extension into its base protocol. */
export function variantOf(baseName: string, extension: object): AnyDefinition {
  checkNames("extendProtocol", "protocol", [baseName], [...protocolIndex.keys()]);
  checkNestedKeys("extendProtocol", "extension", extension, [
    ...new Set([...REPLACED, ...ADDED, ...BEHAVIOR]),
  ]);
  const base = protocolNamed(baseName);
  const given = extension as Fields;
  const { name, state } = extension as { readonly name: string; readonly state?: Handler };
  const variant: Record<string, unknown> = {
    ...handlersOf(name, base, given),
    ...rulesOf(name, base, given.rules),
    name,
    title: undefined,
    refuses: base.refuses ?? false,
  };
  for (const field of REPLACED) if (field in given) variant[field] = given[field];
  for (const field of ADDED) if (field in given) variant[field] = { ...base[field], ...given[field] };
  if (state !== undefined) {
    mustBeFunction(name, "state", state);
    variant.boot = (context: never, disk: never): object => {
      const node = base.boot(context, disk);
      const own = state(context) as object;
      const taken = Object.keys(own).find((key) => key in node);
      if (taken === undefined) return Object.assign(node, own);
      throw new DomainError(`${name}: state.${taken} must be renamed, because ${baseName} uses that field`);
    };
  }
  if ([...BEHAVIOR, "always"].some((field) => field in given))
    for (const field of treated("variant", "dropped")) delete variant[field];
  return variant as unknown as AnyDefinition;
}

type SettingsOf<Name, Table extends ParameterTable> = ValuesOf<Base<Name>["parameters"]> & ValuesOf<Table>;

/**
 * Defines a variant of a built-in protocol, and returns its system builder.
 *
 * The variant keeps the base protocol's settings, invariants, metrics, and crash recovery, but none of its
 * analytical models. The nodes and messages of Raft, Multi-Paxos, and EPaxos are fully typed.
 *
 * @throws UsageError if the base protocol, a field, or a rule is unknown
 * @example extendProtocol("raft", { name: "unanimous", rules: { isQuorum: (voters, members) => voters.length === members.length } }).protocol.name; // => "unanimous"
 */
export function extendProtocol<
  const Name extends string,
  const Table extends ParameterTable = Readonly<Record<never, never>>,
  State extends object = object,
  Message extends MessageShape = MessageOf<Name>,
>(
  base: Name,
  extension: {
    readonly parameters?: Table;
    /** Returns fields to add to a node's state. It runs at every boot, so they do not survive a crash. */
    state?(context: Context<SettingsOf<Name, Table>, Message>): State;
    readonly rules?: ExtensionPoints<SettingsOf<Name, Table>>[Name & keyof Typed];
  } & ProtocolExtension<SettingsOf<Name, Table>, ReturnType<Base<Name>["boot"]> & State, Message>,
): OwnSystemBuilder<Base<Name>["parameters"] & Table> {
  return defineProtocol(variantOf(base, extension)) as never;
}
