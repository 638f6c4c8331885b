/**
 * The protocol contract: one file of handlers that every driver can run.
 *
 * A handler may change the state of its own node and call the context; it never sees a clock, a queue or another
 * node. That is why the same file can be run by the timed engine (latency under load), by an untimed walk (any
 * enabled action next) and by a script.
 */
import type { Distribution } from "../core/distributions.ts";
import type { IsolationLevel } from "../core/history-types.ts";
import type { ParameterTable, ValuesOf } from "../core/parameters.ts";
import type { RandomStream, RandomStreams } from "../core/random.ts";
import type { NodeId } from "../core/system.ts";
import type { Call, Plain } from "../semantics/semantics.ts";
import type { Capacity } from "./capacity.ts";
import type { Conditional } from "./conditions.ts";
import type { KeptClocks } from "./kept-clocks.ts";
import type { Oracle } from "./oracle.ts";
import type { CountedAt, Counts, OwnMeasure } from "./own-measures.ts";
import type { Settling } from "./settling.ts";
import type { RunEnd, ServedLoad, SystemFacts } from "./system-facts.ts";
import type { UsualSettings } from "./usual-settings.ts";

export type { NodeId } from "../core/system.ts";
export type { KeptClocks, TimeInterval } from "./kept-clocks.ts";
export type { RunEnd, ServedLoad, SystemFacts } from "./system-facts.ts";

/** What a client asks for. `id` is unique in a run and doubles as the value written. */
export interface Operation {
  readonly id: number;
  readonly kind: "read" | "write";
  readonly key: number;
  /** Keys that a scan reads, from `key` on; absent: that one. */
  readonly span?: number;
  /** Size of the value carried or read, in bytes. */
  readonly bytes: number;
  /** Who asks: one client has one session; a retry carries the same `id` from the same client. */
  readonly client: number;
  /** How far the state was that this client has seen: the greatest mark of the answers it has taken; absent where none has one. */
  readonly seen?: number;
  /** What is asked for, where that is not to read or to write a value: `kind` then tells whether it may change anything. */
  readonly call?: Call;
  /** The role of the client, of a load with roles (`workload.roles`); absent where all clients do the same. */
  readonly role?: string;
  /** The engine's handle on the operation in flight; protocols carry it and never read it. */
  readonly handle: number;
}

/** Every message is one of a closed union told apart by `kind`. Messages are never changed once sent. */
export interface MessageShape {
  readonly kind: string;
}

