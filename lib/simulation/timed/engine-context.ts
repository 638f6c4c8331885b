/**
 * Context layer of the timed engine: implements the sends, disk writes, and replies that handlers
 * call.
 *
 * A send uses CPU time, passes through the sender's NIC and the link, and becomes an event at the receiver's
 * NIC. After `persist`, the handler's remaining sends are held until the write completes.
 */

import type { Distribution } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import type { NodeId } from "../../core/spec/system.ts";
import type { Plain } from "../../semantics/semantics.ts";
import { readsOf, type Step, transaction } from "../../semantics/transaction.ts";
import { createOracle, type NodeStatus } from "../oracle.ts";
import type { Context, MessageShape, Operation } from "../protocol.ts";
import { tagIndex } from "../request-groups.ts";
import { messagesInFlight } from "../sent-messages.ts";
import { phaseOf } from "../settling.ts";
import type { SystemFacts } from "../system-facts.ts";
import type { Clients } from "./clients/clients.ts";
import { appended, type Disk, type Held, type HeldAction, type Holder } from "./disk.ts";
import type { Settings } from "./engine-base.ts";
import { EngineTimers } from "./engine-timers.ts";
import * as slotColumns from "./event-slots.ts";
import { OK } from "./history.ts";
import { factsAmong } from "./layout-facts.ts";
import { Departures } from "./network/departures.ts";
import type { Lane } from "./network/lanes.ts";
import type { Tracer } from "./tracer.ts";

// Copy the imported constants into local ones. V8 constant-folds local constants, but reloads an imported
// binding on every use.
const { ANSWER, INTS, MESSAGE, REALS, REFUSAL, SAVED, THINKING, TRACE, WRITTEN } = slotColumns;

/** Implements `Context` for the timed engine. */
export abstract class EngineContext extends EngineTimers implements Context<Settings, MessageShape> {
  protected readonly departures = new Departures(
    this.network,
    this.slots,
    this.queue,
    this.tracer,
    this.nagle,
  );

  readonly oracle = createOracle({
    time: () => this.now,
    status: (node) => this.statusOf(node),
    reach: () => this.reach,
    inFlight: () => messagesInFlight(this.slots, this.cores),
    abandon: (metric, id) => this.observations?.abandon(metric, id),
    startPhase: () => phaseOf(this.options.spread, this.self),
  });

  protected statusOf(_node: NodeId): NodeStatus {
    return "running";
  }

  send(to: NodeId, message: MessageShape): void {
    if (this.fastSend === true && this.holding === null && to !== this.self && to < this.nodes) {
      this.sent++;
      const slot = this.slots.takeMessage(to, this.self, message);
      this.queue.push(this.network.sendFast(this.self, to, this.clock), slot);
      return;
    }
    this.sendSlowPath(to, message);
  }

  /**
   * The general send path. Unlike the fast path, this path models waiting for the disk, CPU cost, bandwidth,
   * and message ordering.
   */
  private sendSlowPath(to: NodeId, message: MessageShape): void {
    if (!(to < this.nodes) && this.protocol.clientMessages === undefined)
      throw new DomainError(`${message.kind} was sent to node ${to}, but there are only ${this.nodes} nodes`);
    if (this.guard !== null && to !== this.self) this.guard.sent(message);
    if (this.holding !== null) {
      this.transfers.recordHeld(this.self, to, this.clock);
      this.hold("send", to, 0, message);
      return;
    }
    if (to === this.self) {
      this.local[this.localCount++] = message;
      return;
    }
    const bytes = this.sized === true ? this.protocol.bytes(message, this.settings) : 0;
    if (this.sendCosts === true) this.chargeSend(bytes);
    const arrival = this.network.send(this.self, to, bytes, this.clock, 0, this.laneOf(message));
    this.sent++;
    this.scheduleArrival(
      to,
      message,
      bytes,
      arrival + this.nagleDelay(to, message, bytes),
      this.network.firstBit,
    );
  }

