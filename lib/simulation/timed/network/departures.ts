/** Keeps messages on their shared link until their last bit has left, and then schedules their arrival. */
import type { EventQueue } from "../../../core/collections/event-queue.ts";
import * as slotColumns from "../event-slots.ts";
import type { Tracer } from "../tracer.ts";
import type { Connections, Departure } from "./connections.ts";
import type { FairRates } from "./fair-rates.ts";
import type { Network } from "./network.ts";
import type { SmallMessages } from "./small-messages.ts";

const { ANSWER, FIRST_BIT, INTS, MESSAGE, RATES, REALS, REPLYING, SENDING, TRACE } = slotColumns;

export class Departures {
  private readonly bySlot: (Departure | null)[] = [];
  private readonly network: Network;
  private readonly slots: slotColumns.EventSlots;
  private readonly queue: EventQueue;
  private readonly tracer: Tracer | null;
  private readonly nagle: SmallMessages | null;

  constructor(
    network: Network,
    slots: slotColumns.EventSlots,
    queue: EventQueue,
    tracer: Tracer | null,
    nagle: SmallMessages | null,
  ) {
    this.network = network;
    network.setAlarm((time: number, rates: FairRates) =>
      queue.push(time, slots.take(RATES, 0, 0, rates, 0, 0)),
    );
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
  due(slot: number, now: number): void {
    const { slots, queue, network } = this;
    const departure = this.bySlot[slot] as Departure;
    if (this.listens(slot, departure)) return;
    const finish = departure.link.finishOf(departure.transmission, now);
    if (finish > now) {
      queue.push(finish, slot);
      return;
    }
    let arrival = (network.connections as Connections).arrivalOf(departure, now);
    this.bySlot[slot] = null;
    departure.connection.pending--;
    this.tracer?.lengthen(slots.ints[slot * INTS + TRACE], arrival - departure.expected);
    if (slots.type(slot) === REPLYING) slots.setType(slot, ANSWER);
    else {
      arrival = Math.max(now, arrival + slots.reals[slot * REALS + FIRST_BIT]);
      this.nagle?.moved(slot, arrival);
      slots.setType(slot, MESSAGE);
      const seconds = Math.max(departure.seconds, now - (departure.transmission.startedAt ?? now));
      network.longest = Math.max(network.longest, seconds);
      slots.reals[slot * REALS + FIRST_BIT] = arrival - seconds + departure.lead;
    }
    queue.push(arrival, slot);
  }

  private add(slot: number, type: number, departure: Departure, time: number): void {
    this.slots.setType(slot, type);
    this.bySlot[slot] = departure;
    departure.connection.pending++;
    if (!this.listens(slot, departure))
      this.queue.push(departure.link.finishOf(departure.transmission, time), slot);
  }

  /** Waits for the end of a message that `FairRates` is still carrying. Returns false for any other message. */
  private listens(slot: number, { transmission }: Departure): boolean {
    if (transmission.listeners === null || !Number.isNaN(transmission.finishedAt)) return false;
    transmission.listeners.push(() => this.due(slot, transmission.finishedAt));
    return true;
  }
}
