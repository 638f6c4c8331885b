/** Ordering latency of the DAG-based protocols Tusk and Bullshark. */
import { DomainError } from "../../core/errors.ts";
import { defineModel } from "../../formula/model.ts";
import { type Delays, FLOW_INPUTS, readFlowInputs } from "../flow/flow-inputs.ts";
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
  title: "Time to order a batch by a graph of certificates",
  cites: ["Danezis et al. 2022, §5", "Spiegelman et al. 2022, §5"],
  assumes: ["propagation only; delays are their means", "small messages leave at once, and no node is dead"],
  ignores: [
    "jitter",
    "cpu",
    "cores",
    "disk",
    "disk bandwidth",
    "egress bandwidth",
    "ingress bandwidth",
    "payload size",
  ],
  inputs: {
    oneWay: FLOW_INPUTS.oneWay,
    rule: {
      kind: "choice",
      choices: RULES,
      default: "bullshark",
      tex: "\\mathit{rule}",
      meaning: "when leaders commit",
    },
    headerDelay: {
      tex: "h",
      dimension: "time",
      min: 0,
      default: 0,
      meaning:
        "time between two headers of a node that batches do not fill; 0: they do, and bullshark waits for leaders",
    },
  },
  outputs: {
    roundTime: { tex: "R", dimension: "time", meaning: "mean time between two rounds" },
    orderTime: {
      tex: "T",
      dimension: "time",
      meaning: "from a header until the first node has ordered it, mean",
    },
  },
  functions: {
    timeOfRound: timeOf("R", "a quorum of votes and a quorum of certificates, round after round", roundTime),
    timeToOrder: timeOf(
      "T",
      "from each header until enough certificates support a leader that refers to it",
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
      throw new DomainError("certifiedRounds: noDelay must be true, got false: small messages would wait");
    return {
      oneWay,
      rule: rule as Rule,
      headerDelay: headerSize === 0 ? 0 : Number(headerDelay),
    };
  },
});