  /** Schedules a message's arrival event. */
  protected scheduleArrival(
    to: number,
    message: MessageShape,
    bytes: number,
    arrival: number,
    firstBit: number,
  ): void {
    const slot = this.slots.take(MESSAGE, to, this.self, message, bytes, firstBit);
    this.slots.reals[slot * REALS + SAVED] = this.network.saved;
    if (this.tracer !== null) this.setTrace(slot, this.traceSend(false));
    const departure = this.network.connections?.latest ?? null;
    if (departure === null) this.queue.push(arrival, slot);
    else this.departures.addMessage(slot, departure, arrival, this.clock);
    this.nagle?.hold(slot, arrival);
    this.onSent(slot);
    if (bytes === 0) return;
    // With a per-byte CPU cost, allow for the time to copy the message once for every node.
    const perByte = this.ownCpus?.[this.self]?.perByte ?? this.perByte;
    const { egressWait, transmission } = this.network;
    // If several limits apply on fair links, the wait is only a lower bound.
    const shared = departure?.transmission.listeners ? this.network.paths.backlogEnd - this.clock : 0;
    const delay = Math.max(egressWait + transmission, shared) + this.nodes * perByte * bytes;
    this.transfers.record(this.self, to, delay, this.clock);
  }

  /** Hook that runs when the current node has handed a message or a reply to the network. */
  protected onSent(_slot: number): void {}

  /** Returns the seconds by which Nagle's algorithm delays the message that was just sent. */
  protected nagleDelay(to: number, message: MessageShape, bytes: number): number {
    return this.nagle?.holdBack(this.self, to, message, bytes, this.clock, this.laneOf(message)) ?? 0;
  }

  /** Returns which connection to its receiver a message uses. */
  protected laneOf(message: MessageShape): Lane {
    return this.protocol.secondConnection?.includes(message.kind) ? 1 : 0;
  }

  protected setTrace(slot: number, trace: number): void {
    this.slots.ints[slot * INTS + TRACE] = trace;
  }

  broadcast(message: MessageShape): void {
    const { self, nodes } = this;
    if (this.fastSend === false || this.holding !== null) {
      for (let to = 0; to < nodes; to++) if (to !== self) this.send(to, message);
      return;
    }
    const { slots, queue, network } = this;
    this.sent += nodes - 1;
    for (let to = 0; to < nodes; to++) {
      if (to === self) continue;
      const slot = slots.takeMessage(to, self, message);
      queue.push(network.sendFast(self, to, this.clock), slot);
    }
  }

  /** Charges the CPU time for sending one message. */
  protected chargeSend(bytes: number): void {
    const own = this.ownCpus?.[this.self];
    this.spend(own?.cost("send", bytes) ?? this.sharedCost(this.fixedSend, this.sendTime, bytes));
  }

  /** Charges the CPU time for sending one reply to a client. */
  protected chargeReply(bytes: number): void {
    const own = this.ownCpus?.[this.self];
    this.spend(own?.cost("reply", bytes) ?? this.sharedCost(this.fixedReply, this.replyTime, bytes));
  }

  /** Returns a message's cost on the default CPU. `fixed` is negative unless the time is constant. */
  private sharedCost(fixed: number, time: Distribution, bytes: number): number {
    return (fixed >= 0 ? fixed : time.sample(this.cpu)) + this.perByte * bytes;
  }

  compute(seconds: number): void {
    // The CPU has a cost from here on, so its time must be tracked.
    this.costless = false;
    this.spend(seconds);
  }

  /** Executes within the handler, as with `blockingExecution`. Otherwise, `engine-execution.ts` replaces this. */
  execute(commands: number): void {
    const time = this.executionTimes?.[this.self];
    if (time === undefined || commands === 0) return;
    this.clock = this.executors?.[this.self].acquire(this.clock) ?? this.clock;
    for (let i = 0; i < commands; i++) this.spend(time.sample(this.cpu));
    this.executors?.[this.self].release(this.clock);
  }

  /** Advances the current handler by work that takes `seconds` on a healthy node. */
  private spend(seconds: number): void {
    this.clock += this.chargeCpu(this.self, seconds);
  }

  protected traceSend(toClient: boolean): number {
    const { egressWait, transmission, propagation } = this.network;
    return (this.tracer as Tracer).message(this.clock, egressWait, transmission, propagation, toClient);
  }

  persist(record: object): void {
    const disk = this.disks[this.self];
    if (disk !== null) this.write(disk, record);
  }

