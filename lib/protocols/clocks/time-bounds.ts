/**
 * Uses a request to a time server and its reply to compute an interval that contains the true time. The
 * interval then widens over time to allow for drift of the local clock.
 *
 * Sources:
 * - Cristian, "Probabilistic clock synchronization", Distributed Computing 3, 1989.
 * - RFC 5905, "Network Time Protocol Version 4", 2010, §8 (the four timestamps) and §10 (the clock filter).
 * - Marzullo & Owicki, "Maintaining the Time in a Distributed System", PODC 1983 (interval intersection).
 * - Corbett et al., "Spanner", OSDI 2012, §3 (uncertainty that grows between polls).
 *
 * The bounds are guaranteed if the server is correct and the local clock drifts by at most `maxDrift`,
 * however long or asymmetric the message delays are.
 */
import type { TimeInterval } from "../../simulation/protocol.ts";

/**
 * NTP's four timestamps. `sent` and `back` are from the client's clock, and the other two from the server's.
 */
export interface Exchange {
  readonly sent: number;
  readonly received: number;
  readonly answered: number;
  readonly back: number;
}

/** The assumptions that the bounds depend on. */
export interface TimeFacts {
  /** Maximum fraction by which the node's clock runs fast or slow. */
  readonly maxDrift: number;
  /** Lower bound on a message's one-way delay, in seconds. */
  readonly leastDelay: number;
}

/** A measurement: the true time was within `interval` at local time `at`. */
export interface Sample {
  readonly at: number;
  readonly interval: TimeInterval;
}

/** The rules that the bounds' correctness depends on. A mutant replaces one of them. */
export interface ClockRules {
  /**
   * Returns bounds on the true time at the instant when a server's reply arrives. The reply was in flight for
   * at least `leastDelay`, and for at most the round trip minus `leastDelay`.
   */
  bounds(exchange: Exchange, facts: TimeFacts): TimeInterval;
  /** Advances a sample's interval to `localTime`, widening it to allow for drift. */
  aged(sample: Sample, localTime: number, maxDrift: number): TimeInterval;
  /** Returns whether a reply's echoed timestamp matches the outstanding request. */
  isExpected(sent: number, asked: number): boolean;
  /** Returns the local time at which the request for this reply was sent. */
  sentAt(echoed: number, lastAsked: number): number;
}

export const clockRules: ClockRules = {
  bounds({ sent, received, answered, back }, { maxDrift, leastDelay }) {
    const roundTrip = (back - sent) / (1 - maxDrift) - (answered - received);
    return { earliest: answered + leastDelay, latest: answered + roundTrip - leastDelay };
  },
  aged({ at, interval }, localTime, maxDrift) {
    const age = localTime - at;
    return {
      earliest: interval.earliest + age / (1 + maxDrift),
      latest: interval.latest + age / (1 - maxDrift),
    };
  },
  isExpected: (sent, asked) => sent === asked,
  sentAt: (echoed) => echoed,
};

const width = ({ earliest, latest }: TimeInterval): number => latest - earliest;

/**
 * Returns the narrower of two intervals, or `best` if they are equally wide. Like NTP's clock filter, this
 * favors recent samples with a low delay.
 */
export const narrower = (best: TimeInterval | null, other: TimeInterval): TimeInterval =>
  best === null || width(other) < width(best) ? other : best;

/**
 * Returns the earliest interval on which the most inputs overlap (Marzullo's algorithm), or null if there are
 * none. For [8, 12], [11, 13], and [14, 15], the result is [11, 12].
 *
 * A wrong input is outvoted if it lies outside the correct majority's intersection. If it overlaps only part
 * of that intersection, the result can exclude the true time.
 */
export function bestOverlap(intervals: readonly TimeInterval[]): TimeInterval | null {
  let best: TimeInterval | null = null;
  let most: number = 0;
  for (const { earliest } of intervals) {
    // The region of maximum overlap always starts where some interval starts.
    const sharing = intervals.filter((other) => other.earliest <= earliest && other.latest >= earliest);
    if (sharing.length < most || (sharing.length === most && earliest > (best?.earliest ?? 0))) continue;
    most = sharing.length;
    best = { earliest, latest: Math.min(...sharing.map(({ latest }) => latest)) };
  }
  return best;
}
