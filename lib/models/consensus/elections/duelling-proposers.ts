/**
 * Two proposers that preempt each other (Lamport, "Paxos Made Simple", 2001, §2.4) and use random backoff.
 *
 * Each proposer draws a backoff uniformly from [0, B] and then needs a time τ without interference. The gap g
 * between the two draws has density 2(1 − g/B)/B, so the proposers collide with probability 1 − (1 − τ/B)².
 * What follows a collision is modeled in two ways:
 *
 * - Restart: both proposers fail, and both draw a new backoff when the later attempt ends.
 * - Preemption: the later proposer continues. The earlier proposer finds out shortly afterward and draws a
 *   new backoff. If it retries within τ, it preempts its rival in turn.
 */
import { defineModel, type NumberInput } from "../../../formula/model.ts";

const time = <const R extends Partial<NumberInput>>(tex: string, meaning: string, rule: R) =>
  ({ tex, dimension: "time", meaning, ...rule }) as const;

/**
 * Predicts the collision probability, number of rounds, and decision time of two dueling Paxos proposers.
 *
 * @example
 * models.duellingProposers({ backOff: ms(100), phase: ms(20) }).collision; // => 0.36
 */
export const duellingProposers = defineModel({
  id: "duellingProposers",
  title: "Dueling proposers with random backoff",
  cites: ["Lamport 2001, §2.4"],
  assumes: [
    "there are two proposers, and both start a backoff at time 0",
    "an attempt (prepare and accept, each acknowledged by a quorum) takes a fixed time",
    "backoffs are independent and uniformly distributed, and do not grow with retries",
  ],
  inputs: {
    phase: time("\\tau", "time that a proposer needs without interference to get a value chosen", { min: 0 }),
    backOff: time("B", "maximum backoff", { above: 0 }),
    notice: time(
      "a",
      "time from the start of a competing attempt until the preempted proposer learns of it",
      {
        min: 0,
        default: 0,
      },
    ),
  },
  between: {
    x: { tex: "x", dimension: "one", meaning: "length of an attempt divided by the maximum backoff" },
    firstAlone: {
      tex: "m",
      dimension: "one",
      meaning:
        "mean of the shorter of the two backoffs in a round without a collision, multiplied by the probability of no collision, as a fraction of the maximum backoff",
    },
    secondClose: {
      tex: "M",
      dimension: "one",
      meaning:
        "mean of the longer of the two backoffs in a round with a collision, multiplied by the probability of a collision, as a fraction of the maximum backoff",
    },
    window: {
      tex: "w",
      dimension: "time",
      meaning:
        "width of the range of backoffs that make a preempted proposer retry soon enough to preempt its rival",
    },
  },
  outputs: {
    collision: {
      tex: "p",
      dimension: "one",
      meaning: "probability that the two proposers collide in a round",
    },
    expectedRounds: {
      tex: "E[N]",
      dimension: "one",
      meaning: "mean number of rounds until a decision, if both proposers restart after a collision",
    },
    decisionTime: {
      tex: "T",
      dimension: "time",
      meaning: "mean time until a decision, if both proposers restart after a collision",
    },
    preemption: {
      tex: "r",
      dimension: "one",
      meaning: "probability that a preempted proposer preempts the other in turn",
    },
    expectedPreemptions: {
      tex: "E[K]",
      dimension: "one",
      meaning: "mean number of preemptions before a decision",
    },
    preemptionTime: {
      tex: "T'",
      dimension: "time",
      meaning: "mean time until a decision, if the later proposer continues after a collision",
    },
  },
  equations: [
    "x = phase / backOff",
    "collision = x * (2 - x)",
    "firstAlone = (1 - x)^3 / 3",
    "secondClose = x - x^3 / 3",
    "expectedRounds = 1 / (1 - collision)",
    "decisionTime = expectedRounds * (backOff * (firstAlone + secondClose) + phase)",
    "preemption = max(0, min(1, (phase - notice) / backOff))",
    "window = preemption * backOff",
    "expectedPreemptions = collision / (1 - preemption)",
    "preemptionTime = backOff * (firstAlone + secondClose) + phase + collision * preemption / (1 - preemption) * (notice + window / 2)",
  ],
  stable: ["phase / backOff < 1"],
});
