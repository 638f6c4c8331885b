/** The quality-of-service metrics of Chen, Toueg, and Aguilera for four heartbeat failure detectors. */
import type { Distribution } from "../../core/distributions.ts";
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError, show } from "../../core/errors.ts";
import { normalQuantile } from "../../core/normal.ts";
import type { SystemSpec } from "../../core/system.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { delayInput } from "../consensus/split-vote-variable.ts";
import {
  type DetectorQuality,
  freshnessQuality,
  type HeardHeartbeats,
  heardHeartbeats,
  timeoutQuality,
} from "./heartbeat-law.ts";

const DETECTORS = ["fixed-timeout", "nfd-s", "nfd-e", "phi-accrual"] as const;

const time = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: 0, meaning }) as const satisfies NumberInput;

/**
 * Derives the model's inputs from a system whose nodes are all at one site. Only message loss that applies to
 * all links is counted.
 */
function fromSystem({ protocol, settings, network, faults = [] }: SystemSpec) {
  const where = "failureDetectorQuality";
  if (protocol !== "failure-detector")
    throw new DomainError(`${where}: protocol must be failure-detector, got ${show(protocol)}`);
  if (new Set(network.placement).size > 1)
    throw new DomainError(`${where}: nodes must be in one place, got ${new Set(network.placement).size}`);
  const site = network.placement[0];
  let kept = 1;
  for (const spec of faults) if (spec.fault === "loss" && spec.links === null) kept *= 1 - spec.probability;
  return {
    detector: settings.detector as (typeof DETECTORS)[number],
    nodes: network.placement.length,
    interval: Number(settings.heartbeatInterval),
    timeout: Number(settings.detectionTimeout),
    margin: Number(settings.margin),
    threshold: Number(settings.threshold),
    minDeviation: Number(settings.minDeviation),
    loss: 1 - kept,
    delay: distributionFrom(network.oneWay[site][site]),
  };
}

function quality(
  detector: string,
  interval: number,
  loss: number,
  delay: Distribution,
  after: number,
): DetectorQuality {
  const beats = { interval, loss, delay };
  return detector.startsWith("nfd") ? freshnessQuality(beats, after) : timeoutQuality(beats, after);
}

/** Declares a model function that returns one field of `quality`. */
const part = (
  tex: string,
  result: "time" | "rate" | "one",
  name: keyof DetectorQuality,
  meaning: string,
) => ({
  tex,
  arguments: ["choice", "time", "one", "distribution", "time"],
  result,
  meaning,
  compute: (...given: Parameters<typeof quality>) => quality(...given)[name],
});

const heard = (tex: string, name: keyof HeardHeartbeats, meaning: string) => ({
  tex,
  arguments: ["time", "one", "distribution"],
  result: "time",
  meaning: `${meaning}, without heartbeats that a later one has overtaken (heartbeat-law.ts)`,
  compute: (interval: number, loss: number, delay: Distribution) =>
    heardHeartbeats({ interval, loss, delay })[name],
});

/**
 * Returns the z for which a standard normal variable exceeds z with probability 10^−Φ, or 0 for detectors
 * other than phi accrual.
 */
function deviationsOf(detector: string, threshold: number): number {
  if (detector !== "phi-accrual") return 0;
  if (threshold === 0)
    throw new DomainError("failureDetectorQuality: threshold must be > 0 for phi-accrual, got 0");
  return -normalQuantile(10 ** -threshold);
}

/**
 * Predicts the detection time, false suspicion rate, and accuracy of a heartbeat failure detector.
 *
 * @example
 * models.failureDetectorQuality({ detector: "nfd-s", interval: 1, margin: "500 ms", loss: 0.01, delay: "20 ms" }).mistakeRecurrence.toFixed(0); // => "101"
 */
