/** The quality-of-service metrics of Chen, Toueg, and Aguilera for four heartbeat failure detectors. */

import type { Distribution } from "../../core/distributions.ts";
import { distributionFrom } from "../../core/distributions.ts";
import { DomainError } from "../../core/errors.ts";
import { normalQuantile } from "../../core/math/normal.ts";
import { delayWithinSite, occupiedSites } from "../../core/spec/real-sites.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { defineModel, type NumberInput } from "../../formula/model.ts";
import { delayInput } from "../consensus/elections/split-vote-variable.ts";
import { deliveryOf, requireSystem } from "../readers/settings.ts";
import {
  type ArrivalStatistics,
  arrivalStatistics,
  type DetectorQuality,
  freshnessQuality,
  timeoutQuality,
} from "./heartbeat-distribution.ts";

const DETECTORS = ["fixed-timeout", "nfd-s", "nfd-e", "phi-accrual"] as const;

const time = (tex: string, meaning: string) =>
  ({ tex, dimension: "time", min: 0, default: 0, meaning }) as const satisfies NumberInput;

/**
 * Derives the model's inputs from a system whose nodes are all at one site. Only message loss that applies to
 * all links is counted.
 */
function fromSystem(system: SystemSpec) {
  const where = "failureDetectorQuality";
  requireSystem(where, system, ["failure-detector"]);
  const { settings, network } = system;
  if (occupiedSites(network) > 1)
    throw new DomainError(`${where}: all nodes must be at one site, got ${occupiedSites(network)} sites`);
  return {
    detector: settings.detector as (typeof DETECTORS)[number],
    nodes: network.placement.length,
    interval: Number(settings.heartbeatInterval),
    timeout: Number(settings.detectionTimeout),
    margin: Number(settings.margin),
    threshold: Number(settings.threshold),
    minDeviation: Number(settings.minDeviation),
    loss: 1 - deliveryOf(system),
    delay: distributionFrom(delayWithinSite(network)),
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
const qualityFunction = (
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

const arrivalFunction = (tex: string, name: keyof ArrivalStatistics, meaning: string) => ({
  tex,
  arguments: ["time", "one", "distribution"],
  result: "time",
  meaning: `${meaning}, ignoring heartbeats that are overtaken by later ones`,
  compute: (interval: number, loss: number, delay: Distribution) =>
    arrivalStatistics({ interval, loss, delay })[name],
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
    "heartbeats are lost and delayed independently",
    "`nfd-e` and `phi-accrual` estimate arrival times from a very long window of heartbeats; in practice, `phi-accrual` has 2% more false suspicions with a window of 1,000 intervals, and 9% more with 200",
    "the monitored node crashes at a random time, and the monitor never pauses",
  ],
  covers: ["jitter", "heartbeats"],
  inputs: {
    detector: {
      kind: "choice",
      choices: DETECTORS,
      default: "fixed-timeout",
      tex: "\\mathit{detector}",
      meaning: "failure detection algorithm",
    },
    nodes: {
      tex: "n",
      dimension: "one",
      integer: true,
      min: 2,
      default: 2,
      meaning: "number of nodes, each of which monitors all others",
    },
    interval: {
      tex: "\\eta",
      dimension: "time",
      above: 0,
      default: 1,
      meaning: "heartbeat interval",
    },
    timeout: time("\\mathit{TO}", "time without a heartbeat after which `fixed-timeout` suspects a node"),
    margin: time("\\alpha", "how late a heartbeat may be before `nfd-s` or `nfd-e` suspects a node"),
    threshold: {
      tex: "\\Phi",
      dimension: "one",
      min: 0,
      max: 300,
      default: 8,
      meaning: "value of φ at which `phi-accrual` suspects a node",
    },
    minDeviation: time(
      "\\sigma_0",
      "minimum standard deviation of interarrival times that `phi-accrual` assumes",
    ),
    loss: {
      tex: "p_L",
      dimension: "one",
      min: 0,
      below: 1,
      default: 0,
      meaning: "probability that a heartbeat is lost",
    },
    delay: delayInput("D", "one-way delay of a heartbeat"),
  },
  between: {
    suspected: {
      tex: "U",
      dimension: "one",
      meaning: "fraction of time that a live node is suspected",
    },
    after: {
      tex: "\\delta",
      dimension: "time",
      meaning:
        "time until a node is suspected; `nfd-s` and `nfd-e` measure it from the sending of the next heartbeat, and the other detectors from the arrival of the last heartbeat",
    },
  },
  outputs: {
    arrivalInterval: {
      tex: "\\mu",
      dimension: "time",
      meaning: "mean time between heartbeat arrivals, ignoring heartbeats that are overtaken by later ones",
    },
    arrivalDeviation: {
      tex: "\\sigma",
      dimension: "time",
      meaning: "standard deviation of the time between heartbeat arrivals",
    },
    detectionTime: {
      tex: "E[T_D]",
      dimension: "time",
      meaning: "mean time from a crash until the node is permanently suspected",
    },
    detectionTimeMax: {
      tex: "T_D^U",
      dimension: "time",
      meaning:
        "maximum detection time; for `fixed-timeout` and `phi-accrual`, add the delay of the last heartbeat",
    },
    mistakeRate: { tex: "\\lambda_M", dimension: "rate", meaning: "false suspicions per second" },
    mistakeRecurrence: {
      tex: "E[T_{MR}]",
      dimension: "time",
      meaning: "mean time between false suspicions, or 1e300 heartbeat intervals if there are none",
    },
    mistakeDuration: { tex: "E[T_M]", dimension: "time", meaning: "mean duration of a false suspicion" },
    queryAccuracy: {
      tex: "P_A",
      dimension: "one",
      meaning: "probability that a live node is trusted at a random time",
    },
    messageRate: { tex: "m", dimension: "rate", meaning: "heartbeats sent per node per second" },
  },
  functions: {
    heardInterval: arrivalFunction("\\mathrm{E}_A", "interval", "mean time between arrivals"),
    heardDeviation: arrivalFunction(
      "\\mathrm{sd}_A",
      "deviation",
      "standard deviation of the times between arrivals",
    ),
    heardDelay: arrivalFunction("\\mathrm{E}_D", "delay", "mean delay"),
    upperNormal: {
      tex: "z",
      arguments: ["choice", "one"],
      result: "one",
      meaning:
        "number of standard deviations by which a heartbeat must be late for the suspicion level φ to reach the threshold Φ; this is the normal quantile for a tail probability of 10^−Φ",
      compute: deviationsOf,
    },
    trust: {
      tex: "\\mathrm{after}",
      arguments: ["choice", "time", "time", "time", "time"],
      result: "time",
      meaning:
        "picks one of four values according to the detector; the values are in the order `fixed-timeout`, `nfd-s`, `nfd-e`, `phi-accrual`",
      compute: (detector: (typeof DETECTORS)[number], ...each: number[]) => each[DETECTORS.indexOf(detector)],
    },
    detection: qualityFunction(
      "\\mathrm{E}_{T_D}",
      "time",
      "detectionTime",
      "detection time, averaged over a random crash time by numerical integration",
    ),
    mistakes: qualityFunction(
      "\\mathrm{rate}",
      "rate",
      "mistakeRate",
      "false suspicion rate, from the probability that no newer heartbeat has arrived by the deadline",
    ),
    wrong: qualityFunction(
      "\\mathrm{wrong}",
      "one",
      "suspected",
      "fraction of time that no sufficiently recent heartbeat has arrived",
    ),
  },
  equations: [
    "arrivalInterval = heardInterval(interval, loss, delay)",
    "arrivalDeviation = heardDeviation(interval, loss, delay)",
    "after = trust(detector, timeout, margin, heardDelay(interval, loss, delay) + margin, max(0 * interval, arrivalInterval + upperNormal(detector, threshold) * max(arrivalDeviation, minDeviation)))",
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
  predicts: {
    mistakeRate: "mistakeRate",
    mistakeDuration: "mistakeDuration",
    queryAccuracy: "queryAccuracy",
    messageRate: "messageRate",
    failureDetectedAfterCrash: "detectionTime",
  },
});
