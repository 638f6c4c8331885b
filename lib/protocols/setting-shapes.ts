/** Helpers for declaring common kinds of protocol settings. */

import type { NumberParameter } from "../core/settings/parameters.ts";
import { knownAs } from "../core/settings/preferred-names.ts";

/** A numeric setting that has a default. */
export type SettingWithDefault = NumberParameter & { readonly default: number };

/** Declares a count. It is limited to one million, so that a typo is rejected before it exhausts memory. */
export const countSetting = (meaning: string, fallback: number, min = 0): SettingWithDefault => ({
  dimension: "one",
  integer: true,
  min,
  max: 1e6,
  default: fallback,
  meaning,
});

/** Declares a duration in seconds. `source` says where the default comes from. */
export const timeSetting = (meaning: string, fallback: number, source?: string): SettingWithDefault => ({
  dimension: "time",
  min: 0,
  default: fallback,
  meaning,
  ...(source === undefined ? {} : { source }),
});

/** Declares the timeout of the requests that nodes send to each other. Its key is `patience`. */
export const rpcTimeoutSetting = (meaning: string, fallback: number, source?: string): SettingWithDefault =>
  knownAs("rpcTimeout", timeSetting(meaning, fallback, source));

/**
 * The variability of a service time around its mean. It has no effect if the time is given as a distribution.
 */
export const serviceScvSetting: SettingWithDefault = {
  dimension: "one",
  min: 0,
  max: 100,
  default: 1,
  meaning:
    "squared coefficient of variation of the service time; 0 is constant, 1 is exponential, and other values are lognormal",
};
