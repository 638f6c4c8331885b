/** `defineProtocol`: a protocol of one's own, of which only what it does must be said. */
import { DomainError, refuseStray, refuseUnknown, show, UsageError } from "../core/errors.ts";
import {
  type GivenFor,
  type NumberParameter,
  type Parameter,
  type ParameterTable,
  readParameter,
  type ValuesOf,
} from "../core/parameters.ts";
import type { SystemSpec } from "../core/system.ts";
import { SI_UNIT } from "../core/units.ts";
import { type Requirement, SHARED_NAMES, type Shortfall } from "../simulation/conditions.ts";
import { readMomentName } from "../simulation/moment-names.ts";
import type { Mutant } from "../simulation/mutant.ts";
import { COMMON_MEASURES } from "../simulation/own-measures.ts";
import type { HandlerContext, MessageShape, NodeId, Operation, Protocol } from "../simulation/protocol.ts";
import { roleOfMeasure } from "../simulation/role-names.ts";
import { SHARED_SETTINGS } from "../simulation/usual-settings.ts";
import { completeProtocol } from "./complete-protocol.ts";
import { definedAt, type Place } from "./defined-at.ts";
import { protocolIndex } from "./index.ts";
import { type OwnProtocol, registerProtocol } from "./registry.ts";
import { buildSystem, type Machines } from "./system.ts";

type Ctx<Table extends ParameterTable, Message extends MessageShape, Rules> = HandlerContext<
  ValuesOf<Table>,
  Message,
  Rules
>;

/** What a node does when something happens: the part of a protocol that a known bug may replace. */
interface Handlers<Table extends ParameterTable, Node, Message extends MessageShape, Durable, Rules> {
  /**
   * The state in which a node starts; after a crash with what its disk holds, else with null. Annotate what it returns, and
   * all handlers know a node: `boot: (): Node => …`.
   */
  boot(context: Ctx<Table, Message, Rules>, durable: Durable | null): Node;
  /** A client asks: `context.reply(operation, value)` answers, now or in a later handler. */
  request(node: Node, operation: Operation, context: Ctx<Table, Message, Rules>): void;
  /** What a node does with a message, one handler for each `kind`. */
  readonly messages: {
    readonly [Kind in Message["kind"]]: (
      node: Node,
      message: Extract<Message, { kind: Kind }>,
      from: NodeId,
      context: Ctx<Table, Message, Rules>,
    ) => void;
  };
  /**
   * What a node does when a timer ends that `context.setTimer(name, seconds)` has started. With `timerSets` a node has several timers
   * of each name: `set` says which one.
   */
  readonly timers?: Readonly<
    Record<string, (node: Node, context: Ctx<Table, Message, Rules>, set?: number) => void>
  >;
}

/** Some of the rules, changed. A rule such as `(node) => node === 0`, from which the compiler infers a type predicate, may become any boolean. */
type OtherRules<Rules> = {
  readonly [Rule in keyof Rules]?: Rules[Rule] extends (...given: infer Given) => infer Answer
    ? (...given: Given) => Answer
    : Rules[Rule];
};

/** Fields that a definition has as every protocol has them; `defineProtocol` fills those that are missing. */
type Stated<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable extends object,
  Rules,
> = Omit<
  Partial<Protocol<Table, Node, Message, Durable, Rules>>,
  "name" | "rules" | "bytes" | "commands" | keyof Handlers<Table, Node, Message, Durable, Rules>
>;

/** What `defineProtocol` takes: every field of `Protocol`, most of them with defaults. */
export interface ProtocolDefinition<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable extends object = object,
  Rules = unknown,
