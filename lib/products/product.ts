/**
 * Defines a product preset: the protocol that simulates a real product, its native settings and their
 * defaults, and its software overhead.
 */

import { DomainError } from "../core/errors.ts";
import { sharedKeysWhere } from "../core/settings/shared-settings.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { WarningCode } from "../core/warning-codes.ts";
import type { Calibration } from "./calibration.ts";

/** Settings by name, with string values as on the command line: `{ checkInterval: "2 s" }`. */
export type Assignments = Readonly<Record<string, string>>;

/** Returns the value or product default of any setting, or "" if it has neither. */
export type SettingLookup = (name: string) => string;

/** One of a product's native settings. */
export interface ProductSetting {
  readonly meaning: string;
  /** The product's documented default. Absent if the setting is off by default. */
  readonly default?: string;
  /** The unit that the product assumes for a bare number. */
  readonly unit?: "ms" | "s";
  /** The manual section or source file that documents the default. */
  readonly source: string;
  /** Older names that the product still accepts. */
  readonly aliases?: readonly string[];
  /** Rewrites the other spellings that the product accepts, such as `false` for `off`. */
  readonly normalize?: (value: string) => string;
  /** The condition under which the setting has an effect, if it depends on the product's other settings. */
  readonly needs?: string;
  /** Tests that condition. The setting is not translated while it is false. */
  readonly applies?: (setting: SettingLookup) => boolean;
  /** Whether this is a limit of the real product that the simulation does not enforce. */
  readonly isLimit?: boolean;
  /** Returns a warning if the real product would not start with this value, or would reject requests. */
  readonly warning?: (value: string, question: ProductQuestion) => string | undefined;
  /** The usual values, if `as` is a function. Explore offers them as a menu. */
  readonly choices?: readonly string[];
  /**
   * How this setting maps to simulation settings. It is one of:
   * - the name of a simulation setting that takes the same value
   * - a table of simulation settings for each allowed value
   * - a function of the value, which can also read any other setting
   *
   * `fsync: "none"` means that requests do not wait for the disk, even if the user describes one.
   */
  readonly as:
    | string
    | Readonly<Record<string, Assignments>>
    | ((value: string, setting: SettingLookup, isStated: boolean) => Assignments);
}

/** A study's question about a product. */
export interface ProductQuestion {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec;
  /** The names of the metrics that the user asked for. */
  readonly metrics: readonly string[];
  /** Whether one of these metrics counts bytes or messages. */
  readonly countsTraffic: boolean;
  /** Whether runs have shown that a busy link is the bottleneck. */
  readonly hasBusyLink: boolean;
  readonly setting: SettingLookup;
}

/** A part of the real product that the simulation leaves out. */
export interface Omission {
  /** A noun phrase that completes "the simulation leaves out". */
  readonly what: string;
  /** A clause that says how this affects the results, or what to do instead. */
  readonly effect: string;
  /** The code of the warning. Defaults to `not-simulated`. */
  readonly code?: WarningCode;
  /** The warning as a caption states it, if the usual text for its code does not apply. */
  readonly finding?: string;
  /** The product's settings for this feature. They are accepted, with a warning. */
  readonly settings?: readonly string[];
  /** Whether a question depends on this feature. Its result then carries a warning. */
  readonly when?: (question: ProductQuestion) => boolean;
}

export interface Product {
  readonly name: string;
  readonly title: string;
  /** The product version that was measured or whose documentation was used. */
  readonly version: string;
  readonly protocol: string;
  readonly settings: Readonly<Record<string, ProductSetting>>;
  /** The behavior of the real product that is simulated, as noun phrases. */
  readonly simulated?: readonly string[];
  readonly notSimulated?: readonly Omission[];
  /** Whether it syncs every write with these settings. A scenario then gives it a disk. */
  readonly syncs?: (setting: SettingLookup) => boolean;
  /** The duration of those writes in the typed builder, which has no disk without this. */
  readonly builderFsync?: string;
  /** Simulation settings for behavior that the product does not let users configure. */
  readonly behavior?: Assignments | ((setting: SettingLookup) => Assignments);
  /**
   * The defaults of its settings as people run it, which replace the product's own in a scenario without a configuration
   * file. Undefined leaves the value to the protocol. In a scenario of such a product, `nodes` counts its servers.
   */
  readonly deployed?: (given: Assignments) => Readonly<Record<string, string | undefined>>;
  /** Simulation settings for the product's software overhead. */
  readonly costs: Assignments;
  /**
   * Benchmarks for measuring the overhead on the user's own hardware. Absent if calibration is not supported.
   */
  readonly calibration?: Calibration;
  /** How the values in `costs` were obtained. */
  readonly costsSource: string;
  /**
   * Accuracy of the preset against real measurements, and how to reproduce the comparison. The list of
   * products shows only the part of this string before the first colon.
   */
  readonly measured: string;
}

