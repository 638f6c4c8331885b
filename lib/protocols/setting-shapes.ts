/** Helpers for declaring common kinds of protocol settings. */

import type { FlaggedParameter, SettingFlags } from "../core/settings/setting-flags.ts";

/** A numeric setting that has a default. */
export type SettingWithDefault = FlaggedParameter & { readonly default: number };

/** Sets flags on a setting. They stay out of its type, which is part of the public type of the protocol. */
export const flagged = <const Declaration extends FlaggedParameter>(
  flags: readonly (keyof SettingFlags)[],
  declaration: Declaration,
): Declaration => ({ ...declaration, ...Object.fromEntries(flags.map((flag) => [flag, true])) });

/** A default value. `"automatic"` is a default of 0 that stands for another value (see `zeroIsAutomatic`). */
type Fallback = number | "automatic";

const withDefault = (fallback: Fallback): Pick<SettingWithDefault, "default" | "zeroIsAutomatic"> =>
  fallback === "automatic" ? { default: 0, zeroIsAutomatic: true } : { default: fallback };

/** Declares a count. It is limited to one million, so that a typo is rejected before it exhausts memory. */
export const countSetting = (meaning: string, fallback: Fallback, min = 0): SettingWithDefault => ({
  dimension: "one",
  integer: true,
  min,
  max: 1e6,
  ...withDefault(fallback),
  meaning,
});

/** Declares a count that the number of nodes must allow for, such as servers or replicas. */
export const nodeCountSetting: typeof countSetting = (...given) =>
  flagged(["countsNodes"], countSetting(...given));

/** Declares a duration in seconds. `source` says where the default comes from. */
export const timeSetting = (meaning: string, fallback: Fallback, source?: string): SettingWithDefault => ({
  dimension: "time",
  min: 0,
  ...withDefault(fallback),
  meaning,
  ...(source === undefined ? {} : { source }),
});

/** Declares a timeout or a lease. */
export const timeoutSetting: typeof timeSetting = (...given) => flagged(["isTimeout"], timeSetting(...given));

/** Declares a time for which each request occupies a resource. */
export const costSetting: typeof timeSetting = (...given) => flagged(["isCost"], timeSetting(...given));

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
