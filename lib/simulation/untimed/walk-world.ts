/**
 * The untimed world: the same protocol files, with no clock at all.
 *
 * Time does not pass here; anything that could happen next may. A message on its way may be delivered before or after
 * any other, a timer that runs may fire now or never, a write may end or be lost with its node. That reaches orders of
 * events which no timed run meets in a lifetime, and it is fast: no queue, no cost model.
 *
 * This file holds what may happen, as methods; `walk.ts` chooses at random, `script.ts` does what a text says.
 */
import { DomainError, UsageError, unknownName } from "../../core/errors.ts";
import type { ParameterTable, ValuesOf } from "../../core/parameters.ts";
import { RandomStream } from "../../core/random.ts";
import type { NodeId } from "../../core/system.ts";
import type { Call, Plain } from "../../semantics/semantics.ts";
import { Claims } from "../claims.ts";
import { DurableStates } from "../durable-states.ts";
import {
  type AnyProtocol,
  type HandlerContext,
  type MessageShape,
  type Operation,
  timersOf,
} from "../protocol.ts";
import { Sightings } from "../sightings.ts";
import { Dispatcher } from "../timed/dispatcher.ts";
import { drawRates, wrongClock } from "./walk-clocks.ts";
import { Flights } from "./walk-flights.ts";
import { WalkInvariants } from "./walk-invariants.ts";
import { drawLiars } from "./walk-liars.ts";
import { type WalkOperation, WalkOperations } from "./walk-operations.ts";
import { walkOracle } from "./walk-oracle.ts";
import { WalkTimers } from "./walk-timers.ts";

/** Slots of a claim remembered: walks are short, so this is everything. */
const CLAIM_WINDOW = 256;

interface Action {
  readonly what: "send" | "reply" | "refuse";
  readonly to: number;
  readonly value: number;
  readonly body: object;
}

/** A record on its way to the disk, and what waits for it. */
interface Write {
  readonly record: object;
  held: Action[] | null;
}

/** What went wrong: an invariant, a contradicted claim, a handler that threw, or a history no correct store gives. */
export interface Violation {
  readonly kind: "invariant" | "claim" | "exception" | "history";
  readonly name: string;
  readonly detail: string;
}

type Settings = ValuesOf<ParameterTable>;

