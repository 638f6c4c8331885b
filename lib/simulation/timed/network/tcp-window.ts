/**
 * The sliding window of one TCP connection, simulated in bursts rather than packets.
 *
 * Bytes occupy the window for one round trip, and wait while it is full. Its size changes once per round trip.
 * The window follows Reno (RFC 5681), and shrinks while the connection is nearly idle (RFC 2861). BBR keeps its window
 * after losses and idle periods.
 *
 * Leaves out: handshakes, the bytes of acknowledgments, and retransmission timeouts. Every loss is repaired in one
 * round trip.
 */
import type { RandomStream } from "../../../core/random/random.ts";
import type { NetworkSpec } from "../../../core/spec/system.ts";
import { INITIAL_WINDOW, PACKET, windowOf } from "../../../core/spec/tcp.ts";
import { Bucket, type Part } from "./limits.ts";

/** Linux's retransmission timeout exceeds the round-trip time by at least this many seconds. */
const MIN_TIMEOUT = 0.2;

/** Bytes that are sent within this fraction of a round trip form one burst. This bounds the cost of a send. */
const BURST_SPAN = 1 / 32;

/** A message is split where its window has grown or shrunk by this factor. */
const STAGE_FACTOR = 1.25;

/** The bytes of a message that are sent while the window has about the same size. */
interface Stage {
  readonly start: number;
  readonly size: number;
  bytes: number;
  /** The seconds that these bytes take at one window per round trip. */
  seconds: number;
}

interface Burst {
  readonly sentAt: number;
  bytes: number;
}

export class TcpWindow {
  /** The burst that carries the latest byte. A time in the future means that data is waiting for the window. */
  last: Burst = { sentAt: Number.NEGATIVE_INFINITY, bytes: 0 };
  /** Seconds by which a retransmission delays the latest message. */
  repair = 0;
  /** The seconds that the latest message takes at one window per round trip. */
  seconds = 0;
  /** The limit that remains if a link delays the bytes beyond the times in this schedule. */
  readonly bucket: Bucket;
  /** The latest message's stages, and its bytes. */
  private stages: Stage[] = [];
  private bytes = 0;
  private readonly unacknowledged: Burst[] = [];
  private inFlight = 0;
  private roundStart = Number.NEGATIVE_INFINITY;
  private roundBytes = 0;
  /** The start of the idle time that has yet to shrink the window. Single packets, such as heartbeats, do not end it. */
  private idleSince = 0;
  private size: number;
  /** The size at which slow start ends. */
  private threshold: number;
  private largestRound = 0;
  private roundHasLoss = false;
  private packetsToLoss: number;
  /** The work of a link that carries one window per round trip, in seconds, and when that link would be idle. */
  private busy = 0;
  private free = 0;
  private readonly limit: number;
  private readonly packet: number;
  private readonly rtt: number;
  private readonly spec: NetworkSpec;
  private readonly random: RandomStream;

  constructor(spec: NetworkSpec, rtt: number, random: RandomStream) {
    this.spec = spec;
    this.rtt = rtt;
    this.random = random;
    this.bucket = new Bucket(rtt);
    this.limit = windowOf(spec);
    this.packet = spec.framing?.payload ?? PACKET;
    // Under loss, Reno begins at its mean window of √(3/2p) packets. It would take many losses to get there.
    const { packetLoss = 0 } = spec.pacing === "bbr" ? {} : spec;
    this.threshold = Math.min(this.limit, this.packet * Math.sqrt(1.5 / packetLoss));
    this.size = spec.tcpSlowStart === true ? Math.min(INITIAL_WINDOW, this.limit) : this.threshold;
    this.packetsToLoss = this.drawPacketsToLoss();
  }

