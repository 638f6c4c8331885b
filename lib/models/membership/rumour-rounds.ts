/** Number of synchronous rounds that push, pull, and push-pull gossip need to reach all nodes. */
import { defineModel } from "../../formula/model.ts";
import { meanRounds, type RumourMode } from "./rumour-round-law.ts";

const roundsOf = (mode: RumourMode, tex: string, meaning: string) =>
  ({
    tex,
    arguments: ["one"],
    result: "one",
    meaning: `mean of the chain of the number of nodes that know, ${meaning} (rumour-round-law.ts)`,
    compute: (nodes: number) => meanRounds(nodes, mode),
  }) as const;

/**
 * Predicts the mean number of synchronous gossip rounds until all nodes are informed. A node starts to spread
 * the rumor in the round after it receives it.
 *
 * @example
 * models.rumourRounds({ nodes: 10_000 }).pushPullRounds.toFixed(1); // => "11.6"
 */
export const rumourRounds = defineModel({
  id: "rumourRounds",
  title: "Rounds of a rumour (gossip)",
  cites: [
    "Pittel 1987, Theorem",
    "Karp, Schindelhauer, Shenker, Vöcking 2000, §2",
    "Doerr, Künnemann 2014, Theorem 1",
  ],
  assumes: ["each node calls one other in a round, all at the same moment"],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, max: 1e12, meaning: "nodes" },
  },
  outputs: {
    pushRounds: {
      tex: "r_{\\mathrm{push}}",
      dimension: "one",
      meaning: "rounds of push: nodes that know call; about log₂ n + ln n",
    },
    pullRounds: {
      tex: "r_{\\mathrm{pull}}",
      dimension: "one",
      meaning: "rounds of pull: nodes that do not know ask",
    },
    pushPullRounds: {
      tex: "r_{\\mathrm{pp}}",
      dimension: "one",
      meaning: "rounds of push-pull: both; about log₃ n + log₂ ln n",
    },
  },
  functions: {
    byPush: roundsOf("push", "R_{\\to}", "where nodes that know call"),
    byPull: roundsOf("pull", "R_{\\leftarrow}", "where nodes that do not know ask"),
    byBoth: roundsOf("push-pull", "R_{\\leftrightarrow}", "where all nodes call"),
  },
  equations: ["pushRounds = byPush(nodes)", "pullRounds = byPull(nodes)", "pushPullRounds = byBoth(nodes)"],
});
