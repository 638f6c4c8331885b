/** Detection time, false positives, and message load of the SWIM failure detector. */
import { defineModel, type NumberInput } from "../../formula/model.ts";

const chance = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "one", min: 0, max: 1, default: fallback, meaning }) as const satisfies NumberInput;

/**
 * Predicts SWIM's detection time, false positive rate, and message load, including the effect of message
 * loss.
 *
 * @example
 * models.swimDetection({ period: 1 }).detectionTime.toFixed(3); // => "1.582"
 */
export const swimDetection = defineModel({
  id: "swimDetection",
  title: "SWIM's failure detector",
  cites: ["Das, Gupta, Motivala 2002, §3.1, §4.2", "Gupta, Chandra, Goldszmidt 2001"],
  assumes: [
    "many members, who probe at random; whose failure is not yet known",
    "messages are lost independently; an answer comes within the period or not at all",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    period: { tex: "T'", dimension: "time", above: 0, default: 1, meaning: "protocol period" },
    indirectProbes: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 0,
      default: 3,
      meaning: "members asked to probe a member that did not answer",
    },
    nonFaulty: { ...chance("q_f", 1, "share of the members that have not failed"), min: 1e-9 },
    delivery: chance("q_{ml}", 1, "chance that a message comes in time"),
    suspicion: {
      tex: "S",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time that a suspect has to answer; 0: none",
    },
  },
  between: {
    unanswered: {
      tex: "u",
      dimension: "one",
      meaning: "chance that a member that lives does not answer a ping",
    },
    unheard: { tex: "v", dimension: "one", meaning: "chance that it is not heard through one of the others" },
    probed: { tex: "P", dimension: "one", meaning: "chance that a member is probed in a period" },
  },
  outputs: {
    detectionTime: {
      tex: "E[T_D]",
      dimension: "time",
      meaning: "mean time from a failure until the first member detects it, if all periods begin together",
    },
    detectionTimeApart: {
      tex: "E[T_D']",
      dimension: "time",
      meaning:
        "the same if members' periods begin at different times: until it is probed, and to the end of that period",
    },
    failedProbes: {
      tex: "p",
      dimension: "one",
      meaning: "chance that a member that lives answers a probe neither itself nor through others",
    },
    falsePositives: {
      tex: "PM(T)",
      dimension: "one",
      meaning:
        "how often a member that lives is suspected in the mean detection time: the accuracy of the paper",
    },
    messageRate: { tex: "m", dimension: "rate", meaning: "messages that a member sends a second" },
    messageRateMax: {
      tex: "m^U",
      dimension: "rate",
      meaning: "its bound in the paper: of those for others none is lost",
    },
  },
  equations: [
    "unanswered = 1 - delivery ^ 2",
    "unheard = 1 - nonFaulty * delivery ^ 4",
    "probed = 1 - exp(-nonFaulty)",
    "detectionTime = period / probed + suspicion",
    "detectionTimeApart = period / nonFaulty + period + suspicion",
    "failedProbes = unanswered * unheard ^ indirectProbes",
    "falsePositives = nonFaulty * failedProbes / probed",
    "messageRate = (1 + nonFaulty * delivery + indirectProbes * ((1 - nonFaulty * delivery ^ 2) * (1 + nonFaulty * delivery) + nonFaulty ^ 2 * unanswered * (delivery ^ 2 + delivery ^ 3))) / period",
    "messageRateMax = (2 + 4 * indirectProbes * (1 - nonFaulty * delivery ^ 2)) / period",
  ],
});
