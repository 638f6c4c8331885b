/**
 * The latency distribution of a Mencius operation across regions, with concurrent proposers.
 *
 * See Mao, Junqueira, and Marzullo, "Mencius: Building Efficient Replicated State Machines for WANs", OSDI
 * 2008, §4. A majority chooses a slot's value, but the slot executes only after all earlier slots. The
 * proposer therefore waits for three things:
 *
 * 1. Replies from a majority.
 * 2. Confirmation from every peer that its earlier slots are decided or skipped. The peer's reply provides
 *    this after one round trip. It comes sooner if the peer is already past the slot and reveals that in a
 *    proposal, in a reply to an earlier operation, or in its broadcast every `skipDelay`. Slots rotate, so
 *    half of the peers that have seen the same proposals as the proposer are past the slot.
 * 3. The outcome of concurrent proposals in earlier slots ("delayed commit"). Each needs its own quorum, and
 *    then the result must reach this server.
 *
 * The servers' positions in the slot sequence come from the logical clocks in `slot-clocks.ts`.
 */
import type { Delays } from "../../flow/flow-inputs.ts";
import { type Atoms, atomsOf } from "../quorums/atoms.ts";
import { SlotClocks } from "./slot-clocks.ts";

/**
 * Number of instants per round trip at which two servers' logical clocks are compared. A server's logical
 * clock is its position in the slot sequence.
 */
const CLOCK_SAMPLES = 60;
/**
 * Grid sizes for the numerical integration in `knownPastSlot`. The first is the number of time steps. The
 * second is the number of values sampled for the time since a peer last reported its position in the slot
 * sequence.
 */
const REPORT_STEPS = 25;
const AGES = 20;
const BISECTION_STEPS = 40;
/** Number of grid steps between 0 and the maximum latency. */
const STEPS = 500;

/**
 * The probabilities that one server is behind or ahead of another in the slot sequence, sampled at evenly
 * spaced times.
 */
interface ClockComparison {
  readonly from: number;
  readonly step: number;
  readonly samples: readonly { readonly lower: number; readonly higher: number }[];
}

type Matrix = readonly (readonly number[])[];

/**
 * Returns the number of turns, from 1 to n, by which server `to` precedes server `from` in the rotation of
 * slot owners. The result is n if the two servers are the same.
 */
const turnsBefore = (from: number, to: number, servers: number): number =>
  ((from - to + servers - 1) % servers) + 1;

/** Returns the elementary symmetric polynomials: entry k is the sum of all products of k of the numbers. */
function products(numbers: readonly number[]): number[] {
  const sums = [1];
  for (const number of numbers) {
    sums.push(0);
    for (let k = sums.length - 1; k > 0; k--) sums[k] += sums[k - 1] * number;
  }
  return sums;
}

/** Mencius servers that propose at given rates, each colocated with its clients. */
export class MenciusWan {
  private readonly delays: Matrix;
  private readonly rates: readonly number[];
  private readonly total: number;
  private readonly clocks: SlotClocks;
  private readonly quorumAt: readonly number[];
  private readonly skipDelay: number;

  /**
   * @param delays one-way delays between servers; only their means are used
   * @param rates proposals per second at each server
   * @param quorum quorum size, including the proposer
   * @param skipDelay interval, in seconds, at which a server broadcasts its next slot
   */
  constructor(delays: Delays, rates: readonly number[], quorum: number, skipDelay: number) {
    this.delays = delays.map((row, i) => row.map(({ mean }, j) => (i === j ? 0 : mean)));
    this.rates = rates;
    this.total = rates.reduce((sum, rate) => sum + rate, 0);
    this.skipDelay = skipDelay;
    this.clocks = new SlotClocks(this.delays, rates);
    this.quorumAt = rates.map(
      (_, server) => rates.map((_, other) => this.roundTrip(server, other)).sort((a, b) => a - b)[quorum - 1],
    );
  }