  private write(disk: Disk, record: object): void {
    const bytes = this.protocol.recordBytes?.(record, this.settings) ?? 0;
    const demand = disk.perRecord + disk.perByte * bytes;
    if (demand > 0) this.transfers.recordWrite(this.self, demand, this.clock);
    this.holding = this.submitRecord(disk, bytes);
  }

  protected submitRecord(disk: Disk, bytes: number): Held {
    const record = disk.write(this.clock, bytes);
    this.startWrite(this.self, disk, this.clock);
    return record;
  }

  barrier(): void {
    const pending = this.disks[this.self]?.pending(this.clock) ?? null;
    if (pending !== null) this.holding = pending;
  }

  isAwaited(operation: Operation): boolean {
    return (this.clients as Clients).isOpen(operation);
  }

  localTime(): number {
    return this.clock;
  }

  runTime(): number {
    return this.clock;
  }

  wallTime(): number {
    return this.clock;
  }

  regionOf(node: NodeId): number {
    return this.network.regionOf[node];
  }

  roundTripTo(node: NodeId): number {
    return this.network.roundTrip(this.self, node);
  }

  /** See `KnowsLayout`. */
  factsAmong(members: readonly NodeId[]): SystemFacts {
    return factsAmong(this.system, members);
  }

  backlog(): number {
    const { egressFree, connections, siteLinks } = this.network;
    const held = Math.max(connections?.windowFree[this.self] ?? 0, siteLinks?.free[this.self] ?? 0);
    return Math.max(0, Math.max(egressFree[this.self], held) - this.clock);
  }

  transferDelay(window: number): number {
    return this.transfers.of(this.self, window, this.clock);
  }

  began(name: string, id: number): void {
    this.observations?.began(name, id, this.clock);
  }

  ended(name: string, id: number): void {
    this.observations?.ended(name, id, this.clock);
  }

  observed(name: string, value: number): void {
    this.observations?.observed(name, value);
  }

  tag(operation: Operation, tag: string): void {
    this.clients?.tag(operation, tagIndex(this.protocol, tag));
  }

  claim(what: string, slot: number, value: number): void {
    this.claims.claim(what, slot, value);
    // The check after this event finds the new leader.
    if (what === "leader") this.nextCheck = this.events + 1;
  }

  protected startWrite(node: number, disk: Disk, time: number): void {
    const end = disk.startNext(time);
    if (end >= 0) this.queue.push(end, this.slots.take(WRITTEN, node, node, null, 0, 0));
  }

  protected hold(what: "send" | "reply" | "refuse", to: number, value: number, body: object): void {
    const held = this.holding as Held;
    held.actions = appended(held.actions, {
      what,
      to,
      value,
      body,
      trace: this.tracer?.current ?? -1,
      issuedAt: this.clock,
    });
  }

  /** Performs the sends and replies that were waiting for a write or a command that completed at `ready`. */
  protected release(groups: readonly Held[], ready: number, holder: Holder): void {
    for (let record = 0; record < groups.length; record++) {
      const held = groups[record];
      for (let i = 0; i < held.actions.length; i++) {
        const { trace, issuedAt } = held.actions[i];
        // Another core can process the disk write's completion while the handler that issued the write is
        // still computing this message.
        if (issuedAt > this.clock) this.clock = issuedAt;
        this.tracer?.released(trace, this.self, issuedAt, held.begun, ready, this.clock, holder);
        this.perform(held.actions[i]);
      }
    }
  }

  protected perform({ what, to, body, value }: HeldAction): void {
    if (what === "send") this.send(to, body as MessageShape);
    else if (what === "reply") this.reply(body as Operation, value);
    else this.refuse(body as Operation, to < 0 ? null : to);
  }

  reply(operation: Operation, given: number, seen = 0, answer?: Plain): void {
    const clients = this.clients as Clients;
    if (seen > 0 && clients.isOpen(operation)) clients.marks.answer(operation, seen);
    const value = answer === undefined ? given : clients.keepAnswer(operation, answer);
    if (this.holding !== null) {
      this.hold("reply", -1, value, operation);
      return;
    }
    this.sendReply(operation, value);
  }