> extends Handlers<Table, Node, Message, Durable, Rules>,
    Stated<Table, Node, Message, Durable, Rules> {
  /** Letters, digits and dashes: `my-store`. */
  readonly name: string;
  /**
   * Size of a message on the wire, in bytes; default: 64 and the values of the writes that it carries. Annotate its
   * parameter, and all handlers know the messages: `bytes: (message: Message) => 64`.
   */
  bytes?(message: Message, settings: ValuesOf<Table>): number;
  /** The decisions that safety depends on, one function each: handlers find them at `context.rules`, and a known bug replaces one. */
  readonly rules?: Rules;
  /** What an operator may order a node to do: `fault.command` gives the order. */
  readonly commands?: Readonly<
    Record<string, (node: Node, argument: number, context: Ctx<Table, Message, Rules>) => void>
  >;
  /** Known bugs, each by the rules or handlers that it replaces: `npx protolab check FILE --mutants` searches for them. */
  readonly mutants?: Readonly<
    Record<
      string,
      Partial<Omit<Handlers<Table, Node, Message, Durable, Rules>, "messages">> & {
        readonly messages?: Partial<Handlers<Table, Node, Message, Durable, Rules>["messages"]>;
        readonly rules?: OtherRules<Rules>;
      }
    >
  >;
}

/** Builds systems that run a user's own protocol: `myStore({ network, disk, quorum: 2 })`. */
export interface OwnSystemBuilder<Table extends ParameterTable = Readonly<Record<never, never>>>
  extends OwnProtocol {
  (given: Machines & GivenFor<Table>): SystemSpec;
}

const FUNCTIONS = ["boot", "request"] as const;
const TABLES = ["messages", "timers", "always", "sometimes", "moments", "commands"] as const;
/** Other fields that are functions wherever they are given. */
const CALLED = [
  ...([
    "bytes",
    "recordBytes",
    "derive",
    "check",
    "ready",
    "leads",
    "role",
    "timerSets",
    "describe",
  ] as const),
  ...(["counts", "countOn", "outcome", "revision", "driftBound", "isolation", "brings"] as const),
  ...(["leastUtilisation", "liars", "nagle", "isBilled"] as const),
  ...([
    "demands",
    "callsPerRequest",
    "resources",
    "nodeClass",
    "beatsServiceTime",
    "noticesCrash",
    "hardware",
    "stay",
    "cacheExpiries",
    "cachedEntries",
  ] as const),
] as const;
const TEXTS = ["title", "source", "promises", "assumes", "leavesOut", "latencyTitle"] as const;
const KEYS = [
  "name",
  ...FUNCTIONS,
  ...TABLES,
  ...CALLED,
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
  "scans",
  "asksOnce",
  "calls",
  "readsPayload",
  "mutants",
  "walkLength",
  "conditions",
  ...TEXTS,
];

type AnyDefinition = ProtocolDefinition<ParameterTable, object, MessageShape, object, object>;

/** Refuses what cannot be a protocol, a line each. */
function checkDefinition(definition: AnyDefinition): void {
  if (definition === null || typeof definition !== "object")
    throw new UsageError(
      `defineProtocol: definition must be { name, boot, request, messages }, got ${show(definition)}`,
    );
  const { name } = definition;
  if (typeof name !== "string" || !/^[A-Za-z][A-Za-z0-9]*(?:-[A-Za-z0-9]+)*$/.test(name))
    throw new DomainError(
      `defineProtocol: name must be letters, digits and dashes such as "my-store", got ${show(name)}`,
    );
  if (protocolIndex.has(name))
    throw new DomainError(`defineProtocol: name must be new, got ${show(name)}, which comes with protolab`);
  refuseUnknown(name, "field", Object.keys(definition), KEYS);
  for (const field of FUNCTIONS) mustBeFunction(name, field, definition[field]);
  for (const field of TABLES) {
    const table: unknown = definition[field] ?? (field === "messages" ? undefined : {});
    if (table === null || typeof table !== "object")
      throw new DomainError(`${name}: ${field} must be functions by name, got ${show(table)}`);
    for (const [key, handler] of Object.entries(table)) mustBeFunction(name, `${field}.${key}`, handler);
  }
  for (const field of CALLED)
    if (definition[field] !== undefined) mustBeFunction(name, field, definition[field]);
  for (const field of TEXTS)
    if (definition[field] !== undefined && typeof definition[field] !== "string")
      throw new DomainError(`${name}: ${field} must be a text, got ${show(definition[field])}`);
  checkWords(definition);
  checkConditions(definition);
}

