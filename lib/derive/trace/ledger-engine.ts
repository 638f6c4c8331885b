/** A top layer of the timed engine, which books each use of a CPU, a link, or a disk with its cause. */
import type { TimerKind } from "../../simulation/context.ts";
import { type MessageShape, type NodeId, type Operation, replyQuorumOf } from "../../simulation/protocol.ts";
import type { Clients } from "../../simulation/timed/clients/clients.ts";
import type { Disk, Held } from "../../simulation/timed/disk.ts";
import type { TimedEngine } from "../../simulation/timed/engine.ts";
import * as slots from "../../simulation/timed/event-slots.ts";
import { OK } from "../../simulation/timed/history.ts";
import { type Activity, type Booked, REPLY, REQUEST, type Use } from "./ledger.ts";

type Engine = typeof TimedEngine;

/** A message between its sender's CPU and its receiver. */
interface Flight {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly bytes: number;
  readonly offered: number;
  /** The seconds in the network. Absent for a request, which spends no time on a client's link. */
  readonly propagation?: number;
  readonly cause: Use | null;
}

export type LedgerEngine = TimedEngine & { readonly booked: readonly Booked[]; longestTimer: number };

/** Records the uses of CPUs, each with the previous use of its handler as the cause. */
const withBooks = (Base: Engine) =>
  class extends Base {
    protected override readonly fastSend = false;
    protected override readonly fastReceive = false;
    protected override readonly fastRequest = false;
    protected override readonly sized = true;
    protected override costless = false;
    readonly booked: Booked[] = [];
    /** The latest use of the current handler. */
    current: Use | null = null;
    /** The kinds of the messages that it handles and sends. */
    handled = "";
    sending = "";

    /** Returns the use, or null if no request caused it. */
    book(use: Use): Use | null {
      if (use.cause === null) return null;
      this.booked.at(-1)?.uses.push(use);
      return use;
    }

    /** Describes a use that the current handler begins now. */
    begin(activity: Activity, kind: string, seconds: number, bytes = 0): Use {
      const { self: node, clock: ready, current: cause } = this;
      return { activity, node, peer: -1, kind, bytes, seconds, ready, end: ready + seconds, cause };
    }

    /** Books the CPU time that `spend` takes, unless a call within it has done so. */
    onCpu(activity: Activity, kind: string, bytes: number, spend: () => void): void {
      const use = this.begin(activity, kind, 0, bytes);
      spend();
      if (this.clock > use.ready && this.current === use.cause)
        this.current = this.book({ ...use, seconds: this.clock - use.ready, end: this.clock });
    }

    protected override chargeSend(bytes: number): void {
      this.onCpu("send", this.sending, bytes, () => super.chargeSend(bytes));
    }

    protected override chargeReply(bytes: number): void {
      this.onCpu("reply", this.sending, bytes, () => super.chargeReply(bytes));
    }

    override compute(seconds: number): void {
      this.onCpu("compute", this.handled, 0, () => super.compute(seconds));
    }

    override execute(commands: number): void {
      this.onCpu("execute", "", 0, () => super.execute(commands));
    }

    override send(to: NodeId, message: MessageShape): void {
      // A protocol may give its own messages the names of the clients'.
      this.sending = [REQUEST, REPLY].includes(message.kind) ? `relayed ${message.kind}` : message.kind;
      super.send(to, message);
    }

    override reply(...given: Parameters<TimedEngine["reply"]>): void {
      this.sending = REPLY;
      super.reply(...given);
    }

    override refuse(operation: Operation, leader: NodeId | null): void {
      this.sending = "refusal";
      super.refuse(operation, leader);
    }

    override served(job: object, seconds: number, workers = Number.POSITIVE_INFINITY): void {
      this.book(this.begin("work", "", seconds / workers));
      super.served(job, seconds, workers);
    }
  };

type Books = ReturnType<typeof withBooks>;

