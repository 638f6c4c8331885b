/**
 * Keeps the facts about how a system or workload was described, which its values do not show. They are plain data
 * in the spec's field `origin`, so they survive copies and JSON. They never affect a run or its key.
 *
 * Each fact belongs to one field of the spec, and stores a digest of that field. In a copy such as
 * `{ ...system, disk }`, the facts about the old disk therefore no longer apply.
 */

import type { CalibrationOrigin } from "./calibration.ts";

/** The facts about one field of a spec. */
export interface FieldOrigin {
  /** The digest of the field's value when the facts were recorded. */
  readonly digest: number;
  /** Notes for results, such as the assumptions made while reading a file. */
  readonly notes?: readonly string[];
  /** Of `protocol`: the notes on its implementation, which charts state too. */
  readonly implementation?: readonly string[];
  /** Of `protocol`: the fitted costs. */
  readonly calibration?: CalibrationOrigin;
  /** Of `settings`: the values that the protocol's `derive` function replaced. */
  readonly replaced?: Readonly<Record<string, unknown>>;
  /** Of `settings`: the product that supplied them. */
  readonly product?: ProductOrigin;
  /** Of `network`: the numeric settings of the scenario that built the system, as texts. */
  readonly texts?: Readonly<Record<string, string>>;
  /** Of `network`: the settings that were plain numbers, although such a value is unlikely in SI units. */
  readonly unitless?: Readonly<Record<string, number>>;
  /** True if the user chose no `disk`, or if all `clients` use the leader or all requests one of the `keys` by default. */
  readonly isDefault?: boolean;
  /** Of `clients` and `keys`: true if the system chose them. */
  readonly isUsual?: boolean;
}

/** The facts about a spec, by the name of the field that they describe. */
export type SpecOrigin = Readonly<Record<string, FieldOrigin>>;

/** A product-specific setting that the user changed. */
export interface ProductChange {
  readonly name: string;
  /** The protocol settings that this product setting maps to. */
  readonly changes: readonly string[];
  /**
   * The reason why the setting has no effect, if the product can tell without consulting the protocol's
   * settings. The warning shows this text after the setting's name.
   */
  readonly reason?: string;
}

/** The location of a directive in a configuration file. */
export interface ConfigPlace {
  readonly file: string;
  /** The line number, or 0 for a default that applies because the file omits the setting. */
  readonly line: number;
}

/** Says which parts of a product's configuration files were read, and which were ignored. */
export interface ConfigAccount {
  readonly files: readonly string[];
  /** The sections that were used, such as "backend shop". */
  readonly sections: readonly string[];
  readonly read: readonly (ConfigPlace & { readonly setting: string; readonly value: string })[];
  /** Ignored directives. Their values are omitted, because they may be passwords. */
  readonly ignored: readonly (ConfigPlace & { readonly name: string; readonly reason: string })[];
  /** Assumptions about settings that the files lack. */
  readonly notes: readonly string[];
  /** Messages about ignored directives that may change the real product's results. */
  readonly warnings: readonly string[];
}

export interface ProductOrigin {
  readonly name: string;
  /** The user's settings, under the product's names or Protolab's. They include those read from `config`. */
  readonly stated: Readonly<Record<string, string>>;
  /** Protocol settings that the product set and the user did not. */
  readonly preset: readonly string[];
  readonly changed: readonly ProductChange[];
  readonly config?: ConfigAccount;
}

type Facts = Omit<FieldOrigin, "digest">;
type Spec = { readonly origin?: SpecOrigin };

const digests = new WeakMap<object, number>();

/** Returns the 32-bit FNV-1a hash of a value's JSON. */
export function digestOf(value: unknown): number {
  const isObject = typeof value === "object" && value !== null;
  const known = isObject ? digests.get(value) : undefined;
  if (known !== undefined) return known;
  const text = JSON.stringify(value) ?? "";
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  if (isObject) digests.set(value, hash);
  return hash;
}

/** Returns the facts about a field. There are none if the field has changed since they were recorded. */
export function originOf<S extends Spec>(spec: S, field: keyof S & string): Facts {
  const facts = spec.origin?.[field];
  return facts !== undefined && facts.digest === digestOf(spec[field]) ? facts : {};
}

/** Returns a copy of a spec with further facts about a field. */
export const withOrigin = <S extends Spec>(spec: S, field: keyof S & string, facts: Facts): S => ({
  ...spec,
  origin: { ...spec.origin, [field]: { ...originOf(spec, field), digest: digestOf(spec[field]), ...facts } },
});

/** Whether `key` names the origin of a system or a workload, which comparisons and hashes leave out. */
export const isOrigin = (owner: object, key: string): boolean =>
  key === "origin" &&
  ("network" in owner || "arrivals" in owner) &&
  typeof Reflect.get(owner, key) === "object";