/** What a handler may do. Everything it sends leaves in the order of the calls. */
export interface Context<Settings, Message extends MessageShape, Rules = unknown> {
  readonly self: NodeId;
  readonly nodes: number;
  readonly settings: Settings;
  /** The protocol's `rules`. */
  readonly rules: Rules;
  /**
   * True while a fault makes this node lie: its handlers may then send different things to different nodes, or anything else.
   * Absent from contexts that others wrote before there was one.
   */
  readonly lies?: boolean;
  /** The protocol's own random stream, apart from arrivals, links and faults. */
  readonly random: RandomStream;
  /**
   * Random numbers that belong to a numbered thing, such as a transaction: every node gets the same ones, however often it asks, and
   * another seed of the run gives others. The stream is valid until the next call. Every driver here has it; absent from contexts
   * that others wrote before there was one (`lotsOf` in `lib/protocols/lots.ts`).
   */
  lots?(thing: number): RandomStream;
  /**
   * Sends to a node. To itself a message costs nothing and is handled after this handler returns (or, after a
   * `persist`, once the record is durable).
   */
  send(to: NodeId, message: Message): void;
  /** Sends one message to every other node, in ascending order of node. */
  broadcast(message: Message): void;
  /**
   * (Re)starts the named timer of this node, `delay` seconds from now. An `adaptive` timer fires later while `transferDelay`
   * exceeds an eighth of `delay`. Use it for timeouts that treat silence as a lost message or a failed node.
   */
  setTimer(name: string, delay: number, kind?: "adaptive"): void;
  clearTimer(name: string): void;
  /**
   * The same once this node's process has run for so many seconds: for work that ends then, and that a pause puts off. Every
   * driver here has it; absent from contexts that others wrote before there was one.
   */
  setWorkTimer?(name: string, seconds: number): void;
  /**
   * Spends so many seconds of this node's worker, then fires the named timer; meanwhile messages are taken in. One piece of
   * work at a time: the next is begun when the timer has fired. A slow node takes longer, a crash ends it without the timer.
   * `job` is what the work is for: an object that was `queued`.
   */
  work(timer: string, seconds: number, job: object): void;
  /**
   * Tells that `job`, an object of the protocol's own choice, joins a queue of this node, and `served` that it leaves: the
   * node's servers have spent so many seconds on it, and what this handler does next is for it. Nothing happens by either; where
   * the time of an operation went (attribution) is followed through queues by them. What ends by `work` needs no `served`. With a
   * number of workers their time counts towards the node's utilisation.
   */
  queued(job: object): void;
  served(job: object, seconds: number, workers?: number): void;
  /**
   * How many times longer work takes on this node now than on a healthy one: for work that is timed by `setWorkTimer`, which does
   * not know it. Every driver here has it; absent from contexts that others wrote before there was one.
   */
  slowness?(): number;
  /**
   * Spends so many seconds of this node's processor within this handler, as checking signatures does: what it sends afterwards leaves
   * later, and the next message waits. Every driver here has it; absent from contexts that others wrote before there was one.
   */
  compute?(seconds: number): void;
  /**
   * Writes a record to the disk (its size is the protocol's `recordBytes`). Whatever this handler sends or replies afterwards waits until the
   * record is durable; what it sent before does not. Without a disk the record is durable at once.
   */
  persist(record: object): void;
  /** Holds what this handler sends afterwards until every earlier record of this node is durable. */
  barrier(): void;
  /**
   * Answers the operation: a write with its own id, a read with the value last written (−1 for none). A protocol whose reads may be
   * old says how far the state was that answers (`seen`), as a number above 0: the place of what was written or read in its own order
   * of versions. Clients send it with their next operation (`Operation.seen`), and the judge of stale reads goes by it. A call has an `answer` (`StateMachine.answer`
   * gives it, and replies); `value` then means nothing.
   */
  reply(operation: Operation, value: number, seen?: number, answer?: Plain): void;
  /** Turns the operation away; the client asks `leader` instead, or fails for certain when that is null. */
  refuse(operation: Operation, leader: NodeId | null): void;
  /**
   * Whether the operation's client still waits for its answer: one that has given up closes its connection. So nobody works for
   * clients that are gone. Absent where they wait for ever.
   */
  isAwaited?(operation: Operation): boolean;
  /**
   * This node's own clock in seconds, which only ever runs on (CLOCK_MONOTONIC). Clocks are neither together nor exact:
   * only the difference of two readings of one node means anything, and only up to its drift. It runs on through a
   * crash. Where time does not exist (the untimed walk) it counts steps.
   */
  localTime(): number;
  /** Seconds that this node's process has run: real ones, but for its pauses. What is worked at is timed by it; absent as above. */
  runTime?(): number;
  /**
   * This node's wall clock in seconds (CLOCK_REALTIME): it drifts like `localTime`, and whoever sets it (a clock fault's
   * `offset`) makes it jump, back too. Not even the difference of two readings is a length of time: what safety
   * rests on reads `localTime`.
   */
  wallTime(): number;
  /**
   * Seconds that this node's port still needs for what it was given to send: a process sees it by its full socket buffers.
   * What has not left yet is not lost, however long its answer takes. 0 where there is no time, and without bandwidth.
   */
  backlog(): number;
  /** Longest time that a message or write took because of its size, among those under way in the last `window` seconds. */
  transferDelay?(window: number): number;
  /** The region that a node stands in, as its operators would have written it down. */
  regionOf(node: NodeId): number;
  /**
   * States a fact that nothing may ever contradict: every claim of one name and slot, by any node at any time, must
   * have the same value. "leader" in term 7 is node 2; what is "chosen" at index 12 is entry 3. Crashes do not
   * take claims back, which is what makes them stronger than an invariant over what nodes know now.
   */
  claim(what: string, slot: number, value: number): void;
  /**
   * Marks when something begins and ends that is measured as `name`, an `observed` measure of the protocol; `id` says which one. The
   * marks may be set at different nodes, and take the true time. Nothing where there is no time; absent from contexts that others
   * wrote before there was one.
   */
  began?(name: string, id: number): void;
  ended?(name: string, id: number): void;
  /** One value of an `observed` measure, in its SI unit. Absent as above. */
  observed?(name: string, value: number): void;
  /** A global view of the run, only for metrics and for external services that never fail. Absent as above. */
  readonly oracle?: Oracle;
}

