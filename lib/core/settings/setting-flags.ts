import type { NumberParameter } from "./numbers.ts";

/** Facts about a protocol's numeric setting that generic code reads with `hasFlag`. */
export interface SettingFlags {
  /**
   * True if 0 stands for another value, such as a majority, a derived timeout, or no limit. A model's input is
   * never bound to such a 0.
   */
  readonly zeroIsAutomatic?: boolean;
  /** True if the setting counts nodes or groups of nodes. A scenario without `nodes` infers it from such counts. */
  readonly countsNodes?: boolean;
  /** True for a timeout or a lease. Under faults, the result of a protocol with `traits` states its default. */
  readonly isTimeout?: boolean;
  /** True for a time that each request occupies a resource. Every result states its default. */
  readonly isCost?: boolean;
}

/** Declares a numeric setting of a protocol. The inputs of a model have no flags. */
export interface FlaggedParameter extends NumberParameter, SettingFlags {}

export const SETTING_FLAGS: readonly (keyof SettingFlags)[] = [
  "zeroIsAutomatic",
  "countsNodes",
  "isTimeout",
  "isCost",
];
