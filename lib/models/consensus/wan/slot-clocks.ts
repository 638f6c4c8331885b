/**
 * Models each server's position in a log with rotating slot ownership, while several servers propose.
 *
 * A server proposes in the first slot that it owns after all the slots that it has seen. The server's round
 * number therefore behaves like a Lamport clock. The clock advances by one with each of the server's own
 * proposals, and catches up to any value that the server receives (Lamport, "Time, Clocks, and the Ordering
 * of Events in a Distributed System", 1978).
 *
 * The model counts proposals from a common reference time in the past. The value of a proposer's clock at
 * that time is called the clock's offset. A server's view of a proposer's clock is the offset plus the number
 * of later proposals that the server has received from that proposer. The server's own clock is the maximum
 * of these views.
 *
 * The numbers of proposals are Poisson, so every result is a sum of products of Poisson probabilities. The
 * offsets are computed from the same sums, as a fixed point. This assumes that a lagging clock always lags by
 * the same amount.
 */
import { incompleteGammaQ, logGamma } from "../../../core/math/special.ts";

/**
 * How far back the model starts counting proposals, in multiples of the longest one-way delay. The value
 * exceeds 1, so all earlier proposals have already reached every server.
 */
const REFERENCE_AGE = 1.5;
/**
 * Poisson counts are evaluated within `SPREAD` standard deviations of the mean, plus `MARGIN` on each side.
 */
const SPREAD = 8;
const MARGIN = 12;
/**
 * Number of fixed-point iterations for the clock offsets. Each iteration moves the offsets halfway to their
 * new estimates.
 */
const STEPS = 30;

/** P(N ≤ m) in `upTo` and P(N = m) in `just`, for a Poisson variable N and consecutive values of m. */
interface Counts {
  readonly upTo: Float64Array;
  readonly just: Float64Array;
  readonly mean: number;
}

/**
 * Tabulates Poisson probabilities for `length` consecutive counts, starting at `least`. The computation
 * starts at the most likely count and works outward.
 */
function countsOf(mean: number, least: number, length: number): Counts {
  const upTo = new Float64Array(length);
  const just = new Float64Array(length);
  const from = Math.min(length - 1, Math.max(0, Math.floor(mean) - least));
  const m = least + from;
  if (m >= 0)
    just[from] = mean === 0 ? Number(m === 0) : Math.exp(m * Math.log(mean) - mean - logGamma(m + 1));
  for (let i = from + 1; i < length; i++) just[i] = (just[i - 1] * mean) / (least + i);
  for (let i = from - 1; i >= 0; i--) just[i] = (just[i + 1] * Math.max(0, least + i + 1)) / mean;
  let sum = least > 0 && mean > 0 ? incompleteGammaQ(least, mean) : Number(least > 0);
  for (let i = 0; i < length; i++) {
    sum += just[i];
    upTo[i] = Math.min(1, sum);
  }
  return { upTo, just, mean };
}

/** A proposing server, its proposal rate, and its clock's offset from the most advanced clock. */
interface Proposer {
  readonly server: number;
  readonly rate: number;
  offset: number;
}

/** The logical clocks of servers that propose at Poisson times. */
export class SlotClocks {
  private readonly delays: readonly (readonly number[])[];
  private readonly proposers: readonly Proposer[];
  /** Age, in seconds, of the reference time from which proposals are counted. */
  private readonly ago: number;

  /**
   * @param delays one-way delays in seconds, indexed by sender and then by receiver
   * @param rates proposals per second at each server
   */
  constructor(delays: readonly (readonly number[])[], rates: readonly number[]) {
    this.delays = delays;
    this.proposers = [...rates.entries()]
      .filter(([, rate]) => rate > 0)
      .map(([server, rate]) => ({ server, rate, offset: 0 }));
    this.ago = REFERENCE_AGE * Math.max(...delays.flat());
    this.findOffsets();
  }

  private expectedSeen(by: Proposer, server: number, time: number): number {
    const way = by.server === server ? 0 : this.delays[by.server][server];
    return by.rate * Math.max(0, this.ago + time - way);
  }

  /**
   * Returns the range [least, end) of plausible values of a proposer's clock, as `server` sees it at `time`.
   */
  private reach(by: Proposer, server: number, time: number): readonly [least: number, end: number] {
    const mean = this.expectedSeen(by, server, time);
    const spread = SPREAD * Math.sqrt(mean) + MARGIN;
    return [Math.max(0, Math.floor(by.offset + mean - spread)), Math.ceil(by.offset + mean + spread)];
  }

  /** Returns the range of plausible values of the server's own clock. */
  private range(server: number, time: number): readonly [least: number, end: number] {
    const reaches = this.proposers.map((by) => this.reach(by, server, time));
    return [Math.max(...reaches.map(([least]) => least)), Math.max(...reaches.map(([, end]) => end))];
  }