/**
 * The context that the handlers of `defineProtocol` receive. Every driver supplies all of its methods.
 * `Context` keeps some of them optional, so that contexts written for earlier releases still work.
 */
export type HandlerContext<Settings, Message extends MessageShape, Rules = unknown> = Context<
  Settings,
  Message,
  Rules
> &
  Required<Omit<Context<Settings, Message, Rules>, "oracle">>;

type MessageHandlers<Settings, Node, Message extends MessageShape, Rules> = {
  readonly [K in Message["kind"]]: (
    node: Node,
    message: Extract<Message, { kind: K }>,
    from: NodeId,
    context: Context<Settings, Message, Rules>,
  ) => void;
};

/** What a crash leaves of a node: made of the records it persisted, and of nothing else. */
export interface DurableState<Settings, Durable, Rules = unknown> {
  /** Of a node that has never written. */
  empty(settings: Settings, nodes: number, rules: Rules): Durable;
  /** Takes in a record that has reached the disk; records come in the order in which they were persisted. */
  store(durable: Durable, record: object, rules: Rules): void;
}

/**
 * What answers mean, and so how histories are judged. `register`: a write its own id, a read the value last written:
 * linearizable. `sessions`: the same, but reads may be old: the session guarantees. `eventual`: some value that was written:
 * how old it is, is counted. `timestamps`: when it took effect, in an order that clients cannot tell from that of time: what is not, is
 * counted. `decision`: the one value decided; `none`: nothing to judge.
 */
export type Answers = "register" | "sessions" | "eventual" | "timestamps" | "decision" | "none";

/**
 * A protocol as a value.
 *
 * `always` are invariants over the states of the nodes that are up; a run in which one is false is refused. `sometimes`
 * are events that must be reachable, so that a simulator which does nothing cannot pass.
 */
export interface Protocol<
  Table extends ParameterTable,
  Node,
  Message extends MessageShape,
  Durable = object,
  Rules = unknown,
