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
    "many members, who probe at random",
    "no message is lost, and each carries the change while it is passed on",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    members: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      max: 1e12,
      meaning: "members of the group",
    },
    period: { tex: "T'", dimension: "time", above: 0, default: 1, meaning: "protocol period" },
    retransmissions: {
      tex: "\\lambda",
      dimension: "one",
      above: 0,
      default: 3,
      meaning: "periods in which a member passes a change on, times the natural logarithm of the members",
    },
    after: { tex: "t", dimension: "time", min: 0, default: 0, meaning: "time since the first member knows" },
  },
  between: {
    contacts: { tex: "\\beta", dimension: "one", meaning: "contacts of a member in a period" },
    left: { tex: "u", dimension: "one", meaning: "members that do not know, for each that does, at the end" },
  },
  outputs: {
    infected: { tex: "x(t)", dimension: "one", meaning: "members that know after the time" },
    untilHalfKnow: { tex: "t_{1/2}", dimension: "time", meaning: "time until half of them know" },
    infectedAtEnd: {
      tex: "x",
      dimension: "one",
      meaning: "members that know once it is no longer passed on",
    },
    uninfected: {
      tex: "n - x",
      dimension: "one",
      meaning: "members that never hear of it: for many about n^{−(2λ − 2)}",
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
