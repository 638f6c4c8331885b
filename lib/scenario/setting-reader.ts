/** Parses the merged shared settings by their rows in the table, and records which ones were used. */

import { type Distribution, toDistribution } from "../core/distributions.ts";
import { DomainError, show, UsageError, unknownName } from "../core/errors.ts";
import { type NumberParameter, readNumber } from "../core/settings/numbers.ts";
import { type Settings, without } from "../core/settings/setting-texts.ts";
import { domainOf, SHARED_SETTINGS, type SharedKey, sharedRow } from "../core/settings/shared-settings.ts";
import { SI_UNIT } from "../core/units.ts";
import { fileExists, measuredLatency } from "./files.ts";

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

/** The facts about the sources of the settings that remain after merging. */
export interface Sources {
  /** The path of the testbed's file, and the stated settings that come from it. */
  readonly file?: string;
  readonly inFile?: Settings;
  /** The values of weaker sources, including those that an alternative setting has canceled. */
  readonly replaced?: Settings;
  /** True if a product does not wait for the disk, whatever disks the settings describe. */
  readonly skipsDisk?: boolean;
  /** True if any `tcpAckBytes` comes from a product, which also runs without TCP. */
  readonly presetsAck?: boolean;
}

export class SettingReader {
  readonly used: UsedSetting[] = [];
  /** Notes about the input files, such as assumptions made while parsing them. */
  readonly notes: string[] = [];
  /** The reason for each setting of the testbed's file that has no effect. */
  readonly idle: string[] = [];
  readonly where: string;
  readonly sources: Sources;
  private readonly defaults: Settings;
  private given: Settings;

  /** @param defaults the defaults that take precedence over those in the table */
  constructor(where: string, defaults: Settings, given: Settings, sources: Sources = {}) {
    this.where = where;
    this.defaults = defaults;
    this.given = given;
    this.sources = sources;
  }

  /** Returns a reader in which `overrides` replace the stated settings. */
  with(overrides: Settings): SettingReader {
    return new SettingReader(this.where, this.defaults, { ...this.given, ...overrides });
  }

  has(key: SharedKey): boolean {
    return Object.hasOwn(this.given, key);
  }

  /** Returns a setting's default without recording the setting as used. */
  defaultFor(key: SharedKey): string | undefined {
    return this.defaults[key] ?? SHARED_SETTINGS[key].default;
  }

  /** Returns the path of the testbed's file, if the setting comes from there. */
  fileOf(key: SharedKey): string | undefined {
    return this.sources.inFile?.[key] === undefined ? undefined : this.sources.file;
  }

  /**
   * Returns a setting's value or default, and records the setting as used. Returns undefined if the setting
   * is unset or `none`.
   */
  text(key: SharedKey, fallback = this.defaultFor(key)): string | undefined {
    const given = this.has(key) ? this.given[key] : undefined;
    const text = given ?? fallback;
    if (text === undefined) return undefined;
    if (!this.used.some((setting) => setting.key === key))
      this.used.push({ key, text, default: given === undefined });
    return text === NONE ? undefined : text;
  }

  /** Replaces the recorded value of a setting that was read, by a default that follows from other settings. */
  setDefault(key: SharedKey, text: string): void {
    const index = this.used.findIndex((setting) => setting.key === key);
    if (index >= 0) this.used[index] = { key, text, default: true };
  }

  /** Returns one of the choices in the setting's row. */
  choice(key: SharedKey): string | undefined {
    const text = this.text(key);
    const { choices = [] } = SHARED_SETTINGS[key];
    if (text === undefined || choices.includes(text)) return text;
    throw unknownName(this.fileOf(key) ?? this.where, key, text, choices);
  }

  /** Parses a number or quantity, validates it against its row and `bounds`, and returns it in SI units. */
  number(key: SharedKey, fallback?: string, bounds?: Pick<NumberParameter, "max">): number | undefined {
    const text = this.text(key, fallback);
    if (text === undefined) return undefined;
    return readNumber(this.fileOf(key) ?? this.where, key, text, { ...domainOf(key), ...bounds }, true);
  }

  /** Parses a nonnegative constant or distribution, or reads it from a file of latencies. */
  distribution(key: SharedKey, fallback?: string): Distribution | undefined {
    const text = this.text(key, fallback);
    if (text === undefined) return undefined;
    const { dimension = "one", readsFile } = SHARED_SETTINGS[key];
    const where = `${this.fileOf(key) ?? this.where}: ${key}`;
    const parsed =
      readsFile && isFile(text) ? this.measured(key, text) : toDistribution(where, text, dimension);
    if (parsed.minimum >= 0) return parsed;
    throw new DomainError(`${where} must be >= 0 ${SI_UNIT[dimension]}, got ${show(text)}`);
  }

  /** Loads an empirical distribution from a file of latencies, and records notes about it. */
  private measured(key: SharedKey, path: string): Distribution {
    const { distribution, notes } = measuredLatency(path);
    this.notes.push(...notes.map((note) => `${key}: ${note}`), `${key}: ${distribution.describe()}`);
    return distribution;
  }

  /**
   * Throws if the user set any of `keys`. `reason` completes the message "KEY has no effect". A testbed's file
   * serves many studies, so its setting is only dropped and noted, unless the file contradicts itself.
   */
  rejectIfSet(keys: readonly SharedKey[], reason: string): void {
    const siblings = Object.keys(this.sources.inFile ?? {});
    for (const key of keys.filter((one) => this.has(one))) {
      const file = this.fileOf(key);
      const message = `${file ?? this.where}: ${key} has no effect ${reason}`;
      if (file === undefined || siblings.some((other) => sharedRow(other)?.replaces?.includes(key)))
        throw new UsageError(message);
      this.idle.push(message);
      this.given = without(this.given, [key]);
    }
  }
}
