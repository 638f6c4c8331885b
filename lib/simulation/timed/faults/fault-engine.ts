/**
 * The timed engine with fault injection. It adds link faults, slow machines, and client retries to the node
 * faults in `faulty-nodes.ts`. Messages to a node that is down are dropped.
 *
 * Partitions also affect clients. `ClientLinks` decides which side they are on.
 */
import type { Distribution } from "../../../core/distributions.ts";
import { DomainError } from "../../../core/errors.ts";
import { discountDraw } from "../../../core/random/count-draws.ts";
import type { RandomStream, RandomStreams } from "../../../core/random/random.ts";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import type { NodeId, SystemSpec } from "../../../core/spec/system.ts";
import type { TimerKind } from "../../context.ts";
import type { EngineOptions } from "../../engine-options.ts";
import type { AnyProtocol, MessageShape, Operation } from "../../protocol.ts";
import { addKind } from "../../sent-messages.ts";
import { ClientLinks } from "../clients/client-links.ts";
import type { Clients } from "../clients/clients.ts";
import type { Cores } from "../cores.ts";
import type { Disk } from "../disk.ts";
import * as slotColumns from "../event-slots.ts";
import { OK, UNKNOWN } from "../history.ts";
import { isNodeEvent } from "../node-events.ts";
import type { FaultSpan } from "./fault-log.ts";
import { FaultyNodes } from "./faulty-nodes.ts";
import { reachOf } from "./link-faults.ts";
import { type FaultTarget, Nemesis } from "./nemesis.ts";
import { Retries } from "./retries.ts";
import { TimerPhases } from "./timer-phases.ts";

const { CORE_FREE, DEAD, FAULT, FROM, INTS, MESSAGE, REFUSAL, REQUEST, RETRY, TAKEN_IN, TIMERS, TO, TYPE } =
  slotColumns;

/**
 * Number of events between invariant checks in a run with faults. The interval is short so that a transient
 * violation between two faults is not missed. If the cluster has more nodes than this number, the interval is
 * about the number of nodes, and changed nodes are checked incrementally.
 */
export const CHECK_INTERVAL_WITH_FAULTS = 32;

/** Runs one protocol on one system, with faults. */
export class FaultEngine extends FaultyNodes implements FaultTarget {
  private readonly nemesis: Nemesis;
  private readonly faults: RandomStream;
  private readonly phases: TimerPhases;
  private readonly clientLinks: ClientLinks;
  readonly retries: Retries;
  /** Whether another node can take over a node's clients. */
  private readonly isReplicated: boolean;
  /** Nodes whose process was killed while the machine stayed up, so that peers see closed connections. */
  private readonly closing = new Set<NodeId>();
  /** Arrival times of the last message sent: none if it was lost, and two if it was duplicated. */
  private readonly arrivals: number[] = [];
  private arrivalCount = 0;
  /** Bit mask for the invariant check interval, which is a power of two. */
  private readonly checkMask: number;

  constructor(
    protocol: AnyProtocol,
    system: SystemSpec,
    clients: Clients | null,
    streams: RandomStreams,
    options: EngineOptions & { readonly retry: number | null },
  ) {
    super(protocol, system, clients, streams, options);
    const { placement } = system.network;
    this.checkMask = 2 ** Math.ceil(Math.log2(Math.max(CHECK_INTERVAL_WITH_FAULTS, placement.length))) - 1;
    this.faults = streams.stream("faults");
    this.nemesis = new Nemesis(system.faults ?? [], placement.length, this.faults, streams, this);
    this.phases = new TimerPhases(system, streams);
    this.clientLinks = new ClientLinks(clients, placement);
    const copies = protocol.traits?.(this.settings, placement.length).copies ?? 1;
    this.isReplicated = protocol.entry === "leader" || copies > 1;
    this.retries = new Retries(clients, placement.length, options.retry ?? Number.POSITIVE_INFINITY);
  }

  override run(): void {
    this.nemesis.start();
    super.run();
  }

  protected override boot(): void {
    super.boot();
    this.nemesis.findLeader(this.now);
  }

  override isNodeUp(node: NodeId): boolean {
    return this.isUp[node];
  }