  /** Sends a reply that no longer waits for the disk or a command. */
  protected sendReply(operation: Operation, value: number): void {
    const clients = this.clients as Clients;
    if (!clients.isOpen(operation)) return;
    const bytes = this.replyBytes(operation);
    this.chargeReply(bytes);
    const commit = this.clock - clients.reachedBy(operation, this.clock);
    const place = clients.placeOf(operation);
    if (clients.places[place].colocated === this.self && !this.isValueOnLink(operation)) {
      if (this.sized === true) this.network.bypassEgress(this.self, bytes);
      // The handler runs ahead of the event queue, so the client's timeout may be due but not yet processed.
      if (clients.timeout < Number.POSITIVE_INFINITY && clients.isLate(operation, this.clock)) return;
      const trace = this.tracer?.message(this.clock, 0, 0, 0, true) ?? -1;
      this.endOperation(operation, this.clock, OK, value, commit, trace);
      return;
    }
    this.toClient(ANSWER, place, -1, operation, bytes, value, commit);
  }

  protected replyBytes(operation: Operation): number {
    return this.sized === true ? this.headerBytes + this.valuesRead(operation) * operation.bytes : 0;
  }

  /** Whether the reply to an operation uses the node's link even if the client is at that node. */
  protected isValueOnLink(operation: Operation): boolean {
    return (
      (this.clients as Clients).readsCrossLink === true &&
      this.valuesRead(operation) > 0 &&
      this.network.hasLimit(this.self)
    );
  }

  /** Returns the number of values in the reply to an operation. */
  private valuesRead({ kind, span, call }: Operation): number {
    if (call?.semantics.name === transaction.name) return readsOf(call.given as readonly Step[]);
    if (kind !== "read") return 0;
    return span !== undefined && this.protocol.repliesWithRange === true ? span : 1;
  }

  refuse(operation: Operation, leader: NodeId | null): void {
    if (this.holding !== null) {
      this.hold("refuse", leader ?? -1, 0, operation);
      return;
    }
    const bytes = this.sized === true ? this.headerBytes : 0;
    this.chargeReply(bytes);
    const place = (this.clients as Clients).placeOf(operation);
    this.toClient(REFUSAL, place, leader ?? -1, operation, bytes, -1, Number.NaN);
  }

  /** Returns the seconds that faults add to a reply from the current node to a remote client. */
  protected replyDelay(): number {
    return 0;
  }

  protected toClient(
    type: number,
    place: number,
    from: number,
    operation: Operation,
    bytes: number,
    value: number,
    commit: number,
  ): void {
    const isNear = (this.clients as Clients).places[place].colocated === this.self;
    const isColocated = isNear && !(type === ANSWER && this.isValueOnLink(operation));
    const arrival = isColocated
      ? this.clock
      : this.network.send(this.self, this.nodes + place, bytes, this.clock, this.replyDelay(), 0, isNear);
    const slot = this.slots.take(type, place, from, operation, commit, value);
    if (this.tracer !== null)
      this.setTrace(
        slot,
        isColocated ? this.tracer.message(this.clock, 0, 0, 0, true) : this.traceSend(true),
      );
    const { connections } = this.network;
    const latest = type === ANSWER && !isColocated ? (connections?.latest ?? null) : null;
    const departure = connections?.isTcp === true || latest?.transmission.listeners ? latest : null;
    if (departure === null) this.queue.push(arrival, slot);
    else this.departures.addReply(slot, departure, this.clock);
    if (!isColocated) this.onSent(slot);
  }

  protected endOperation(
    operation: Operation,
    time: number,
    outcome: number,
    value: number,
    commitLatency: number,
    trace: number,
  ): void {
    const clients = this.clients as Clients;
    const user = clients.userOf(operation);
    if (this.tracer !== null) {
      const { handle } = operation;
      clients.attribution =
        trace < 0 ? null : this.tracer.attribute(handle, clients.invoked[handle], trace, time);
      this.tracer.forget(handle);
    }
    clients.end(operation, time, outcome, value, commitLatency);
    if (user >= 0) this.startThinkTime(user, time);
  }

  protected startThinkTime(user: number, from: number): void {
    const at = from + (this.clients as Clients).source.drawThink(user);
    this.queue.push(at, THINKING + user);
  }
}
