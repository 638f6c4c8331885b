/** Time to finality of a proof-of-stake chain that finalizes one checkpoint per epoch. */

import { longestRtt } from "../../core/spec/longest-rtt.ts";
import { defineModel } from "../../formula/model.ts";
import { numbersOf, requireSystem, requireThat } from "../readers/settings.ts";
import { duration } from "../readers/traffic.ts";

/**
 * Predicts the time until a block is final. The block waits for the next checkpoint, which takes one epoch to
 * be justified and another to be finalized.
 *
 * @example
 * models.stakeFinality({ slotTime: 12, slotsPerEpoch: 32 }).finalityTime; // => 954
 */
export const stakeFinality = defineModel({
  id: "stakeFinality",
  title: "Time to finality of a proof-of-stake chain",
  cites: ["Buterin and Griffith 2017", "Buterin et al. 2020"],
  assumes: ["at least two thirds of the validators vote, and each block reaches them within its slot"],
  covers: ["unequal links", "egress bandwidth"],
  inputs: {
    slotTime: duration("t", "duration of a slot"),
    slotsPerEpoch: {
      tex: "E",
      dimension: "one",
      integer: true,
      min: 1,
      meaning: "number of slots per epoch",
    },
  },
  outputs: { finalityTime: duration("T", "mean time from a block's proposal until it is final") },
  equations: ["finalityTime = ((slotsPerEpoch - 1) / 2 + 2 * slotsPerEpoch) * slotTime"],
  reads: ["proof-of-stake"],
  fromSystem(system) {
    const where = "stakeFinality";
    requireSystem(where, system, ["proof-of-stake"]);
    const { offline, blockBytes, ...inputs } = numbersOf(
      system,
      "offline",
      "blockBytes",
      "slotTime",
      "slotsPerEpoch",
    );
    const { network } = system;
    const nodes = network.placement.length;
    const broadcast =
      (8 * blockBytes * (nodes - 1)) / (network.egress ?? Infinity) + longestRtt(network, "nodes") / 2;
    requireThat(
      where,
      3 * Math.round(nodes * (1 - offline)) >= 2 * nodes,
      "two thirds of the validators must be online",
    );
    requireThat(where, broadcast < inputs.slotTime, "a block must reach all validators within its slot");
    return inputs;
  },
});
