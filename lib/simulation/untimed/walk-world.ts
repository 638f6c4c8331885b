/**
 * The untimed world, which runs the same protocol handlers as the timed engine but has no notion of time.
 *
 * Any enabled action can happen next. Messages can be delivered in any order, a running timer can fire now or
 * never, and a pending write can complete or be lost in a crash. This reaches interleavings that timed runs
 * practically never produce. It is also fast, because there is no event queue or cost model.
 *
 * This file implements the actions. `walk.ts` picks them at random, and tests read them from scripts.
 */
import { DomainError, UsageError, unknownName } from "../../core/errors.ts";
import { RandomStream } from "../../core/random/random.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import type { NodeId } from "../../core/spec/system.ts";
import type { Call, Plain } from "../../semantics/semantics.ts";
import { Claims } from "../claims.ts";
import { Coverage } from "../coverage.ts";
import { DurableStates } from "../durable-states.ts";
import { guardFor, MESSAGES_UNCHANGED, type MessageGuard } from "../inspection/message-guard.ts";
import {
  type AnyProtocol,
  type Context,
  type MessageShape,
  type Operation,
  readTimerName,
  timersOf,
} from "../protocol.ts";
import { tagIndex } from "../request-groups.ts";
import { Dispatcher } from "../timed/dispatcher.ts";
import { drawByzantineNodes } from "./walk-byzantine.ts";
import { clockViolation, drawRates } from "./walk-clocks.ts";
import { Flights } from "./walk-flights.ts";
import { WalkInvariants } from "./walk-invariants.ts";
import { type WalkOperation, WalkOperations } from "./walk-operations.ts";
import { walkOracle } from "./walk-oracle.ts";
import { WalkTimers } from "./walk-timers.ts";

/**
 * Number of slots for which the facts asserted with `claim` are remembered, per claim name. Walks are short,
 * so no slot is ever forgotten.
 */
const CLAIM_WINDOW = 256;

interface Action {
  readonly what: "send" | "reply" | "refuse";
  readonly to: number;
  readonly value: number;
  readonly body: object;
}

/** A record that is not durable yet, and the actions that are waiting for it. */
interface Write {
  readonly record: object;
  held: Action[] | null;
}

/**
 * A correctness violation: a broken invariant, a contradicted claim, an exception in a handler, or a client
 * history that no correct store could produce.
 */
export interface Violation {
  readonly kind: "invariant" | "claim" | "exception" | "history";
  readonly name: string;
  readonly detail: string;
}

type Settings = ValuesOf<ParameterTable>;

/** The nodes, messages, timers, and disks of a walk. One instance is reused across walks. */
export class WalkWorld implements Context<Settings, MessageShape> {
  self: NodeId = 0;
  readonly nodes: number;
  readonly settings: Settings;
  readonly rules: unknown;
  /** The Byzantine nodes in this walk. Null if the protocol tolerates none. */
  private byzantine: ReadonlySet<NodeId> | null = null;
  readonly random = new RandomStream(1, 2, 3, 4);
  private readonly sharedStream = new RandomStream(1, 2, 3, 4);
  private seed = 0;
  oracle = walkOracle(this);
  readonly protocol: AnyProtocol;
  readonly states: object[] = [];
  readonly isUp: boolean[] = [];
  /** States of the nodes that are up, in ascending order of node ID. */
  up: object[] = [];
  /** `up` without the Byzantine nodes. Invariants and `sometimes` conditions are evaluated on these. */
  private honestUp: readonly object[] = [];
  readonly flights = new Flights();
  readonly timers: WalkTimers;
  readonly writes: Write[][];
  private readonly clients = new WalkOperations();
  readonly operations: readonly WalkOperation[] = this.clients.all;
  readonly claims = new Claims(CLAIM_WINDOW);
  readonly seen: ReadonlySet<string>;
  /** Number of actions so far. */
  step = 0;
  violation: Violation | null = null;
  /**
   * Each node's clock rate. If null, rates are drawn from the seed for protocols that maintain clocks, and
   * are 1 otherwise.
   */
  clockRates: readonly number[] | null = null;
  private rates: readonly number[] | null = null;
  /** Offset of each node's wall clock, in steps. Null if no clock has been set. */
  clockJumps: number[] | null = null;
  /** If false, records are durable immediately. */
  slowDisk = true;
  private guard: MessageGuard | null = null;
  private holding: Write | null = null;
  private readonly local: MessageShape[] = [];
  private localCount = 0;
  private readonly durable: DurableStates;
  private readonly dispatcher: Dispatcher;
  private readonly invariants: WalkInvariants;
  private readonly coverage: Coverage;
  private readonly timerHandlers: readonly ((node: object, context: WalkWorld) => void)[];

  constructor(protocol: AnyProtocol, nodes: number, settings: Settings) {
    this.protocol = protocol;
    this.nodes = nodes;
    this.settings = settings;
    this.rules = protocol.rules;
    const timers = timersOf(protocol, settings);
    this.timers = new WalkTimers(protocol.name, Object.keys(timers), nodes);
    this.writes = Array.from({ length: nodes }, () => []);
    this.durable = new DurableStates(protocol, settings, nodes);
    this.dispatcher = new Dispatcher(protocol);
    this.invariants = new WalkInvariants(protocol, nodes);
    this.coverage = new Coverage(protocol);
    this.seen = this.coverage.seen;
    this.timerHandlers = Object.values(timers);
  }

