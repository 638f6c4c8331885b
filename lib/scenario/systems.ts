/** Builds a named system, either a protocol or a product, from its settings. */

import { withUnitTexts } from "../core/cell-units.ts";
import { UsageError, unknownName } from "../core/errors.ts";
import { readSettings, type Settings, without } from "../core/settings/setting-texts.ts";
import { sharedRow } from "../core/settings/shared-settings.ts";
import type { CalibrationOrigin } from "../core/spec/calibration.ts";
import { withNotes } from "../core/spec/file-notes.ts";
import { type ConfigAccount, withOrigin } from "../core/spec/origin.ts";
import { type Dimension, formatQuantity } from "../core/units.ts";
import type { PointShape } from "../measure/planning/points.ts";
import { accountNotes, readConfiguration } from "../products/config/configuration.ts";
import { productIndex } from "../products/index.ts";
import { fromProduct } from "../products/origin.ts";
import {
  type Assignments,
  asDeployed,
  currentName,
  isNative,
  omittedSettings,
  type Product,
  simulationSettings,
  withCurrentNames,
} from "../products/product.ts";
import { protocolNamed } from "../protocols/index.ts";
import { profileOf } from "../simulation/profile.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { isDescriptionFile, isPathOf, rejectBareCounts } from "./deployment.ts";
import { configFiles, fileText } from "./files.ts";
import { readSimulateInput, type SimulateInput, settingsOf } from "./input.ts";
import { CALIBRATION, fittedCosts } from "./settings/calibration.ts";
import { withFileSettings, withServerCount } from "./settings/merge.ts";
import { describing } from "./settings/stated-values.ts";
import { plainValue } from "./settings/structured-values.ts";

/** Returns the protocol that simulates a protocol or product. */
export const protocolOf = (name: string): AnyProtocol =>
  protocolNamed(isDescriptionFile(name) ? "services" : (productIndex.get(name)?.protocol ?? name));

/** Settings that supply a product's configuration: as paths, as contents, and the sections to use. */
const CONFIG_SETTINGS = ["config", "configText", "configSection"];

/** Lists the names of all settings that a protocol or product accepts. */
export function settingNames(name: string): string[] {
  const product = productIndex.get(name);
  const own =
    product === undefined
      ? []
      : [...Object.keys(product.settings), ...omittedSettings(product), ...CONFIG_SETTINGS];
  const protocol = protocolOf(name);
  return [...own, ...Object.keys(protocol.parameters), ...profileOf(protocol).sharedKeys];
}

/** Returns the documented name of a setting that may be given under another name that its product accepts. */
function documentedName(name: string, key: string): string {
  const product = productIndex.get(name);
  return product === undefined ? key : currentName(product, key);
}

/** Whether a setting applies to a protocol or product. */
export function hasSetting(name: string, key: string): boolean {
  const protocol = protocolOf(name);
  if (key === CALIBRATION) return true;
  if (key === "leaderIn") return Object.hasOwn(protocol.parameters, "initialLeader");
  return isPathOf(protocol, key) || settingNames(name).includes(documentedName(name, key));
}

/** @throws UsageError if none of the protocols or products accepts one of these settings */
export function checkSettingNames(
  where: string,
  systems: string | readonly string[],
  keys: readonly string[],
): void {
  const names = [...new Set([systems].flat())];
  for (const name of names) rejectBareCounts(where, protocolOf(name), keys);
  const known = [...new Set(names.flatMap(settingNames))];
  const unknown = keys.find((key) => !known.includes(key) && !names.some((name) => hasSetting(name, key)));
  if (unknown === undefined) return;
  const product = names.find((name) => productIndex.has(name));
  const note = product && `no other setting of ${product} is simulated`;
  throw unknownName(`${where} ${names.join(", ")}`, "setting", unknown, known, note);
}

/**
 * Builds the system, the workload, and the run options from settings, by name or as `key=value` strings.
 *
 * @param where the caller's name, for errors
 * @param common the default workload of a sweep of several systems
 * @throws UsageError for an unknown system, or a setting that is unknown, repeated, or has no effect
 * @throws DomainError for an invalid value
 */
export function readSystem(
  where: string,
  name: string,
  texts: readonly string[] | Settings,
  faults: readonly string[] = [],
  common: Settings = {},
): SimulateInput {
  const { settings, origin } = calibrated(name, settingsOf(where, texts));
  if (origin === undefined) return readStated(where, name, settings as Settings, faults, common);
  const units = dimensionsOf([name]);
  const all = Object.entries(settings).map(([key, value]) => [
    key,
    typeof value === "number" ? formatQuantity(value, units[key] ?? "one", 12) : value,
  ]);
  const input = readStated(where, name, Object.fromEntries(all), faults, common);
  const system = withOrigin(input.system, "protocol", { calibration: origin });
  return { ...input, system };
}

/** Replaces the setting `calibration` by the costs that it gives to a system. */
export function calibrated(
  name: string,
  stated: PointShape,
): { readonly settings: PointShape; readonly origin?: CalibrationOrigin } {
  const { [CALIBRATION]: given, ...others } = stated;
  if (given === undefined || CALIBRATION in protocolOf(name).parameters) return { settings: stated };
  const { values, origin } = fittedCosts(stated, name, (key) => hasSetting(name, key), dimensionsOf([name]));
  return { settings: { ...others, ...values }, origin };
}

