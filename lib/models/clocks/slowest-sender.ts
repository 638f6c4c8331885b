/** Duration of a run in which every node sends a fixed number of messages at random times. */

import { incompleteGammaP } from "../../core/math/special.ts";
import { defineModel } from "../../formula/model.ts";
import { numbersOf, requireSystem } from "../readers/settings.ts";
import { duration } from "../readers/traffic.ts";

/** Returns the mean of the maximum of `nodes` Erlang variables, by the midpoint rule over their range. */
function meanMaximum(nodes: number, stages: number): number {
  const width = 30 * Math.sqrt(stages);
  const from = Math.max(0, stages - width / 3);
  const step = width / 1000;
  let mean = from;
  for (let i = 0.5; i < 1000; i++) mean += step * (1 - incompleteGammaP(stages, from + i * step) ** nodes);
  return mean;
}

/**
 * Predicts the time until the last of several Poisson senders has sent all its messages.
 *
 * @example
 * models.slowestSender({ nodes: 2, messages: 1, messageRate: 1 }).untilAllSent.toFixed(2); // => "1.50"
 */
export const slowestSender = defineModel({
  id: "slowestSender",
  title: "Time until the slowest Poisson sender finishes",
  cites: ["Kleinrock 1975"],
  assumes: ["the nodes send independently, with exponential gaps, and sending takes no time"],
  covers: [
    "unequal links",
    "jitter",
    "in-order links",
    "egress bandwidth",
    "ingress bandwidth",
    "framing",
    "headers",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 1e6, meaning: "number of nodes" },
    messages: { tex: "m", dimension: "one", integer: true, min: 1, max: 1e7, meaning: "messages per node" },
    messageRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "messages per node per second" },
  },
  outputs: { untilAllSent: duration("T", "mean time until every node has sent all its messages") },
  functions: {
    slowest: {
      tex: "\\mathrm{E}\\max",
      arguments: ["one", "one"],
      ranges: [
        { min: 1, max: 1e6 },
        { min: 1, max: 1e7 },
      ],
      result: "one",
      meaning: "mean of the maximum of n Erlang variables with m stages of mean 1",
      compute: meanMaximum,
    },
  },
  equations: ["untilAllSent = slowest(nodes, messages) / messageRate"],
  reads: ["causal-messages"],
  fromSystem(system) {
    requireSystem("slowestSender", system, ["causal-messages"]);
    return { nodes: system.network.placement.length, ...numbersOf(system, "messages", "messageRate") };
  },
});
