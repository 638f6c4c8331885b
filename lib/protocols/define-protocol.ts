/** `defineProtocol`, which validates and registers a user-defined protocol. */
import { checkNames, checkNestedKeys, DomainError, show, UsageError } from "../core/errors.ts";
import { DIRECTIONS } from "../core/general-metrics.ts";
import type { GivenFor, ParameterTable, ValuesOf } from "../core/settings/parameters.ts";
import { SHARED_KEYS } from "../core/settings/shared-settings.ts";
import { IS_GIVEN } from "../core/spec/setting-values.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { SI_UNIT } from "../core/units.ts";
import type { Requirement, Shortfall } from "../simulation/conditions.ts";
import type { UntypedMessage } from "../simulation/context.ts";
import { COMMON_MEASURES } from "../simulation/custom-metrics.ts";
import type { Mutant } from "../simulation/mutant.ts";
import type {
  AnyProtocol,
  Context,
  MessageShape,
  NodeId,
  Operation,
  Protocol,
} from "../simulation/protocol.ts";
import { readRecoveryMetric } from "../simulation/recovery-metric-names.ts";
import { roleOfMeasure } from "../simulation/role-names.ts";
import { NODE_LIMITS } from "../simulation/size-limits.ts";
import { checkSetting } from "./check-setting.ts";
import { type AnyClient, type ClientHandlers, withClient } from "./client-handlers.ts";
import { completeProtocol } from "./complete-protocol.ts";
import { callerLocation, type SourceLocation } from "./defined-at.ts";
import { protocolIndex } from "./index.ts";
import { type ProcessDefinition, processProtocol } from "./process-protocol.ts";
import { freeName, type OwnProtocol, registerProtocol } from "./registry.ts";
import { buildSystem, type Machines } from "./system.ts";

type Ctx<Table extends ParameterTable, Message extends MessageShape, Rules> = Context<
  ValuesOf<Table>,
  Message,
  Rules
>;

/** The number that a timer's name carries. A timer without one passes nothing. */
// biome-ignore lint/suspicious/noExplicitAny: no other type is a number in a handler and also optional for a caller
type TimerValue = any;

/** A protocol's event handlers, any of which a mutant may replace. */
interface Handlers<Table extends ParameterTable, Node, Message extends MessageShape, Durable, Rules> {
  /**
   * Creates a node's state. `durable` is null on first boot. After a crash, it is the state on disk.
   *
   * Annotate the return type, as in `boot: (): Node => …`, so that TypeScript infers the node type in all
   * other handlers.
   */
  boot(context: Ctx<Table, Message, Rules>, durable: Durable | null): Node;
  /** Handles a client request. Call `context.reply(operation, value)` here or in a later handler. */
  request(node: Node, operation: Operation, context: Ctx<Table, Message, Rules>): void;
  /** Message handlers, one for each message `kind`. */
  readonly messages: {
    readonly [Kind in Message["kind"]]: (
      node: Node,
      message: Extract<Message, { kind: Kind }>,
      from: NodeId,
      context: Ctx<Table, Message, Rules>,
    ) => void;
  };
  /**
   * Timer handlers by name. Start a timer with `context.setTimer(name, seconds)`. The timer `retry/17`
   * calls the handler `retry` with 17 as `set`.
   */
  readonly timers?: Readonly<
    Record<string, (node: Node, context: Ctx<Table, Message, Rules>, set?: TimerValue) => void>
  >;
}

/**
 * The rules that a mutant replaces. TypeScript infers a type predicate for a rule such as `(node) => node ===
 * 0`. This type widens such return types to `boolean`, so that a mutant can supply any condition.
 */
type RuleOverrides<Rules> = {
  readonly [Rule in keyof Rules]?: Rules[Rule] extends (...given: infer Given) => infer Answer
    ? (...given: Given) => Answer
    : Rules[Rule];
};

/** The fields that have the same type as in `Protocol` but are optional in a definition. */
type OptionalFields<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable extends object,
  Rules,
> = Omit<
  Partial<Protocol<Table, Node, Message, Durable, Rules>>,
  | "name"
  | "isUserDefined"
  | "processes"
  | "clientMessages"
  | "observedByParts"
  | "rules"
  | "bytes"
  | "commands"
  | keyof Handlers<Table, Node, Message, Durable, Rules>
