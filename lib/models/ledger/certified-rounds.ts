/** Ordering latency of the DAG-based protocols Tusk and Bullshark. */

import { DomainError } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";
import { type Delays, FLOW_INPUTS, readFlowInputs } from "../flow/flow-inputs.ts";
import { ANY_OPERATIONS } from "../readers/coverage.ts";
import { orderTime, type Rule, roundTime } from "./certificate-graph.ts";

const RULES = ["tusk", "bullshark"] as const;

const timeOf = (
  tex: string,
  meaning: string,
  compute: (rule: Rule, delays: Delays, pace: number) => number,
) => ({
  tex,
  arguments: ["choice", "delays", "time"],
  result: "time",
  meaning,
  compute,
});

/**
 * Predicts the round time and the ordering latency of Tusk or Bullshark from the network delays.
 *
 * @example
 * models.certifiedRounds({ oneWay: Array(4).fill(Array(4).fill("50 ms")) }).roundTime.toFixed(9); // => "0.150000000"
 */
export const certifiedRounds = defineModel({
  id: "certifiedRounds",
  title: "Ordering latency of DAG-based consensus (Tusk, Bullshark)",
  cites: ["Danezis et al. 2022, §5", "Spiegelman et al. 2022, §5"],
  assumes: [
    "only propagation delay counts, and every link has its mean delay",
    "small messages are sent immediately, and all nodes are up",
  ],
  covers: [...ANY_OPERATIONS, "client distance", "unequal links", "in-order links", "delay of messages"],
  inputs: {
    oneWay: FLOW_INPUTS.oneWay,
    rule: {
      kind: "choice",
      choices: RULES,
      default: "bullshark",
      tex: "\\mathit{rule}",
      meaning: "commit rule",
    },
    headerDelay: {
      tex: "h",
      dimension: "time",
      min: 0,
      default: 0,
      meaning:
        "interval after which a node proposes a header even if the header is not full; 0 means that headers fill immediately, in which case Bullshark also waits for the leader's certificate",
    },
  },
  outputs: {
    roundTime: { tex: "R", dimension: "time", meaning: "mean duration of a round" },
    orderTime: {
      tex: "T",
      dimension: "time",
      meaning: "mean time from proposing a header until the first node orders it",
    },
  },
  functions: {
    timeOfRound: timeOf(
      "R",
      "mean time per round to collect a quorum of votes and then a quorum of certificates",
      roundTime,
    ),
    timeToOrder: timeOf(
      "T",
      "mean time from proposing a header until the commit of a leader's block that references the header",
      orderTime,
    ),
  },
  equations: [
    "roundTime = timeOfRound(rule, oneWay, headerDelay)",
    "orderTime = timeToOrder(rule, oneWay, headerDelay)",
  ],
  reads: ["narwhal"],
  fromSystem: (system, workload) => {
    const { oneWay } = readFlowInputs("certifiedRounds", "narwhal", "any", system, workload);
    const { rule, headerSize, headerDelay, noDelay } = system.settings;
    if (noDelay !== true)
      throw new DomainError(
        "certifiedRounds: noDelay must be true, got false; the model assumes that small messages are sent immediately",
      );
    return {
      oneWay,
      rule: rule as Rule,
      headerDelay: headerSize === 0 ? 0 : Number(headerDelay),
    };
  },
});