  override get reach(): readonly number[] {
    const { cuts, alone } = this.nemesis;
    const links = cuts.map((cut) => cut.links);
    return reachOf(this.isUp, links, alone, (from, to) => this.isCut(from, to));
  }

  // ---- Actions for the fault injector (the nemesis)

  callAt(time: number, instance: number): void {
    if (time <= 0) this.nemesis.due(instance, 0);
    else this.queue.push(time, this.slots.take(FAULT, instance, 0, null, 0, 0));
  }

  /**
   * Returns the current leader, or -1. If several nodes believe that they lead, prefers the one elected last.
   */
  leader(): NodeId {
    const { leader } = this.log;
    if (leader >= 0 && this.isUp[leader] && this.protocol.leads?.(this.states[leader]) === true)
      return leader;
    return this.states.findIndex((state, node) => this.isUp[node] && this.protocol.leads?.(state) === true);
  }

  deviate(node: NodeId, bug: string | undefined): void {
    this.options.deviants?.begin(node, bug);
    this.invalidateUpCache();
  }

  scaleBandwidth(node: NodeId, factor: number, times: Iterable<number>): void {
    if (!this.network.hasLimit(node))
      throw new DomainError(
        `${this.protocol.name}: a bandwidth fault needs a bandwidth limit, but node ${node} has none`,
      );
    this.network.scaleBandwidth(node, factor, times, this.now);
  }

  conform(node: NodeId): void {
    this.options.deviants?.end(node);
  }

  order(node: NodeId, command: string, argument: number): void {
    const handler = this.protocol.commands?.[command];
    if (handler === undefined)
      throw new DomainError(`${this.protocol.name}: command must be known, got ${command}`);
    this.self = node;
    this.clock = this.now;
    this.log.mark(node, this.now, "command", `${command} ${argument}`);
    handler(this.states[node], argument, this);
    this.finish(node);
  }

  note(spec: FaultSpec, node: NodeId): FaultSpan {
    return this.log.begins(spec, node, this.now);
  }

  noteEnd(span: FaultSpan): void {
    span.to = this.now;
    this.retries.faultEnded(this.now);
  }

  /** Notifies the peers that a node's process was killed. They find out after one network delay. */
  close(node: NodeId): void {
    if (this.protocol.closed === undefined) return;
    this.closing.add(node);
    for (let other = 0; other < this.nodes; other++) if (other !== node) this.sendClosed(node, other);
  }

  private sendClosed(node: NodeId, other: NodeId): void {
    if (!this.isUp[other] || this.isCut(node, other)) return;
    const message = this.protocol.closed as MessageShape;
    const arrival = this.network.send(node, other, 0, this.now);
    const slot = this.slots.take(MESSAGE, other, node, message, 0, arrival - this.network.transmission);
    this.slots.reals[slot * slotColumns.REALS + slotColumns.SAVED] = this.network.saved;
    if (this.tracer !== null) this.setTrace(slot, -1);
    this.sent++;
    this.queue.push(arrival, slot);
  }

  override restart(node: NodeId): void {
    this.closing.delete(node);
    super.restart(node);
  }

  // ---- Events

  protected override handle(slot: number): void {
    this.dispatchEvent(slot);
    this.nemesis.findLeader(this.now);
    const { leader } = this.log;
    if (leader >= 0 && leader === this.self && this.protocol.leads?.(this.states[leader]) === false)
      this.log.endLeadership(this.clock);
    if (this.claims.contradiction === null && (this.events & this.checkMask) !== 0) return;
    this.checkInvariants();
    if (this.workloadStarted) this.roles?.poll();
  }

