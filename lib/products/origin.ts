/** Records which product preset built a system, so that warnings mention only settings that the user set. */
import { readParameters } from "../core/settings/parameters.ts";
import { type ConfigAccount, originOf, type ProductChange, withOrigin } from "../core/spec/origin.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../core/spec/system.ts";
import { parseQuantity } from "../core/units.ts";
import type { Warning } from "../core/warning.ts";
import { warningOf } from "../core/warning-codes.ts";
import { protocolNamed } from "../protocols/index.ts";
import { productIndex } from "./index.ts";
import {
  type Assignments,
  isNative,
  lookupIn,
  type Product,
  type ProductQuestion,
  settingValue,
  simulationSettings,
  waitsForDisk,
} from "./product.ts";

/**
 * Returns a copy of a system that is marked as built from a product preset.
 * @param given the user's settings, under either the product's names or Protolab's
 * @param getsDisk whether the product gets a disk by default if it syncs
 * @param config the account of the configuration file that supplied some of these settings
 */
export function fromProduct(
  system: SystemSpec,
  product: Product,
  given: Assignments,
  getsDisk: boolean,
  config?: ConfigAccount,
): SystemSpec {
  const direct = Object.keys(given).filter((name) => !isNative(product, name));
  const preset = Object.keys(simulationSettings(product, given)).filter((name) => !direct.includes(name));
  const changed = Object.keys(given)
    .filter((name) => Object.hasOwn(product.settings, name) && !product.settings[name].isLimit)
    .flatMap((name) => changeOf(product, given, name, getsDisk));
  const origin = { name: product.name, stated: given, preset, changed, ...(config && { config }) };
  return withOrigin(system, "settings", { product: origin });
}

/** Warns if a question about a product's system depends on a part of the product that is not simulated. */
export function productWarnings(
  system: SystemSpec,
  workload: WorkloadSpec,
  metrics: readonly string[],
  countsTraffic = false,
  hasBusyLink = false,
): Warning[] {
  const { name = "", stated = {}, config } = originOf(system, "settings").product ?? {};
  const product = productIndex.get(name);
  if (product === undefined) return [];
  const question = { system, workload, metrics, countsTraffic, hasBusyLink };
  return [
    ...valueWarnings(product, stated, question),
    ...omissionWarnings(product, stated, question),
    ...unusedDisk(product, stated),
    ...(config?.warnings ?? []).map((message): Warning => warningOf("config-file", message)),
  ];
}

/** Warns of each setting with which the real product would not start, or would reject requests. */
function valueWarnings(
  product: Product,
  given: Assignments,
  question: Omit<ProductQuestion, "setting">,
): Warning[] {
  const setting = lookupIn(product, given);
  return Object.entries(product.settings).flatMap(([name, { warning }]): Warning[] => {
    const text = warning?.(setting(name), { ...question, setting });
    return text === undefined ? [] : [warningOf("product-setting", `${product.name}: ${text}`)];
  });
}

/** Warns of each feature that the question depends on and that the simulation leaves out. */
function omissionWarnings(
  product: Product,
  given: Assignments,
  question: Omit<ProductQuestion, "setting">,
): Warning[] {
  const setting = lookupIn(product, given);
  return (product.notSimulated ?? []).flatMap(
    ({ what, effect, settings = [], when, finding, code = "not-simulated" }): Warning[] => {
      const reason = `the simulation leaves out ${what}; ${effect}`;
      const stated = settings.find((name) => Object.hasOwn(given, name));
      if (stated !== undefined)
        return [warningOf("idle-setting", `${product.name}: ${stated} has no effect, because ${reason}`)];
      const applies = when?.({ ...question, setting }) ?? false;
      const message = `${product.name}: ${reason}`;
      return applies ? [warningOf(code, message, { ...(finding && { finding }) })] : [];
    },
  );
}

/** Warns if the user describes a disk that the product does not wait for, and names the setting. */
function unusedDisk(product: Product, given: Assignments): Warning[] {
  if ((given["fsync"] ?? "none") === "none" || simulationSettings(product, given)["fsync"] !== "none")
    return [];
  const names = Object.keys(product.settings).filter((key) => {
    const others = Object.entries(product.settings).map(([name, one]) => [
      name,
      name === key ? one : { ...one, as: () => ({}) },
    ]);
    return (
      simulationSettings({ ...product, settings: Object.fromEntries(others) }, given)["fsync"] === "none"
    );
  });
  const name = names.at(-1);
  const cause = name === undefined ? "" : ` with ${name}=${settingValue(product, given, name)}`;
  const message = `${product.name}: fsync has no effect, because requests do not wait for the disk${cause}`;
  return [warningOf("idle-setting", message)];
}

/**
 * Returns the simulation settings that one product setting changes. If the product setting has no effect,
 * returns the reason instead. The list is empty if the product setting has its default value.
 */
function changeOf(product: Product, given: Assignments, name: string, getsDisk: boolean): ProductChange[] {
  const { [name]: _, ...others } = given;
  const differing = (a: Assignments, b: Assignments): string[] => {
    const [now, before] = [a, b].map((settings) => simulationSettings(product, settings));
    // Parse only texts that differ. The user's own settings are the same in both, and may name files.
    return Object.keys({ ...now, ...before })
      .filter((key) => now[key] !== before[key])
      .filter((key) => canonicalValue(product, key, now[key]) !== canonicalValue(product, key, before[key]));
  };
  const changes = differing(given, others);
  const idle = (reason: string): ProductChange[] => [{ name, changes, reason }];
  const hasDisk = (settings: Assignments): boolean =>
    (simulationSettings(product, settings)["fsync"] ?? "none") !== "none" ||
    (getsDisk && waitsForDisk(product, settings));
  if (changes.join() === "fsync" && !hasDisk(given) && !hasDisk(others))
    return idle("has no effect unless the nodes have a disk (fsync), as with fsync=1ms");
  if (changes.length > 0) return [{ name, changes }];
  const native = (settings: Assignments): Assignments =>
    Object.fromEntries(Object.entries(settings).filter(([key]) => isNative(product, key)));
  const overriding = differing(native(given), native(others)).find((key) => Object.hasOwn(given, key));
  if (overriding !== undefined) return idle(`has no effect, because ${overriding} overrides it`);
  const [value, fallback] = [given, others].map((settings) => settingValue(product, settings, name));
  if (isSameValue(value, fallback)) return [];
  const { needs, applies } = product.settings[name];
  return idle(
    needs === undefined || applies?.(lookupIn(product, given))
      ? `has no effect, because ${value} is simulated like ${fallback ?? "the default"}`
      : `has no effect unless ${needs}`,
  );
}

/** Whether two values are equal, such as `2 s` and `2000 ms`. */
function isSameValue(a = "", b = ""): boolean {
  const seconds = (text: string): number | string => {
    try {
      return parseQuantity("", text, "time");
    } catch {
      return text;
    }
  };
  return seconds(a) === seconds(b);
}

/** Returns a canonical form of a setting's value, so that `2 s` and `2000 ms` compare equal. */
export function canonicalValue(
  { protocol }: Product,
  key: string,
  text: string | undefined,
): string | undefined {
  const parameter = protocolNamed(protocol).parameters[key];
  if (parameter === undefined) return text;
  const given = text === undefined ? {} : { [key]: text };
  return canonicalJson(readParameters(protocol, { [key]: parameter }, given, { text: true }));
}
