/** Number of synchronous rounds that push, pull, and push-pull gossip need to reach all nodes. */
import { defineModel } from "../../formula/model.ts";
import { meanRounds, type RumourMode } from "./rumour-round-distribution.ts";

const roundsOf = (mode: RumourMode, tex: string, meaning: string) =>
  ({
    tex,
    arguments: ["one"],
    ranges: [{ integer: true, min: 2, max: 1e12 }],
    result: "one",
    meaning: `mean number of rounds until all nodes are informed ${meaning} gossip, computed from a Markov chain on the number of informed nodes`,
    compute: (nodes: number) => meanRounds(nodes, mode),
  }) as const;

/**
 * Predicts the mean number of synchronous gossip rounds until all nodes are informed. A node that receives
 * the rumor in one round starts to spread it in the next round.
 *
 * @example
 * models.rumourRounds({ nodes: 10_000 }).pushPullRounds.toFixed(1); // => "11.6"
 */
export const rumourRounds = defineModel({
  id: "rumourRounds",
  title: "Gossip rounds to reach all nodes (push, pull, push-pull)",
  cites: [
    "Pittel 1987, Theorem",
    "Karp, Schindelhauer, Shenker, Vöcking 2000, §2",
    "Doerr, Künnemann 2014, Theorem 1",
  ],
  assumes: ["rounds are synchronous, and each node calls one random peer per round"],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 2, max: 1e12, meaning: "number of nodes" },
  },
  outputs: {
    pushRounds: {
      tex: "r_{\\mathrm{push}}",
      dimension: "one",
      meaning: "mean rounds with push, in which informed nodes call; about log₂ n + ln n",
    },
    pullRounds: {
      tex: "r_{\\mathrm{pull}}",
      dimension: "one",
      meaning: "mean rounds with pull, in which uninformed nodes call",
    },
    pushPullRounds: {
      tex: "r_{\\mathrm{pp}}",
      dimension: "one",
      meaning: "mean rounds with push-pull, in which all nodes call; about log₃ n + log₂ ln n",
    },
  },
  functions: {
    byPush: roundsOf("push", "R_{\\to}", "with push"),
    byPull: roundsOf("pull", "R_{\\leftarrow}", "with pull"),
    byBoth: roundsOf("push-pull", "R_{\\leftrightarrow}", "with push-pull"),
  },
  equations: ["pushRounds = byPush(nodes)", "pullRounds = byPull(nodes)", "pushPullRounds = byBoth(nodes)"],
});
