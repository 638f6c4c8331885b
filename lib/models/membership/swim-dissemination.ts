/** Spread of a membership update that is piggybacked on SWIM's pings and acks. */
import { defineModel } from "../../formula/model.ts";

/**
 * Predicts how many members learn of a SWIM membership update, and how fast.
 *
 * This is a deterministic epidemic model. Both pings and acks carry the update, so the contact rate is 2 −
 * 1/n per period.
 *
 * @example
 * models.swimDissemination({ members: 1000, retransmissions: 2 }).uninfected.toFixed(6); // => "0.000001"
 */
export const swimDissemination = defineModel({
  id: "swimDissemination",
  title: "SWIM's infection-style dissemination",
  cites: ["Das, Gupta, Motivala 2002, §4.1", "Bailey 1975"],
  assumes: [
    "there are many members, and each probes a random target",
    "no message is lost, and an informed member piggybacks the update on every message until the member reaches the retransmission limit",
  ],
  covers: [],
  inputs: {
    members: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      max: 1e12,
      meaning: "number of members",
    },
    period: { tex: "T'", dimension: "time", above: 0, default: 1, meaning: "protocol period" },
    retransmissions: {
      tex: "\\lambda",
      dimension: "one",
      above: 0,
      default: 3,
      meaning: "retransmission multiplier: a member piggybacks an update for λ ln n periods",
    },
    after: {
      tex: "t",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time since the first member learned of the update",
    },
  },
  between: {
    contacts: { tex: "\\beta", dimension: "one", meaning: "contacts per member per period" },
    left: {
      tex: "u",
      dimension: "one",
      meaning: "ratio of uninformed to informed members when dissemination ends",
    },
  },
  outputs: {
    infected: { tex: "x(t)", dimension: "one", meaning: "number of informed members at time t" },
    untilHalfKnow: {
      tex: "t_{1/2}",
      dimension: "time",
      meaning: "time until half of the members are informed",
    },
    infectedAtEnd: {
      tex: "x",
      dimension: "one",
      meaning: "number of informed members when dissemination ends",
    },
    uninfected: {
      tex: "n - x",
      dimension: "one",
      meaning: "number of members that never learn of the update; about n^{−(2λ − 2)} for large n",
    },
  },
  equations: [
    "contacts = 2 - 1 / members",
    "infected = members / (1 + (members - 1) * exp(-contacts * after / period))",
    "untilHalfKnow = period * log(members - 1) / contacts",
    "left = (members - 1) * members ^ (-contacts * retransmissions)",
    "infectedAtEnd = members / (1 + left)",
    "uninfected = infectedAtEnd * left",
  ],
});
