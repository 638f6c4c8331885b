/**
 * Records which of a system's settings the user specified.
 *
 * A `SystemSpec` does not show this, for three reasons: its defaults are already filled in, the protocol's
 * `derive` function resets some unused settings, and a product preset adds settings of its own.
 *
 * The record is keyed by the `settings` object, so it survives `{ ...system, faults }` but not a round trip
 * through JSON.
 */
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import type { Warning } from "../core/warning.ts";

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
  /** Protocol settings that the product set and the user did not. */
  readonly preset: readonly string[];
  readonly changed: readonly ProductChange[];
  readonly config: ConfigAccount | undefined;
  /** Warns if a question depends on a part of the product that is not simulated. */
  readonly warnings: (system: SystemSpec, workload: WorkloadSpec, metrics: readonly string[]) => Warning[];
}

export interface GivenSettings {
  /** All of the protocol's settings, before its `derive` function computes the derived defaults. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly product?: ProductOrigin;
}

const records = new WeakMap<object, GivenSettings>();

export function recordGiven(settings: SystemSpec["settings"], given: GivenSettings): void {
  records.set(settings, given);
}

/** Returns the settings recorded for a system, or undefined if it was not built in this process. */
export const givenOf = ({ settings }: SystemSpec): GivenSettings | undefined => records.get(settings);

/** Returns the distinct accounts of the systems' configuration files as a JSON field, absent if there are none. */
export function configurationsOf(cases: readonly { readonly system: SystemSpec }[]): {
  readonly configurations?: readonly ConfigAccount[];
} {
  const accounts = cases.flatMap(({ system }) => givenOf(system)?.product?.config ?? []);
  const configurations = [...new Map(accounts.map((one) => [JSON.stringify(one), one])).values()];
  return configurations.length === 0 ? {} : { configurations };
}