  /** Returns the distribution of each proposer's clock, as `server` sees it at `time`. */
  private known(
    proposers: readonly Proposer[],
    server: number,
    time: number,
    [least, end]: readonly [number, number],
  ): readonly Counts[] {
    return proposers.map((by) =>
      countsOf(this.expectedSeen(by, server, time), least - by.offset, end - least),
    );
  }

  private findOffsets(): void {
    const { proposers } = this;
    const exact = proposers.map(() => 0);
    for (let step = 0; step < STEPS; step++) {
      const means = proposers.map(({ server }) => this.meanClock(server));
      const highest = Math.max(...means);
      for (const [i, proposer] of proposers.entries()) {
        exact[i] = (exact[i] + means[i] - highest) / 2;
        proposer.offset = Math.round(exact[i]);
      }
    }
  }

  /** Returns the mean value of a server's clock. */
  private meanClock(server: number): number {
    const range = this.range(server, 0);
    const counts = this.known(this.proposers, server, 0, range);
    let mean = range[0];
    for (let i = 0; i < range[1] - range[0]; i++)
      mean += 1 - counts.reduce((product, { upTo }) => product * upTo[i], 1);
    return mean;
  }

  /**
   * Compares the clock of `server` at time `later` with the clock of the server `than` at time 0. Returns the
   * probabilities that the clock of `server` is the lower and the higher of the two. `later` is in seconds
   * and may be negative. Each server proposes at its given time, and neither server is assumed to have seen
   * the other's proposal.
   */
  compare(server: number, than: number, later: number): { readonly lower: number; readonly higher: number } {
    const range = this.range(than, 0);
    const own = this.range(server, later);
    if (own[1] < range[0]) return { lower: 1, higher: 0 };
    if (own[0] >= range[1]) return { lower: 0, higher: 1 };
    // Skip proposers whose clocks are certainly below the range of values being compared.
    const near = this.proposers.filter(
      (by) => this.reach(by, than, 0)[1] >= range[0] || this.reach(by, server, later)[1] >= range[0],
    );
    const theirs = this.known(near, than, 0, range);
    const its = this.known(near, server, later, range);
    let lower = 0;
    let equal = 0;
    for (let i = 0; i < range[1] - range[0]; i++) {
      // Proposers are independent, so multiply their probabilities. Each of the two servers has a count of
      // the proposals that it has received from a given proposer. These two counts are correlated, because
      // they count the same proposals up to different times.
      let both = 1;
      let less = 1;
      let more = 1;
      let neither = 1;
      for (const [k, a] of theirs.entries()) {
        const b = its[k];
        const [long, short] = a.mean > b.mean ? [a, b] : [b, a];
        const before = i > 0 ? long.upTo[i - 1] : 0;
        // Probability that both servers have received the same number of this proposer's proposals, and that
        // the number matches this iteration's clock value. The counts are equal only if no proposal has
        // reached just one of the two servers.
        const alike = short.just[i] * Math.exp(short.mean - long.mean);
        const rest = Math.max(0, long.upTo[i] - alike);
        both *= long.upTo[i];
        neither *= before;
        less *= long === b ? before : rest;
        more *= long === a ? before : rest;
      }
      // Add the cases in which the clock of the server `than` has this iteration's value. The clock of
      // `server` is lower in the first sum and equal in the second.
      lower += less - neither;
      equal += both - less - more + neither;
    }
    return { lower: Math.max(0, lower), higher: Math.max(0, 1 - lower - equal) };
  }

  /**
   * Considers the last log slot that `server` has seen or proposed in. Returns each server's probability of
   * owning that slot.
   */
  lastHeard(server: number): readonly number[] {
    const range = this.range(server, 0);
    const counts = this.known(this.proposers, server, 0, range);
    const shares = counts.map((own, j) => {
      let share = 0;
      for (let i = 1; i < range[1] - range[0]; i++) {
        let chance = own.just[i];
        for (const [k, other] of counts.entries())
          if (k !== j) chance *= other.upTo[i - 1] + other.just[i] / 2;
        share += chance;
      }
      return share;
    });
    const sum = shares.reduce((all, share) => all + share, 0);
    const rate = this.proposers.reduce((all, proposer) => all + proposer.rate, 0);
    // If nothing has been proposed since the reference time, weight each proposer by its rate.
    const quiet = Math.exp(-counts.reduce((all, { mean }) => all + mean, 0));
    const chances = new Array<number>(this.delays.length).fill(0);
    for (const [j, proposer] of this.proposers.entries())
      chances[proposer.server] =
        (quiet * proposer.rate) / rate + (sum > 0 ? ((1 - quiet) * shares[j]) / sum : 0);
    return chances;
  }
}
