/**
 * A part: one node's instance of an embedded protocol, and the context that adapts it to the enclosing node.
 *
 * The embedded protocol sees only its own group, with nodes numbered from 0. Its messages keep their own
 * kinds and sizes in metrics and traces. Its replies go to the enclosing node instead of a client.
 */

import type { RandomStream } from "../../core/random/random.ts";
import type { ParameterTable, ValuesOf } from "../../core/settings/parameters.ts";
import type { Plain } from "../../semantics/semantics.ts";
import type { TimerKind } from "../../simulation/context.ts";
import type { Oracle } from "../../simulation/oracle.ts";
import {
  type AnyProtocol,
  type Context,
  type MessageShape,
  type NodeId,
  type Operation,
  timerName,
} from "../../simulation/protocol.ts";

type Settings = ValuesOf<ParameterTable>;

/**
 * An embedded protocol's reply to an operation, or its rejection of an operation. The result reaches the
 * enclosing node as a message. Like any message, it is held until pending disk writes complete.
 */
export type PartReply =
  | {
      readonly kind: "replied";
      readonly group: number;
      readonly operation: Operation;
      readonly value: number;
      readonly answer?: Plain;
    }
  | {
      readonly kind: "rejected";
      readonly group: number;
      readonly operation: Operation;
      readonly leader: NodeId | null;
    };

/**
 * Wraps a message that an embedded protocol sends after it has replied to an operation. The node first sends
 * the wrapper to itself, so that the message cannot overtake the reply.
 */
export interface DeferredSend {
  readonly kind: "onward";
  readonly to: NodeId;
  readonly message: MessageShape;
}

/**
 * A wrapper that tags a message with its group, used if a node can belong to several groups. The wrapper has
 * the same `kind` as the message, so that metrics and diagrams show the original kind.
 */
export class GroupMessage implements MessageShape {
  readonly kind: string;
  readonly group: number;
  readonly message: MessageShape;

  constructor(group: number, message: MessageShape) {
    this.kind = message.kind;
    this.group = group;
    this.message = message;
  }
}

/** A wrapper for a record that an embedded protocol writes to the enclosing node's disk. */
export class PartRecord {
  readonly part: Part;
  readonly record: object;

  constructor(part: Part, record: object) {
    this.part = part;
    this.record = record;
  }
}

/** An embedded protocol and its settings. */
export interface Inner {
  readonly protocol: AnyProtocol;
  readonly settings: Settings;
  /** Index of the protocol in `Parts.protocols`. */
  readonly which: number;
}

/** A node's membership in a group. */
export interface Seat {
  /** The group's number, counted from 0. */
  readonly group: number;
  /** The members' system-wide node IDs. */
  readonly members: readonly NodeId[];
}

type Outer = Context<Settings, MessageShape>;

/**
 * One node's instance of an embedded protocol. The instance holds the protocol's state, and is also the
 * context that the protocol's handlers receive.
 */
export class Part implements Context<Settings, MessageShape> {
  readonly self: NodeId;
  readonly nodes: number;
  readonly settings: Settings;
  readonly rules: unknown;
  readonly protocol: AnyProtocol;
  readonly which: number;
  readonly group: number;
  readonly members: readonly NodeId[];
  readonly state: object;
  /** Present only for `startPhase`, because the oracle's node IDs are not those of the group. */
  declare readonly oracle?: Oracle;
  /** Whether the node can belong to several groups. If so, messages and timers are tagged with the group. */
  private readonly isOneOfSeveral: boolean;
  private outer: Outer;
  /** Whether the running handler has sent a reply. */
  private hasReplied = false;
  /**
   * Caches of timer names and of names passed to `claim`, each extended with the group number. The most
   * recent claim name is also cached separately, because the next claim usually has the same name.
   */
  private readonly timers = new Map<string, string>();
  private readonly claims = new Map<string, string>();
  private lastClaim = "";
  private lastName = "";
  private revision = Number.NaN;
  private changes = 0;

  constructor(
    { protocol, settings, which }: Inner,
    { group, members }: Seat,
    isOneOfSeveral: boolean,
    disk: object | null,
    outer: Outer,
  ) {
    this.self = members.indexOf(outer.self);
    this.nodes = members.length;
    this.settings = settings;
    this.rules = protocol.rules;
    this.protocol = protocol;
    this.which = which;
    this.group = group;
    this.members = members;
    this.isOneOfSeveral = isOneOfSeveral;
    this.outer = outer;
    if (protocol.startsInCycle && outer.oracle?.startPhase?.() !== undefined) this.oracle = outer.oracle;
    this.state = protocol.boot(this, disk);
  }

  // Methods for the enclosing node

  /**
   * Submits an operation, from a client or from the node itself. The result arrives as a `replied` or
   * `rejected` message.
   */
  request(operation: Operation, outer: object): void {
    this.begin(outer as Outer);
    this.protocol.request(this.state, operation, this);
  }

  /**
   * Delivers a message to the embedded protocol's handler, translating the sender to its ID within the group.
   */
  take(handle: PartHandler, message: MessageShape, from: NodeId, outer: object): void {
    this.begin(outer as Outer);
    const { members } = this;
    let sender = 0;
    while (sender < members.length && members[sender] !== from) sender++;
    handle(this.state, message, sender, this);
  }

