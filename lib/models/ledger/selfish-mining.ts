/** Revenue of a miner that withholds blocks (Eyal and Sirer 2014). */

import { DomainError, show } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";
import { requireThat } from "../readers/settings.ts";

/**
 * Computes a selfish miner's fraction of the block rewards, and the hash power at which the attack becomes
 * profitable.
 *
 * @example
 * models.selfishMining({ attackerShare: 0.4 }).attackerRevenue.toFixed(5); // => "0.48372"
 * models.selfishMining({ attackerShare: 0.4, followers: 0.5 }).profitableFrom; // => 0.25
 */
export const selfishMining = defineModel({
  id: "selfishMining",
  title: "Revenue of selfish mining",
  cites: ["Eyal, Sirer 2014, eq. (8)"],
  assumes: [
    "blocks propagate instantly, and all other miners are honest",
    "the difficulty has adjusted, so rewards are proportional to blocks in the main chain",
  ],
  covers: [],
  inputs: {
    attackerShare: {
      tex: "\\alpha",
      dimension: "one",
      min: 0,
      below: 0.5,
      meaning: "attacker's fraction of the total hash power",
    },
    followers: {
      tex: "\\gamma",
      dimension: "one",
      min: 0,
      max: 1,
      default: 0,
      meaning: "fraction of the honest hash power that mines on the attacker's block during a tie",
    },
  },
  outputs: {
    attackerRevenue: {
      tex: "R",
      dimension: "one",
      meaning: "fraction of main-chain blocks mined by the attacker",
    },
    profitableFrom: {
      tex: "\\alpha_0",
      dimension: "one",
      meaning: "fraction of the hash power above which selfish mining is profitable",
    },
  },
  equations: [
    "attackerRevenue = (attackerShare * (1 - attackerShare)^2 * (4 * attackerShare + followers * (1 - 2 * attackerShare)) - attackerShare^3) / (1 - attackerShare * (1 + (2 - attackerShare) * attackerShare))",
    "profitableFrom = (1 - followers) / (3 - 2 * followers)",
  ],
  reads: ["proof-of-work"],
  /**
   * Derives the model's inputs from a proof-of-work system. When two blocks tie, honest nodes receive the
   * attacker's block second. They mine on it only if their tie-breaking rule makes them switch.
   */
  fromSystem({ protocol, settings }) {
    if (protocol !== "proof-of-work")
      throw new DomainError(`selfishMining: protocol must be proof-of-work, got ${show(protocol)}`);
    requireThat(
      "selfishMining",
      settings.attack === "selfish",
      `attack must be selfish, got ${show(settings.attack)}`,
    );
    return { attackerShare: Number(settings.attackerShare), followers: Number(settings.tieSwitch) };
  },
});
