/** Counts the bytes and messages that cross the network. Sweeps, the work per request, and bills all read these counters. */

export interface Amounts<Value> {
  readonly messages: Value;
  /** The bytes on the wire. */
  readonly bytes: Value;
  /** The part of `bytes` that is in packet headers, if the network has them. */
  readonly framing: Value;
}

export const amountsOf = <Value>(of: (unit: keyof Amounts<never>) => Value): Amounts<Value> => ({
  messages: of("messages"),
  bytes: of("bytes"),
  framing: of("framing"),
});

/** The traffic of a period. The lists have an entry for each node, and then one for each location of clients. */
export interface TrafficCounts {
  readonly seconds: number;
  /** Number of requests that ended in that period, with any outcome. */
  readonly requests: number;
  readonly sent: Amounts<readonly number[]>;
  readonly received: Amounts<readonly number[]>;
  /** The part of `sent` that left the sender's site. */
  readonly crossed: Amounts<readonly number[]>;
  /** The traffic that was handed to each outgoing link. An overloaded link sends less. */
  readonly offered: Amounts<readonly number[]>;
  /** The traffic that clients addressed to each node, whether or not its link has passed it. */
  readonly fromClients: Amounts<readonly number[]>;
  /** The part of `received` that other nodes sent. */
  readonly fromNodes: Amounts<readonly number[]>;
  /** The requests from the clients at each node, and the replies to them. They use no link. */
  readonly local: Readonly<Record<LocalKind, readonly number[]>>;
}

type LocalKind = "requests" | "replies";
type Direction = "sent" | "received" | "crossed";

export class Traffic {
  /** Bytes sent between each pair of sites, as a row-major matrix. Null unless traffic has a price. */
  readonly bySites: Float64Array | null;
  readonly local: Readonly<Record<LocalKind, Float64Array>>;
  private readonly counts: Readonly<Record<Direction, Amounts<Float64Array>>>;
  private readonly fromClients: Amounts<Float64Array>;
  private readonly nodes: number;
  private readonly siteOf: Int32Array;

  /**
   * @param siteOf the real site of each node, and then of each location of clients
   * @param pairs the number of pairs of sites to count separately, or 0
   */
  constructor(nodes: number, siteOf: Int32Array, pairs: number) {
    this.nodes = nodes;
    this.siteOf = siteOf;
    this.bySites = pairs === 0 ? null : new Float64Array(pairs);
    const zeros = (): Amounts<Float64Array> => amountsOf(() => new Float64Array(siteOf.length));
    this.counts = { sent: zeros(), received: zeros(), crossed: zeros() };
    this.fromClients = zeros();
    this.local = { requests: new Float64Array(nodes), replies: new Float64Array(nodes) };
  }

  private add(
    { messages, bytes, framing }: Amounts<Float64Array>,
    at: number,
    size: number,
    onWire: number,
  ): void {
    messages[at]++;
    bytes[at] += onWire;
    framing[at] += onWire - size;
  }

  /** @param pair the index of the two sites in `bySites` */
  send(from: number, to: number, pair: number, size: number, onWire: number): void {
    this.add(this.counts.sent, from, size, onWire);
    if (this.siteOf[from] !== this.siteOf[to]) this.add(this.counts.crossed, from, size, onWire);
    if (this.bySites !== null) this.bySites[pair] += onWire;
    if (from >= this.nodes) this.add(this.fromClients, to, size, onWire);
    // Clients have no link of their own at which a message could be counted.
    if (to >= this.nodes) this.receive(to, size, onWire);
  }

  /** Subtracts the headers that a message between nodes has turned out not to need. */
  takeBack(from: number, to: number, pair: number, headers: number): void {
    const { sent, crossed } = this.counts;
    for (const { bytes, framing } of this.siteOf[from] === this.siteOf[to] ? [sent] : [sent, crossed]) {
      bytes[from] -= headers;
      framing[from] -= headers;
    }
    if (this.bySites !== null) this.bySites[pair] -= headers;
  }

  receive(to: number, size: number, onWire: number): void {
    this.add(this.counts.received, to, size, onWire);
  }

  /** Returns the bytes that were handed to an endpoint's link. */
  offeredBy(endpoint: number): number {
    return this.counts.sent.bytes[endpoint];
  }

  /**
   * Returns the totals since the start of the run.
   *
   * @param passed returns the fraction of an endpoint's bytes that are no longer queued at a link
   */
  totals(
    seconds: number,
    requests: number,
    passed: (direction: Direction, endpoint: number, bytes: number) => number,
  ): TrafficCounts {
    const of = (direction: Direction): Amounts<number[]> =>
      amountsOf((unit) =>
        Array.from(
          this.counts[direction][unit],
          (value, at) => value * passed(direction, at, this.counts[direction].bytes[at]),
        ),
      );
    const { received } = this.counts;
    const fromNodes = amountsOf((unit) =>
      Array.from(received[unit], (all, at) => {
        const fraction = passed("received", at, received.bytes[at]);
        return Math.max(0, all - this.fromClients[unit][at]) * fraction;
      }),
    );
    return {
      seconds,
      requests,
      sent: of("sent"),
      received: of("received"),
      crossed: of("crossed"),
      offered: amountsOf((unit) => [...this.counts.sent[unit]]),
      fromClients: amountsOf((unit) => [...this.fromClients[unit]]),
      fromNodes,
      local: { requests: [...this.local.requests], replies: [...this.local.replies] },
    };
  }
}

/** Returns the traffic between two totals. */
export function trafficBetween(before: TrafficCounts, after: TrafficCounts): TrafficCounts {
  const of = (direction: Direction | "offered" | "fromClients" | "fromNodes"): Amounts<number[]> =>
    amountsOf((unit) =>
      after[direction][unit].map((value, at) => Math.max(0, value - before[direction][unit][at])),
    );
  const seconds = after.seconds - before.seconds;
  const requests = after.requests - before.requests;
  const local = (kind: LocalKind): number[] =>
    after.local[kind].map((all, at) => all - before.local[kind][at]);
  return {
    seconds,
    requests,
    sent: of("sent"),
    received: of("received"),
    crossed: of("crossed"),
    offered: of("offered"),
    fromClients: of("fromClients"),
    fromNodes: of("fromNodes"),
    local: { requests: local("requests"), replies: local("replies") },
  };
}
