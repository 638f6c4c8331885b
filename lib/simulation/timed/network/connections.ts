/**
 * The connections between nodes, for networks with shared links or pacing.
 *
 * With `pacing: "bbr"`, a connection spreads out the packets of a large message, as Linux's BBR congestion
 * control does. A connection that never fills its path stays in BBR's startup phase. It then sends at a gain
 * of 2.89 times its delivery rate, and at least 2.89 initial windows per round trip. A large message therefore
 * takes up to 1 / 1.89 of a round trip longer, even on a fast link.
 *
 * Leaves out: loss, BBR's later phases, and the first round trips of a connection, in which the rate grows.
 */
import type { NetworkSpec } from "../../../core/spec/system.ts";
import { INITIAL_WINDOW, PACING_BURST, STARTUP_GAIN } from "../../../core/spec/tcp.ts";
import { SharedLink, type Transmission } from "./shared-link.ts";

interface Connection {
  /** When pacing has released every byte that was sent so far. */
  pacedUntil: number;
  /** Start of the current round trip, and the bytes sent in it and in the round before it. */
  roundStart: number;
  roundBytes: number;
  earlierBytes: number;
  /** Arrival time of the latest message that has left a shared link. */
  lastArrival: number;
}

/** A message on a shared link. Its arrival time is final only once its last bit has left. */
export interface Departure {
  readonly link: SharedLink;
  readonly transmission: Transmission;
  readonly connection: Connection;
  readonly pacedUntil: number;
  /** Seconds that the message would take on an otherwise idle link. */
  readonly seconds: number;
  /** Seconds from the last bit's departure to its arrival. */
  flight: number;
  /** The arrival time, assuming that no later message shares the link. */
  expected: number;
}

export class Connections {
  /** The message that was sent last, or null if it did not use a shared link. */
  latest: Departure | null = null;
  private readonly links: SharedLink[] | null;
  private readonly isPaced: boolean;
  private readonly isOrdered: boolean;
  private readonly endpoints: number;
  private readonly byPair = new Map<number, Connection>();

  constructor({ linkSharing, pacing, order, placement }: NetworkSpec, endpoints: number) {
    this.links = linkSharing === "fair" ? placement.map(() => new SharedLink()) : null;
    this.isPaced = pacing === "bbr";
    this.isOrdered = order === "stream";
    this.endpoints = endpoints;
  }

  /**
   * Sends a message at `time` and returns when its last bit is expected to leave.
   *
   * @param seconds the message's transmission time, or null on an unlimited link
   * @param inTurn when the last bit would leave a FIFO link
   * @param rtt the connection's round-trip time, or 0 for a client's connection, which is not paced
   */
  send(
    from: number,
    to: number,
    bytes: number,
    time: number,
    seconds: number | null,
    inTurn: number,
    rtt: number,
  ): number {
    const connection = this.connection(from * this.endpoints + to);
    if (this.isPaced && rtt > 0) pace(connection, bytes, time, rtt);
    const { pacedUntil } = connection;
    const link = this.links?.[from];
    if (link === undefined || seconds === null) {
      this.latest = null;
      return Math.max(inTurn, pacedUntil);
    }
    const transmission = link.start(to, seconds, time);
    this.latest = { link, transmission, connection, pacedUntil, seconds, flight: 0, expected: 0 };
    return Math.max(link.finishOf(transmission, time), pacedUntil);
  }

  /** Records when the message that was sent last is expected to leave and to arrive. */
  expect(left: number, arrival: number): void {
    if (this.latest === null) return;
    this.latest.flight = arrival - left;
    this.latest.expected = arrival;
  }

  /** Returns the arrival time of a message whose last bit left the link at `finished`. */
  arrivalOf({ connection, pacedUntil, flight }: Departure, finished: number): number {
    const arrival = Math.max(finished, pacedUntil) + flight;
    if (!this.isOrdered) return arrival;
    connection.lastArrival = Math.max(connection.lastArrival, arrival);
    return connection.lastArrival;
  }

  private connection(pair: number): Connection {
    let found = this.byPair.get(pair);
    if (found === undefined) {
      found = { pacedUntil: 0, roundStart: 0, roundBytes: 0, earlierBytes: 0, lastArrival: 0 };
      this.byPair.set(pair, found);
    }
    return found;
  }
}

/**
 * Adds a message to a connection's pacing schedule.
 *
 * A round of B bytes that is paced at the rate r is delivered in rtt + B/r. The rate is the gain g times the
 * delivery rate, so r = g·B / (rtt + B/r), which gives r = (g − 1)·B / rtt.
 */
function pace(connection: Connection, bytes: number, time: number, rtt: number): void {
  const age = time - connection.roundStart;
  if (age >= rtt) {
    connection.earlierBytes = age < 2 * rtt ? connection.roundBytes : 0;
    connection.roundStart = time;
    connection.roundBytes = 0;
  }
  connection.roundBytes += bytes;
  const round = Math.max(connection.roundBytes, connection.earlierBytes);
  const rate = Math.max(STARTUP_GAIN * INITIAL_WINDOW, (STARTUP_GAIN - 1) * round) / rtt;
  connection.pacedUntil = Math.max(connection.pacedUntil, time) + Math.max(0, bytes - PACING_BURST) / rate;
}