  /** Starts a new walk in which every node boots for the first time. Seeds the protocol's random stream. */
  reset(seed: number): void {
    this.random.restart(seed);
    this.seed = seed;
    this.oracle = walkOracle(this);
    this.byzantine = drawByzantineNodes(this, seed);
    this.guard = guardFor(this.protocol, "all");
    this.flights.clear();
    this.timers.clear();
    this.clients.clear();
    this.claims.clear();
    this.coverage.clear();
    this.step = 0;
    this.rates = this.clockRates ?? drawRates(this, seed);
    this.violation = null;
    // A handler that threw in the previous walk may have left `holding` and `localCount` set.
    this.holding = null;
    this.localCount = 0;
    this.durable.clear();
    for (let node = 0; node < this.nodes; node++) {
      this.writes[node].length = 0;
      this.isUp[node] = true;
    }
    for (let node = 0; node < this.nodes; node++) this.boot(node);
    this.updateUpList();
    this.invariants.clear();
  }

  // ---- Actions

  /** Delivers a message, or drops it if the receiver is down. With `keep`, a duplicate stays in flight. */
  deliver(flight: number, keep: boolean): void {
    const { flights } = this;
    const to = flights.to[flight];
    const from = flights.from[flight];
    const message = flights.message[flight];
    if (!keep) flights.drop(flight);
    if (!this.isUp[to]) return;
    this.self = to;
    this.dispatcher.run(this.states[to], message, from, this);
    this.finish(to);
  }

  /** Fires a running timer. */
  fire(node: NodeId, timer: number): void {
    this.timers.stop(node * this.timers.names.length + timer);
    this.self = node;
    if (timer < this.timerHandlers.length) this.timerHandlers[timer](this.states[node], this);
    else {
      const [name, value] = readTimerName(this.timers.names[timer]);
      this.protocol.timers[name](this.states[node], this, value);
    }
    this.finish(node);
  }

  /** Completes a node's oldest pending write and releases the actions that were waiting for it. */
  store(node: NodeId): void {
    const write = this.writes[node].shift();
    if (write === undefined) throw new UsageError(`walk: node ${node} has no pending write to store`);
    this.durable.store(node, write.record);
    this.self = node;
    if (write.held !== null) this.release(write.held);
    // Releasing messages does not change the node, unless some are addressed to the node itself.
    if (this.localCount > 0) this.finish(node);
  }

  /** Performs the sends and replies that were waiting for a write. */
  private release(held: readonly Action[]): void {
    for (const action of held) {
      if (action.what === "send") this.send(action.to, action.body as MessageShape);
      else if (action.what === "reply") this.reply(action.body as Operation, action.value);
      else this.refuse(action.body as Operation, action.to < 0 ? null : action.to);
    }
  }

  private hold(action: Action): void {
    const write = this.holding as Write;
    if (write.held === null) write.held = [action];
    else write.held.push(action);
  }

  /** Crashes a node and discards its pending writes. Messages that it already sent stay in flight. */
  crash(node: NodeId): void {
    this.isUp[node] = false;
    this.durable.format(node);
    this.writes[node].length = 0;
    this.timers.stopAll(node);
    this.invariants.replace(node);
    if (!this.byzantine?.has(node)) this.invariants.touch(node, this.states[node]);
    this.updateUpList();
  }

  /** Restarts a crashed node from its durable state. */
  restart(node: NodeId): void {
    this.isUp[node] = true;
    this.boot(node);
    this.updateUpList();
  }

  /** Sends a new operation to a node. `client` identifies the session. */
  request(node: NodeId, kind: "read" | "write", key: number, client: number, call?: Call): void {
    this.ask(node, this.clients.issue(kind, key, client, call, this.step));
  }

  /** Sends or resends an unfinished operation to a node, which must be up. */
  ask(node: NodeId, id: number): void {
    const record = this.operations[id];
    record.asked++;
    this.self = node;
    this.protocol.request(this.states[node], record.operation, this);
    this.finish(node);
  }

  /** Runs an operator command on a node. */
  command(node: NodeId, name: string, argument: number): void {
    const handler = this.protocol.commands?.[name];
    if (handler === undefined)
      throw unknownName(this.protocol.name, "command", name, Object.keys(this.protocol.commands ?? {}));
    this.self = node;
    handler(this.states[node], argument, this);
    this.finish(node);
  }

  /** Returns each node's durable state. */
  disks(): readonly (object | null)[] {
    return this.durable.held;
  }

  /** Checks the claims and invariants after an action. Returns false and sets `violation` if one fails. */
  check(): boolean {
    if (this.claims.contradiction !== null) {
      const { what, slot, before, now } = this.claims.contradiction;
      this.violation = { kind: "claim", name: what, detail: `${what} of ${slot} was ${before}, now ${now}` };
      return false;
    }
    const name = this.invariants.broken(this.honestUp) ?? clockViolation(this);
    if (name !== null) this.violation = { kind: "invariant", name, detail: "does not hold" };
    return name === null;
  }

