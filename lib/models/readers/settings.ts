/** Helpers for `fromSystem`, which derives a model's inputs from a system and its workload. */
import { DomainError, show } from "../../core/errors.ts";
import type { SystemSpec } from "../../core/spec/system.ts";

/** Throws a DomainError that states what a model needs, unless `holds`. */
export function requireThat(where: string, holds: boolean, needed: string): asserts holds {
  if (!holds) throw new DomainError(`${where}: ${needed}`);
}

/** Throws a DomainError unless the system runs one of `protocols` with the `assumed` settings. */
export function requireSystem(
  where: string,
  { protocol, settings }: SystemSpec,
  protocols: readonly string[],
  assumed: SystemSpec["settings"] = {},
): void {
  requireThat(
    where,
    protocols.includes(protocol),
    `protocol must be ${protocols.join(" or ")}, got ${show(protocol)}`,
  );
  for (const [name, value] of Object.entries(assumed))
    requireThat(where, settings[name] === value, `${name} must be ${value}, got ${show(settings[name])}`);
}

/** Returns the named numeric settings. It reads no others, because a sweep lists unread settings as ignored. */
export const numbersOf = <Name extends string>(
  { settings }: SystemSpec,
  ...names: Name[]
): Record<Name, number> =>
  Object.fromEntries(names.map((name) => [name, Number(settings[name])])) as Record<Name, number>;

/** Returns a setting that holds a list or a distribution. */
export const dataOf = <Value>({ settings }: SystemSpec, name: string): Value =>
  settings[name] as unknown as Value;

/** Returns the probability that a message survives the loss faults that apply to all links. */
export const deliveryOf = ({ faults = [] }: SystemSpec): number =>
  faults.reduce(
    (left, one) => (one.fault === "loss" && one.links === null ? left * (1 - one.probability) : left),
    1,
  );
