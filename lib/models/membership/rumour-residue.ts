/**
 * The residue of rumor mongering: the fraction of nodes that never receive an update before the gossip dies
 * out.
 */
import { DomainError, show } from "../../core/errors.ts";
import type { SystemSpec } from "../../core/system.ts";
import { defineModel } from "../../formula/model.ts";

type Feedback = "yes" | "no";

/**
 * Returns the mean number of messages that an informed node sends. With feedback, messages to uninformed
 * nodes do not count toward k, which adds one on average.
 */
const contacts = (k: number, feedback: Feedback): number => k + (feedback === "yes" ? 1 : 0);

/**
 * Returns the root s < 1 of s = e^(−a(1 − s)), or 1 if there is none. Uses bisection, because Newton's method
 * may converge to the trivial root 1.
 */
function residueOf(k: number, feedback: Feedback): number {
  const a = contacts(k, feedback);
  if (a <= 1) return 1;
  let [low, high] = [0, 1 / a];
  for (;;) {
    const middle = (low + high) / 2;
    if (middle === low || middle === high) return middle;
    if (middle < Math.exp(-a * (1 - middle))) low = middle;
    else high = middle;
  }
}

/** Derives the model's inputs from a push rumor-mongering system with coin removal. */
function fromSystem({ protocol, settings }: SystemSpec): { interest: number; feedback: Feedback } {
  const where = "rumourResidue";
  if (protocol !== "rumour-mongering")
    throw new DomainError(`${where}: protocol must be rumour-mongering, got ${show(protocol)}`);
  if (settings.mode !== "push")
    throw new DomainError(`${where}: mode must be push, got ${show(settings.mode)}`);
  if (settings.removal !== "coin")
    throw new DomainError(`${where}: removal must be coin, got ${show(settings.removal)}`);
  return { interest: Number(settings.interest), feedback: settings.feedback === true ? "yes" : "no" };
}

/**
 * Predicts the residue and the traffic of rumor mongering.
 *
 * With feedback, a node stops gossiping with probability 1/k each time it contacts a node that is already
 * informed. Without feedback, it does so after every contact.
 *
 * @example
 * models.rumourResidue({ interest: 1 }).residue.toFixed(2); // => "0.20"
 * models.rumourResidue({ interest: 3, feedback: "no" }).residue.toFixed(3); // => "0.060"
 */
export const rumourResidue = defineModel({
  id: "rumourResidue",
  title: "Residue of a rumour (gossip)",
  cites: ["Demers et al. 1987, §1.4"],
  assumes: [
    "many sites, drawn at random, that push one after the other",
    "each loses interest by a coin, not a counter",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    interest: {
      tex: "k",
      dimension: "one",
      above: 0,
      max: 700,
      default: 1,
      meaning: "unnecessary messages until a site stops, on average",
    },
    feedback: {
      kind: "choice",
      choices: ["yes", "no"],
      default: "yes",
      tex: "\\mathit{feedback}",
      meaning: "whether only messages to sites that already knew count; no: all do (blind)",
    },
    susceptible: {
      tex: "s",
      dimension: "one",
      above: 0,
      max: 1,
      default: 1,
      meaning: "share that has not heard of it, where the share that spreads it is asked for",
    },
    updates: {
      tex: "m",
      dimension: "one",
      min: 0,
      default: 0,
      meaning: "messages sent for each site, where its residue is asked for",
    },
  },
  outputs: {
    residue: { tex: "s", dimension: "one", meaning: "share that never hears of it" },
    traffic: { tex: "m", dimension: "one", meaning: "messages sent for each site" },
    infective: {
      tex: "i(s)",
      dimension: "one",
      meaning: "share that spreads it while a given share has not heard of it",
    },
    residueByTraffic: {
      tex: "e^{-m}",
      dimension: "one",
      meaning: "share that is not reached by a given number of messages per site, however they are pushed",
    },
  },
  functions: {
    contacts: {
      tex: "a",
      arguments: ["one", "choice"],
      result: "one",
      compute: contacts,
      meaning: "k + 1 with feedback, k without",
    },
    residueOf: {
      tex: "\\mathrm{residue}",
      arguments: ["one", "choice"],
      result: "one",
      meaning: "the s < 1 at which no site spreads it any more: s = e^(−a(1 − s))",
      compute: residueOf,
    },
  },
  equations: [
    "residue = residueOf(interest, feedback)",
    "traffic = -log(residue)",
    "infective = max(0, contacts(interest, feedback) * (1 - susceptible) + log(susceptible)) / interest",
    "residueByTraffic = exp(-updates)",
  ],
  requires: ["susceptible >= residue"],
  reads: ["rumour-mongering"],
  fromSystem,
});
