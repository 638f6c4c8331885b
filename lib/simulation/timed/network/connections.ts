/**
 * The connections between nodes, for networks with shared links, windows, or pacing.
 *
 * With `pacing: "bbr"`, a connection spreads out the packets of a large message, as Linux's BBR congestion
 * control does. A connection that never fills its path stays in BBR's startup phase. It then sends at a gain
 * of 2.89 times its delivery rate, and at least 2.89 initial windows per round trip. A large message therefore
 * takes up to 1 / 1.89 of a round trip longer, even on a fast link.
 *
 * Leaves out: BBR's later phases, and the first round trips of a connection, in which the rate grows.
 */
import { sum } from "../../../core/math/sum.ts";
import type { RandomStream } from "../../../core/random/random.ts";
import type { NetworkSpec } from "../../../core/spec/system.ts";
import {
  INITIAL_WINDOW,
  PACING_BURST,
  STARTUP_GAIN,
  sharesLinks,
  unsplitBytes,
  windowOf,
} from "../../../core/spec/tcp.ts";
import type { BandwidthChanges } from "./bandwidth-changes.ts";
import type { Release } from "./held-bytes.ts";
import { connectionKey, type Lane } from "./lanes.ts";
import type { PacedMessage } from "./paced-link.ts";
import { SharedLink, type Transmission } from "./shared-link.ts";
import type { Crossing, SiteLinks } from "./site-links.ts";
import { TcpWindow } from "./tcp-window.ts";

interface Connection {
  /** The round-trip time, or 0 for the connections to clients, which have neither pacing nor a window. */
  readonly rtt: number;
  /** Null if the window cannot limit the connection. */
  readonly window: TcpWindow | null;
  /** When pacing and the window have released every byte that was sent so far. */
  heldUntil: number;
  /** For pacing: the start of the current round trip, the bytes sent in it, and the most sent in any round. */
  roundStart: number;
  roundBytes: number;
  largestRound: number;
  /** Arrival time of the latest message that has left a shared link. */
  lastArrival: number;
  /** Number of messages whose arrival the engine has yet to schedule. Later ones must not overtake them. */
  pending: number;
}

/** A message on a shared link. Its arrival time is final only once its last bit has left. */
export interface Departure {
  readonly link: SharedLink;
  readonly transmission: Transmission;
  readonly connection: Connection;
  heldUntil: number;
  /** Seconds that the message would take on an otherwise idle link. */
  seconds: number;
  /** Null unless the message also shares a link between sites. */
  crossing: Crossing | null;
  /** Null unless a fault changes the link's speed and another limit can hold bytes back. */
  paced: PacedMessage | null;
  /** Seconds from the last bit's departure to its arrival. */
  flight: number;
  /** The arrival time, assuming that no later message shares the link. */
  expected: number;
}

/** The properties of a network that its connections depend on. */
interface Paths {
  readonly nodes: number;
  readonly siteLinks?: SiteLinks | null;
  readonly changes?: readonly (BandwidthChanges | undefined)[] | null;
  roundTrip(from: number, to: number): number;
  /** Returns the seconds that a node's outgoing link takes per byte, or 0 if it is unlimited. */
  secondsPerByte(node: number): number;
}

export class Connections {
  /** The message that was sent last, or null if its arrival time is already final. */
  latest: Departure | null = null;
  /** Seconds by which a retransmission delays the message that was sent last. */
  repair = 0;
  /** By node: when its windows will have released all data. */
  readonly windowFree: Float64Array;
  /** By node: messages up to this size need no state, until the node sends a larger one. From then on, -1. */
  private readonly statelessBytes: Float64Array;
  readonly isTcp: boolean;
  /** True if a window can be smaller than the bandwidth-delay product. */
  readonly hasWindows: boolean;
  private current: Connection | null = null;
  private readonly links: SharedLink[] | null;
  private readonly unsplit: number;
  private readonly isPaced: boolean;
  private readonly isOrdered: boolean;
  /** By sender, and by the `connectionKey` of the receiver. The rows are sparse. */
  private readonly byPair: Connection[][];
  private readonly spec: NetworkSpec;
  private readonly paths: Paths;
  private readonly random: RandomStream;