/** Nodes, messages, timers and disks of one walk. Reused from walk to walk. */
export class WalkWorld implements HandlerContext<Settings, MessageShape> {
  self: NodeId = 0;
  readonly nodes: number;
  readonly settings: Settings;
  readonly rules: unknown;
  /** Nodes that lie in the walk of this seed; null where the protocol bears none. */
  private liars: ReadonlySet<NodeId> | null = null;
  readonly random = new RandomStream(1, 2, 3, 4);
  private readonly lot = new RandomStream(1, 2, 3, 4);
  private seed = 0;
  oracle = walkOracle(this);
  readonly protocol: AnyProtocol;
  readonly states: object[] = [];
  readonly isUp: boolean[] = [];
  /** States of the nodes that are up, in ascending order of node. */
  up: object[] = [];
  /** The same without liars: invariants and events are asked of them. */
  private judged: readonly object[] = [];
  readonly flights = new Flights();
  readonly timers: WalkTimers;
  readonly writes: Write[][];
  private readonly clients = new WalkOperations();
  readonly operations: readonly WalkOperation[] = this.clients.all;
  readonly claims = new Claims(CLAIM_WINDOW);
  readonly seen: ReadonlySet<string>;
  /** Actions so far. */
  step = 0;
  violation: Violation | null = null;
  /** How fast each node's clock counts steps; null: as the seed draws it where clocks are kept, else all alike. */
  clockRates: readonly number[] | null = null;
  private rates: readonly number[] | null = null;
  /** By how many steps each node's wall clock was set; null: by none. */
  clockJumps: number[] | null = null;
  /** False: records reach the disk at once. */
  slowDisk = true;
  private holding: Write | null = null;
  private readonly local: MessageShape[] = [];
  private localCount = 0;
  private readonly durable: DurableStates;
  private readonly dispatcher: Dispatcher;
  private readonly invariants: WalkInvariants;
  private readonly sightings: Sightings;
  private readonly whenFired: readonly ((node: object, context: WalkWorld) => void)[];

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
    this.sightings = new Sightings(protocol);
    this.seen = this.sightings.seen;
    this.whenFired = Object.values(timers);
  }

  /** Begins anew: every node boots for the first time. The protocol's random stream starts at `seed`. */
  reset(seed: number): void {
    this.random.restart(seed);
    this.seed = seed;
    this.oracle = walkOracle(this);
    this.liars = drawLiars(this, seed);
    this.flights.clear();
    this.timers.clear();
    this.clients.clear();
    this.claims.clear();
    this.sightings.clear();
    this.step = 0;
    this.rates = this.clockRates ?? drawRates(this, seed);
    this.violation = null;
    this.holding = null; // a handler that threw has left it, and what it sent to itself
    this.localCount = 0;
    this.durable.clear();
    for (let node = 0; node < this.nodes; node++) {
      this.writes[node].length = 0;
      this.isUp[node] = true;
    }
    for (let node = 0; node < this.nodes; node++) this.boot(node);
    this.listUp();
    this.invariants.clear();
  }

  // ---- what may happen

  /** A message arrives: it is handled, or comes to nothing when its receiver is down. */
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

  /** A running timer fires. */
  fire(node: NodeId, timer: number): void {
    this.timers.stop(node * this.timers.names.length + timer);
    this.self = node;
    this.whenFired[timer](this.states[node], this);
    this.finish(node);
  }

  /** The oldest write of a node reaches its disk; what waited for it goes on. */
  store(node: NodeId): void {
    const write = this.writes[node].shift();
    if (write === undefined) throw new UsageError(`walk: node ${node} must have a write under way, got none`);
    this.durable.store(node, write.record);
    this.self = node;
    if (write.held !== null) this.goOn(write.held);
    // Only what the node has sent to itself can change it: what waited leaves as it is.
    if (this.localCount > 0) this.finish(node);
  }

  /** Does what waited for a write. */
  private goOn(held: readonly Action[]): void {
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

  /** A node stops: what had not reached the disk is gone. Messages it sent stay under way. */
  crash(node: NodeId): void {
    this.isUp[node] = false;
    this.durable.format(node);
    this.writes[node].length = 0;
    this.timers.stopAll(node);
    this.invariants.replace(node);
    if (!this.liars?.has(node)) this.invariants.touch(node, this.states[node]);
    this.listUp();
  }

  /** A node that was down starts from what its disk holds. */
  restart(node: NodeId): void {
    this.isUp[node] = true;
    this.boot(node);
    this.listUp();
  }

  /** A client asks a node for something new; `client` is the session. */
  request(node: NodeId, kind: "read" | "write", key: number, client: number, call?: Call): void {
    this.ask(node, this.clients.issue(kind, key, client, call, this.step));
  }

  /** A client asks (again) for an operation that has no answer yet: at a node, which must be up. */
  ask(node: NodeId, id: number): void {
    const record = this.operations[id];
    record.asked++;
    this.self = node;
    this.protocol.request(this.states[node], record.operation, this);
    this.finish(node);
  }

  /** An operator's command. */
  command(node: NodeId, name: string, argument: number): void {
    const handler = this.protocol.commands?.[name];
    if (handler === undefined)
      throw unknownName(this.protocol.name, "command", name, Object.keys(this.protocol.commands ?? {}));
    this.self = node;
    handler(this.states[node], argument, this);
    this.finish(node);
  }

  /** What the disks hold. */
  disks(): readonly (object | null)[] {
    return this.durable.held;
  }

  /** After an action: does everything that must always hold still hold? Returns false after the first violation. */
  check(): boolean {
    if (this.claims.contradiction !== null) {
      const { what, slot, before, now } = this.claims.contradiction;
      this.violation = { kind: "claim", name: what, detail: `${what} of ${slot} was ${before}, now ${now}` };
      return false;
    }
    const name = this.invariants.broken(this.judged) ?? wrongClock(this);
    if (name !== null) this.violation = { kind: "invariant", name, detail: "does not hold" };
    return name === null;
  }

  /** The same of all nodes, whatever has changed: at the end of a walk, and where walks are walked again. */
  checkAll(): boolean {
    this.invariants.clear();
    return this.check();
  }

  /** Notes which of the events that must be reachable have happened. */
  look(): void {
    this.sightings.look(this.judged);
  }

  // ---- what handlers see

  send(to: NodeId, message: MessageShape): void {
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
    this.lot.restart(thing, this.seed);
    return this.lot;
  }

  broadcast(message: MessageShape): void {
    for (let to = 0; to < this.nodes; to++) if (to !== this.self) this.send(to, message);
  }

  setTimer(name: string, _delay: number): void {
    this.timers.start(this.timers.placeOf(this.self, name));
  }

  clearTimer(name: string): void {
    this.timers.stop(this.timers.placeOf(this.self, name));
  }

  setWorkTimer(name: string, seconds: number): void {
    this.setTimer(name, seconds);
  }

  work(timer: string, _seconds: number): void {
    this.setTimer(timer, 0);
  }

  compute(_seconds: number): void {}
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
    const value = this.clients.give(operation, given, seen, answer);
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

  get lies(): boolean {
    return this.liars?.has(this.self) ?? false;
  }

  claim(what: string, slot: number, value: number): void {
    if (this.liars?.has(this.self)) return;
    this.claims.claim(what, slot, value);
  }

  // ---- inside

  private boot(node: NodeId): void {
    this.self = node;
    this.states[node] = this.protocol.boot(this, this.durable.held[node]);
    this.invariants.replace(node);
    this.finish(node);
  }

  /** What a handler sent to itself comes next, in order. */
  private finish(node: NodeId): void {
    this.invariants.touch(node, this.states[node]);
    this.holding = null;
    const { local } = this;
    // By index: what these handlers send to themselves joins the end.
    for (let i = 0; i < this.localCount; i++) {
      this.dispatcher.run(this.states[node], local[i], node, this);
      this.holding = null;
    }
    this.localCount = 0;
  }

  private listUp(): void {
    const { states, isUp } = this;
    const up: object[] = [];
    for (let node = 0; node < states.length; node++) if (isUp[node]) up.push(states[node]);
    this.up = up;
    const { liars } = this;
    this.judged = liars === null ? up : states.filter((_, node) => isUp[node] && !liars.has(node));
  }
}