  fire(timer: string, outer: object): void {
    this.begin(outer as Outer);
    this.protocol.timers[timer](this.state, this);
  }

  /** Returns a counter that increases whenever the protocol's `revision` has changed since the last call. */
  countChanges(): number {
    const revision = this.protocol.revision?.(this.state) ?? Number.NaN;
    if (revision !== this.revision) this.changes++;
    this.revision = revision;
    return this.changes;
  }

  private begin(outer: Outer): void {
    this.outer = outer;
    this.hasReplied = false;
  }

  // The context for the embedded protocol's handlers

  get random(): RandomStream {
    return this.outer.random;
  }

  lots(id: number): RandomStream {
    const lots = this.outer.lots(id);
    // Different groups request shared random streams for the same item numbers, so mix in the group number to
    // keep their streams independent.
    lots.restart(this.group, lots.nextInt32());
    return lots;
  }

  send(to: NodeId, message: MessageShape): void {
    this.transmit(this.members[to], this.tagWithGroup(message));
  }

  broadcast(message: MessageShape): void {
    const tagWithGroup = this.tagWithGroup(message);
    for (let to = 0; to < this.nodes; to++)
      if (to !== this.self) this.transmit(this.members[to], tagWithGroup);
  }

  private tagWithGroup(message: MessageShape): MessageShape {
    return this.isOneOfSeveral ? new GroupMessage(this.group, message) : message;
  }

  private transmit(to: NodeId, message: MessageShape): void {
    const { outer } = this;
    if (this.hasReplied) outer.send(outer.self, { kind: "onward", to, message } as DeferredSend);
    else outer.send(to, message);
  }

  setTimer(name: string, delay: number, kind?: TimerKind): void {
    this.outer.setTimer(this.timerOf(name), delay, kind);
  }

  clearTimer(name: string): void {
    this.outer.clearTimer(this.timerOf(name));
  }

  setWorkTimer(name: string, seconds: number): void {
    const timer = this.timerOf(name);
    this.outer.setWorkTimer(timer, seconds);
  }

  work(timer: string, seconds: number, job: object): void {
    this.outer.work(this.timerOf(timer), seconds, job);
  }

  private timerOf(name: string): string {
    if (!this.isOneOfSeveral || this.group === 0) return name;
    const known = this.timers.get(name);
    if (known !== undefined) return known;
    const timer = timerName(this.group, name);
    this.timers.set(name, timer);
    return timer;
  }

  queued(job: object): void {
    this.outer.queued(job);
  }

  served(job: object, seconds: number, workers?: number): void {
    this.outer.served(job, seconds, workers);
  }

  persist(record: object): void {
    this.outer.persist(new PartRecord(this, record));
  }

  barrier(): void {
    this.outer.barrier();
  }

  reply(operation: Operation, value: number, _seen?: number, answer?: Plain): void {
    const { group } = this;
    if (answer === undefined) this.answer({ kind: "replied", group, operation, value });
    else this.answer({ kind: "replied", group, operation, value, answer });
  }

  refuse(operation: Operation, leader: NodeId | null): void {
    this.answer({
      kind: "rejected",
      group: this.group,
      operation,
      leader: leader === null ? null : this.members[leader],
    });
  }

  private answer(answer: PartReply): void {
    this.outer.send(this.outer.self, answer);
    this.hasReplied = true;
  }

  compute(seconds: number): void {
    this.outer.compute(seconds);
  }

  execute(commands: number): void {
    this.outer.execute(commands);
  }

  localTime(): number {
    return this.outer.localTime();
  }

  runTime(): number {
    return this.outer.runTime();
  }

  get isByzantine(): boolean {
    return this.outer.isByzantine;
  }

  slowness(): number {
    return this.outer.slowness();
  }

  /**
   * Returns whether a client is still waiting for an operation. This is always true here, because the
   * enclosing node may submit operations of its own, which have no client and must not be dropped.
   */
  isAwaited(): boolean {
    return true;
  }

  wallTime(): number {
    return this.outer.wallTime();
  }

  backlog(): number {
    return this.outer.backlog();
  }

  transferDelay(window: number): number {
    return this.outer.transferDelay(window);
  }

  roundTripTo(node: NodeId): number {
    return this.outer.roundTripTo(this.members[node]);
  }
  regionOf(node: NodeId): number {
    return this.outer.regionOf(this.members[node]);
  }

  began(name: string, id: number): void {
    this.outer.began(name, id);
  }

  ended(name: string, id: number): void {
    this.outer.ended(name, id);
  }

  observed(name: string, value: number): void {
    this.outer.observed(name, value);
  }

  tag(operation: Operation, tag: string): void {
    this.outer.tag(operation, tag);
  }

  claim(fact: string, slot: number, value: number): void {
    if (fact !== this.lastClaim) {
      const name = this.claims.get(fact) ?? `${fact} in group ${this.group}`;
      this.claims.set(fact, name);
      this.lastClaim = fact;
      this.lastName = name;
    }
    this.outer.claim(this.lastName, slot, value);
  }
}

export type PartHandler = (state: object, message: MessageShape, from: NodeId, context: Part) => void;