> extends Settling<ValuesOf<Table>>,
    Conditional<ValuesOf<Table>>,
    Capacity<ValuesOf<Table>, Node> {
  readonly name: string;
  readonly title: string;
  readonly source: string;
  readonly promises: string;
  readonly assumes: string;
  readonly leavesOut: string;
  readonly parameters: Table;
  /**
   * The decisions on which safety rests, one function each: handlers find them at `context.rules`. A known bug is the protocol
   * with one of them patched: `{ ...protocol, rules: { ...rules, mayVote: () => true } }`.
   */
  readonly rules?: Rules;
  /**
   * What `npx protolab simulate` uses where a user says nothing about machines, load and run, as it would be written there:
   * `{ nodes: 1000, clients: "none" }`. A function of the protocol's own settings where they decide.
   */
  readonly defaults?: UsualSettings | ((given: Readonly<Record<string, unknown>>) => UsualSettings);
  /** Relations between settings (a heartbeat below the election timeout): throws DomainError. */
  readonly check?: (settings: ValuesOf<Table>, nodes: number) => void;
  /** The largest drift of any clock under which these settings keep the promises: a lease's bound. Absent or infinite: any. */
  readonly driftBound?: (settings: ValuesOf<Table>) => number;
  /** Fills settings whose default depends on the system: a quorum of 0 becomes the majority. */
  readonly derive?: (settings: ValuesOf<Table>, facts: SystemFacts) => ValuesOf<Table>;
  /** Who serves clients: the leader, or any node (then the nearest one). */
  readonly entry: "leader" | "any";
  /** What answers mean, under some settings where it depends on them; default `register`. */
  readonly answers?: Answers | ((settings: ValuesOf<Table>) => Answers);
  /** True where a read may be of several keys: it is answered with what the first of them holds. */
  readonly scans?: boolean;
  /** True where a client must not ask for a write again, least of all at another node: it could be written twice. */
  readonly asksOnce?: boolean | ((settings: ValuesOf<Table>) => boolean);
  /**
   * Where requests bring their service time with them: its law, the random numbers that it is drawn from in a run with these
   * streams, request by request, and how many servers share the work. `choice` draws the server of each request, where they are
   * chosen evenly and without regard to anything else. null where settings have it otherwise.
   */
  readonly brings?: (
    settings: ValuesOf<Table>,
    streams: RandomStreams,
  ) => {
    readonly choice?: RandomStream;
    readonly law: Distribution;
    readonly random: RandomStream;
    readonly servers: number;
  } | null;
  /**
   * How busy a load keeps the busiest of the servers at which requests queue, at least; null where queues are bounded. From 1 on
   * there is no steady state, which is reported without waiting for the queue to show it.
   */
  readonly leastUtilisation?: (settings: ValuesOf<Table>, load: ServedLoad) => number | null;
  /**
   * True where clients may ask for calls of any semantics: every replica applies them in one order (`StateMachine`). Names of
   * semantics where it serves those alone.
   */
  readonly calls?: boolean | readonly string[];
  /** How far transactions of several keys are kept apart; default `strict-serializable`. */
  readonly isolation?: (settings: ValuesOf<Table>) => IsolationLevel;
  /** Absent: the protocol cannot recover, and runs with crashes refuse it. */
  readonly durable?: DurableState<ValuesOf<Table>, Durable, Rules>;
  /**
   * A node starts: for the first time with `durable` null, after a crash with what its disk holds, `empty` where it wrote nothing. It
   * must copy what it is going to change: the disk keeps the original.
   */
  boot(context: Context<ValuesOf<Table>, Message, Rules>, durable: Durable | null): Node;
  /** True once clients may be let in: a leader stands, say. */
  ready(nodes: readonly Node[]): boolean;
  request(node: Node, operation: Operation, context: Context<ValuesOf<Table>, Message, Rules>): void;
  readonly timers: Readonly<
    Record<string, (node: Node, context: Context<ValuesOf<Table>, Message, Rules>, set?: number) => void>
  >;
  /**
   * How many of each timer a node has, as where it is a member of several groups; default 1. The first is set by its name, another
   * by its number too (`election/3`), which its handler is then given.
   */
  timerSets?(settings: ValuesOf<Table>): number;
  readonly messages: MessageHandlers<ValuesOf<Table>, Node, Message, Rules>;
  /** What the others get when a node's process was killed, and in answer to what they send it meanwhile; absent: nothing. */
  readonly closed?: Message;
  /** What an operator may order a node to do, with one number: hand leadership to node 2, take node 4 in. */
  readonly commands?: Readonly<
    Record<string, (node: Node, argument: number, context: Context<ValuesOf<Table>, Message, Rules>) => void>
  >;
  /** Size of a message on the wire, in bytes. */
  bytes(message: Message, settings: ValuesOf<Table>): number;
  /**
   * Kinds of messages that travel on connections without TCP_NODELAY: one that does not fill a packet waits there until the last such
   * packet to the same node is acknowledged (Nagle's algorithm). Absent: all leave at once.
   */
  readonly nagle?: (settings: ValuesOf<Table>) => readonly string[];
  /** Size of a record on the disk, in bytes; a protocol that persists nothing has none. */
  recordBytes?(record: object, settings: ValuesOf<Table>): number;
  /** What a node is by its number, where they are not all alike: `router`, `server`. Machines may be stated by it. */
  role?(node: NodeId, settings: ValuesOf<Table>): string;
  /** Whether a node is billed as a machine. By default, all are, except the roles `client`, `dispatcher`, and `router`. */
  isBilled?(node: NodeId, settings: ValuesOf<Table>): boolean;
  /** True for a node that leads: whom faults and diagrams mean by "the leader". */
  leads?(node: Node): boolean;
  /** `changed`, where given, is the only node whose state may be another than when all of them last held. */
  readonly always: Readonly<Record<string, (nodes: readonly Node[], changed?: Node) => boolean>>;
  /**
   * A number that is another after every change of what `always` reads of a node. Walks, which ask after each action,
   * do not ask again while it stays (at their end they do); absent: they ask whenever a handler has run.
   */
  revision?(node: Node): number;
  readonly sometimes: Readonly<Record<string, (nodes: readonly Node[]) => boolean>>;
  /**
   * What can be waited for after a fault: `replicasAgree` gives studies the measures `replicasAgreeAfterPartitionEnd` and
   * `replicasAgreeNeverAfterPartitionEnd`. Told the nodes that are up when the fault comes, it gives what must then hold.
   */
  readonly moments?: Readonly<
    Record<string, (atFault: readonly Node[]) => (nodes: readonly Node[]) => boolean>
  >;
  /** One line on a node's state, for scripts and diagrams: `leader of term 3, log 1 1 3, committed 2`. */
  describe?(node: Node): string;
  /**
   * What a node has counted since it started: what `measures` are made of. At the end of the run `at` is given: waits that have not ended
   * should count then, with their length so far, since the longest waits are those that never end.
   */
  counts?(node: Node, at?: CountedAt<ValuesOf<Table>>): Counts;
  /**
   * A node that starts after a crash goes on counting: it takes from the state `before`, in which it died, what `counts` rest on
   * and nothing else. No handler may decide by that: a real node has forgotten it.
   */
  countOn?(node: Node, before: Node): void;
  /** Measures of its own: studies estimate, tabulate, plot and compare them like any other. */
  readonly measures?: Readonly<Record<string, OwnMeasure>>;
  /** What a run ended with, for people: `Value: …` of single-decree Paxos. Nodes that are down are as they died; without `end` all are taken to be up. */
  outcome?(nodes: readonly Node[], end?: RunEnd): Readonly<Record<string, string | number>>;
  /** Clocks that it keeps: `clockMeasures` tell how far they are from the true time, which no handler ever sees. */
  readonly clocks?: KeptClocks<ValuesOf<Table>, Node, Rules>;
  /** true: it turns requests away in good health too (aborts, taken locks, full queues). Else a refusal is an outage. */
  readonly refuses?: true;
  /** Number of lying nodes that do not break its promises: `check` then makes up to so many nodes lie. */
  readonly liars?: (nodes: number, settings: ValuesOf<Table>) => number;
  /** Actions of a random walk in which `check` looks for violations; default 200. Protocols that decide after many messages need more. */
  readonly walkLength?: number;
  /** Its known bugs by name, for nodes that a fault makes run one; `defineProtocol` takes them from `mutants`. */
  readonly bugs?: Readonly<Record<string, AnyProtocol>>;
  /** false: it answers and commits nothing, as queues do; its commit latency is then called a response time. */
  readonly commits?: false;
  /** What the time from a request to its answer is called in tables and charts: `job time`, `produce latency`. */
  readonly latencyTitle?: string;
  /** true: handlers read the size of a value (`operation.bytes`), so that it matters without any bandwidth, too. */
  readonly readsPayload?: true;
}