  /** @param longestRtt an upper bound on the round-trip time between nodes */
  constructor(spec: NetworkSpec, paths: Paths, longestRtt: number, random: RandomStream) {
    const { pacing, order, placement, transport } = spec;
    this.spec = spec;
    this.paths = paths;
    this.random = random;
    this.links = sharesLinks(spec) ? placement.map(() => new SharedLink()) : null;
    this.unsplit = unsplitBytes(spec);
    this.isPaced = pacing === "bbr";
    this.isTcp = transport === "tcp";
    this.isOrdered = order === "stream";
    this.byPair = placement.map(() => []);
    this.windowFree = new Float64Array(placement.length);
    this.hasWindows = placement.some((_, node) => this.needsWindow(node, longestRtt));
    this.statelessBytes = new Float64Array(placement.length).fill(
      this.isPaced || this.hasWindows || paths.siteLinks?.isFair ? -1 : this.unsplit,
    );
  }

  /** Begins a message. Returns false if it leaves as on a FIFO link, so that `send` and `expect` can be skipped. */
  tracks(from: number, bytes: number): boolean {
    this.latest = null;
    return bytes > this.statelessBytes[from];
  }

  /**
   * Sends a message at `time` and returns when its last bit is expected to leave.
   *
   * @param seconds the message's transmission time
   * @param inTurn when the last bit would leave a FIFO link
   * @param usual its transmission time without faults
   */
  send(
    from: number,
    to: number,
    bytes: number,
    time: number,
    seconds: number,
    inTurn: number,
    usual: number,
    lane: Lane,
  ): number {
    const key = connectionKey(to, lane);
    const connection = this.byPair[from][key] ?? this.connect(from, to, key);
    const perByte = this.paths.secondsPerByte(from);
    this.statelessBytes[from] = -1;
    this.current = connection;
    this.repair = 0;
    if (this.isPaced === true && connection.rtt > 0) pace(connection, bytes, time);
    const { window } = connection;
    if (window !== null) {
      window.send(bytes, time);
      this.repair = window.repair;
      if (window.last.sentAt > time) {
        connection.heldUntil = Math.max(
          connection.heldUntil,
          window.last.sentAt +
            window.last.bytes * Math.max(perByte, this.paths.siteLinks?.secondsPerByte(from, to) ?? 0),
        );
        this.windowFree[from] = Math.max(this.windowFree[from], window.last.sentAt);
      }
    }
    const { heldUntil } = connection;
    if (this.links === null || perByte === 0) return Math.max(inTurn, heldUntil);
    const link = this.links[from];
    link.changes = this.paths.changes?.[from];
    let transmission: Transmission;
    if (this.unsplit < 0 || link.isBusyAt(time)) transmission = link.start(key, usual, time);
    // Sharing begins once the small messages that are already queued have left.
    else if (bytes > this.unsplit) transmission = link.start(key, usual, inTurn - seconds);
    else if (connection.pending > 0) transmission = { tag: 0, finishedAt: inTurn, next: null };
    else return Math.max(inTurn, heldUntil);
    this.latest = {
      link,
      transmission,
      connection,
      heldUntil,
      seconds,
      crossing: null,
      paced: null,
      flight: 0,
      expected: 0,
    };
    return Math.max(link.finishOf(transmission, time), heldUntil);
  }

  /**
   * Holds the message that was sent last until it has crossed a link between sites.
   *
   * @param crossing null if `crossed` is final, and not just a lower bound
   */
  crossSites(from: number, crossing: Crossing | null, crossed: number, seconds: number): void {
    const departure = this.holdUntil(from, crossing, crossed, seconds);
    if (departure !== null) departure.crossing = crossing;
  }

  /** Like `crossSites`, for the sender's own link under a bandwidth fault (see `HeldBytes`). */
  crossOwnLink(from: number, paced: PacedMessage | null, crossed: number, seconds: number): void {
    const departure = this.holdUntil(from, paced, crossed, seconds);
    if (departure !== null) departure.paced = paced;
  }

