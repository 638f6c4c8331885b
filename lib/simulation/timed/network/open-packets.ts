/**
 * Lets the small messages that wait on one TCP connection share packets, at one direction of the nodes' links.
 *
 * TCP sends a stream of bytes, so a message first fills the connection's last packet, unless that has begun to leave.
 * The message keeps its own turn on the link, and only needs fewer bytes there. Nothing is held back to fill a packet.
 */
import type { NetworkSpec } from "../../../core/spec/system.ts";
import { UNSPLIT_PACKETS } from "../../../core/spec/tcp.ts";

/** The last packet of a connection. */
interface Packet {
  /** When it begins to leave. */
  closesAt: number;
  /** Bytes of data that still fit into it. */
  free: number;
}

export class OpenPackets {
  private readonly payload: number;
  private readonly overhead: number;
  private readonly acknowledgment: number;
  /** By node, and by the `connectionKey` of its peer. The rows are sparse. */
  private readonly packets: (Packet[] | undefined)[];
  /** By node: when all of its packets have begun to leave. This spares the lookup on a link without a queue. */
  private readonly allClosedAt: Float64Array;
  /** The bytes that the latest message leaves free in a packet that it began, or -1 if it began none. */
  private free = -0;

  /** @param acknowledgment see `NetworkSpec.tcpAckBytes` */
  constructor(framing: Required<NetworkSpec>["framing"], acknowledgment: number, nodes: number) {
    this.payload = framing.payload;
    this.overhead = framing.overhead;
    this.acknowledgment = acknowledgment;
    this.packets = new Array(nodes).fill(undefined);
    this.allClosedAt = new Float64Array(nodes);
  }

  /** Puts a message into its connection's packets, and returns the bytes that it saves on the wire. */
  add(node: number, key: number, bytes: number, time: number): number {
    const last = time < this.allClosedAt[node] ? this.packets[node]?.[key] : undefined;
    if (last !== undefined && time < last.closesAt) return this.join(last, bytes);
    this.free = this.freeAfter(bytes - this.acknowledgment);
    return 0;
  }

  /** Declares that the latest message waits until `start`, so that later ones can join a packet that it began. */
  waitsUntil(node: number, key: number, start: number): void {
    const { free, packets } = this;
    if (free < 0) return;
    const row = packets[node] ?? [];
    packets[node] = row;
    const last = row[key];
    if (last === undefined) row[key] = { closesAt: start, free };
    else {
      last.closesAt = start;
      last.free = free;
    }
    if (start > this.allClosedAt[node]) this.allClosedAt[node] = start;
  }

  /** Forgets the packets of the nodes whose queues have drained, so that a large cluster keeps no table of pairs. */
  pass(now: number): void {
    for (let node = 0; node < this.packets.length; node++)
      if (this.allClosedAt[node] <= now) this.packets[node] = undefined;
  }

  private join(last: Packet, bytes: number): number {
    const { payload, overhead } = this;
    const acknowledgment = Math.min(bytes, this.acknowledgment);
    const rest = bytes - acknowledgment - last.free;
    const alone = Math.max(1, Math.ceil(bytes / payload));
    if (rest <= 0) {
      last.free = -rest;
      this.free = -1;
      return alone * overhead + acknowledgment;
    }
    last.closesAt = 0;
    const isSmall = alone <= UNSPLIT_PACKETS;
    this.free = isSmall ? this.freeAfter(rest) : -1;
    return isSmall ? (alone - Math.ceil(rest / payload)) * overhead : 0;
  }

  /** Returns the bytes that some data leaves free in its last packet, or -1 if it is no small message. */
  private freeAfter(data: number): number {
    const { payload } = this;
    if (data <= payload) return data > 0 ? payload - data : payload;
    return data > UNSPLIT_PACKETS * payload ? -1 : Math.ceil(data / payload) * payload - data;
  }
}

/** Returns null unless a network has TCP packets. */
export const openPackets = ({
  transport,
  framing,
  tcpAckBytes = 0,
  placement,
}: NetworkSpec): OpenPackets | null =>
  transport === "tcp" && framing !== undefined
    ? new OpenPackets(framing, tcpAckBytes, placement.length)
    : null;