/** Any protocol, its types forgotten: what the engine and the index hold. */
export type AnyProtocol = Protocol<ParameterTable, object, MessageShape>;

/** What a protocol's answers mean under its settings. */
export function answersOf(
  { answers = "register" }: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
): Answers {
  return typeof answers === "function" ? answers(settings) : answers;
}

/** Whether a client must not ask again for a write, under a protocol's settings. */
export const isAskedOnce = ({ asksOnce }: AnyProtocol, settings: ValuesOf<ParameterTable>): boolean =>
  typeof asksOnce === "function" ? asksOnce(settings) : asksOnce === true;

/** How far a protocol keeps transactions apart under its settings. */
export const isolationOf = ({ isolation }: AnyProtocol, settings: ValuesOf<ParameterTable>): IsolationLevel =>
  isolation?.(settings) ?? "strict-serializable";

/** Forgets a protocol's types; the engine hands each protocol only what that protocol made. */
export function erased<
  Table extends ParameterTable,
  Node extends object,
  Message extends MessageShape,
  Durable,
  Rules,
>(protocol: Protocol<Table, Node, Message, Durable, Rules>): AnyProtocol {
  return protocol as unknown as AnyProtocol;
}

/** Every timer that a node has under some settings, and what it does. */
export function timersOf(
  { timers, timerSets }: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
): AnyProtocol["timers"] {
  const sets = Array.from({ length: timerSets?.(settings) ?? 1 }, (_, set) =>
    Object.entries(timers).map(([name, fire]): [string, typeof fire] => [
      timerIn(set, name),
      set === 0 ? fire : (node, context) => fire(node, context, set),
    ]),
  );
  return Object.fromEntries(sets.flat());
}

/** The name by which a timer of a set is set. */
export const timerIn = (set: number, name: string): string => (set === 0 ? name : `${name}/${set}`);
