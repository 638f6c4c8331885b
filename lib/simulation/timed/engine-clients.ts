/**
 * Client layer of the timed engine: sends requests and handles replies, rejections, think time, and timeouts.
 *
 * A client that is colocated with a node reaches it without a delay. Only the values that it writes or reads can use
 * that node's link (see `WorkloadSpec.writesCrossLink`).
 */

import { LimitError, orElse } from "../../core/errors.ts";
import type { Operation, TimeInterval } from "../protocol.ts";
import type { ArrivalProcess } from "./clients/arrivals.ts";
import type { Clients } from "./clients/clients.ts";
import type { ClockChecker } from "./clock-checker.ts";
import { EngineContext } from "./engine-context.ts";
import * as slotColumns from "./event-slots.ts";
import { FAILED, OK, UNKNOWN } from "./history.ts";

// Copy the imported constants into local ones. V8 constant-folds local constants, but reloads an imported
// binding on every use.
const { ANSWER, BYTES, FIRST_BIT, FROM, INTS, REALS, REQUEST, REQUEST_PASSED, TIMEOUT, TRACE } = slotColumns;

/** Adds client behavior to the engine. */
export abstract class EngineClients extends EngineContext {
  /** Submits a job to a node's CPU. */
  protected abstract reachCpu(slot: number, node: number, arrived: number): void;
  /** Fast path that handles a colocated client's request on a single-core node without an event. */
  protected abstract request(operation: Operation, node: number): void;
  /** Handles events up to the next check. Returns false when the run has ended. */
  protected abstract advance(): boolean;

  protected arrive(): void {
    const clients = this.clients as Clients;
    if (this.clockChecker !== null) this.sampleClocks(this.clockChecker);
    this.sendRequest(clients.issue(this.now, clients.source.drawPlace(), -1), this.now);
    const { arrivals } = clients.source;
    this.nextArrival = this.now + (arrivals === null ? Number.POSITIVE_INFINITY : arrivals.gap());
  }

  /** Continues a run that stopped at `maxSeconds` until a later time. */
  resume(until: number): void {
    this.options.maxSeconds = until;
    while (this.advance()) this.check();
    this.now = until;
  }

  /** Continues a finished run without measuring it. Returns false if it reaches a limit first. */
  runOn(until: number): boolean {
    this.clients?.runOn();
    this.observations?.stop();
    return orElse([LimitError], false, () => {
      this.resume(until);
      return true;
    });
  }

  /** Replaces the arrival process of an open load from now on. Null stops the arrivals. */
  replaceArrivals(arrivals: ArrivalProcess | null): void {
    (this.clients as Clients).source.arrivals = arrivals;
    this.nextArrival =
      this.workloadStarted && arrivals !== null ? this.now + arrivals.gap() : Number.POSITIVE_INFINITY;
  }

  /** Issues the next operation of a closed-loop client whose think time has ended. */
  protected endThinkTime(user: number): void {
    const clients = this.clients as Clients;
    if (this.clockChecker !== null) this.sampleClocks(this.clockChecker);
    this.sendRequest(clients.issue(this.now, clients.source.placeOfUser(user), user), this.now);
  }

  /** Returns each node's current estimate of the true time, or null where it has none. */
  protected readClocks(): (TimeInterval | null)[] {
    const { self, clock, protocol } = this;
    this.clock = this.now;
    const read = this.states.map((state, node) => {
      this.self = node;
      return protocol.clocks?.read(state, this) ?? null;
    });
    this.self = self;
    this.clock = clock;
    return read;
  }

  /** Samples the protocol's clocks, except during warm-up. */
  private sampleClocks(judge: ClockChecker): void {
    if (this.before !== null) judge.look(this.readClocks(), this.now);
  }

  /** Ends the warm-up and records the baselines for utilization and counters. */
  protected beginMeasuring(): void {
    this.before = this.busyUntil(this.now);
    this.own?.begin(this.now);
    this.observations?.begin();
    for (const at of (this.clients as Clients).checkpoints)
      this.scheduleAtClients(slotColumns.CHECKPOINT, at);
  }