/** Follows messages over the links, and requests from their start to their reply. */
const withFlights = (Base: Books) =>
  class extends Base {
    /** The messages between nodes, by the slot of their event. */
    readonly flights = new Map<number, Flight>();
    /** The requests and the replies. */
    readonly trips = new Map<object, Flight>();
    next: Flight | null = null;
    readonly awaitsSeveral = replyQuorumOf(this.protocol, this.system) > 1;

    leaving(to: number, bytes: number): Flight {
      const { self: from, sending: kind, clock: offered, current: cause } = this;
      return { from, to, kind, bytes, offered, cause, propagation: 0 };
    }

    /** Books the links and the delay of a message that has arrived, and returns its last use. */
    land(flight: Flight, arrived: number, passed: number): Use | null {
      const { from, to, kind, bytes, offered, propagation = arrived - offered } = flight;
      let { cause } = flight;
      const add = (activity: Activity, node: number, seconds: number, ready: number, end: number): void => {
        const peer = node === from ? to : from;
        if (seconds > 0) cause = this.book({ activity, node, peer, kind, bytes, seconds, ready, end, cause });
      };
      const left = arrived - propagation;
      if (from < this.nodes && left > offered)
        add("out", from, bytes * this.network.secondsPerByte(from), offered, left);
      add("delay", from, propagation, left, arrived);
      const { ingress } = this.system.network;
      if (to < this.nodes && ingress !== null && (propagation > 0 || passed > arrived))
        add("in", to, (8 * bytes) / ingress, arrived, passed);
      return cause;
    }

    protected override scheduleArrival(
      to: number,
      message: MessageShape,
      bytes: number,
      ...times: Times
    ): void {
      this.next = this.leaving(to, bytes);
      super.scheduleArrival(to, message, bytes, ...times);
    }

    protected override onSent(slot: number): void {
      const flight = { ...(this.next as Flight), propagation: this.network.propagation };
      const body = this.slots.body[slot] as object;
      if (this.trips.get(body) === this.next) this.trips.set(body, flight);
      else this.flights.set(slot, flight);
      super.onSent(slot);
    }

    protected override toClient(...given: Reply): void {
      const [, place, , operation, bytes] = given;
      this.next = this.leaving(this.nodes + place, bytes);
      // Of several replies, a request's path follows the one that ends its commit latency.
      const isContact = (this.clients as Clients).places[place].target === this.self;
      if (isContact || !this.awaitsSeveral) this.trips.set(operation, this.next);
      super.toClient(...given);
    }

    protected override sendRequest(operation: Operation, time: number, node?: number): void {
      const place = (this.clients as Clients).placeOf(operation);
      const from = this.nodes + place;
      if (!this.trips.has(operation)) {
        this.current = {
          ...this.begin("request", REQUEST, 0),
          node: from,
          ready: time,
          end: time,
          cause: null,
        };
        this.booked.push({ place, start: this.current, reply: null, uses: [] });
      }
      this.trips.set(operation, {
        from,
        to: -1,
        kind: REQUEST,
        bytes: 0,
        offered: time,
        cause: this.current,
      });
      super.sendRequest(operation, time, node);
    }

    protected override handleClientEvent(slot: number): void {
      const trip = this.trips.get(this.slots.body[slot] as object);
      if (this.awaitsSeveral && this.slots.type(slot) === slots.ANSWER) this.landOneOfSeveral(slot, trip);
      else if (trip !== undefined && trip.from < this.nodes)
        this.current = this.land(trip, this.now, this.now);
      super.handleClientEvent(slot);
    }

    /** Books a reply, and ends the request's path if it is the contacted node's. */
    landOneOfSeveral(slot: number, trip: Flight | undefined): void {
      const from = this.slots.ints[slot * slots.INTS + slots.FROM];
      const request = this.booked.at(-1);
      if (request !== undefined && trip?.from === from) request.reply = this.land(trip, this.now, this.now);
      const other = this.flights.get(slot);
      if (other?.kind === REPLY) this.land(other, this.now, this.now);
      // The next event in this slot may be a reply that took no flight.
      this.flights.delete(slot);
    }

    protected override endOperation(
      operation: Operation,
      time: number,
      outcome: number,
      ...rest: Ended
    ): void {
      const request = this.booked.at(-1);
      if (request !== undefined && outcome === OK && !this.awaitsSeveral) request.reply = this.current;
      super.endOperation(operation, time, outcome, ...rest);
    }
  };