>;

/** The argument of `defineProtocol`. It has the fields of `Protocol`, and most of them have defaults. */
export interface ProtocolDefinition<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable extends object = object,
  Rules = unknown,
> extends Handlers<Table, Node, Message, Durable, Rules>,
    OptionalFields<Table, Node, Message, Durable, Rules> {
  /** The protocol's name, made of letters, digits, and dashes, such as `my-store`. */
  readonly name: string;
  /**
   * Returns the size of a message on the network, in bytes. Defaults to 64 plus the size of the values of any
   * writes in the message.
   *
   * Annotate the parameter, as in `bytes: (message: Message) => 64`, so that TypeScript infers the message
   * type in all handlers.
   */
  bytes?(message: Message, settings: ValuesOf<Table>): number;
  /**
   * The protocol's safety-critical decisions, one function each. Handlers call these functions through
   * `context.rules`, so that a mutant can inject a bug by replacing a function.
   */
  readonly rules?: Rules;
  /** Operator commands by name. Schedule one with `fault.command`. */
  readonly commands?: Readonly<
    Record<string, (node: Node, argument: number, context: Ctx<Table, Message, Rules>) => void>
  >;
  /**
   * Known bugs by name. Each bug is given as faulty replacements for some rules or handlers. `npx protolab
   * check FILE --mutants` verifies that the checker finds every bug.
   */
  readonly mutants?: Readonly<
    Record<
      string,
      Partial<Omit<Handlers<Table, Node, Message, Durable, Rules>, "messages">> & {
        readonly messages?: Partial<Handlers<Table, Node, Message, Durable, Rules>["messages"]>;
        readonly rules?: RuleOverrides<Rules>;
      }
    >
  >;
}

/** The argument of `defineProtocol` if requests start at the client. Nodes then have no `request` handler. */
export interface ClientProtocolDefinition<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable extends object = object,
  Rules = unknown,
  Client = unknown,
> extends Omit<ProtocolDefinition<Table, Node, Message, Durable, Rules>, "request" | "messages" | "entry"> {
  readonly client: ClientHandlers<ValuesOf<Table>, Client, Message, Rules>;
  /** The nodes' handlers, one for each message `kind` that the client does not handle. */
  readonly messages: Partial<Handlers<Table, Node, Message, Durable, Rules>["messages"]>;
}

/** Builds systems that run a user-defined protocol, as in `myStore({ network, disk, quorum: 2 })`. */
export interface OwnSystemBuilder<Table extends ParameterTable = Readonly<Record<never, never>>>
  extends OwnProtocol {
  (given: Machines & GivenFor<Table>): SystemSpec;
}

const REQUIRED_FUNCTIONS = ["boot", "request"] as const;
const HANDLER_TABLES = [
  "messages",
  "timers",
  "always",
  "sometimes",
  "recoveryConditions",
  "commands",
] as const;
/** Optional fields that must be functions if present. */
const OPTIONAL_FUNCTIONS = [
  ...([
    "bytes",
    "recordBytes",
    "derive",
    "check",
    "ready",
    "leads",
    "role",
    "arrange",
    "timerSets",
    "describe",
  ] as const),
  ...(["counts", "countOn", "outcome", "revision", "driftBound", "isolation", "brings"] as const),
  ...(["leastUtilisation", "maxByzantine", "replyQuorum", "nagle", "isBilled", "traits"] as const),
  ...([
    "demands",
    "callsPerRequest",
    "resources",
    "nodeClass",
    "beatsServiceTime",
    "noticesCrash",
    "failoverTime",
    "hardware",
    "stay",
    "cycle",
    "cacheExpiries",
    "cachedEntries",
  ] as const),
] as const;
/** Fields that list kinds of messages. */
const KIND_LISTS = ["sentAfterExecution", "secondConnection"] as const;
const TEXT_FIELDS = [
  "title",
  "source",
  "promises",
  "assumes",
  "leavesOut",
  "latencyTitle",
  "firstNodeTitle",
] as const;
/** Fields that `defineProtocol` and `withParts` add, and that a copy of their result therefore has. */
const GENERATED = ["isUserDefined", "clientMessages", "observedByParts", "bugs"];
const KEYS = [
  "name",
  ...REQUIRED_FUNCTIONS,
  ...HANDLER_TABLES,
  ...OPTIONAL_FUNCTIONS,
  "parameters",
  "defaults",
  "rules",
  "entry",
  "answers",
  "durable",
  "measures",
  "clocks",
  "commits",
  "refuses",
  "masters",
  "nodeLimit",
  "isSerial",
  "scans",
  "repliesWithRange",
  "executes",
  ...KIND_LISTS,
  "noWriteRetry",
  "calls",
  "readsPayload",
  "mutants",
  "walkLength",
  "conditions",
  "tags",
  "roleNames",
  "client",
  ...TEXT_FIELDS,
];

