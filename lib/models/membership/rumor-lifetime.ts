/** Duration of rumor mongering in synchronous rounds, when a node stops after k unnecessary pushes in a row. */

import { defineModel } from "../../formula/model.ts";
import { numbersOf, requireSystem } from "../readers/settings.ts";
import { duration } from "../readers/traffic.ts";

/**
 * Returns the mean of the last round that informs a node. For each round, it tracks the probability that the
 * round informs a node and the mean state in that case. The rumor is dead after k rounds that inform none.
 */
function lastRound(nodes: number, k: number): number {
  // A state is the probability, the uninformed nodes, and the spreaders by counter, all times the probability.
  const states: number[][] = [[1, nodes - 1, 1, ...new Array<number>(k - 1).fill(0)]];
  let mean = 0;
  for (let round = 0; round < states.length; round++) {
    let weight = states[round][0];
    if (weight < 1e-9) continue;
    let [, uninformed, ...spreaders] = states[round].map((value) => value / weight);
    for (let next = round + 1; next <= round + k && uninformed > 1e-9; next++) {
      const pushes = spreaders.reduce((a, b) => a + b);
      const hit = uninformed / (nodes - 1);
      const informs = 1 - (1 - hit) ** pushes;
      const informed = Math.min(uninformed, (uninformed * (1 - (1 - 1 / (nodes - 1)) ** pushes)) / informs);
      const reset = Math.min(1, hit / informs);
      const aged = spreaders.slice(0, -1);
      const after = [
        1,
        uninformed - informed,
        informed + reset * pushes,
        ...aged.map((n) => n * (1 - reset)),
      ];
      states[next] = after.map((value, i) => (states[next]?.[i] ?? 0) + weight * informs * value);
      weight *= 1 - informs;
      spreaders = [0, ...aged];
    }
    mean += weight * round;
  }
  return mean;
}

/**
 * Predicts how long a rumor spreads. The last node to receive it pushes k times and stops a round later.
 *
 * @example
 * models.rumorLifetime({ nodes: 2 }).untilQuiet; // => 3
 */
export const rumorLifetime = defineModel({
  id: "rumorLifetime",
  title: "Duration of rumor mongering (gossip)",
  cites: ["Demers et al. 1987, §1.4"],
  assumes: [
    "nodes push in synchronous rounds, with feedback and a counter, and replies arrive within a round",
    "the numbers of uninformed and spreading nodes are replaced by their means",
  ],
  covers: [],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, max: 1e6, meaning: "number of nodes" },
    interest: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 1,
      max: 100,
      default: 1,
      meaning: "number of unnecessary pushes in a row after which a node stops",
    },
    round: { ...duration("T", "gossip interval"), default: 1 },
  },
  outputs: {
    lastToHear: duration("t_l", "mean time until the last node that receives the rumor has received it"),
    untilQuiet: duration("t_q", "mean time until all nodes have stopped spreading the rumor"),
  },
  functions: {
    lastRound: {
      tex: "R",
      arguments: ["one", "one"],
      ranges: [
        { min: 1, max: 1e12 },
        { min: 1, max: 100 },
      ],
      result: "one",
      meaning: "mean of the last round that informs a node, from a mean-field recurrence",
      compute: lastRound,
    },
  },
  equations: [
    "lastToHear = lastRound(nodes, interest) * round",
    "untilQuiet = lastToHear + (interest + 1) * round",
  ],
  reads: ["rumour-mongering"],
  fromSystem(system) {
    requireSystem("rumorLifetime", system, ["rumour-mongering"], {
      mode: "push",
      removal: "counter",
      feedback: true,
    });
    return { nodes: system.network.placement.length, ...numbersOf(system, "interest", "round") };
  },
});
