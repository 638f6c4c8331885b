/**
 * Remembers which settings the user gave for a system.
 *
 * A `SystemSpec` cannot tell. It holds filled-in settings, `derive` resets some settings that it ignores, and a product
 * adds its own. The record is keyed by the `settings` object, so it survives `{ ...system, faults }` but not JSON.
 */
import type { SystemSpec } from "../core/system.ts";

/** A product's own setting that the user changed. */
export interface ProductChange {
  readonly name: string;
  /** The settings of the simulation that it changes. */
  readonly changes: readonly string[];
  /** Why it changes nothing, if that is known from the product alone. Continues the sentence after the name. */
  readonly reason?: string;
}

export interface ProductOrigin {
  readonly name: string;
  /** Settings of the simulation that the product set and the user did not. */
  readonly preset: readonly string[];
  readonly changed: readonly ProductChange[];
}

export interface GivenSettings {
  /** All of the protocol's settings before `derive`. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly product?: ProductOrigin;
}

const records = new WeakMap<object, GivenSettings>();

export function recordGiven(settings: SystemSpec["settings"], given: GivenSettings): void {
  records.set(settings, given);
}

/** Returns undefined for a system that no builder of this process has made. */
export const givenOf = ({ settings }: SystemSpec): GivenSettings | undefined => records.get(settings);