  private dispatchEvent(slot: number): void {
    if (slot >= TIMERS) {
      super.handle(slot);
      return;
    }
    const { ints } = this.slots;
    const type = ints[slot * INTS + TYPE];
    const to = ints[slot * INTS + TO];
    if (this.unsent.isLost(slot, type)) {
      this.dropJob(slot, type);
      this.slots.release(slot);
    } else if (type === FAULT) {
      this.slots.release(slot);
      this.nemesis.due(to, this.now);
    } else if (type === DEAD) {
      this.slots.release(slot);
    } else if (type === RETRY) {
      this.retryDue(slot);
    } else if (
      isNodeEvent(type) &&
      (!this.isUp[to] || this.cutOnArrival(type, to, ints[slot * INTS + FROM]))
    ) {
      const from = ints[slot * INTS + FROM];
      if (type === MESSAGE && this.closing.has(to) && !this.isCut(from, to)) this.sendClosed(to, from);
      this.dropJob(slot, type);
      this.slots.release(slot);
    } else if ((type === TAKEN_IN || type === CORE_FREE) && (this.cores as Cores).ends[slot] > this.now) {
      this.queue.push((this.cores as Cores).ends[slot], slot); // The process was paused during the job.
    } else if (isNodeEvent(type) && this.now < this.pausedUntil[to]) {
      this.queue.push(this.pausedUntil[to], slot);
    } else if (
      type === REFUSAL &&
      ints[slot * INTS + FROM] < 0 &&
      this.retries.awaitsLeader(this.slots.body[slot] as Operation)
    ) {
      this.slots.body[slot] = null;
      this.slots.release(slot);
    } else {
      super.handle(slot);
    }
  }

  /**
   * Submits a job to a node's CPU. Drops the job if the node is down, and defers it if the node is paused.
   * Requests from colocated clients skip the network, so they are first checked here.
   */
  protected override reachCpu(slot: number, node: NodeId, arrived: number): void {
    if (this.isUp[node]) {
      if (this.now < this.pausedUntil[node]) this.queue.push(this.pausedUntil[node], slot);
      else super.reachCpu(slot, node, arrived);
      return;
    }
    this.dropJob(slot, this.slots.type(slot));
    this.slots.release(slot);
  }

  /** Returns whether a message's link is cut at the time of arrival, in which case the message is dropped. */
  private cutOnArrival(type: number, to: NodeId, from: number): boolean {
    if (!this.nemesis.linksFail || (type !== MESSAGE && type !== REQUEST)) return false;
    return this.isCutNow(from, to);
  }

  private isCut(from: NodeId, to: NodeId): boolean {
    return from >= 0 && to >= 0 && this.nemesis.isCut(from, to);
  }

  // ---- Context methods

  /** Arrival times of the last message sent and of its duplicate, if any. Used by the recorder. */
  get arrivalsOfLast(): readonly number[] {
    return this.arrivals.slice(0, this.arrivalCount);
  }

  /** Returns whether a link is currently cut. Endpoints from `nodes` up are client locations. */
  isCutNow(from: NodeId, to: NodeId): boolean {
    const { nodes, clientLinks } = this;
    if (from >= nodes) return to < nodes && clientLinks.areCut(from - nodes, (node) => this.isCut(node, to));
    return to < nodes
      ? this.isCut(from, to)
      : clientLinks.areCut(to - nodes, (node) => this.isCut(from, node));
  }

  override send(to: NodeId, message: MessageShape): void {
    const { nemesis, self } = this;
    this.arrivalCount = 0;
    if (!nemesis.linksFail || this.holding !== null || to === self) {
      super.send(to, message);
      this.arrivals[this.arrivalCount++] = this.network.firstBit + this.network.transmission;
      return;
    }
    this.guard?.sent(message);
    const bytes = this.sized ? this.protocol.bytes(message, this.settings) : 0;
    if (this.sendCosts) this.chargeSend(bytes);
    let late = nemesis.sendDelay(self);
    for (const { links, extra } of nemesis.delayed)
      if (links.has(self, to)) late += (extra as Distribution).sample(this.faults);
    let arrival = this.network.send(self, to, bytes, this.clock, late, this.laneOf(message));
    const wait = this.nagleDelay(to, message, bytes);
    arrival += wait;
    // A duplicate leaves at the same time as the original, so it includes the Nagle delay.
    const left = arrival - this.network.propagation + wait;
    this.sent++;
    const isCut = this.isCutNow(self, to);
    if (isCut || this.occurs(nemesis.lossOn(self, to))) {
      this.dropped++;
      addKind(this.unhandled, message.kind, 1);
      this.log.lost(isCut ? "cut" : "lost");
      return;
    }
    for (const { links, probability, extra } of nemesis.reordered)
      if (links.has(self, to) && this.drawsBelow(probability))
        arrival += (extra as Distribution).sample(this.faults);
    this.deliverAt(to, message, bytes, arrival);
    if (this.occurs(nemesis.repeatOn(self, to))) {
      this.duplicated++;
      addKind(this.unhandled, message.kind, -1);
      this.deliverAt(to, message, bytes, this.network.copyArrival(self, to, left));
    }
  }

