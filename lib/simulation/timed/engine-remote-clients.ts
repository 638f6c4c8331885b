/**
 * Optional top layer of the timed engine, which runs a protocol's client handlers at locations without a node.
 *
 * Location `i` has the address `nodes + i`. Like all remote clients, it has no CPU cost or bandwidth limit, and it
 * never crashes. A node pays for a message from it as for a request, and for a message to it as for a reply.
 */

import { DomainError } from "../../core/errors.ts";
import type { TimerKind } from "../context.ts";
import type { MessageShape, NodeId, Operation } from "../protocol.ts";
import type { TimedEngine } from "./engine.ts";
import { FROM, INTS, MESSAGE, REQUEST, REQUEST_PASSED, TIMER, TO } from "./event-slots.ts";

type Engine = typeof TimedEngine;

const withDelivery = (Base: Engine): Engine =>
  class extends Base {
    /** The object that each location's handlers receive in place of a node's state. */
    private readonly hosts = (this.clients?.places ?? []).map(() => ({ isRemoteClient: true }));

    protected override stateOf(node: NodeId): object {
      return this.states[node] ?? this.hosts[node - this.nodes];
    }

    protected override handle(slot: number): void {
      const to = this.slots.ints[slot * INTS + TO];
      const type = to >= this.nodes ? this.slots.type(slot) : -1;
      if (type === MESSAGE || type === TIMER || type === REQUEST_PASSED) this.reachCpu(slot, to, this.now);
      else super.handle(slot);
    }

    protected override request(operation: Operation, node: NodeId): void {
      this.reachCpu(this.slots.take(REQUEST_PASSED, node, node, operation, 0, 0), node, this.now);
    }

    protected override deliver(slot: number, node: NodeId): void {
      this.reachCpu(slot, node, this.now);
    }

    protected override reachCpu(slot: number, node: NodeId, arrived: number): void {
      this.clock = this.now;
      if (node < this.nodes) super.reachCpu(slot, node, arrived);
      else this.runJob(slot, this.slots.type(slot), node, arrived, arrived, arrived);
    }

    protected override receiveCost(slot: number): number {
      const { slots } = this;
      const type = slots.type(slot);
      if (slots.ints[slot * INTS + FROM] >= this.nodes) slots.setType(slot, REQUEST);
      const cost = super.receiveCost(slot);
      slots.setType(slot, type);
      return cost;
    }
  };

const withContext = (Base: Engine): Engine =>
  class extends Base {
    protected override readonly sendCosts = true;
    protected override readonly fastSend = false;
    protected override costless = false;
    private receiver = 0;

    override send(to: NodeId, message: MessageShape): void {
      const { name, clientMessages } = this.protocol;
      if (to >= this.nodes && !clientMessages?.includes(message.kind))
        throw new DomainError(
          `${name}: message ${message.kind} was sent to a client, but is not in client.messages`,
        );
      this.receiver = to;
      super.send(to, message);
    }

    protected override chargeSend(bytes: number): void {
      if (this.receiver < this.nodes && this.self < this.nodes) super.chargeSend(bytes);
      else this.chargeReply(bytes);
    }

    protected override chargeReply(bytes: number): void {
      if (this.self < this.nodes) super.chargeReply(bytes);
    }

    override setTimer(name: string, delay: number, kind?: TimerKind): void {
      if (this.self < this.nodes) super.setTimer(name, delay, kind);
      else this.setValueTimer(name, delay);
    }

    override clearTimer(name: string): void {
      if (this.self < this.nodes) super.clearTimer(name);
      else this.timers.clearValued(this.protocol, this.self, name);
    }

    override localTime(): number {
      return this.self < this.nodes ? super.localTime() : this.clock;
    }

    override wallTime(): number {
      return this.self < this.nodes ? super.wallTime() : this.clock;
    }
  };

const extended = new Map<unknown, Engine>();

/** Adds this layer to an engine class. */
export function withRemoteClients<Class>(Base: Class): Class {
  if (!extended.has(Base)) extended.set(Base, withContext(withDelivery(Base as Engine)));
  return extended.get(Base) as Class;
}