  /** Like `check`, but checks every node, changed or not. Used at the end of a walk and in replays. */
  checkAll(): boolean {
    this.invariants.clear();
    return this.checkMessages() && this.check();
  }

  /** Checks that no sent message has changed. A change replaces any other violation, which it may have caused. */
  checkMessages(): boolean {
    const detail = this.guard?.change();
    if (detail) this.violation = { kind: "invariant", name: MESSAGES_UNCHANGED, detail };
    return !detail;
  }

  /** Records which `sometimes` conditions currently hold. */
  look(): void {
    this.coverage.look(this.honestUp);
  }

  // ---- Context methods

  send(to: NodeId, message: MessageShape): void {
    if (this.guard !== null && to !== this.self) this.guard.sent(message);
    if (this.holding !== null) {
      this.hold({ what: "send", to, value: 0, body: message });
    } else if (to === this.self) {
      this.local[this.localCount++] = message;
    } else {
      if (!(to >= 0 && to < this.nodes))
        throw new DomainError(
          `${this.protocol.name}: receiver must be a node from 0 to ${this.nodes - 1}, got ${to}`,
        );
      this.flights.put(this.self, to, message);
    }
  }

  lots(thing: number): RandomStream {
    this.sharedStream.restart(thing, this.seed);
    return this.sharedStream;
  }

  broadcast(message: MessageShape): void {
    for (let to = 0; to < this.nodes; to++) if (to !== this.self) this.send(to, message);
  }

  setTimer(name: string, _delay: number): void {
    this.timers.start(this.timers.indexOf(this.self, name));
  }

  clearTimer(name: string): void {
    this.timers.stop(this.timers.indexOf(this.self, name));
  }

  setWorkTimer(name: string, seconds: number): void {
    this.setTimer(name, seconds);
  }

  work(timer: string, _seconds: number): void {
    this.setTimer(timer, 0);
  }

  compute(_seconds: number): void {}
  execute(_commands: number): void {}
  queued(_job: object): void {}
  served(_job: object, _seconds: number): void {}

  persist(record: object): void {
    if (!this.slowDisk) {
      this.durable.store(this.self, record);
      return;
    }
    this.holding = { record, held: null };
    this.writes[this.self].push(this.holding);
  }

  barrier(): void {
    const writes = this.writes[this.self];
    if (writes.length > 0) this.holding = writes[writes.length - 1];
  }

  reply(operation: Operation, given: number, seen = 0, answer?: Plain): void {
    const value = this.clients.recordReply(operation, given, seen, answer);
    if (this.holding === null) this.clients.take(operation, value, this.step);
    else this.hold({ what: "reply", to: -1, value, body: operation });
  }

  refuse(operation: Operation, leader: NodeId | null): void {
    if (this.holding === null) this.clients.refuse(operation, this.step);
    else this.hold({ what: "refuse", to: leader ?? -1, value: 0, body: operation });
  }

  localTime(): number {
    return this.rates === null ? this.step : this.step * this.rates[this.self];
  }

  runTime(): number {
    return this.step;
  }

  wallTime(): number {
    return this.localTime() + (this.clockJumps?.[this.self] ?? 0);
  }

  regionOf(): number {
    return 0;
  }

  roundTripTo(): number {
    return 0;
  }

  backlog(): number {
    return 0;
  }

  transferDelay(): number {
    return 0;
  }

  slowness(): number {
    return 1;
  }

  isAwaited(): boolean {
    return true;
  }

  began(_name: string, _id: number): void {}
  ended(_name: string, _id: number): void {}
  observed(_name: string, _value: number): void {}

  tag(_operation: Operation, tag: string): void {
    tagIndex(this.protocol, tag);
  }

  get isByzantine(): boolean {
    return this.byzantine?.has(this.self) ?? false;
  }

  claim(what: string, slot: number, value: number): void {
    if (this.byzantine?.has(this.self)) return;
    this.claims.claim(what, slot, value);
  }

  // ---- Internals

  private boot(node: NodeId): void {
    this.self = node;
    this.states[node] = this.protocol.boot(this, this.durable.held[node]);
    this.invariants.replace(node);
    this.finish(node);
  }

  /** Finishes a handler by delivering, in order, the messages that the node sent to itself. */
  private finish(node: NodeId): void {
    this.invariants.touch(node, this.states[node]);
    this.holding = null;
    const { local } = this;
    // These handlers can append more local messages, so reread the count on each iteration.
    for (let i = 0; i < this.localCount; i++) {
      this.dispatcher.run(this.states[node], local[i], node, this);
      this.holding = null;
    }
    this.localCount = 0;
  }

  private updateUpList(): void {
    const { states, isUp } = this;
    const up: object[] = [];
    for (let node = 0; node < states.length; node++) if (isUp[node]) up.push(states[node]);
    this.up = up;
    const { byzantine } = this;
    this.honestUp = byzantine === null ? up : states.filter((_, node) => isUp[node] && !byzantine.has(node));
  }
}
