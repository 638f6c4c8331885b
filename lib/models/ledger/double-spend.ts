/** Double-spend risk after a number of confirmations, and the confirmations needed for a target risk. */
import { DomainError, show } from "../../core/errors.ts";
import { defineModel, type ModelFunction, type NumberInput } from "../../formula/model.ts";
import { blocksFor, exactRisk, poissonRisk } from "./race.ts";

const ATTACKER_SHARE = {
  tex: "q",
  dimension: "one",
  min: 0,
  max: 1,
  meaning: "attacker's fraction of the total hash power",
} as const satisfies NumberInput;

const RISK_RANGES = [
  { min: 0, max: 1 },
  { min: 0, max: 1e5 },
];
const SEARCH_RANGES = [
  { min: 0, max: 0.49 },
  { min: 1e-12, max: 1 },
];

const raceFunction = (
  tex: string,
  meaning: string,
  compute: (a: number, b: number) => number,
  ranges: NonNullable<ModelFunction["ranges"]>,
): ModelFunction => ({
  tex,
  arguments: ["one", "one"],
  ranges,
  result: "one",
  meaning,
  compute,
});

const ASSUMES = [
  "blocks propagate instantly, and the attacker never gives up",
  "the exact result assumes that the attacker has already mined one block at the time of the payment; Nakamoto's approximation assumes no such block, and lets the attacker win by merely matching the length of the public chain",
];

/**
 * Computes the probability that an attacker reverses a payment after a given number of confirmations.
 *
 * @example
 * models.doubleSpend({ attackerShare: 0.1, confirmations: 5 }).nakamotoRisk.toFixed(7); // => "0.0009137"
 * models.doubleSpend({ attackerShare: 0.1, confirmations: 6 }).doubleSpendShare.toFixed(5); // => "0.00059"
 */
export const doubleSpend = defineModel({
  id: "doubleSpend",
  title: "Double spending on a proof-of-work chain",
  cites: ["Rosenfeld 2014", "Nakamoto 2008, §11"],
  assumes: ASSUMES,
  covers: [],
  inputs: {
    attackerShare: ATTACKER_SHARE,
    confirmations: {
      tex: "z",
      dimension: "one",
      integer: true,
      min: 0,
      max: 1e5,
      default: 6,
      meaning: "number of blocks that the recipient waits for, including the block that contains the payment",
    },
  },
  outputs: {
    doubleSpendShare: {
      tex: "r",
      dimension: "one",
      meaning: "probability of a successful double spend (exact)",
    },
    nakamotoRisk: {
      tex: "P",
      dimension: "one",
      meaning:
        "probability of a successful double spend by Nakamoto's approximation, which underestimates small risks",
    },
  },
  functions: {
    exact: raceFunction(
      "r",
      "exact double-spend probability; the attacker's block count is negative binomial, and catching up is a gambler's ruin problem",
      exactRisk,
      RISK_RANGES,
    ),
    poisson: raceFunction(
      "P",
      "approximate double-spend probability; the attacker's block count is Poisson, and catching up is a gambler's ruin problem",
      poissonRisk,
      RISK_RANGES,
    ),
  },
  equations: [
    "doubleSpendShare = exact(attackerShare, confirmations)",
    "nakamotoRisk = poisson(attackerShare, confirmations)",
  ],
  reads: ["proof-of-work"],
  fromSystem({ protocol, settings }) {
    if (protocol !== "proof-of-work")
      throw new DomainError(`doubleSpend: protocol must be proof-of-work, got ${show(protocol)}`);
    if (Number(settings.attackerShare) > 0 && settings.attack !== "double-spend")
      throw new DomainError(`doubleSpend: attack must be double-spend, got ${show(settings.attack)}`);
    return {
      attackerShare: Number(settings.attackerShare),
      confirmations: Number(settings.confirmations),
    };
  },
});

/**
 * Finds the fewest confirmations that bring the probability of a double spend below a given risk.
 *
 * @example
 * models.confirmationsNeeded({ attackerShare: 0.1 }).confirmations; // => 6
 * models.confirmationsNeeded({ attackerShare: 0.3 }).nakamotoConfirmations; // => 24
 */
export const confirmationsNeeded = defineModel({
  id: "confirmationsNeeded",
  title: "Confirmations needed to limit double-spend risk",
  cites: ["Rosenfeld 2014", "Nakamoto 2008, §11"],
  assumes: ASSUMES,
  covers: [],
  inputs: {
    attackerShare: {
      ...ATTACKER_SHARE,
      max: 0.49,
      meaning:
        "attacker's fraction of the total hash power; at 0.5 or more, no number of confirmations is enough",
    },
    risk: {
      tex: "\\varepsilon",
      dimension: "one",
      min: 1e-12,
      max: 1,
      default: 0.001,
      meaning: "limit on the probability of a double spend",
    },
  },
  outputs: {
    confirmations: { tex: "z", dimension: "one", meaning: "confirmations needed (exact)" },
    nakamotoConfirmations: {
      tex: "z_P",
      dimension: "one",
      meaning: "confirmations needed by Nakamoto's approximation",
    },
  },
  functions: {
    exact: raceFunction(
      "z",
      "smallest number of confirmations at which the exact double-spend probability is below the acceptable risk",
      (q, risk) => blocksFor(exactRisk, q, risk),
      SEARCH_RANGES,
    ),
    poisson: raceFunction(
      "z_P",
      "smallest number of confirmations at which Nakamoto's approximation of the double-spend probability is below the acceptable risk",
      (q, risk) => blocksFor(poissonRisk, q, risk),
      SEARCH_RANGES,
    ),
  },
  equations: [
    "confirmations = exact(attackerShare, risk)",
    "nakamotoConfirmations = poisson(attackerShare, risk)",
  ],
});