  protected scheduleAtClients(type: number, at: number): void {
    this.queue.push(at, this.slots.take(type, 0, 0, null, 0, 0));
  }

  /** Handles the start or a checkpoint of a window that measures by time. */
  protected handleWindowEvent(slot: number): void {
    const clients = this.clients as Clients;
    if (this.slots.type(slot) === slotColumns.WINDOW) clients.openWindow(this.now);
    else clients.onCheckpoint(this.now);
    this.slots.release(slot);
    if (this.before === null) this.beginMeasuring();
  }

  /**
   * Sends an operation to `node`. By default, the operation goes to the node that clients at the same
   * location currently use.
   */
  protected sendRequest(operation: Operation, time: number, node = -1): void {
    const clients = this.clients as Clients;
    if (this.before === null && clients.measuredFrom >= 0) this.beginMeasuring();
    const place = clients.placeOf(operation);
    const { colocated, target: usual } = clients.places[place];
    const target = node < 0 ? usual : node;
    const isWrite = operation.kind === "write";
    const isNear = target === colocated;
    const isWriteSent =
      isWrite && operation.bytes > 0 && clients.writesCrossLink === true && this.sized === true;
    const isColocated = isNear && !(isWriteSent && target < this.nodes && this.network.hasLimit(target));
    const isFree = isColocated && this.loopback === false && !isWriteSent;
    const size = this.headerBytes + (isWrite ? operation.bytes : 0);
    const bytes = isFree ? 0 : size;
    if (isColocated && this.sized === true) this.network.bypassIngress(target, size);
    let at = isColocated ? time : this.network.send(this.nodes + place, target, bytes, time, 0, 0, isNear);
    // `readDelay` defaults to `requestDelay`, so it is null only if both are.
    if (this.readDelay !== null)
      at += (operation.kind === "read" ? this.readDelay : this.requestDelay)?.sample(this.cpu) ?? 0;
    clients.recordAttempt(operation, at, time);
    if (clients.timeout < Number.POSITIVE_INFINITY) {
      const timeout = clients.source.patience(place);
      if (timeout < Number.POSITIVE_INFINITY) this.queue.push(time + timeout, this.timeoutOf(operation));
    }
    if (isFree && at === this.now && this.fastRequest === true) {
      this.request(operation, target);
      return;
    }
    const type = isColocated ? REQUEST_PASSED : REQUEST;
    const firstBit = isColocated ? at : at - this.network.transmission;
    const slot = this.slots.take(type, target, this.nodes + place, operation, bytes, firstBit);
    if (this.tracer !== null) this.setTrace(slot, this.tracer.request(operation.handle, time, at));
    if (isColocated && at === this.now) this.reachCpu(slot, target, at);
    else this.queue.push(at, slot);
  }

  protected timeoutOf(operation: Operation): number {
    return this.slots.take(TIMEOUT, 0, 0, operation, 0, 0);
  }

  /** Handles an event at a client: a reply, a rejection, or a timeout. */
  protected handleClientEvent(slot: number): void {
    const { slots } = this;
    const clients = this.clients as Clients;
    const type = slots.type(slot);
    const operation = slots.body[slot] as Operation;
    const from = slots.ints[slot * INTS + FROM];
    const trace = slots.ints[slot * INTS + TRACE];
    const commit = slots.reals[slot * REALS + BYTES];
    const value = slots.reals[slot * REALS + FIRST_BIT];
    slots.body[slot] = null;
    slots.release(slot);
    if (!clients.isOpen(operation)) {
      return; // The client already timed out, or this is a duplicate reply.
    } else if (type === ANSWER) {
      this.endOperation(operation, this.now, OK, value, commit, trace);
    } else if (type === TIMEOUT) {
      this.endOperation(operation, this.now, UNKNOWN, -1, Number.NaN, -1);
    } else if (from < 0) {
      this.endOperation(operation, this.now, FAILED, -1, Number.NaN, -1);
    } else {
      clients.redirect(operation, from);
      this.sendRequest(operation, this.now);
    }
  }
}
