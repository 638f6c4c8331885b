/**
 * Defines a product preset: the protocol that simulates a real product, its native settings and their
 * defaults, and its software overhead.
 */
import { DomainError } from "../core/errors.ts";
import type { Calibration } from "./calibration.ts";

/** Settings by name, with string values as on the command line: `{ checkInterval: "2 s" }`. */
export type Assignments = Readonly<Record<string, string>>;

/** One of a product's native settings. */
export interface ProductSetting {
  readonly meaning: string;
  /** The product's documented default. Absent if the setting is off by default. */
  readonly default?: string;
  /** The unit that the product assumes for a bare number. */
  readonly unit?: "ms" | "s";
  /** The manual section or source file that documents the default. */
  readonly source: string;
  /**
   * How this setting maps to simulation settings. It is one of:
   * - the name of a simulation setting that takes the same value
   * - a table of simulation settings for each allowed value
   * - a function of the value, which can also read the product's other settings
   */
  readonly as:
    | string
    | Readonly<Record<string, Assignments>>
    | ((value: string, setting: (name: string) => string) => Assignments);
}

export interface Product {
  readonly name: string;
  readonly title: string;
  /** The product version that was measured or whose documentation was used. */
  readonly version: string;
  readonly protocol: string;
  readonly settings: Readonly<Record<string, ProductSetting>>;
  /** Simulation settings for the product's software overhead and fixed behavior. */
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

/**
 * Translates a product's native settings to simulation settings. Other settings, such as `rate` and `nodes`,
 * pass through unchanged.
 * @throws DomainError if a value is not one of the setting's choices
 */
export function simulationSettings(product: Product, given: Assignments): Assignments {
  const result: Record<string, string> = { ...product.costs };
  const inUnit = (name: string): string | undefined => {
    const { unit, default: fallback } = product.settings[name];
    const value = given[name] ?? fallback;
    return unit !== undefined && /^[\d.]+$/.test(value ?? "") ? `${value} ${unit}` : value;
  };
  const setting = (name: string): string => inUnit(name) ?? "";
  for (const [name, { as }] of Object.entries(product.settings)) {
    const value = inUnit(name);
    if (value === undefined) continue;
    if (typeof as === "string") {
      result[as] = value;
      continue;
    }
    if (typeof as === "function") {
      Object.assign(result, as(value, setting));
      continue;
    }
    if (!Object.hasOwn(as, value))
      throw new DomainError(
        `${product.name}: ${name} must be one of ${Object.keys(as).join(", ")}, got ${value}`,
      );
    Object.assign(result, as[value]);
  }
  for (const [name, value] of Object.entries(given))
    if (!Object.hasOwn(product.settings, name)) result[name] = value;
  return result;
}
