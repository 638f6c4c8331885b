/**
 * Nagle's algorithm (RFC 896), for connections that do not set TCP_NODELAY.
 *
 * Full packets are sent immediately. A partial packet is sent only if no earlier partial packet on the same
 * connection is unacknowledged. Otherwise, it waits for that acknowledgment, which takes one round trip, or until
 * later messages fill it. This is Minshall's variant, as in Linux's `tcp_nagle_check`. Delayed ACKs are not
 * modeled, which is accurate if receivers reply to every message.
 */

import type { EventQueue } from "../../../core/collections/event-queue.ts";
import type { ParameterTable, ValuesOf } from "../../../core/settings/parameters.ts";
import type { AnyProtocol, MessageShape } from "../../protocol.ts";
import {
  BYTES,
  DEAD,
  type EventSlots,
  FIRST_BIT,
  FROM,
  INTS,
  MESSAGE,
  REALS,
  SAVED,
  SENDING,
  TO,
  TRACE,
} from "../event-slots.ts";
import type { Tracer } from "../tracer.ts";
import { connectionKey, LANES, type Lane } from "./lanes.ts";
import type { Network } from "./network.ts";

/** TCP payload bytes per Ethernet packet. */
const PACKET = 1448;
/** Size of each message's length prefix, in bytes. */
const LENGTH_PREFIX = 4;
const NO_LINK = -1;

/** A delayed message: its event slot and its scheduled arrival time. */
interface Waiting {
  readonly slot: number;
  arrival: number;
}

/** The parts of the engine that this module uses. */
interface Engine {
  readonly network: Network;
  readonly slots: EventSlots;
  readonly queue: EventQueue;
  readonly tracer: Tracer | null;
}

export class SmallMessages {
  private readonly kinds: readonly string[];
  private readonly engine: Engine;
  /** Number of endpoints that run handlers. */
  private readonly peers: number;
  /** When the last partial packet on each link is acknowledged. */
  private readonly acknowledged: Float64Array;
  /** Bytes buffered on each link while the link waits for its last partial packet to be acknowledged. */
  private readonly bytes: Float64Array;
  private readonly waiting: (Waiting[] | undefined)[] = [];
  /** The link of the most recently sent message, or -1 if that message was not delayed. */
  private last = NO_LINK;

  constructor(kinds: readonly string[], engine: Engine, peers: number) {
    const links = LANES.length * peers ** 2;
    this.peers = peers;
    this.kinds = kinds;
    this.engine = engine;
    this.acknowledged = new Float64Array(links).fill(-1);
    this.bytes = new Float64Array(links);
  }

  /** Returns the seconds by which the message that was just sent is delayed. */
  holdBack(
    from: number,
    to: number,
    { kind }: MessageShape,
    bytes: number,
    time: number,
    lane: Lane,
  ): number {
    const link = connectionKey(from * this.peers + to, lane);
    const wait = this.kinds.includes(kind) ? this.wait(link, from, to, bytes, time) : 0;
    this.last = wait > 0 ? link : NO_LINK;
    if (wait > 0) this.engine.network.holdBack(wait);
    return wait;
  }

  /**
   * If the most recently sent message was delayed, records its event slot so that the message can be released
   * early.
   */
  hold(slot: number, arrival: number): void {
    const { last, waiting } = this;
    if (last === NO_LINK) return;
    const held = waiting[last] ?? [];
    held.push({ slot, arrival });
    waiting[last] = held;
  }

  /** Records the final arrival time of a message that has left a shared link. */
  moved(slot: number, arrival: number): void {
    const { ints } = this.engine.slots;
    const pair = ints[slot * INTS + FROM] * this.peers + ints[slot * INTS + TO];
    for (const lane of LANES)
      for (const held of this.waiting[connectionKey(pair, lane)] ?? [])
        if (held.slot === slot) held.arrival = arrival;
  }

  private wait(link: number, from: number, to: number, size: number, time: number): number {
    const { acknowledged, bytes } = this;
    const { network } = this.engine;
    if (bytes[link] > 0 && acknowledged[link] <= time) {
      // The buffered bytes already left as one packet, when the previous packet was acknowledged.
      acknowledged[link] += network.roundTrip(from, to);
      this.clearBuffer(link);
    }
    const all = bytes[link] + size + LENGTH_PREFIX;
    const until = acknowledged[link];
    if (all >= PACKET && bytes[link] > 0) {
      for (const one of this.waiting[link] ?? []) this.releaseEarly(one, until - time);
      this.clearBuffer(link);
    }
    const rest = all % PACKET;
    if (rest === 0) return 0;
    if (until <= time) {
      acknowledged[link] = time + network.roundTrip(from, to);
      return 0;
    }
    bytes[link] = rest;
    return until - time;
  }

  private clearBuffer(link: number): void {
    this.bytes[link] = 0;
    const waiting = this.waiting[link];
    if (waiting !== undefined) waiting.length = 0;
  }

  /** Moves a delayed message's arrival `seconds` earlier, because later messages filled its packet. */
  private releaseEarly({ slot, arrival }: Waiting, seconds: number): void {
    const { slots, queue, tracer } = this.engine;
    if (slots.type(slot) === SENDING) {
      // The message is still on a shared link, so this field holds its extra delay.
      slots.reals[slot * REALS + FIRST_BIT] -= seconds;
      tracer?.shorten(slots.ints[slot * INTS + TRACE], seconds);
    }
    if (slots.type(slot) !== MESSAGE) return;
    const at = slot * INTS;
    const to = slots.ints[at + TO];
    const from = slots.ints[at + FROM];
    const trace = slots.ints[at + TRACE];
    const bytes = slots.reals[slot * REALS + BYTES];
    const firstBit = slots.reals[slot * REALS + FIRST_BIT];
    const moved = slots.take(MESSAGE, to, from, slots.body[slot], bytes, firstBit - seconds);
    slots.reals[moved * REALS + SAVED] = slots.reals[slot * REALS + SAVED];
    slots.body[slot] = null;
    slots.setType(slot, DEAD);
    queue.push(arrival - seconds, moved);
    if (tracer === null) return;
    slots.ints[moved * INTS + TRACE] = trace;
    tracer.shorten(trace, seconds);
  }
}

/** Creates the Nagle model for a protocol. Returns null if all of its messages are sent immediately. */
export function smallMessages(
  { nagle, clientMessages }: AnyProtocol,
  settings: ValuesOf<ParameterTable>,
  engine: Engine,
): SmallMessages | null {
  const kinds = nagle?.(settings) ?? [];
  if (kinds.length === 0) return null;
  const { nodes, endpoints } = engine.network;
  return new SmallMessages(kinds, engine, clientMessages === undefined ? nodes : endpoints);
}
