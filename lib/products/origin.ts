/** Records which product preset built a system, so that warnings mention only settings that the user set. */
import { readParameters } from "../core/parameters.ts";
import { canonicalJson, type SystemSpec } from "../core/system.ts";
import { givenOf, type ProductChange, recordGiven } from "../protocols/given-settings.ts";
import { protocolNamed } from "../protocols/index.ts";
import { type Assignments, type Product, simulationSettings } from "./product.ts";

/**
 * Marks a system as built from a product preset, and returns it.
 * @param given the user's settings, under either the product's names or Protolab's
 */
export function fromProduct(system: SystemSpec, product: Product, given: Assignments): SystemSpec {
  const isOwn = (name: string): boolean => Object.hasOwn(product.settings, name);
  const own = Object.fromEntries(Object.entries(given).filter(([name]) => isOwn(name)));
  const direct = Object.keys(given).filter((name) => !isOwn(name));
  const preset = Object.keys(simulationSettings(product, own)).filter((name) => !direct.includes(name));
  const changed = Object.keys(own).flatMap((name) => changeOf(system, product, own, name, direct));
  const settings = givenOf(system)?.settings ?? system.settings;
  recordGiven(system.settings, { settings, product: { name: product.name, preset, changed } });
  return system;
}

/**
 * Returns the simulation settings that one product setting changes. If the product setting has no effect,
 * returns the reason instead. The list is empty if the product setting has its default value.
 */
function changeOf(
  system: SystemSpec,
  product: Product,
  own: Assignments,
  name: string,
  direct: readonly string[],
): ProductChange[] {
  const { [name]: value, ...others } = own;
  const [now, before] = [own, others].map((settings) => simulationSettings(product, settings));
  const changes = Object.keys({ ...now, ...before }).filter(
    (key) => canonicalValue(product, key, now[key]) !== canonicalValue(product, key, before[key]),
  );
  const idle = (reason: string): ProductChange[] => [{ name, changes, reason }];
  if (changes.length === 0) {
    const { as, default: fallback } = product.settings[name];
    const isOtherChoice = typeof as === "object" && value !== fallback;
    return isOtherChoice
      ? idle(`has no effect, because ${value} is simulated like ${fallback ?? "the default"}`)
      : [];
  }
  const left = changes.filter((key) => !direct.includes(key));
  if (left.length === 0) return idle(`has no effect, because ${changes[0]} overrides it`);
  if (left.join() === "fsync" && now.fsync === undefined && system.disk === null)
    return idle("has no effect unless the nodes have a disk (fsync)");
  return [{ name, changes: left }];
}

/** Returns a canonical form of a setting's value, so that `2 s` and `2000 ms` compare equal. */
function canonicalValue({ protocol }: Product, key: string, text: string | undefined): string | undefined {
  const parameter = protocolNamed(protocol).parameters[key];
  if (parameter === undefined) return text;
  const given = text === undefined ? {} : { [key]: text };
  return canonicalJson(readParameters(protocol, { [key]: parameter }, given, { text: true }));
}
