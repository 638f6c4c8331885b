/** Outages masked by a grace period, during which clients keep working from leases or caches. */
import { type Distribution, deterministic } from "../../core/distributions.ts";
import { defineModel } from "../../formula/model.ts";
import { RESPONSE } from "../balancing/delay-input.ts";
import { kthMean } from "../consensus/quorums/quorum-quadrature.ts";

/**
 * Predicts how many outages clients notice, and for how long, if they can keep working during a grace period.
 *
 * @example
 * models.outageGrace({ outage: "exponential(mean=16 s)", outageRate: 61 / (700 * 86400), grace: 45 }).feltShare.toFixed(2); // => "0.06"
 * models.outageGrace({ outage: 10, outageRate: 0.001, grace: 6 }).feltUnavailability; // => 0.004
 */
export const outageGrace = defineModel({
  id: "outageGrace",
  title: "Outages hidden by a grace period (Chubby)",
  cites: ["Burrows 2006, §2.9 and §4.1", "Gray, Cheriton 1989, §3.1"],
  assumes: [
    "outages are independent and short compared with the time between them",
    "once the grace period ends, a client makes no progress until the service is back",
  ],
  inputs: {
    outage: { ...RESPONSE, tex: "L", meaning: "outage duration" },
    outageRate: { tex: "\\lambda", dimension: "rate", above: 0, meaning: "outages per second" },
    grace: {
      tex: "g",
      dimension: "time",
      min: 0,
      default: 0,
      meaning: "time that clients can keep working without the service",
    },
  },
  outputs: {
    feltShare: {
      tex: "\\bar F(g)",
      dimension: "one",
      meaning: "fraction of outages that outlast the grace period",
    },
    feltRate: {
      tex: "\\lambda_g",
      dimension: "rate",
      meaning: "rate of outages that outlast the grace period",
    },
    feltUnavailability: {
      tex: "U_g",
      dimension: "one",
      meaning: "fraction of time that clients make no progress",
    },
    unavailability: { tex: "U", dimension: "one", meaning: "fraction of time that the service is down" },
  },
  functions: {
    longer: {
      tex: "\\bar F",
      arguments: ["distribution", "time"],
      result: "one",
      meaning: "probability that an outage lasts longer than g",
      compute: (outage: Distribution, grace: number) => outage.survival(grace),
    },
    meanBeyond: {
      tex: "\\mathrm{E}\\,(L - \\cdot)^+",
      arguments: ["distribution", "time"],
      result: "time",
      meaning: "mean of max(0, L − t), the part of an outage beyond time t",
      compute: (outage: Distribution, time: number) =>
        time === 0 ? outage.mean : outage.mean - kthMean([outage, deterministic(time)], 1),
    },
  },
  equations: [
    "feltShare = longer(outage, grace)",
    "feltRate = outageRate * feltShare",
    "feltUnavailability = outageRate * meanBeyond(outage, grace)",
    "unavailability = outageRate * meanBeyond(outage, 0 * grace)",
  ],
  requires: ["unavailability < 1"],
});