  private holdUntil(
    from: number,
    crossing: Crossing | PacedMessage | null,
    time: number,
    seconds: number,
  ): Departure | null {
    if (this.latest !== null) {
      this.latest.heldUntil = time;
      this.latest.seconds = seconds;
    } else if (crossing !== null) {
      this.latest = {
        link: (this.links as SharedLink[])[from],
        transmission: { tag: 0, finishedAt: crossing.start, next: null },
        connection: this.current as Connection,
        heldUntil: time,
        seconds,
        crossing: null,
        paced: null,
        flight: 0,
        expected: 0,
      };
    }
    return this.latest;
  }

  /** Returns how its window releases the message that was sent last, at `time`. */
  releaseOfLatest(time: number): Release {
    const { window, heldUntil, rtt } = this.current as Connection;
    if (window === null) return { end: time, seconds: 0, lead: 0 };
    return { end: Math.max(time, heldUntil), seconds: window.seconds, lead: rtt };
  }

  /** Returns the expected arrival of the message that was sent last, which must not overtake an earlier one. */
  expect(left: number, arrival: number): number {
    if (this.latest === null) return this.inOrder(this.current as Connection, arrival);
    this.latest.flight = arrival - left;
    this.latest.expected = arrival;
    return arrival;
  }

  /** Returns the arrival time of a message whose last bit left the link at `finished`. */
  arrivalOf({ connection, heldUntil, flight, expected }: Departure, finished: number): number {
    const arrival = Math.max(finished, heldUntil) + flight;
    // Rounding must not move a message ahead of an unsplit one that arrives at the same time.
    return this.inOrder(connection, this.unsplit < 0 ? arrival : Math.max(arrival, expected));
  }

  /** Returns the busy seconds of a node's busiest window up to `time`. */
  windowBusy(node: number, time: number): number {
    return Object.values(this.byPair[node]).reduce(
      (most, { window }) => Math.max(most, window?.busyUntil(time) ?? 0),
      0,
    );
  }

  /** Estimates the bytes that still wait for a node's windows at `time`. */
  bytesAfter(node: number, time: number): number {
    return sum(Object.values(this.byPair[node]).map(({ window }) => window?.bytesAfter(time) ?? 0));
  }

  private inOrder(connection: Connection, arrival: number): number {
    if (this.isOrdered === false) return arrival;
    connection.lastArrival = Math.max(connection.lastArrival, arrival);
    return connection.lastArrival;
  }

  /** Returns whether a window can be smaller than the bandwidth-delay product. */
  private needsWindow(from: number, rtt: number): boolean {
    const { spec, paths } = this;
    const canShrink = spec.tcpSlowStart === true || spec.packetLoss !== undefined;
    return this.isTcp && rtt > (canShrink ? 0 : windowOf(spec) * paths.secondsPerByte(from));
  }

  private connect(from: number, to: number, key: number): Connection {
    const rtt = to < this.paths.nodes ? this.paths.roundTrip(from, to) : 0;
    const window = this.needsWindow(from, rtt) ? new TcpWindow(this.spec, rtt, this.random) : null;
    const added: Connection = {
      rtt,
      window,
      heldUntil: 0,
      roundStart: 0,
      roundBytes: 0,
      largestRound: 0,
      lastArrival: 0,
      pending: 0,
    };
    this.byPair[from][key] = added;
    return added;
  }
}

/**
 * Adds a message to a connection's pacing schedule.
 *
 * A round of B bytes that is paced at the rate r is delivered in rtt + B/r. The rate is the gain g times the
 * delivery rate, so r = g·B / (rtt + B/r), which gives r = (g − 1)·B / rtt.
 * BBR never lowers this rate during startup, so B is the largest round so far.
 */
function pace(connection: Connection, bytes: number, time: number): void {
  const { rtt } = connection;
  if (time - connection.roundStart >= rtt) {
    connection.roundStart = time;
    connection.roundBytes = 0;
  }
  connection.roundBytes += bytes;
  connection.largestRound = Math.max(connection.largestRound, connection.roundBytes);
  const rate = Math.max(STARTUP_GAIN * INITIAL_WINDOW, (STARTUP_GAIN - 1) * connection.largestRound) / rtt;
  connection.heldUntil = Math.max(connection.heldUntil, time) + Math.max(0, bytes - PACING_BURST) / rate;
}
