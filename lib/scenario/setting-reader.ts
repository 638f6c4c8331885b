/** Reads the settings of one simulation, with a protocol's defaults, and remembers which were used. */

import { type Distribution, toDistribution } from "../core/distributions.ts";
import { DomainError, show, UsageError } from "../core/errors.ts";
import { type NumberParameter, readParameter } from "../core/parameters.ts";
import type { Settings } from "../core/setting-texts.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import type { UsualSettings } from "../simulation/usual-settings.ts";
import { fileExists, measuredLatency } from "./files.ts";
import { defaultOf, type SharedKey } from "./names.ts";

/** One setting as it was used. */
export interface UsedSetting {
  readonly key: string;
  /** The documented name. Defaults to `key`. */
  readonly name?: string;
  readonly text: string;
  readonly default: boolean;
}

/** What stands for "there is none". */
const NONE = "none";

/** Whether a text names a file, rather than a time or a distribution. */
export const isFile = (text: string): boolean =>
  !/[()]/.test(text) && (/\.\p{L}\w*(?:#.*)?$/u.test(text) || fileExists(text.replace(/#.*/, "")));

export class SettingReader {
  readonly used: UsedSetting[] = [];
  /** What was guessed about files that settings name. */
  readonly notes: string[] = [];
  readonly where: string;
  private readonly defaults: UsualSettings;
  private readonly given: Settings;

  /** @param defaults of the protocol, before those of the command */
  constructor(where: string, defaults: UsualSettings, given: Settings) {
    this.where = where;
    this.defaults = defaults;
    this.given = given;
  }

  /** A reader of other settings for the same protocol. */
  with(given: Settings): SettingReader {
    return new SettingReader(this.where, this.defaults, given);
  }

  has(key: SharedKey): boolean {
    return Object.hasOwn(this.given, key);
  }

  /** The default of a setting, without reading it. */
  usual(key: SharedKey): string | undefined {
    return defaultOf(key, this.defaults);
  }

  /** The text of a setting, or undefined when there is neither it nor a default, or it is `none`. */
  text(key: SharedKey, fallback = defaultOf(key, this.defaults)): string | undefined {
    const given = this.has(key) ? this.given[key] : undefined;
    const text = given ?? fallback;
    if (text === undefined) return undefined;
    if (!this.used.some((setting) => setting.key === key))
      this.used.push({ key, text, default: given === undefined });
    return text === NONE ? undefined : text;
  }

  /** A number or quantity of a domain, in SI. */
  number(key: SharedKey, rule: Omit<NumberParameter, "meaning">, fallback?: string): number | undefined {
    const text = this.text(key, fallback ?? defaultOf(key, this.defaults));
    if (text === undefined) return undefined;
    return readParameter(this.where, key, text, { ...rule, meaning: key }, true) as number;
  }

  /** A quantity or a distribution that is never negative. */
  distribution(key: SharedKey, dimension: Dimension, fallback?: string): Distribution | undefined {
    const text = this.text(key, fallback ?? defaultOf(key, this.defaults));
    if (text === undefined) return undefined;
    const drawn =
      dimension === "time" && isFile(text)
        ? this.measured(key, text)
        : toDistribution(`${this.where}: ${key}`, text, dimension);
    if (drawn.minimum >= 0) return drawn;
    throw new DomainError(`${this.where}: ${key} must be >= 0 ${SI_UNIT[dimension]}, got ${show(text)}`);
  }

  /** Latencies of a file, told with what was guessed. */
  private measured(key: SharedKey, path: string): Distribution {
    const { distribution, notes } = measuredLatency(path);
    this.notes.push(...notes.map((note) => `${key}: ${note}`), `${key}: ${distribution.describe()}`);
    return distribution;
  }

  /** Refuses settings that nothing would read. */
  refuse(keys: readonly SharedKey[], reason: string): void {
    const idle = keys.find((key) => this.has(key));
    if (idle !== undefined) throw new UsageError(`${this.where}: ${idle} has no effect ${reason}`);
  }
}
