/** Reads a simulation's settings, applies defaults, and records which settings were used. */

import { type Distribution, toDistribution } from "../core/distributions.ts";
import { DomainError, show, UsageError } from "../core/errors.ts";
import { type NumberParameter, readParameter } from "../core/settings/parameters.ts";
import type { Settings } from "../core/settings/setting-texts.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import type { UsualSettings } from "../simulation/shared-settings.ts";
import { fileExists, measuredLatency } from "./files.ts";
import { defaultOf, type SharedKey } from "./names.ts";

/** A setting that was read, its value, and whether that value was the default. */
export interface UsedSetting {
  readonly key: string;
  /** The documented name. Defaults to `key`. */
  readonly name?: string;
  readonly text: string;
  readonly default: boolean;
}

/** The value that turns a setting off. */
const NONE = "none";

/** Whether a string names a file rather than a duration or a distribution. */
export const isFile = (text: string): boolean =>
  !/[()]/.test(text) && (/\.\p{L}\w*(?:#.*)?$/u.test(text) || fileExists(text.replace(/#.*/, "")));

export class SettingReader {
  readonly used: UsedSetting[] = [];
  /** Notes about the input files, such as assumptions made while parsing them. */
  readonly notes: string[] = [];
  readonly where: string;
  private readonly defaults: UsualSettings;
  private readonly given: Settings;

  /** @param defaults the protocol's defaults, which take precedence over the shared ones */
  constructor(where: string, defaults: UsualSettings, given: Settings) {
    this.where = where;
    this.defaults = defaults;
    this.given = given;
  }

  /** Returns a reader with the same defaults and different settings. */
  with(given: Settings): SettingReader {
    return new SettingReader(this.where, this.defaults, given);
  }

  has(key: SharedKey): boolean {
    return Object.hasOwn(this.given, key);
  }

  /** Returns a setting's default without recording the setting as used. */
  defaultFor(key: SharedKey): string | undefined {
    return defaultOf(key, this.defaults);
  }

  /**
   * Returns a setting's value or default, and records the setting as used. Returns undefined if the setting
   * is unset or `none`.
   */
  text(key: SharedKey, fallback = defaultOf(key, this.defaults)): string | undefined {
    const given = this.has(key) ? this.given[key] : undefined;
    const text = given ?? fallback;
    if (text === undefined) return undefined;
    if (!this.used.some((setting) => setting.key === key))
      this.used.push({ key, text, default: given === undefined });
    return text === NONE ? undefined : text;
  }

  /** Parses a number or quantity, validates it against `rule`, and returns it in SI units. */
  number(key: SharedKey, rule: Omit<NumberParameter, "meaning">, fallback?: string): number | undefined {
    const text = this.text(key, fallback ?? defaultOf(key, this.defaults));
    if (text === undefined) return undefined;
    return readParameter(this.where, key, text, { ...rule, meaning: key }, true) as number;
  }

  /** Parses a nonnegative constant or distribution. A duration may also come from a file of latencies. */
  distribution(key: SharedKey, dimension: Dimension, fallback?: string): Distribution | undefined {
    const text = this.text(key, fallback ?? defaultOf(key, this.defaults));
    if (text === undefined) return undefined;
    const parsed =
      dimension === "time" && isFile(text)
        ? this.measured(key, text)
        : toDistribution(`${this.where}: ${key}`, text, dimension);
    if (parsed.minimum >= 0) return parsed;
    throw new DomainError(`${this.where}: ${key} must be >= 0 ${SI_UNIT[dimension]}, got ${show(text)}`);
  }

  /** Loads an empirical distribution from a file of latencies, and records notes about it. */
  private measured(key: SharedKey, path: string): Distribution {
    const { distribution, notes } = measuredLatency(path);
    this.notes.push(...notes.map((note) => `${key}: ${note}`), `${key}: ${distribution.describe()}`);
    return distribution;
  }

  /** Throws if the user set any of `keys`. `reason` completes the message "KEY has no effect". */
  rejectIfSet(keys: readonly SharedKey[], reason: string): void {
    const idle = keys.find((key) => this.has(key));
    if (idle !== undefined) throw new UsageError(`${this.where}: ${idle} has no effect ${reason}`);
  }
}
