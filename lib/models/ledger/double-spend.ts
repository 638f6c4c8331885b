/** Double-spend risk after a number of confirmations, and the confirmations needed for a target risk. */
import { DomainError, show } from "../../core/errors.ts";
import { defineModel, type ModelFunction, type NumberInput } from "../../formula/model.ts";
import { blocksFor, exactRisk, poissonRisk } from "./race.ts";

const ATTACKER_SHARE = {
  tex: "q",
  dimension: "one",
  min: 0,
  max: 1,
  meaning: "attacker's share of all hash power",
} as const satisfies NumberInput;

const ofRace = (tex: string, meaning: string, compute: (a: number, b: number) => number): ModelFunction => ({
  tex,
  arguments: ["one", "one"],
  result: "one",
  meaning,
  compute,
});

const ASSUMES = [
  "blocks travel in no time; the attacker never gives up",
  "exact: the attacker has one secret block when it pays. Nakamoto: none, and success is a chain as long as the public one",
];

const IGNORES = ["egress bandwidth", "ingress bandwidth", "jitter", "unequal links"] as const;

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
  ignores: IGNORES,
  inputs: {
    attackerShare: ATTACKER_SHARE,
    confirmations: {
      tex: "z",
      dimension: "one",
      integer: true,
      min: 0,
      max: 1e5,
      default: 6,
      meaning: "blocks after which the payment is final, its own included",
    },
  },
  outputs: {
    doubleSpendShare: { tex: "r", dimension: "one", meaning: "chance that the payment is undone, exactly" },
    nakamotoRisk: {
      tex: "P",
      dimension: "one",
      meaning: "the same by Nakamoto's approximation, too low where the risk is small",
    },
  },
  functions: {
    exact: ofRace("r", "negative binomial law, and the ruin of a gambler", exactRisk),
    poisson: ofRace("P", "the same with a Poisson law", poissonRisk),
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
  title: "Confirmations needed",
  cites: ["Rosenfeld 2014", "Nakamoto 2008, §11"],
  assumes: ASSUMES,
  ignores: IGNORES,
  inputs: {
    attackerShare: {
      ...ATTACKER_SHARE,
      max: 0.49,
      meaning: "attacker's share of all hash power; from one half on, no number is enough",
    },
    risk: {
      tex: "\\varepsilon",
      dimension: "one",
      min: 1e-12,
      max: 1,
      default: 0.001,
      meaning: "chance of a double spend that is too high",
    },
  },
  outputs: {
    confirmations: { tex: "z", dimension: "one", meaning: "blocks needed, exactly" },
    nakamotoConfirmations: { tex: "z_P", dimension: "one", meaning: "the same by Nakamoto's approximation" },
  },
  functions: {
    exact: ofRace("z", "fewest blocks with a lower risk", (q, risk) => blocksFor(exactRisk, q, risk)),
    poisson: ofRace("z_P", "the same by Nakamoto", (q, risk) => blocksFor(poissonRisk, q, risk)),
  },
  equations: [
    "confirmations = exact(attackerShare, risk)",
    "nakamotoConfirmations = poisson(attackerShare, risk)",
  ],
});