  private roundTrip(a: number, b: number): number {
    return this.delays[a][b] + this.delays[b][a];
  }

  /**
   * Returns a server's longest round-trip time to a peer. This is the server's commit latency if no other
   * server proposes.
   */
  farthest(server: number): number {
    return Math.max(...this.rates.map((_, other) => this.roundTrip(server, other)));
  }

  /** Returns the commit-latency distribution of a server's proposals. */
  lawOf(server: number): Atoms {
    const { rates } = this;
    const others = [...rates.keys()].filter((other) => other !== server);
    const proposers = others.filter((other) => rates[other] > 0);
    const trips = others.map((other) => this.roundTrip(server, other));
    const ends = proposers.map(
      (other) => this.delays[server][other] + this.quorumAt[other] + this.delays[other][server],
    );
    const comparisons = new Map(others.map((other) => [other, this.compareClocks(server, other)]));
    const comparisonOf = (other: number): ClockComparison => comparisons.get(other) as ClockComparison;
    const settled = proposers.map((other) => this.lastBefore(server, other, comparisonOf(other)));
    const last = this.clocks.lastHeard(server);
    const knownPast = others.map((other) =>
      last.map((_, by) => this.knownPastSlot(server, other, by, comparisonOf(other))),
    );
    const end = Math.max(...trips, ...ends);
    const step = end / STEPS;
    const chanceBy = (at: number): number => {
      if (at < this.quorumAt[server]) return 0;
      let chance = 0;
      for (const [by, share] of last.entries())
        chance += others.reduce(
          (product, _, o) => (at >= trips[o] || product === 0 ? product : product * knownPast[o][by](at)),
          share,
        );
      return settled.reduce(
        (product, isSettledBy, o) =>
          product * isSettledBy(at - this.quorumAt[proposers[o]] - this.delays[proposers[o]][server]),
        chance,
      );
    };
    // The CDF jumps when a reply arrives, so add those times to the grid.
    const times = [...Array.from({ length: STEPS }, (_, i) => i * step), ...trips, end].sort((a, b) => a - b);
    let before = 0;
    const weights = times.map((time, i) => {
      const at = (time + (times[i + 1] ?? time)) / 2;
      const upTo = i === times.length - 1 ? 1 : Math.max(before, chanceBy(at));
      const weight = upTo - before;
      before = upTo;
      return weight;
    });
    return atomsOf(Float64Array.from(times), Float64Array.from(weights), "propagation");
  }

  /**
   * Suppose that `server` proposes at time 0. Compares `server`'s position in the slot sequence at that time
   * with `other`'s position over an interval of time. The interval starts at the last state of `other` that
   * `server` has seen, and ends when `server`'s proposal reaches `other`.
   */
  private compareClocks(server: number, other: number): ClockComparison {
    const from = -this.delays[other][server];
    const step = (this.delays[server][other] - from) / CLOCK_SAMPLES;
    const samples = Array.from({ length: step > 0 ? CLOCK_SAMPLES : 0 }, (_, i) =>
      this.clocks.compare(other, server, from + (i + 0.5) * step),
    );
    return { from, step, samples };
  }

  /**
   * Suppose that `server` proposes in some slot at time 0. Returns the CDF of the time at which `other` makes
   * its last proposal in an earlier slot.
   *
   * A server's position in the slot sequence never decreases. That last proposal has therefore happened by a
   * given time if `other`'s next proposal is in a later slot, or is made after `server`'s proposal arrives.
   */
  private lastBefore(
    server: number,
    other: number,
    { from, step, samples }: ClockComparison,
  ): (time: number) => number {
    const rate = this.rates[other];
    const to = this.delays[server][other];
    const stay = Math.exp(-rate * step);
    // For each instant, the probability that `other`'s next proposal is in an earlier slot than `server`'s
    // and is made before `server`'s proposal arrives. If both servers are at the same position, the
    // probability is halved.
    const earlier = new Float64Array(samples.length + 1);
    for (let i = samples.length - 1; i >= 0; i--) {
      const { lower, higher } = samples[i];
      earlier[i] = earlier[i + 1] * stay + ((1 - stay) * (1 + lower - higher)) / 2;
    }
    return (time) => {
      if (time >= to) return 1;
      if (time < from) return Math.exp(-rate * (from - time)) * (1 - earlier[0]);
      const i = Math.min(CLOCK_SAMPLES - 1, Math.floor((time - from) / step));
      const share = (time - from) / step - i;
      return 1 - earlier[i] * (1 - share) - earlier[i + 1] * share;
    };
  }

