/**
 * Optional top layer of the timed engine, in which a client waits for replies from several different nodes.
 *
 * Every node replies, and pays for that even if the client already has enough replies. The commit latency ends when a
 * node that received the request replies. If that node lags so far that the request ends first, both latencies end then.
 */
import { type NodeId, type Operation, replyQuorumOf } from "../../protocol.ts";
import type { TimedEngine } from "../engine.ts";
import { ANSWER, BYTES, FROM, INTS, REALS, REQUEST, REQUEST_PASSED } from "../event-slots.ts";
import type { Clients } from "./clients.ts";
import { entryOf } from "./places.ts";

type Engine = typeof TimedEngine;
type JobTimes = [arrived: number, passed: number, begun: number];
type Ending = [time: number, outcome: number, value: number, commitLatency: number, trace: number];

/** The progress of one request, over all of its attempts. */
interface Tally {
  /** The nodes that received the request from its client. */
  readonly contacts: NodeId[];
  /** The nodes whose reply has arrived. */
  readonly replied: Set<NodeId>;
  /** When the first of the `contacts` replied, or Infinity, and the commit latency that ended then. */
  committedAt: number;
  commitLatency: number;
  /** The latest node that replied while it was the leader, or -1. */
  leader: NodeId;
}

const withTallies = (Base: Engine): Engine =>
  class extends Base {
    readonly replyQuorum = replyQuorumOf(this.protocol, this.system);
    /** The tallies of the open requests, by ID. */
    private readonly tallies = new Map<number, Tally>();
    /** The place of each client's latest request. The operation table forgets it when the request ends. */
    private readonly placeOfClient: number[] = [];
    /** Whether clients send to the leader, and learn it from the replies. */
    private readonly tracksLeader = entryOf(this.system, this.protocol.entry) === "leader";

    protected override request(operation: Operation, node: NodeId): void {
      this.noteContact(operation, node);
      super.request(operation, node);
    }

    protected override runJob(slot: number, type: number, node: NodeId, ...times: JobTimes): void {
      if (type === REQUEST || type === REQUEST_PASSED)
        this.noteContact(this.slots.body[slot] as Operation, node);
      super.runJob(slot, type, node, ...times);
    }

    protected override sendRequest(operation: Operation, time: number, node?: NodeId): void {
      this.placeOfClient[operation.client] = (this.clients as Clients).placeOf(operation);
      if (!this.tallies.has(operation.id)) {
        const committedAt = Number.POSITIVE_INFINITY;
        this.tallies.set(operation.id, {
          contacts: [],
          replied: new Set(),
          committedAt,
          commitLatency: Number.NaN,
          leader: -1,
        });
      }
      super.sendRequest(operation, time, node);
    }

    private noteContact({ id }: Operation, node: NodeId): void {
      this.tallies.get(id)?.contacts.push(node);
    }

    protected override sendReply(operation: Operation, value: number): void {
      const { self, network } = this;
      const clients = this.clients as Clients;
      const bytes = this.replyBytes(operation);
      this.chargeReply(bytes);
      const tally = this.tallies.get(operation.id);
      if (tally?.contacts.includes(self) && this.clock < tally.committedAt) {
        tally.committedAt = this.clock;
        tally.commitLatency = this.clock - clients.reachedBy(operation, this.clock);
      }
      if (tally && this.tracksLeader && this.protocol.leads?.(this.states[self])) tally.leader = self;
      const place = tally ? clients.placeOf(operation) : this.placeOfClient[operation.client];
      const { colocated } = clients.places[place];
      // Clients that stay with the leader may have moved to another site.
      if (colocated >= 0) network.moveTo(this.nodes + place, colocated);
      if (this.sized && colocated === self && !this.isValueOnLink(operation))
        network.bypassEgress(self, bytes);
      this.toClient(ANSWER, place, self, operation, bytes, value, Number.NaN);
    }

    protected override handleClientEvent(slot: number): void {
      const { slots } = this;
      const operation = slots.body[slot] as Operation;
      const tally = this.tallies.get(operation.id);
      if (tally !== undefined && slots.type(slot) === ANSWER) {
        tally.replied.add(slots.ints[slot * INTS + FROM]);
        if (tally.replied.size < this.replyQuorum) {
          slots.body[slot] = null;
          slots.release(slot);
          return;
        }
        const clients = this.clients as Clients;
        const untilNow = this.now - clients.reachedBy(operation, this.now);
        slots.reals[slot * REALS + BYTES] = tally.committedAt <= this.now ? tally.commitLatency : untilNow;
        if (tally.leader >= 0) clients.redirect(operation, tally.leader);
      }
      super.handleClientEvent(slot);
    }

    protected override endOperation(operation: Operation, ...ending: Ending): void {
      this.tallies.delete(operation.id);
      super.endOperation(operation, ...ending);
    }
  };

const extended = new Map<unknown, Engine>();

/** Adds this layer to an engine class. */
export function withReplyQuorum<Class>(Base: Class): Class {
  if (!extended.has(Base)) extended.set(Base, withTallies(Base as Engine));
  return extended.get(Base) as Class;
}
