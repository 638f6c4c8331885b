/** Warns of a capacity that ordinary runs did not confirm. */
import type { Warning } from "../../../core/warning.ts";
import { warningOf } from "../../../core/warning-codes.ts";
import { ANY } from "../regime.ts";
import type { Rule } from "../rule.ts";

const DOUBTS = {
  collapses:
    "the capacity holds only for users that wait for their replies, because open arrivals do not reach 90% of it; sweep rate to find what they sustain",
  drifts:
    "the capacity may be too high, because a level or the losses still change in long runs at 90% of it; measure the throughput at that rate with a longer warmUp",
};

export const capacityWarning = (doubt: keyof typeof DOUBTS): Warning =>
  warningOf("unreached-capacity", DOUBTS[doubt], { metrics: ["capacity"] });

export const unconfirmedCapacity: Rule = {
  code: "unreached-capacity",
  regimes: ANY,
  effect: "warn",
  check: ({ saturation }) => saturation?.doubt !== undefined && capacityWarning(saturation.doubt),
};

export const unconfirmedLoad: Rule = {
  code: "inexact-load",
  regimes: ANY,
  effect: "warn",
  check: ({ saturation, workload: { load } }) =>
    saturation === undefined &&
    load?.doubt !== undefined &&
    `load is a fraction of ${load.capacity}/s, but ${DOUBTS[load.doubt]}`,
};