function checkConditions({ name, parameters = {}, conditions = {} }: AnyDefinition): void {
  refuseStray(name, "conditions", conditions, [...Object.keys(parameters), ...SHARED_NAMES]);
  const isValid = (one: Partial<Requirement<never> & Shortfall<never>> | null): boolean =>
    typeof one?.shortfall === "function" ||
    (typeof one?.unless === "string" && typeof one.holds === "function");
  for (const [key, list] of Object.entries(conditions))
    if (!Array.isArray(list) || !list.every(isValid))
      throw new DomainError(
        `${name}: conditions.${key} must be a list of { unless, holds } or { shortfall }, got ${show(list)}`,
      );
}

/** Words that a field may have. */
const WORDS = {
  entry: ["leader", "any"],
  answers: ["register", "sessions", "eventual", "timestamps", "decision", "none"],
} as const;

/** What a setting may say, by its kind. */
const SETTING_FIELDS = {
  number: [
    "kind",
    "dimension",
    "meaning",
    "default",
    "integer",
    "min",
    "above",
    "max",
    "below",
    "tex",
    "source",
  ],
  boolean: ["kind", "meaning", "default", "source"],
  choice: ["kind", "choices", "meaning", "default", "source"],
  text: ["kind", "meaning", "default", "source"],
  list: ["kind", "of", "meaning", "default", "source"],
  table: ["kind", "fields", "meaning", "default", "source"],
  distribution: ["kind", "dimension", "meaning", "default", "source"],
} as const;

/** Refuses a setting that says too little, and what it consists of. */
function checkSetting(name: string, key: string, setting: Parameter): void {
  if (setting === null || typeof setting !== "object")
    throw new DomainError(
      `${name}: ${key} must say what it is, as { dimension: "one", default: 2, meaning: "…" }, got ${show(setting)}`,
    );
  const { kind = "number" } = setting;
  refuseUnknown(name, `kind of ${key}`, [String(kind)], Object.keys(SETTING_FIELDS));
  refuseStray(name, key, setting, SETTING_FIELDS[kind]);
  if (kind === "number" || kind === "distribution")
    refuseUnknown(
      name,
      `dimension of ${key}`,
      [String((setting as NumberParameter).dimension)],
      Object.keys(SI_UNIT),
    );
  if (setting.kind === "list") checkSetting(name, `${key}.of`, setting.of);
  if (setting.kind === "table")
    for (const [field, inner] of Object.entries(setting.fields ?? {}))
      checkSetting(name, `${key}.fields.${field}`, inner);
  checkDefault(name, key, setting);
}

/** A default that its own setting would refuse fails at the definition, not in the first system without that setting. */
function checkDefault(name: string, key: string, setting: Parameter): void {
  const where = `${name}: ${key}`;
  if (setting.kind === "choice" && !(Array.isArray(setting.choices) && setting.choices.length > 0))
    throw new DomainError(`${where} must have choices, a list of words, got ${show(setting.choices)}`);
  if (setting.default !== undefined) readParameter(where, "default", setting.default, setting);
}