export type AnyDefinition = ProtocolDefinition<ParameterTable, object, MessageShape, object, object> & {
  readonly client?: AnyClient;
};

/** Lists the entries of a table, except those taken from a built-in protocol, which may use internal fields. */
function ownEntries<Value>(
  table: Readonly<Record<string, Value>>,
  field?: "parameters" | "measures",
): [string, Value][] {
  const builtIn = [...protocolIndex.values()].map((protocol) => Object(field ? protocol[field] : protocol));
  return Object.entries(table).filter(
    ([key, value]) => !builtIn.some((one) => key in one && one[key] === value),
  );
}

function checkClient(
  { name, request, entry }: Partial<AnyDefinition> & { name: string },
  client: AnyClient,
): void {
  checkNestedKeys(name, "client", client, ["boot", "request", "messages", "timers"]);
  if (request !== undefined || entry === "leader")
    throw new UsageError(
      `${name}: ${request ? "request" : "entry"} has no effect, because requests start in client.request`,
    );
  for (const field of REQUIRED_FUNCTIONS) mustBeFunction(name, `client.${field}`, client[field]);
  checkHandlers(name, "client.messages", client.messages);
  checkHandlers(name, "client.timers", client.timers ?? {});
}

function checkHandlers(name: string, field: string, table: unknown): void {
  if (table === null || typeof table !== "object")
    throw new DomainError(
      `${name}: ${field} must be an object that maps names to functions, got ${show(table)}`,
    );
  for (const [key, handler] of Object.entries(table)) mustBeFunction(name, `${field}.${key}`, handler);
}

export function checkName(where: string, name: string): void {
  if (typeof name !== "string" || !/^[A-Za-z][A-Za-z0-9]*(?:-[A-Za-z0-9]+)*$/.test(name))
    throw new DomainError(
      `${where}: name must consist of letters, digits, and dashes, such as "my-store", got ${show(name)}`,
    );
  if (protocolIndex.has(name))
    throw new DomainError(`${where}: name must differ from every built-in protocol's, got ${show(name)}`);
}

/** Validates a definition, and throws a one-line error for the first problem found. */
function checkDefinition(definition: AnyDefinition): void {
  if (definition === null || typeof definition !== "object")
    throw new UsageError(
      `defineProtocol: definition must be { name, boot, request, messages }, got ${show(definition)}`,
    );
  const { name } = definition;
  checkName("defineProtocol", name);
  const fields = ownEntries({ ...definition }).flatMap(([key]) => (GENERATED.includes(key) ? [] : key));
  checkNames(name, "field", fields, KEYS);
  mustBeFunction(name, "boot", definition.boot);
  if (definition.client === undefined) mustBeFunction(name, "request", definition.request);
  else checkClient(definition, definition.client);
  for (const field of HANDLER_TABLES)
    checkHandlers(name, field, definition[field] ?? (field === "messages" ? undefined : {}));
  const { tags = ["none"] } = definition;
  if (!Array.isArray(tags) || tags.length === 0 || !tags.every((tag) => tag && typeof tag === "string"))
    throw new DomainError(`${name}: tags must be a nonempty list of names, got ${show(tags)}`);
  for (const field of OPTIONAL_FUNCTIONS)
    if (definition[field] !== undefined) mustBeFunction(name, field, definition[field]);
  for (const field of TEXT_FIELDS)
    if (definition[field] !== undefined && typeof definition[field] !== "string")
      throw new DomainError(`${name}: ${field} must be a string, got ${show(definition[field])}`);
  const known = Object.keys({ ...definition.messages, ...definition.client?.messages });
  for (const field of KIND_LISTS) {
    const { [field]: kinds = [] } = definition;
    if (!Array.isArray(kinds))
      throw new DomainError(`${name}: ${field} must be a list of message kinds, got ${show(kinds)}`);
    checkNames(`${name}: ${field}`, "message", kinds, known);
  }
  checkDeclarations(definition);
  checkConditions(definition);
  checkRoleNames(definition, known);
}