  private occurs(chance: number): boolean {
    return chance > 0 && this.drawsBelow(chance);
  }

  private drawsBelow(probability: number): boolean {
    if (probability === 0 || probability === 1) discountDraw(this.faults, 2);
    return this.faults.uniform() < probability;
  }

  private deliverAt(to: NodeId, message: MessageShape, bytes: number, arrival: number): void {
    this.scheduleArrival(to, message, bytes, arrival, arrival - this.network.transmission);
    this.arrivals[this.arrivalCount++] = arrival;
  }

  override setTimer(name: string, delay: number, kind?: TimerKind): void {
    const due = kind === "periodic" ? this.phases.delayOf(this.self, name, delay, this.clock) : delay;
    super.setTimer(name, due, kind);
  }

  override broadcast(message: MessageShape): void {
    for (let to = 0; to < this.nodes; to++) if (to !== this.self) this.send(to, message);
  }

  protected override slownessOf(node: NodeId): number {
    return node < this.nodes ? this.nemesis.cpuFactor[node] : 1; // Remote clients have no faults.
  }

  /** Records a claim, unless the node has been Byzantine. */
  override claim(what: string, slot: number, value: number): void {
    if (this.options.deviants?.has(this.self)) return;
    super.claim(what, slot, value);
    this.log.claimed(what, slot, this.self, this.clock);
  }

  protected override startWrite(node: NodeId, disk: Disk, time: number): void {
    disk.factor = this.nemesis.diskFactor[node];
    super.startWrite(node, disk, time);
  }

  protected override completeWrite(slot: number, node: NodeId): void {
    if (this.nemesis.diskFails[node] === 1) {
      this.slots.release(slot);
      this.nemesis.diskFailed(node);
      return;
    }
    super.completeWrite(slot, node);
  }

  // ---- Clients

  /** Returns the time at which the operation's latest attempt was sent. Used by the recorder. */
  lastSentAt = (operation: Operation): number => this.retries.lastSentAt(operation);

  protected override sendRequest(operation: Operation, time: number): void {
    const { retries } = this;
    const node = retries.choose(operation, time, this.isUp);
    const attempt = retries.recordAttempt(operation, node, time);
    super.sendRequest(operation, time, node);
    if (retries.on)
      this.queue.push(time + retries.patience, this.slots.take(RETRY, node, attempt, operation, 0, 0));
  }

  /** Handles a retry timeout by resending the operation, unless it has ended or was already resent. */
  private retryDue(slot: number): void {
    const operation = this.slots.body[slot] as Operation;
    const attempt = this.slots.ints[slot * INTS + FROM];
    const triedNode = this.slots.ints[slot * INTS + TO];
    this.slots.body[slot] = null;
    this.slots.release(slot);
    if (this.retries.isDue(operation, attempt, triedNode, this.now)) this.sendRequest(operation, this.now);
  }

  protected override endOperation(
    operation: Operation,
    time: number,
    outcome: number,
    value: number,
    commitLatency: number,
    trace: number,
  ): void {
    if (outcome === OK) this.retries.answered(operation, time);
    else if (outcome === UNKNOWN && this.isReplicated)
      this.retries.timedOut(operation, (place, node) => this.isCutNow(this.nodes + place, node));
    super.endOperation(operation, time, outcome, value, commitLatency, trace);
  }

  protected override replyDelay(): number {
    return this.nemesis.sendDelay(this.self);
  }

  protected override toClient(
    type: number,
    place: number,
    from: number,
    operation: Operation,
    bytes: number,
    value: number,
    commit: number,
  ): void {
    if (this.nemesis.linksFail && this.isCutNow(this.self, this.nodes + place)) return;
    super.toClient(type, place, from, operation, bytes, value, commit);
  }
}