function readStated(
  where: string,
  name: string,
  stated: Settings,
  faults: readonly string[],
  common: Settings,
): SimulateInput {
  const protocol = protocolOf(name);
  if (isDescriptionFile(name)) {
    // Read the file first, so that a missing file is reported as such.
    fileText(name);
    if ("services" in stated) throw new UsageError(`${where}: services must be set once, got it twice`);
    return readSimulateInput(protocol, { services: name, ...stated }, faults, where, undefined, common);
  }
  const shipped = productIndex.get(name);
  if (shipped === undefined) return readSimulateInput(protocol, stated, faults, where, undefined, common);
  const { given, config } = productSettings(shipped, stated);
  checkSettingNames(where, name, Object.keys(given));
  const counted = withServerCount(where, protocol, withFileSettings(where, protocol, given), shipped);
  const product = config ? shipped : asDeployed(shipped, counted);
  const input = readSimulateInput(protocol, given, faults, where, product, common);
  const preset = fromProduct(
    input.system,
    product,
    describing(withServerCount(where, protocol, input.stated, product)),
    true,
    config,
  );
  const account =
    config === undefined ? [] : accountNotes(config).map((note) => `${config.files[0]}: ${note}`);
  const notes = faults.length === 0 ? input.notes : [...input.notes, ...nodeRoles(input)];
  return { ...input, system: withNotes(preset, "settings", account), notes };
}

/** Says which node has which role, if there are several roles. Faults refer to nodes by number. */
function nodeRoles({ protocol, system }: SimulateInput): string[] {
  const roles = system.network.placement.map((_, node) => protocol.role?.(node, system.settings));
  const ranges = roles.flatMap((role, first) => {
    if (role === roles[first - 1]) return [];
    let last = first;
    while (last + 1 < roles.length && roles[last + 1] === role) last++;
    return [`${role} ${first}${last > first ? ` to ${last}` : ""}`];
  });
  return ranges.length < 2 ? [] : [`each node is a separate machine: ${ranges.join(", ")}`];
}

/** Reads a product's settings, including those in its configuration files. */
function productSettings(
  product: Product,
  settings: Settings,
): { readonly given: Assignments; readonly config?: ConfigAccount } {
  const all = withCurrentNames(product, settings);
  const { config, configText, configSection, ...stated } = all;
  if (config !== undefined && configText !== undefined)
    throw new UsageError(`${product.name}: config and configText must not be given together`);
  if (config === undefined && configText === undefined) {
    if (configSection === undefined) return { given: stated };
    throw new UsageError(`${product.name}: configSection has no effect without config or configText`);
  }
  // Contents never give access to files, so their includes are not followed.
  const source =
    config === undefined ? { files: [{ path: "configText", text: configText }] } : configFiles(config);
  const sections = configSection?.split("#") ?? [];
  const overridden = Object.keys(
    withServerCount(product.name, protocolNamed(product.protocol), stated, product),
  );
  const { settings: read, account } = readConfiguration(product, source, sections, overridden);
  return { given: { ...without(read, overridden), ...stated }, config: account };
}

/**
 * Translates a product's settings into its protocol's settings, without the product's CPU costs and other
 * machine defaults.
 */
export function protocolTexts(name: string, texts: readonly string[]): readonly string[] {
  const product = productIndex.get(name);
  if (product === undefined) return texts;
  const { given } = productSettings(product, readSettings(name, "--set", texts));
  const isStated = (key: string): boolean => Object.hasOwn(given, key) && !isNative(product, key);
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
  for (const name of new Set(names)) {
    const { parameters } = protocolOf(name);
    for (const key of settingNames(name)) {
      const parameter = parameters[key];
      const own = parameter !== undefined && "dimension" in parameter ? parameter.dimension : undefined;
      dimensions[key] = own ?? sharedRow(key)?.dimension ?? "one";
    }
  }
  return dimensions;
}

/** Replaces the lists, objects, and distributions among a scenario's settings by their texts. */
export function withTexts(systems: readonly string[], given: object): PointShape {
  const settings = withUnitTexts(given);
  if (typeof settings !== "object" || settings === null || Array.isArray(settings)) return settings as never;
  const named = Reflect.get(settings, SYSTEM);
  const all = typeof named === "string" ? [named] : systems;
  const textOf = (key: string, value: object): unknown => {
    checkSettingNames("scenario", all, [key]);
    const own = all.map(protocolOf).flatMap(({ parameters }) => parameters[key] ?? []);
    if (key === CALIBRATION || own.some(({ kind }) => kind === "list" || kind === "table" || kind === "text"))
      return JSON.stringify(value, (_, part) => (typeof part?.sample === "function" ? part.spec : part));
    return plainValue("scenario", key, value, dimensionsOf(all)[key], own.length > 0 ? {} : sharedRow(key));
  };
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      key,
      typeof value === "object" && value !== null ? textOf(key, value) : value,
    ]),
  );
}