function checkRoleNames({ name, roleNames = {} }: AnyDefinition, kinds: readonly string[]): void {
  const isTable = typeof roleNames === "object" && roleNames !== null && !Array.isArray(roleNames);
  if (!isTable || Object.values(roleNames).some((text) => typeof text !== "string" || text === ""))
    throw new DomainError(
      `${name}: roleNames must map roles to names, such as { leader: "primary" }, got ${show(roleNames)}`,
    );
  const receivers = Object.keys(roleNames).filter((key) => key.startsWith("to "));
  const received = receivers.map((key) => key.slice("to ".length));
  checkNames(`${name}: roleNames`, "message", received, [...kinds, "request"]);
}

function checkConditions({ name, parameters = {}, conditions = {} }: AnyDefinition): void {
  checkNestedKeys(name, "conditions", conditions, [...Object.keys(parameters), ...Object.keys(IS_GIVEN)]);
  const isValid = (one: Partial<Requirement<never> & Shortfall<never>> | null): boolean =>
    typeof one?.shortfall === "function" ||
    (typeof one?.unless === "string" && typeof one.holds === "function");
  for (const [key, list] of Object.entries(conditions))
    if (!Array.isArray(list) || !list.every(isValid))
      throw new DomainError(
        `${name}: conditions.${key} must be a list of { unless, holds } or { shortfall }, got ${show(list)}`,
      );
}

/** The allowed values of the enumerated fields. */
const ENUM_VALUES = {
  entry: ["leader", "any"],
  answers: ["register", "sessions", "eventual", "timestamps", "decision", "none"],
  nodeLimit: NODE_LIMITS,
} as const;

/** Validates the declarations of settings and metrics, `durable`, `defaults`, and the enumerated fields. */
function checkDeclarations({ name, parameters = {}, ...definition }: AnyDefinition): void {
  for (const [key, setting] of ownEntries(parameters, "parameters"))
    checkSetting(name, `parameters.${key}`, setting);
  const { measures = {}, durable } = definition;
  for (const [key, measure] of ownEntries(measures, "measures")) {
    if (
      COMMON_MEASURES.includes(key) ||
      readRecoveryMetric(key) !== undefined ||
      roleOfMeasure(key) !== undefined
    )
      throw new DomainError(`${name}: measures.${key} must be renamed, because ${key} is a built-in metric`);
    checkNestedKeys(name, `measures.${key}`, measure, [
      "dimension",
      "title",
      "meaning",
      "better",
      "isRejection",
      "of",
      "moment",
      "isObserved",
    ]);
    checkNames(name, `dimension of measures.${key}`, [String(measure.dimension)], Object.keys(SI_UNIT));
    checkNames(name, `better of measures.${key}`, [String(measure.better ?? "lower")], DIRECTIONS);
    mustBeFunction(name, `measures.${key}.of`, measure.of);
  }
  if (durable !== undefined) checkNestedKeys(name, "durable", durable, ["empty", "store"]);
  const { defaults = {} } = definition;
  if (typeof defaults !== "function")
    checkNestedKeys(name, "defaults", defaults, [...SHARED_KEYS, ...Object.keys(parameters)]);
  for (const field of ["entry", "answers", "nodeLimit"] as const) {
    const given: unknown = definition[field];
    if (given !== undefined && typeof given !== "function")
      checkNames(name, field, [String(given)], ENUM_VALUES[field]);
  }
}

export function mustBeFunction(where: string, field: string, value: unknown): void {
  if (typeof value !== "function")
    throw new DomainError(`${where}: ${field} must be a function, got ${show(value)}`);
  if (/^(?:Async|Generator)/.test(value.constructor?.name))
    throw new DomainError(
      `${where}: ${field} must be a plain function, because handlers cannot use await or yield; set a timer, or write processes with simulation()`,
    );
}

