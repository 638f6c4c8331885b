/**
 * Records which of a system's settings the user specified.
 *
 * A `SystemSpec` does not show this. Its defaults are filled in, `derive` resets some settings that it
 * ignores, and a product adds settings of its own. The record is keyed by the `settings` object, so it
 * survives `{ ...system, faults }` but not a round trip through JSON.
 */
import type { SystemSpec } from "../core/system.ts";

/** A product-specific setting that the user changed. */
export interface ProductChange {
  readonly name: string;
  /** The protocol settings that it maps to. */
  readonly changes: readonly string[];
  /**
   * Why the setting has no effect, if the product alone determines that. In the message, it follows the name.
   */
  readonly reason?: string;
}

export interface ProductOrigin {
  readonly name: string;
  /** Protocol settings that the product set and the user did not. */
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

/** Returns the settings recorded for a system, or undefined if it was not built in this process. */
export const givenOf = ({ settings }: SystemSpec): GivenSettings | undefined => records.get(settings);