export const failureDetectorQuality = defineModel({
  id: "failureDetectorQuality",
  title: "Quality of service of a failure detector",
  cites: ["Chen, Toueg, Aguilera 2002, Theorem 5, §6", "Hayashibara et al. 2004, §4"],
  assumes: [
    "heartbeats are lost and late independently of each other",
    "estimates of `nfd-e` and `phi-accrual` are of a long window: `phi-accrual` makes 2 % more mistakes with the last 1,000 intervals, 9 % more with 200",
    "the watched node crashes at any time, the node that watches never pauses",
  ],
  ignores: ["cpu", "egress bandwidth", "ingress bandwidth"],
  inputs: {
    detector: {
      kind: "choice",
      choices: DETECTORS,
      default: "fixed-timeout",
      tex: "\\mathit{detector}",
      meaning: "until when a heartbeat buys trust",
    },
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      default: 2,
      meaning: "nodes, each of which watches all others",
    },
    interval: {
      tex: "\\eta",
      dimension: "time",
      above: 0,
      default: 1,
      meaning: "time from a heartbeat to the next",
    },
    timeout: time("\\mathit{TO}", "of `fixed-timeout`: silence after which a node is suspected"),
    margin: time("\\alpha", "of `nfd-s` and `nfd-e`: how late the next heartbeat may be"),
    threshold: {
      tex: "\\Phi",
      dimension: "one",
      min: 0,
      max: 300,
      default: 8,
      meaning: "of `phi-accrual`: suspected from this φ on",
    },
    minDeviation: time("\\sigma_0", "of `phi-accrual`: least standard deviation of intervals"),
    loss: {
      tex: "p_L",
      dimension: "one",
      min: 0,
      below: 1,
      default: 0,
      meaning: "chance that a heartbeat is lost",
    },
    delay: delayInput("D", "time that a heartbeat takes"),
  },
  between: {
    suspected: {
      tex: "U",
      dimension: "one",
      meaning: "share of the time in which a node that lives is suspected",
    },
    after: {
      tex: "\\delta",
      dimension: "time",
      meaning:
        "time until trust ends, after the next heartbeat is sent (`nfd-s`, `nfd-e`) or after the last one arrived",
    },
  },
  outputs: {
    arrivalInterval: {
      tex: "\\mu",
      dimension: "time",
      meaning: "mean time from one heartbeat that is heard to the next; overtaken ones are ignored",
    },
    arrivalDeviation: { tex: "\\sigma", dimension: "time", meaning: "its standard deviation" },
    detectionTime: {
      tex: "E[T_D]",
      dimension: "time",
      meaning: "mean time from a crash until it is suspected for good",
    },
    detectionTimeMax: {
      tex: "T_D^U",
      dimension: "time",
      meaning: "longest such time; where trust counts from an arrival, without that heartbeat's delay",
    },
    mistakeRate: { tex: "\\lambda_M", dimension: "rate", meaning: "mistakes a second" },
    mistakeRecurrence: {
      tex: "E[T_{MR}]",
      dimension: "time",
      meaning: "mean time from a mistake to the next; 1e300 intervals are never",
    },
    mistakeDuration: { tex: "E[T_M]", dimension: "time", meaning: "mean time until a mistake is taken back" },
    queryAccuracy: { tex: "P_A", dimension: "one", meaning: "chance that a node that lives is trusted" },
    messageRate: { tex: "m", dimension: "rate", meaning: "messages that a node sends a second" },
  },
  functions: {
    heardInterval: heard("\\mathrm{E}_A", "interval", "mean time between arrivals"),
    heardDeviation: heard("\\mathrm{sd}_A", "deviation", "standard deviation of the times between arrivals"),
    heardDelay: heard("\\mathrm{E}_D", "delay", "mean delay"),
    upperNormal: {
      tex: "z",
      arguments: ["choice", "one"],
      result: "one",
      meaning: "of φ: deviations above the mean beyond which a normal variable lies with the chance 10^−Φ",
      compute: deviationsOf,
    },
    trust: {
      tex: "\\mathrm{after}",
      arguments: ["choice", "time", "time", "time", "time"],
      result: "time",
      meaning: "what holds for the detector, of a timeout, NFD-S's margin, NFD-E's and φ's",
      compute: (detector: (typeof DETECTORS)[number], ...each: number[]) => each[DETECTORS.indexOf(detector)],
    },
    detection: part(
      "\\mathrm{E}_{T_D}",
      "time",
      "detectionTime",
      "mean over a crash at any time, by quadrature (heartbeat-law.ts)",
    ),
    mistakes: part(
      "\\mathrm{rate}",
      "rate",
      "mistakeRate",
      "by the chance that no newer heartbeat is there when trust ends",
    ),
    wrong: part(
      "\\mathrm{wrong}",
      "one",
      "suspected",
      "share of the time in which none is there that would buy trust",
    ),
  },
  equations: [
    "arrivalInterval = heardInterval(interval, loss, delay)",
    "arrivalDeviation = heardDeviation(interval, loss, delay)",
    "after = trust(detector, timeout, margin, heardDelay(interval, loss, delay) + margin, arrivalInterval + upperNormal(detector, threshold) * max(arrivalDeviation, minDeviation))",
    "detectionTime = detection(detector, interval, loss, delay, after)",
    "detectionTimeMax = trust(detector, after, after + interval, after + interval, after)",
    "mistakeRate = mistakes(detector, interval, loss, delay, after)",
    "mistakeRecurrence = mistakeRate > 0 ? 1 / mistakeRate : 1e300 * interval",
    "suspected = wrong(detector, interval, loss, delay, after)",
    "queryAccuracy = 1 - suspected",
    "mistakeDuration = mistakeRate > 0 ? suspected / mistakeRate : 0 * interval",
    "messageRate = (nodes - 1) / interval",
  ],
  reads: ["failure-detector"],
  fromSystem,
});
