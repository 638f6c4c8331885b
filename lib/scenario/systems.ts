/** Builds a named system, either a protocol or a product, from `key=value` strings. */

import { refuseUnknown } from "../core/errors.ts";
import { preferredName, preferredNames, storedKey } from "../core/preferred-names.ts";
import { readSettings } from "../core/setting-texts.ts";
import type { Dimension } from "../core/units.ts";
import { readConfiguration } from "../products/configuration.ts";
import { productIndex } from "../products/index.ts";
import { fromProduct } from "../products/origin.ts";
import { type Assignments, type Product, simulationSettings } from "../products/product.ts";
import { protocolNamed } from "../protocols/index.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { fileText } from "./files.ts";
import { readSimulateInput, type SimulateInput } from "./input.ts";
import { SHARED_DIMENSIONS, SHARED_KEYS } from "./names.ts";

/** Returns the protocol that simulates a protocol or product. */
export const protocolOf = (name: string): AnyProtocol =>
  protocolNamed(productIndex.get(name)?.protocol ?? name);

/** Lists the names of all settings that a protocol or product accepts. */
function settingNames(name: string): string[] {
  const product = productIndex.get(name);
  const own = product === undefined ? [] : [...Object.keys(product.settings), "config"];
  return [...own, ...preferredNames(protocolOf(name).parameters), ...SHARED_KEYS];
}

/** @throws UsageError if a protocol or product does not accept one of these settings */
export function checkSettingNames(where: string, name: string, keys: readonly string[]): void {
  const names = keys.map((key) => preferredName(protocolOf(name).parameters, key));
  refuseUnknown(`${where} ${name}`, "setting", names, settingNames(name));
}

/**
 * Builds the system, the workload, and the run options from `key=value` strings.
 *
 * @param where the caller's name, for errors
 * @throws UsageError for an unknown system, or a setting that is unknown, repeated, or has no effect
 * @throws DomainError for an invalid value
 */
export function readSystem(
  where: string,
  name: string,
  texts: readonly string[],
  faults: readonly string[] = [],
): SimulateInput {
  const product = productIndex.get(name);
  if (product === undefined) return readSimulateInput(protocolNamed(name), texts, faults, where);
  const given = productSettings(product, texts);
  checkSettingNames(where, name, Object.keys(given));
  const translated = Object.entries(simulationSettings(product, given)).map((pair) => pair.join("="));
  const input = readSimulateInput(protocolOf(name), translated, faults, where);
  fromProduct(input.system, product, given);
  return input;
}

/** Reads a product's settings, including those in the file that `config` names. */
function productSettings(product: Product, texts: readonly string[]): Assignments {
  const { config, ...stated } = readSettings(product.name, "--set", texts) as Record<string, string>;
  const fromFile = config === undefined ? {} : readConfiguration(product, fileText(config), config);
  return { ...fromFile, ...stated };
}

/**
 * Translates a product's settings into its protocol's settings, without the product's CPU costs and other
 * machine defaults.
 */
export function protocolTexts(name: string, texts: readonly string[]): readonly string[] {
  const product = productIndex.get(name);
  if (product === undefined) return texts;
  const given = productSettings(product, texts);
  const isStated = (key: string): boolean =>
    Object.hasOwn(given, key) && !Object.hasOwn(product.settings, key);
  return Object.entries(simulationSettings(product, given))
    .filter(([key]) => Object.hasOwn(protocolOf(name).parameters, key) || isStated(key))
    .map((pair) => pair.join("="));
}

/** Name of the sweep parameter that selects among a scenario's systems. */
export const SYSTEM = "system";

/**
 * Returns the dimension of each setting of the given systems. A product's own settings count as
 * dimensionless, because their values use the units of the product's documentation and are not converted to
 * SI.
 */
export function dimensionsOf(names: readonly string[]): Record<string, Dimension> {
  const dimensions: Record<string, Dimension> = {};
  for (const name of names) {
    const { parameters } = protocolOf(name);
    for (const key of [...settingNames(name), ...Object.keys(parameters)]) {
      const parameter = parameters[storedKey(parameters, key)];
      const own = parameter !== undefined && "dimension" in parameter ? parameter.dimension : undefined;
      dimensions[key] = own ?? SHARED_DIMENSIONS[key] ?? "one";
    }
  }
  return dimensions;
}
