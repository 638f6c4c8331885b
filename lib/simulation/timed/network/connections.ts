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
import { connectionKey, type Lane } from "./lanes.ts";
import { SharedLink, type Transmission } from "./shared-link.ts";
import type { SiteLinks } from "./site-links.ts";
import { TcpWindow } from "./tcp-window.ts";

export interface Connection {
  /** The round-trip time, or 0 for the connections to clients, which have neither pacing nor a window. */
  readonly rtt: number;
  /** Null if the window cannot limit the connection. */
  window: TcpWindow | null;
  /** When pacing and the window have released every byte that was sent so far. */
  heldUntil: number;
  /** For pacing: the start of the current round trip, the bytes sent in it, and the most sent in any round. */
  roundStart: number;
  roundBytes: number;
  largestRound: number;
  /** A lower bound on the time at which the latest message leaves a shared link. */
  earliestEnd: number;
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
  readonly heldUntil: number;
  /** Seconds that the message would take on an otherwise idle link. */
  readonly seconds: number;
  /** Seconds from the last bit's departure to its arrival. */
  flight: number;
  /** See `BandwidthChanges.leadOf`. */
  lead: number;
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
  private current: Connection | null = null;
  /** Null if links are FIFO. */
  readonly links: SharedLink[] | null;
  /** The size of the largest message that is not interleaved on an idle link. */
  readonly unsplit: number;
  /** By node: the highest multiple of its usual speed that its link can have. */
  private readonly topSpeed: Float64Array;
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
    this.topSpeed = new Float64Array(placement.length).fill(1);
    const hasWindows = placement.some((_, node) => this.needsWindow(node, longestRtt));
    this.statelessBytes = new Float64Array(placement.length).fill(
      this.isPaced || hasWindows || paths.siteLinks ? -1 : this.unsplit,
    );
  }

  /** Begins a message. Returns false if it leaves as on a FIFO link, so that the other steps can be skipped. */
  tracks(from: number, bytes: number): boolean {
    this.latest = null;
    return bytes > this.statelessBytes[from];
  }

  /** Passes a message through its connection's pacing and window, and returns that connection. */
  release(from: number, to: number, bytes: number, time: number, lane: Lane): Connection {
    const { paths } = this;
    const key = connectionKey(to, lane);
    const connection = this.byPair[from][key] ?? this.connect(from, to, key);
    this.statelessBytes[from] = -1;
    this.current = connection;
    this.repair = 0;
    if (this.isPaced === true && connection.rtt > 0) pace(connection, bytes, time);
    const { window } = connection;
    if (window === null) return connection;
    window.send(bytes, time);
    this.repair = window.repair;
    const { sentAt } = window.last;
    if (sentAt > time) {
      const usual = window.last.bytes * paths.secondsPerByte(from);
      const own = paths.changes?.[from]?.stretch(sentAt, usual) ?? usual;
      const crossing = window.last.bytes * (paths.siteLinks?.secondsPerByte(from, to) ?? 0);
      connection.heldUntil = Math.max(connection.heldUntil, sentAt + Math.max(own, crossing));
      this.windowFree[from] = Math.max(this.windowFree[from], sentAt);
    }
    return connection;
  }

  /**
   * Puts the released message on its sender's link, and returns when its last bit is expected to leave that link.
   *
   * @param key the `connectionKey` of the receiver
   * @param seconds the message's transmission time
   * @param inTurn when the last bit would leave a FIFO link
   * @param usual its transmission time without faults
   */
  share(
    from: number,
    key: number,
    bytes: number,
    time: number,
    seconds: number,
    inTurn: number,
    usual: number,
  ): number {
    if (this.links === null || this.paths.secondsPerByte(from) === 0) return inTurn;
    const link = this.links[from];
    link.changes = this.paths.changes?.[from];
    let transmission: Transmission;
    if (this.unsplit < 0 || link.isBusyAt(time)) transmission = link.start(key, usual, time);
    // Sharing begins once the small messages that are already queued have left.
    else if (bytes > this.unsplit) transmission = link.start(key, usual, inTurn - seconds);
    else if ((this.current as Connection).pending > 0)
      transmission = { tag: 0, finishedAt: inTurn, next: null, listeners: null };
    else return inTurn;
    this.awaitEnd(from, transmission, seconds);
    return link.finishOf(transmission, time);
  }

  /** Declares that the released message's arrival is known only once its transmission has finished. */
  awaitEnd(from: number, transmission: Transmission, seconds: number): void {
    const connection = this.current as Connection;
    const link = (this.links as SharedLink[])[from];
    const { heldUntil } = connection;
    this.latest = { link, transmission, connection, heldUntil, seconds, lead: 0, flight: 0, expected: 0 };
  }

  /** Allows for a link that can be faster by a factor, so that windows can limit more of its connections. */
  speedUp(node: number, factor: number): void {
    if (factor <= this.topSpeed[node] || !this.isTcp) return;
    this.topSpeed[node] = factor;
    this.statelessBytes[node] = -1;
    for (const connection of Object.values(this.byPair[node]))
      connection.window ??= this.windowFor(node, connection.rtt);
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

  private inOrder(connection: Connection, arrival: number): number {
    if (this.isOrdered === false) return arrival;
    connection.lastArrival = Math.max(connection.lastArrival, arrival);
    return connection.lastArrival;
  }

  /** Returns whether a window can be smaller than the bandwidth-delay product. */
  private needsWindow(from: number, rtt: number): boolean {
    const { spec, paths } = this;
    const canShrink = spec.tcpSlowStart === true || spec.packetLoss !== undefined;
    return (
      this.isTcp &&
      rtt > (canShrink ? 0 : (windowOf(spec) * paths.secondsPerByte(from)) / this.topSpeed[from])
    );
  }

  private windowFor(from: number, rtt: number): TcpWindow | null {
    return this.needsWindow(from, rtt) ? new TcpWindow(this.spec, rtt, this.random) : null;
  }

  private connect(from: number, to: number, key: number): Connection {
    const rtt = to < this.paths.nodes ? this.paths.roundTrip(from, to) : 0;
    const added: Connection = {
      rtt,
      window: this.windowFor(from, rtt),
      heldUntil: 0,
      roundStart: 0,
      roundBytes: 0,
      largestRound: 0,
      earliestEnd: 0,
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
