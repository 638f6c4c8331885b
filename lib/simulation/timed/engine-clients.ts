/**
 * What clients do in the timed engine: ask, hear an answer or a refusal, think, lose patience.
 *
 * A client beside a node shares its machine: no port and no link lie between them.
 */

import type { Operation } from "../protocol.ts";
import type { ArrivalProcess } from "./arrivals.ts";
import type { Clients } from "./clients.ts";
import type { ClockJudge } from "./clock-judge.ts";
import { EngineContext } from "./engine-context.ts";
import * as slotColumns from "./event-slots.ts";
import { FAILED, OK, UNKNOWN } from "./history.ts";

// Copies: the compiler folds constants of this module, but reads an imported binding each time.
const { ANSWER, BYTES, FIRST_BIT, FROM, INTS, REALS, REQUEST, REQUEST_PASSED, TIMEOUT, TRACE } = slotColumns;

/** The engine as clients use it. */
export abstract class EngineClients extends EngineContext {
  /** A job reaches the processor of a node. */
  protected abstract reachCpu(slot: number, node: number, arrived: number): void;
  /** The request of a client beside a node reaches its one booked core, in one step. */
  protected abstract request(operation: Operation, node: number): void;
  /** Handles events up to the next check. Returns false when the run has ended. */
  protected abstract advance(): boolean;

  protected arrive(): void {
    const clients = this.clients as Clients;
    if (this.clockJudge !== null) this.lookAtClocks(this.clockJudge);
    this.ask(clients.issue(this.now, clients.source.drawPlace(), -1), this.now);
    const { arrivals } = clients.source;
    this.nextArrival = this.now + (arrivals === null ? Number.POSITIVE_INFINITY : arrivals.gap());
  }

  /** Continues a run that stopped at `maxSeconds` until a later time. */
  resume(until: number): void {
    this.options.maxSeconds = until;
    while (this.advance()) this.check();
    this.now = until;
  }

  /** Replaces the arrival process of an open load from now on. Null stops the arrivals. */
  replaceArrivals(arrivals: ArrivalProcess | null): void {
    (this.clients as Clients).source.arrivals = arrivals;
    this.nextArrival = this.open && arrivals !== null ? this.now + arrivals.gap() : Number.POSITIVE_INFINITY;
  }

  /** A closed-loop client has finished thinking. */
  protected thought(user: number): void {
    const clients = this.clients as Clients;
    if (this.clockJudge !== null) this.lookAtClocks(this.clockJudge);
    this.ask(clients.issue(this.now, clients.source.placeOfUser(user), user), this.now);
  }

  /** All clocks that the protocol keeps are judged, once it is measured. */
  private lookAtClocks(judge: ClockJudge): void {
    if (this.before !== null) judge.look(this.readClocks(), this.now);
  }

  /** From now on what is busy and what is counted is measured. */
  private beginMeasuring(): void {
    this.before = this.busyUntil(this.now);
    this.own?.begin(this.now);
    this.observations?.begin();
  }

  /** Sends an operation to a node: mostly the one its place turns to. */
  protected ask(operation: Operation, time: number, node = -1): void {
    const clients = this.clients as Clients;
    if (this.before === null && clients.measuredFrom >= 0) this.beginMeasuring();
    const place = clients.placeOf(operation);
    const { colocated } = clients.places[place];
    const target = node < 0 ? clients.places[place].target : node;
    const beside = target === colocated;
    const bytes = beside ? 0 : this.headerBytes + (operation.kind === "write" ? operation.bytes : 0);
    let at = beside ? time : this.network.send(this.nodes + place, target, bytes, time);
    if (this.requestDelay !== null) at += this.requestDelay.sample(this.cpu);
    clients.onTheWay(operation, at, time);
    if (clients.timeout < Number.POSITIVE_INFINITY) {
      const patience = clients.source.patience(place);
      if (patience < Number.POSITIVE_INFINITY) this.queue.push(time + patience, this.timeoutOf(operation));
    }
    if (beside && at === this.now && this.plain) {
      this.request(operation, target);
      return;
    }
    const type = beside ? REQUEST_PASSED : REQUEST;
    const slot = this.slots.take(type, target, this.nodes + place, operation, bytes, at);
    if (this.tracer !== null) this.setTrace(slot, this.tracer.request(operation.handle, time, at));
    if (beside && at === this.now) this.reachCpu(slot, target, at);
    else this.queue.push(at, slot);
  }

  protected timeoutOf(operation: Operation): number {
    return this.slots.take(TIMEOUT, 0, 0, operation, 0, 0);
  }

  /** Events at a client: an answer, a refusal, the end of thinking or of patience. */
  protected atClient(slot: number): void {
    const { slots } = this;
    const clients = this.clients as Clients;
    const type = slots.type(slot);
    const operation = slots.body[slot] as Operation;
    const from = slots.ints[slot * INTS + FROM];
    const trace = slots.ints[slot * INTS + TRACE];
    const commit = slots.reals[slot * REALS + BYTES];
    const value = slots.reals[slot * REALS + FIRST_BIT];
    slots.body[slot] = null;
    slots.give(slot);
    if (!clients.isOpen(operation)) {
      return; // the client gave up earlier, or this is a second answer
    } else if (type === ANSWER) {
      this.endOperation(operation, this.now, OK, value, commit, trace);
    } else if (type === TIMEOUT) {
      this.endOperation(operation, this.now, UNKNOWN, -1, Number.NaN, -1);
    } else if (from < 0) {
      this.endOperation(operation, this.now, FAILED, -1, Number.NaN, -1);
    } else {
      clients.turnTo(operation, from);
      this.ask(operation, this.now);
    }
  }
}
