/**
 * Finds the messages and replies whose last byte had not left a node when it crashed. They keep their events and their
 * time on the link, and are dropped where they would have arrived.
 */
import type { NodeId } from "../../../core/spec/system.ts";
import * as slotColumns from "../event-slots.ts";

const { grown, NO_INTS, NO_REALS, REPLYING, SENDING } = slotColumns;

const NONE = 0;
const LOST = -1;

/** Whether an event of this type is still on a shared link, where its time of leaving is only a lower bound. */
const isLeaving = (type: number): boolean => type === SENDING || type === REPLYING;

export class UnsentMessages {
  /** By event slot: the sender plus 1, `NONE`, or `LOST`. */
  private senders = NO_INTS;
  private leavesAt = NO_REALS;
  private readonly slots: slotColumns.EventSlots;

  constructor(slots: slotColumns.EventSlots) {
    this.slots = slots;
  }

  add(slot: number, from: NodeId, leavesAt: number): void {
    if (slot >= this.senders.length) {
      this.senders = grown(this.senders, new Int32Array(2 * (slot + 1)));
      this.leavesAt = grown(this.leavesAt, new Float64Array(2 * (slot + 1)));
    }
    this.senders[slot] = from + 1;
    this.leavesAt[slot] = leavesAt;
  }

  crash(node: NodeId, now: number): void {
    const { senders, leavesAt, slots } = this;
    for (let slot = 0; slot < senders.length; slot++)
      if (senders[slot] === node + 1 && (leavesAt[slot] > now || isLeaving(slots.type(slot))))
        senders[slot] = LOST;
  }

  /** Takes note of an event that is due, and returns whether it is the arrival of a lost message. */
  isLost(slot: number, type: number): boolean {
    if (slot >= this.senders.length || isLeaving(type)) return false;
    const sender = this.senders[slot];
    this.senders[slot] = NONE;
    return sender === LOST;
  }
}