/** Refuses settings that say too little, and words that mean nothing. */
function checkWords({ name, parameters = {}, ...definition }: AnyDefinition): void {
  for (const [key, setting] of Object.entries(parameters)) checkSetting(name, `parameters.${key}`, setting);
  const { measures = {}, durable } = definition;
  for (const [key, measure] of Object.entries(measures)) {
    if (
      COMMON_MEASURES.includes(key) ||
      readMomentName(key) !== undefined ||
      roleOfMeasure(key) !== undefined
    )
      throw new DomainError(`${name}: measures.${key} must have another name: every protocol has ${key}`);
    refuseStray(name, `measures.${key}`, measure, [
      "dimension",
      "title",
      "meaning",
      "of",
      "moment",
      "isObserved",
    ]);
    refuseUnknown(name, `dimension of measures.${key}`, [String(measure.dimension)], Object.keys(SI_UNIT));
    mustBeFunction(name, `measures.${key}.of`, measure.of);
  }
  if (durable !== undefined) refuseStray(name, "durable", durable, ["empty", "store"]);
  const { defaults = {} } = definition;
  if (typeof defaults !== "function") refuseStray(name, "defaults", defaults, SHARED_SETTINGS);
  for (const field of ["entry", "answers"] as const) {
    const given: unknown = definition[field];
    if (given !== undefined && typeof given !== "function")
      refuseUnknown(name, field, [String(given)], WORDS[field]);
  }
}

function mustBeFunction(where: string, field: string, value: unknown): void {
  if (typeof value !== "function")
    throw new DomainError(`${where}: ${field} must be a function, got ${show(value)}`);
}

function mutantsOf(definition: AnyDefinition): Mutant[] {
  return Object.entries(definition.mutants ?? {}).map(([id, patch]) => {
    const where = `${definition.name}: mutant ${id}`;
    refuseUnknown(where, "handler", Object.keys(patch), ["boot", "request", "messages", "timers", "rules"]);
    const { rules: known = {} } = definition as { readonly rules?: object };
    refuseUnknown(where, "rule", Object.keys(patch.rules ?? {}), Object.keys(known));
    const patched = {
      ...definition,
      ...patch,
      messages: { ...definition.messages, ...patch.messages },
      timers: { ...definition.timers, ...patch.timers },
      rules: { ...known, ...patch.rules },
    };
    checkDefinition(patched as AnyDefinition);
    const protocol = completeProtocol(patched);
    return { id, name: id, source: "defined by its user", kind: "safety", protocol };
  });
}

/** A protocol of its definition, which nobody else knows of yet. */
export function makeProtocol(definition: AnyDefinition, place?: Place): OwnProtocol {
  checkDefinition(definition);
  const mutants = mutantsOf(definition);
  const bugs = Object.fromEntries(mutants.map(({ id, protocol }) => [id, protocol]));
  const whole = completeProtocol(definition);
  return { protocol: mutants.length === 0 ? whole : { ...whole, bugs }, mutants, place };
}

/** The builder of systems that run a protocol. */
export const builderOf = (own: OwnProtocol): OwnSystemBuilder =>
  Object.assign(
    (given: Parameters<typeof buildSystem>[1]) => buildSystem(own.protocol, given),
    own,
  ) as unknown as OwnSystemBuilder;

/** Where the caller's caller stands. */
function callPlace(): Place | undefined {
  const usual = Error.stackTraceLimit;
  Error.stackTraceLimit = 100;
  const { stack } = new Error();
  Error.stackTraceLimit = usual;
  return definedAt(stack);
}

/**
 * Defines a protocol of your own and gives its builder of systems, which you use like `raft`: in `study`, sweeps on
 * all cores, comparisons, charts and commands.
 *
 * A definition needs a `name`, `boot`, `request` and `messages`. Handlers change their own node and call the context, nothing
 * else. Defined again, a name means the new protocol.
 *
 * @throws UsageError for unknown fields, DomainError for what a field cannot be
 * @example
 * defineProtocol({ name: "echo", boot: () => ({}), request: (_, ask, context) => context.reply(ask, ask.id), messages: {} }).protocol.name; // => "echo"
 */
export function defineProtocol<
  const Table extends ParameterTable = Readonly<Record<never, never>>,
  Node extends object = object,
  Message extends MessageShape = MessageShape,
  Durable extends object = object,
  Rules = unknown,
>(definition: ProtocolDefinition<Table, Node, Message, Durable, Rules>): OwnSystemBuilder<Table> {
  const own = makeProtocol(definition as unknown as AnyDefinition, callPlace());
  registerProtocol(own);
  return builderOf(own) as unknown as OwnSystemBuilder<Table>;
}
