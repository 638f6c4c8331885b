/** Keeps messages on their shared link until their last bit has left, and then schedules their arrival. */
import type { EventQueue } from "../../../core/collections/event-queue.ts";
import * as slotColumns from "../event-slots.ts";
import type { Tracer } from "../tracer.ts";
import type { Connections, Departure } from "./connections.ts";
import type { SmallMessages } from "./small-messages.ts";

const { ANSWER, FIRST_BIT, INTS, MESSAGE, REALS, REPLYING, SENDING, TRACE } = slotColumns;

export class Departures {
  private readonly bySlot: (Departure | null)[] = [];
  private readonly slots: slotColumns.EventSlots;
  private readonly queue: EventQueue;
  private readonly tracer: Tracer | null;
  private readonly nagle: SmallMessages | null;

  constructor(
    slots: slotColumns.EventSlots,
    queue: EventQueue,
    tracer: Tracer | null,
    nagle: SmallMessages | null,
  ) {
    this.slots = slots;
    this.queue = queue;
    this.tracer = tracer;
    this.nagle = nagle;
  }

  addMessage(slot: number, departure: Departure, arrival: number, time: number): void {
    // Until the message has left, this field holds the delay that faults and Nagle's algorithm add.
    this.slots.reals[slot * REALS + FIRST_BIT] = arrival - departure.expected;
    this.add(slot, SENDING, departure, time);
  }

  addReply(slot: number, departure: Departure, time: number): void {
    this.add(slot, REPLYING, departure, time);
  }

  /** Schedules a message's arrival if its last bit has left the link. Otherwise, checks again later. */
  due(slot: number, now: number, connections: Connections): void {
    const { slots, queue } = this;
    const departure = this.bySlot[slot] as Departure;
    const { link, transmission, crossing, paced } = departure;
    const finish = Math.max(
      link.finishOf(transmission, now),
      crossing?.link.finishOf(crossing, now) ?? 0,
      paced?.link.finishOf(paced, now) ?? 0,
    );
    if (finish > now) {
      queue.push(finish, slot);
      return;
    }
    let arrival = connections.arrivalOf(departure, now);
    this.bySlot[slot] = null;
    departure.connection.pending--;
    this.tracer?.lengthen(slots.ints[slot * INTS + TRACE], arrival - departure.expected);
    if (slots.type(slot) === REPLYING) slots.setType(slot, ANSWER);
    else {
      arrival = Math.max(now, arrival + slots.reals[slot * REALS + FIRST_BIT]);
      this.nagle?.moved(slot, arrival);
      slots.setType(slot, MESSAGE);
      slots.reals[slot * REALS + FIRST_BIT] = arrival - departure.seconds;
    }
    queue.push(arrival, slot);
  }

  private add(slot: number, type: number, departure: Departure, time: number): void {
    this.slots.setType(slot, type);
    this.bySlot[slot] = departure;
    departure.connection.pending++;
    this.queue.push(departure.link.finishOf(departure.transmission, time), slot);
  }
}