type Times = [arrival: number, firstBit: number];
type Ended = [value: number, commitLatency: number, trace: number];
type Reply = [
  type: number,
  place: number,
  from: number,
  operation: Operation,
  bytes: number,
  value: number,
  commit: number,
];

/** Finds the cause of each job of a CPU: a message, a timer, or a disk write. */
const withJobs = (Base: ReturnType<typeof withFlights>) =>
  class extends Base {
    /** The timers that are set, by their node and their deadline. */
    readonly deadlines = Array.from({ length: this.nodes }, () => new Map<number, Use>());
    readonly records = new Map<Held, Use>();
    /** Longer timers, such as heartbeats, start work that belongs to no request. */
    longestTimer = Number.POSITIVE_INFINITY;

    expect(use: Use | null): void {
      if (use?.cause && use.seconds <= this.longestTimer) this.deadlines[use.node].set(use.end, use);
    }

    override setTimer(name: string, delay: number, kind?: TimerKind): void {
      this.expect(this.begin("timer", name.split("/")[0], delay));
      super.setTimer(name, delay, kind);
    }

    override work(timer: string, seconds: number, job: object): void {
      this.expect(this.book(this.begin("work", timer, seconds)));
      super.work(timer, seconds, job);
    }

    protected override submitRecord(disk: Disk, bytes: number): Held {
      const record = super.submitRecord(disk, bytes);
      this.records.set(record, this.begin("disk", this.handled, 0, bytes));
      return record;
    }

    /** Books the write of some records, which ends now. */
    written(records: readonly Held[], end: number): Use | null {
      const [first] = records;
      const bytes = records.reduce((all, one) => all + one.bytes, 0);
      const asked = this.records.get(first) as Use;
      return this.book({ ...asked, bytes, seconds: end - first.begun, ready: first.time, end });
    }

    /** Returns the use after which a job could begin, and the message that it receives. */
    causeOf(
      slot: number,
      type: number,
      node: number,
      arrived: number,
      passed: number,
    ): [Use | null, Flight?] {
      const body = this.slots.body[slot] as object;
      if (type === slots.WRITTEN) return [this.written(body as Held[], arrived)];
      if (type === slots.EXECUTE) {
        const before = this.booked.at(-1)?.uses.findLast((one) => one.node === node && one.end === arrived);
        return [before ?? null];
      }
      if (type === slots.TIMER) {
        const timer = this.deadlines[node].get(arrived) ?? null;
        return [timer?.activity === "timer" ? this.book(timer) : timer];
      }
      const bytes = this.slots.reals[slot * slots.REALS + slots.BYTES];
      const isMessage = type === slots.MESSAGE || type === slots.PASSED;
      const flight = isMessage
        ? (this.flights.get(slot) as Flight)
        : { ...(this.trips.get(body) as Flight), to: node, bytes };
      return [this.land(flight, arrived, passed), flight];
    }

    protected override runJob(slot: number, type: number, node: number, ...times: Job): void {
      const [arrived, ready, begun] = times;
      const [cause, flight] = this.causeOf(slot, type, node, arrived, ready);
      const isCommand = type === slots.EXECUTE;
      this.handled = isCommand ? "" : ((flight ?? cause)?.kind ?? "");
      this.current = this.book({
        activity: isCommand ? "execute" : "receive",
        node,
        peer: flight?.from ?? -1,
        kind: this.handled,
        bytes: flight?.bytes ?? 0,
        seconds: this.clock - begun,
        ready,
        end: this.clock,
        cause,
      });
      super.runJob(slot, type, node, ...times);
    }
  };

type Job = [arrived: number, passed: number, begun: number];

const extended = new Map<unknown, unknown>();

/** Adds this layer to an engine class. */
export function withLedger<Class>(Base: Class): Class {
  if (!extended.has(Base)) extended.set(Base, withJobs(withFlights(withBooks(Base as Engine))));
  return extended.get(Base) as Class;
}
