/** Detection time, false positives, and message load of the SWIM failure detector. */

import { longestRtt } from "../../core/spec/longest-rtt.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { deliveryOf, numbersOf, requireSystem, requireThat } from "../readers/settings.ts";

const probabilityInput = (tex: string, fallback: number, meaning: string) =>
  ({ tex, dimension: "one", min: 0, max: 1, default: fallback, meaning }) as const satisfies NumberInput;

/** Reads a SWIM system without Lifeguard's adaptive timeouts. */
function readSwim(
  where: string,
  system: SystemSpec,
): Record<"period" | "indirectProbes" | "delivery" | "suspicion", number> {
  requireSystem(where, system, ["swim"], { suspicionMaxMultiplier: 1, localHealthMax: 1 });
  const { period, pingTimeout, indirectProbes, suspicionMultiplier } = numbersOf(
    system,
    "period",
    "pingTimeout",
    "indirectProbes",
    "suspicionMultiplier",
  );
  const nodes = system.network.placement.length;
  const deadline = Math.min(pingTimeout, (period - pingTimeout) / 2);
  requireThat(
    where,
    longestRtt(system.network, "nodes") < deadline,
    "acks must arrive before their probes time out",
  );
  return {
    period,
    indirectProbes: Math.min(indirectProbes, nodes - 2),
    delivery: deliveryOf(system),
    suspicion: suspicionMultiplier * Math.max(1, Math.log10(nodes)) * period,
  };
}

/**
 * Predicts SWIM's detection time, false positive rate, and message load, including the effect of message
 * loss.
 *
 * @example
 * models.swimDetection({ period: 1 }).detectionTime.toFixed(3); // => "1.582"
 */
export const swimDetection = defineModel({
  id: "swimDetection",
  title: "SWIM failure detection time and false positives",
  cites: ["Das, Gupta, Motivala 2002, §3.1, §4.2", "Gupta, Chandra, Goldszmidt 2001"],
  assumes: [
    "there are many members, each member probes a random target, and failed members have not yet been removed from the membership list",
    "messages are lost independently, and an ack arrives within the protocol period or not at all",
  ],
  covers: [],
  inputs: {
    period: { tex: "T'", dimension: "time", above: 0, default: 1, meaning: "protocol period" },
    indirectProbes: {
      tex: "k",
      dimension: "one",
      integer: true,
      min: 0,
      default: 3,
      meaning: "number of members that probe indirectly after a ping times out",
    },
    nonFaulty: { ...probabilityInput("q_f", 1, "fraction of members that have not failed"), min: 1e-9 },
    delivery: probabilityInput("q_{ml}", 1, "probability that a message is delivered in time"),
    suspicion: {
      tex: "S",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "suspicion timeout, or 0 for no suspicion phase",
    },
  },
  between: {
    unanswered: {
      tex: "u",
      dimension: "one",
      meaning: "probability that a direct ping to a live member fails",
    },
    unheard: {
      tex: "v",
      dimension: "one",
      meaning: "probability that one indirect probe of a live member fails",
    },
    probed: { tex: "P", dimension: "one", meaning: "probability that a given member is probed in a period" },
  },
  outputs: {
    detectionTime: {
      tex: "E[T_D]",
      dimension: "time",
      meaning: "mean time from a failure until its first detection, if all protocol periods are aligned",
    },
    detectionTimeApart: {
      tex: "E[T_D']",
      dimension: "time",
      meaning: "mean time from a failure until its first detection, if protocol periods are not aligned",
    },
    failedProbes: {
      tex: "p",
      dimension: "one",
      meaning: "probability that the direct ping and all indirect probes of a live member fail",
    },
    falsePositives: {
      tex: "PM(T)",
      dimension: "one",
      meaning:
        "mean number of times that a live member is suspected within one mean detection time (the paper's accuracy metric)",
    },
    messageRate: { tex: "m", dimension: "rate", meaning: "messages sent per member per second" },
    messageRateMax: {
      tex: "m^U",
      dimension: "rate",
      meaning:
        "the paper's upper bound on the message rate, which assumes that indirect probes lose no messages",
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
  reads: ["swim"],
  predicts: {
    failureDetectedAfterCrash: "detectionTimeApart",
    failedProbes: "failedProbes",
    messageRate: "messageRate",
  },
  fromSystem: (system) => readSwim("swimDetection", system),
});

/**
 * Predicts how often a SWIM member wrongly marks a given live member as failed.
 *
 * @example
 * models.swimMistakes({ period: 2, failedProbes: 0.01 }).mistakeRate; // => 0.005
 */
export const swimMistakes = defineModel({
  id: "swimMistakes",
  title: "SWIM's false positives without a suspicion phase",
  cites: ["Das, Gupta, Motivala 2002, §3.1"],
  assumes: [
    "each member is probed once per period on average, and a failed probe reaches all members before its refutation",
  ],
  covers: [],
  inputs: {
    period: swimDetection.inputs.period,
    failedProbes: probabilityInput("p", 0, "probability that a probe of a live member fails"),
  },
  outputs: {
    mistakeRate: {
      tex: "\\lambda_M",
      dimension: "rate",
      meaning: "false positives per pair of members per second",
    },
  },
  equations: ["mistakeRate = failedProbes / period"],
  reads: ["swim"],
  fromSystem(system) {
    const inputs = readSwim("swimMistakes", system);
    requireThat(
      "swimMistakes",
      inputs.delivery === 1 || inputs.suspicion === 0,
      "suspicionMultiplier must be 0 if messages are lost",
    );
    return { period: inputs.period, failedProbes: swimDetection(inputs).failedProbes };
  },
});
