/**
 * How often and for how long atomic commit blocks because the coordinator crashes while participants are in
 * doubt.
 *
 * Sources: Bernstein, Hadzilacos, and Goodman, "Concurrency Control and Recovery in Database Systems", 1987,
 * §7.3, for the uncertainty period; Gray and Lamport, TODS 31(1), 2006, §4, for 2F + 1 coordinators that
 * tolerate F failures; Trivedi, "Probability and Statistics", 2002, §8.2, for the frequency and duration of
 * outages with independent nodes.
 */

import { defineModel } from "../../formula/model.ts";
import { binomial } from "../binomial.ts";

/**
 * Returns the probability that more than F of 2F + 1 nodes are down, if each is down independently with
 * probability u.
 */
function tooManyDown(f: number, u: number): number {
  const n = 2 * f + 1;
  let sum = 0;
  for (let down = f + 1; down <= n; down++) sum += binomial(n, down) * u ** down * (1 - u) ** (n - down);
  return sum;
}

/**
 * Returns P(at most F nodes are down)/P(exactly F are down). Summing ratios avoids underflow and cancellation
 * when nodes are almost always up or almost always down.
 *
 * @param odds ratio of one node's downtime to its uptime
 */
function availableRatio(f: number, odds: number): number {
  let sum = 0;
  let term = 1;
  for (let fewer = 0; fewer <= f; fewer++) {
    sum += term;
    term *= (f - fewer) / (f + 2 + fewer) / odds;
  }
  return sum;
}
const MAX_RATIO = 1e250;
/** Returns P(more than F nodes are down)/P(exactly F are down), capped to stay finite. */
function unavailableRatio(f: number, odds: number): number {
  let sum = 0;
  let term = 1;
  for (let more = 0; more <= f; more++) {
    term *= ((f + 1 - more) / (f + 1 + more)) * odds;
    sum += term;
  }
  return Math.min(sum, MAX_RATIO);
}

const time = (tex: string, meaning: string) => ({ tex, dimension: "time", above: 0, meaning }) as const;
const one = (tex: string, meaning: string) => ({ tex, dimension: "one", meaning }) as const;
const ofNodes = (tex: string, meaning: string, compute: (f: number, u: number) => number) => ({
  tex,
  arguments: ["one", "one"],
  ranges: [{ min: 0, max: 1000 }, { min: 0 }],
  result: "one",
  meaning,
  compute,
});

/**
 * Predicts how often and for how long transactions block because the coordinator, or a majority of acceptors,
 * is down.
 *
 * @example
 * models.commitBlocking({ uncertaintyWindow: ms(10), timeToFailure: 1e5, timeToRepair: 100 }).blockedTime; // => 100
 * models.commitBlocking({ uncertaintyWindow: ms(10), timeToFailure: 1e5, timeToRepair: 100, toleratedFaults: 1 }).unavailability < 1e-5; // => true
 */
export const commitBlocking = defineModel({
  id: "commitBlocking",
  title: "Blocking in atomic commit after coordinator crashes",
  cites: ["Bernstein, Hadzilacos, Goodman 1987, §7.3", "Gray, Lamport 2006, §4", "Trivedi 2002, §8.2"],
  assumes: [
    "coordinators crash independently after exponentially distributed uptimes, and participants never crash",
    "participants that can still abort do so immediately, and leader failover takes no time",
  ],
  inputs: {
    uncertaintyWindow: time("W", "time from the coordinator's prepare request until it sends its decision"),
    timeToFailure: time("M_f", "mean time to failure of a coordinator or acceptor"),
    timeToRepair: time("M_r", "mean time to repair of a coordinator or acceptor"),
    toleratedFaults: {
      tex: "F",
      dimension: "one",
      integer: true,
      min: 0,
      max: 100,
      default: 0,
      meaning: "number of failures tolerated by 2F + 1 coordinators; 0 is two-phase commit",
    },
    arrivalRate: {
      tex: "\\lambda",
      dimension: "rate",
      min: 0,
      default: 0,
      meaning: "transactions started per second",
    },
  },
  between: {
    down: one("u", "fraction of time that one node is down"),
    odds: one("M_r/M_f", "ratio of one node's downtime to its uptime"),
  },
  outputs: {
    unavailability: one("U", "fraction of time that no decision can be made"),
    outageRate: {
      tex: "\\nu",
      dimension: "rate",
      meaning: "rate at which outages begin while the system is available",
    },
    blockedShare: one(
      "p_b",
      "fraction of transactions that block, among those that start while the system is available",
    ),
    blockedTime: {
      tex: "T_b",
      dimension: "time",
      meaning:
        "mean time that a blocked transaction waits; a value of about 1e250 times the time to failure means that the transaction waits forever",
    },
    timeBlocked: one("B", "fraction of time that at least one transaction is blocked"),
  },
  functions: {
    tooManyDown: ofNodes("P_{>F}", "probability that more than F of 2F + 1 nodes are down", tooManyDown),
    upToLast: ofNodes(
      "P_{\\le F}/P_F",
      "probability that at most F of 2F + 1 nodes are down, divided by the probability that exactly F are",
      availableRatio,
    ),
    beyondLast: ofNodes(
      "P_{>F}/P_F",
      "probability that more than F of 2F + 1 nodes are down, divided by the probability that exactly F are",
      unavailableRatio,
    ),
  },
  equations: [
    "odds = timeToRepair / timeToFailure",
    "down = timeToRepair / (timeToFailure + timeToRepair)",
    "unavailability = tooManyDown(toleratedFaults, down)",
    "outageRate = (toleratedFaults + 1) / timeToFailure / upToLast(toleratedFaults, odds)",
    "blockedShare = -expm1(-uncertaintyWindow * outageRate)",
    "blockedTime = beyondLast(toleratedFaults, odds) * timeToFailure / (toleratedFaults + 1)",
    "timeBlocked = (1 - exp(-arrivalRate * uncertaintyWindow)) * unavailability",
  ],
});