  /** Adds a message. Afterward, `last` tells when its last byte is sent. */
  send(bytes: number, time: number): void {
    const { unacknowledged, rtt } = this;
    let at = Math.max(time, this.last.sentAt);
    let left = Math.max(1, Math.ceil(bytes));
    this.free = Math.max(this.free, time);
    this.seconds = 0;
    this.bytes = left;
    while (left > 0) {
      if (at >= this.roundStart + rtt) this.startRound(at);
      while (unacknowledged.length > 0 && unacknowledged[0].sentAt + rtt <= at)
        this.inFlight -= (unacknowledged.shift() as Burst).bytes;
      const fitting = Math.min(left, Math.floor(this.size) - this.inFlight);
      if (fitting > 0) {
        left -= fitting;
        this.carry(fitting, left > 0 ? fitting / this.packet : Math.ceil(fitting / this.packet), at);
      }
      if (bytes > this.packet || this.roundBytes > INITIAL_WINDOW / 2) this.idleSince = this.last.sentAt;
      at = unacknowledged[0].sentAt + rtt;
    }
  }

  /** Returns the seconds for which the whole window was needed to carry the data up to `time`. */
  busyUntil(time: number): number {
    return Math.max(0, this.busy - Math.max(0, this.free - time));
  }

  /** Splits the latest message, which has `onWire` bytes with its headers. No part starts before `start`. */
  partsOf(onWire: number, start: number): Part[] {
    return this.stages.map((stage) => {
      const bytes = (onWire * stage.bytes) / this.bytes;
      return {
        start: Math.max(start, stage.start),
        bytes,
        rate: bytes > 0 ? bytes / stage.seconds : Number.POSITIVE_INFINITY,
      };
    });
  }

  private carry(bytes: number, packets: number, time: number): void {
    if (time > this.last.sentAt + BURST_SPAN * this.rtt) {
      this.last = { sentAt: time, bytes: 0 };
      this.unacknowledged.push(this.last);
    }
    const work = (this.rtt * bytes) / this.size;
    this.addToStage(bytes, work, time);
    this.seconds += work;
    this.busy += work;
    this.free += work;
    this.last.bytes += bytes;
    this.inFlight += bytes;
    this.roundBytes += bytes;
    this.packetsToLoss -= packets;
    this.repair = 0;
    if (this.packetsToLoss > 0) return;
    this.repair = this.rtt;
    this.roundHasLoss = true;
    this.packetsToLoss = this.drawPacketsToLoss();
  }

  private addToStage(bytes: number, seconds: number, time: number): void {
    const { stages, size } = this;
    const stage = this.seconds === 0 ? null : stages[stages.length - 1];
    if (stage === null) this.stages = [{ start: time, size, bytes, seconds }];
    else if (Math.max(size / stage.size, stage.size / size) >= STAGE_FACTOR)
      stages.push({ start: time, size, bytes, seconds });
    else {
      stage.bytes += bytes;
      stage.seconds += seconds;
    }
  }

  private drawPacketsToLoss(): number {
    const { packetLoss = 0 } = this.spec;
    if (packetLoss === 0) return Number.POSITIVE_INFINITY;
    return Math.log1p(-this.random.uniform()) / Math.log1p(-packetLoss);
  }

  private startRound(time: number): void {
    const { roundBytes, packet, rtt, spec } = this;
    const isReno = spec.pacing !== "bbr";
    let { size } = this;
    this.largestRound = Math.max(this.largestRound, roundBytes);
    if (this.roundHasLoss && isReno) {
      // A warm connection starts with a large window, but a real window grows only to twice the data in flight.
      size = Math.max(2 * packet, Math.min(size, Math.max(INITIAL_WINDOW, 2 * this.largestRound)) / 2);
      this.threshold = size;
    } else if (size < this.threshold) size = Math.max(size, Math.min(this.threshold, 2 * roundBytes));
    else if (roundBytes > size - packet) size += packet;
    if (spec.tcpSlowStart === true && isReno && size > INITIAL_WINDOW) {
      const halvings = Math.floor(Math.max(0, time - this.idleSince) / (rtt + MIN_TIMEOUT));
      size = Math.max(INITIAL_WINDOW, size / 2 ** halvings);
      this.idleSince += halvings * (rtt + MIN_TIMEOUT);
    }
    this.size = Math.min(size, this.limit);
    this.roundStart = time;
    this.roundBytes = 0;
    this.roundHasLoss = false;
  }
}