function assemble({ client, ...definition }: AnyDefinition): AnyProtocol {
  const protocol: AnyProtocol = { ...completeProtocol(definition), isUserDefined: true };
  return client === undefined ? protocol : withClient(protocol, client);
}

function mutantsOf(definition: AnyDefinition): Mutant[] {
  return Object.entries(definition.mutants ?? {}).map(([id, patch]) => {
    const where = `${definition.name}: mutant ${id}`;
    checkNames(where, "handler", Object.keys(patch), ["boot", "request", "messages", "timers", "rules"]);
    const { rules: known = {} } = definition as { readonly rules?: object };
    checkNames(where, "rule", Object.keys(patch.rules ?? {}), Object.keys(known));
    const patched = {
      ...definition,
      ...patch,
      messages: { ...definition.messages, ...patch.messages },
      timers: { ...definition.timers, ...patch.timers },
      rules: { ...known, ...patch.rules },
    };
    checkDefinition(patched as AnyDefinition);
    const protocol = assemble(patched as AnyDefinition);
    return { id, name: id, source: "user-defined", kind: "safety", protocol };
  });
}

/** Validates a definition and builds the protocol and its mutants, without registering them. */
export function makeProtocol(
  definition: AnyDefinition | ProcessDefinition,
  place?: SourceLocation,
): OwnProtocol {
  if ("setup" in definition) return { protocol: processProtocol(definition), mutants: [], place, definition };
  checkDefinition(definition);
  const mutants = mutantsOf(definition);
  const bugs = Object.fromEntries(mutants.map(({ id, protocol }) => [id, protocol]));
  const whole = assemble(definition);
  const protocol = mutants.length === 0 ? whole : { ...whole, bugs };
  return { protocol, mutants, place, definition: { ...definition } };
}

/** Returns the system builder for a user-defined protocol. */
export const builderOf = (own: OwnProtocol): OwnSystemBuilder =>
  Object.assign(
    (given: Parameters<typeof buildSystem>[1]) => buildSystem(own.protocol, given),
    own,
  ) as unknown as OwnSystemBuilder;

/**
 * Defines a custom protocol and returns its system builder. Use the builder like `raft`, in studies, parallel
 * sweeps, comparisons, charts, and commands.
 *
 * A definition needs `name`, `boot`, `request`, and `messages`. To run handlers at the client, give `client`
 * in place of `request`. A handler may only update its own node and call the context.
 * A second protocol named `store` becomes `store-2`, but rerunning a notebook cell replaces its protocol.
 *
 * @throws UsageError if a field is unknown
 * @throws DomainError if a field's value is invalid
 * @example
 * defineProtocol({ name: "echo", boot: () => ({}), request: (_, op, context) => context.reply(op, op.id), messages: {} }).protocol.name; // => "echo"
 */
export function defineProtocol<
  const Table extends ParameterTable = Readonly<Record<never, never>>,
  Node extends object = object,
  Message extends MessageShape = UntypedMessage,
  Durable extends object = object,
  Rules = unknown,
>(definition: ProtocolDefinition<Table, Node, Message, Durable, Rules>): OwnSystemBuilder<Table>;
/** Defines a protocol whose requests start in handlers at the client. */
export function defineProtocol<
  const Table extends ParameterTable = Readonly<Record<never, never>>,
  Node extends object = object,
  Message extends MessageShape = UntypedMessage,
  Durable extends object = object,
  Rules = unknown,
  Client = unknown,
>(
  definition: ClientProtocolDefinition<Table, Node, Message, Durable, Rules, Client>,
): OwnSystemBuilder<Table>;
export function defineProtocol(definition: object): OwnProtocol {
  const given = definition as AnyDefinition;
  const place = callerLocation();
  checkDefinition(given);
  const name = freeName(given.name, place);
  if (name === `${given.name}-2`)
    console.error(`defineProtocol: ${given.name} is already defined, so this protocol is named ${name}`);
  const own = makeProtocol({ ...given, name }, place);
  registerProtocol(own);
  return builderOf(own);
}