  /**
   * Suppose that `server` proposes in some slot at time 0. Returns the probability, as a function of time,
   * that `server` has learned that `other` has moved past that slot. Once `server` knows this, it need not
   * wait for `other`'s reply.
   *
   * `server` proposes in the first slot that it owns after the last slot that it knows of. Slot ownership
   * rotates, so `other` is already past the proposed slot, unless the proposals made since `other` last
   * reported its position have used up `other`'s turn.
   *
   * @param by the owner of the last slot that `server` knows of
   */
  private knownPastSlot(
    server: number,
    other: number,
    by: number,
    { from, step, samples }: ClockComparison,
  ): (time: number) => number {
    const { rates, total, delays } = this;
    const servers = rates.length;
    const room = turnsBefore(server, other, servers) - turnsBefore(server, by, servers);
    if (by === other) return () => 1;
    // Select the servers that could have proposed before server `by` without advancing the slot sequence past
    // `other`'s next slot.
    const shares = rates.flatMap((rate, one) => {
      const way = turnsBefore(by, one, servers);
      return way < room || (way === room && one === other) ? [rate / total] : [];
    });
    const chains = room < 0 ? [0] : products(shares);
    const longest = this.farthest(server);
    const ages = this.agesOf(server, other);
    const chances = Array.from({ length: REPORT_STEPS + 1 }, (_, at) => {
      let chance = 0;
      for (const age of ages) {
        const then = (at / REPORT_STEPS) * longest - delays[other][server] - age;
        // Probability that `other` is already further along in the slot sequence, because of proposals that
        // `server` has not seen.
        const sample = Math.floor((then - from) / step);
        const higher = sample >= 0 && sample < samples.length ? samples[sample].higher : 0;
        // Expected number of proposals that `server` had seen but `other` had not.
        const unheard = rates.reduce((sum, rate, one) => {
          const known = one === server ? 0 : delays[one][server];
          return one === other ? sum : sum + rate * Math.max(0, delays[one][other] - then - known);
        }, 0);
        let exactly = Math.exp(-unheard);
        let inTurn = 0;
        for (const [number, chain] of chains.entries()) {
          inTurn += exactly * chain;
          exactly *= unheard / (number + 1);
        }
        chance += (higher + (1 - higher) * inTurn) / AGES;
      }
      return Math.min(1, chance);
    });
    return (time) => {
      const place = Math.min(1, time / longest) * REPORT_STEPS;
      const at = Math.min(REPORT_STEPS - 1, Math.floor(place));
      return chances[at] + (chances[at + 1] - chances[at]) * (place - at);
    };
  }

  /**
   * Returns equally likely values for the time since `server` last learned `other`'s position in the slot
   * sequence. `other` reports its position in its proposals, its replies to `server`, and its periodic
   * broadcasts.
   */
  private agesOf(server: number, other: number): number[] {
    const rate = this.rates[server] + this.rates[other];
    return Array.from({ length: AGES }, (_, i) => {
      const older = 1 - (i + 0.5) / AGES;
      let low = 0;
      let high = this.skipDelay;
      for (let halving = 0; halving < BISECTION_STEPS; halving++) {
        const age = (low + high) / 2;
        if (Math.exp(-rate * age) * (1 - age / this.skipDelay) > older) low = age;
        else high = age;
      }
      return low;
    });
  }
}