/** Returns the current name of a setting that may be given under an older one. */
export const currentName = ({ settings }: Product, name: string): string =>
  Object.keys(settings).find((key) => settings[key].aliases?.includes(name)) ?? name;

/** Returns a copy of the settings under their current names. */
export const withCurrentNames = (product: Product, given: Assignments): Assignments =>
  Object.fromEntries(Object.entries(given).map(([name, value]) => [currentName(product, name), value]));

/** Returns the product with the defaults of `deployed`. */
export function asDeployed(product: Product, given: Assignments): Product {
  const defaults = product.deployed?.(given) ?? {};
  const changed = Object.entries(defaults).map(([name, value]) => {
    const { default: _, ...setting } = product.settings[name];
    return [name, { ...setting, ...(value !== undefined && { default: value }) }];
  });
  return { ...product, settings: { ...product.settings, ...Object.fromEntries(changed) } };
}

/** Lists the product's settings that are accepted but not simulated. */
export const omittedSettings = ({ notSimulated = [] }: Product): string[] =>
  notSimulated.flatMap(({ settings = [] }) => settings);

/** Whether a name belongs to the product rather than to Protolab. */
export const isNative = (product: Product, name: string): boolean =>
  Object.hasOwn(product.settings, name) || omittedSettings(product).includes(name);

/** Returns a setting's value or default in its usual spelling, or undefined if it has neither. */
export function settingValue(product: Product, given: Assignments, name: string): string | undefined {
  if (!Object.hasOwn(product.settings, name)) return given[name];
  const { unit, default: fallback, normalize } = product.settings[name];
  const stated = given[name] ?? fallback;
  if (stated === undefined) return undefined;
  const value = normalize?.(stated) ?? stated;
  return unit !== undefined && /^[\d.]+$/.test(value) ? `${value} ${unit}` : value;
}

export const lookupIn =
  (product: Product, given: Assignments): SettingLookup =>
  (name) =>
    settingValue(product, given, name) ?? "";

/** Returns the simulation settings for a product's fixed behavior. */
export function behaviorOf(product: Product, given: Assignments = {}): Assignments {
  const { behavior = {} } = product;
  return typeof behavior === "function" ? behavior(lookupIn(product, given)) : behavior;
}

/**
 * Returns the simulation settings for a product's costs, its behavior, and its native settings.
 * @throws DomainError if a value is not one of the setting's choices
 */
function presetOf(product: Product, given: Assignments): Assignments {
  const setting = lookupIn(product, given);
  const result: Record<string, string> = { ...product.costs, ...behaviorOf(product, given) };
  for (const [name, { as, applies }] of Object.entries(product.settings)) {
    const value = settingValue(product, given, name);
    if (value === undefined) continue;
    if (typeof as === "object" && !Object.hasOwn(as, value))
      throw new DomainError(
        `${product.name}: ${name} must be one of ${Object.keys(as).join(", ")}, got ${value}`,
      );
    if (applies?.(setting) === false) continue;
    if (typeof as === "string") result[as] = value;
    else Object.assign(result, typeof as === "object" ? as[value] : as(value, setting, name in given));
  }
  return result;
}

/** Whether requests do not wait for the disk. The user's settings describe the disk, but the product decides. */
export const skipsDisk = (product: Product, given: Assignments): boolean =>
  presetOf(product, given)["fsync"] === "none";

export const waitsForDisk = (product: Product, given: Assignments): boolean =>
  product.syncs?.(lookupIn(product, given)) ?? false;

/**
 * Translates a product's native settings to simulation settings. Other settings, such as `rate` and `nodes`,
 * pass through unchanged.
 */
export function simulationSettings(product: Product, given: Assignments): Assignments {
  const unused: string[] = skipsDisk(product, given) ? sharedKeysWhere((row) => row.perNode === "disk") : [];
  const passed = Object.entries(given).filter(([name]) => !isNative(product, name) && !unused.includes(name));
  return { ...presetOf(product, given), ...Object.fromEntries(passed) };
}
