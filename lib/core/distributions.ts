/**
 * Probability distributions. The simulator and the analytical models use the same distribution objects.
 *
 * Each family has its own file under `distributions/`. This module parses specs and strings, and
 * combines distributions. To add a family, write its file, then add the family to `families.ts`, to
 * `DistributionSpec`, and to the list in `distributions.test.ts`.
 */

import { deterministicFamily } from "./distributions/deterministic.ts";
import type { Distribution, DistributionSpec } from "./distributions/distribution.ts";
import { FAMILIES } from "./distributions/families.ts";
import { type Family, make } from "./distributions/family.ts";
import { mixtureOf } from "./distributions/mixture.ts";
import { readScale } from "./distributions/scaled.ts";
import { readShift } from "./distributions/shifted.ts";
import { looksLikeCall, parseCall } from "./distributions/text.ts";
import { DomainError, show, UsageError, unknownName } from "./errors.ts";
import { rejectDeepJson } from "./limits.ts";
import { type Dimension, parseQuantity, type TimeInput } from "./units.ts";

export { type DeterministicSpec, deterministic } from "./distributions/deterministic.ts";
export type { Distribution, DistributionSpec } from "./distributions/distribution.ts";
export { type EmpiricalSpec, empirical } from "./distributions/empirical.ts";
export { type ErlangSpec, erlang } from "./distributions/erlang.ts";
export { type ExponentialSpec, exponential } from "./distributions/exponential.ts";
export {
  type HyperexponentialSpec,
  hyperexponential,
  hyperexponentialFrom,
} from "./distributions/hyperexponential.ts";
export { type LognormalSpec, lognormal } from "./distributions/lognormal.ts";
export type { MixtureSpec } from "./distributions/mixture.ts";
export { type NormalTruncatedSpec, normalTruncated } from "./distributions/normal-truncated.ts";
export { type ParetoSpec, pareto } from "./distributions/pareto.ts";
export type { ScaledSpec } from "./distributions/scaled.ts";
export type { ShiftedSpec } from "./distributions/shifted.ts";
export { type UniformSpec, uniform } from "./distributions/uniform.ts";
export { type WeibullSpec, weibull } from "./distributions/weibull.ts";

/** The name of each distribution family, with an example of its syntax for help text. */
export const DISTRIBUTIONS: readonly { readonly name: string; readonly example: string }[] = FAMILIES.map(
  ({ name, example }) => ({ name, example }),
);

/** Any accepted form of a distribution: the object, its spec, a constant in SI units, or a string. */
export type DistributionInput = Distribution | DistributionSpec | TimeInput;

function familyOf(where: string, name: unknown): Family {
  const known = FAMILIES.map((family) => family.name);
  if (typeof name !== "string")
    throw new UsageError(
      `${where}: distribution must be a name, got ${show(name)} (known: ${known.join(", ")})`,
    );
  const family = FAMILIES.find((candidate) => candidate.name === name);
  if (family === undefined) throw unknownName(where, "distribution", name, known);
  return family;
}

function fromData(
  prefix: string,
  data: Readonly<Record<string, unknown>>,
  dimension: Dimension,
): Distribution {
  if (!Object.hasOwn(data, "distribution")) {
    throw new UsageError(
      `${prefix === "" ? "distributionFrom" : prefix}: distribution is missing (known: ${FAMILIES.map((f) => f.name).join(", ")})`,
    );
  }
  const { distribution, ...given } = data;
  const family = familyOf(prefix === "" ? "distributionFrom" : prefix, distribution);
  const where = prefix === "" ? family.name : `${prefix}: ${family.name}`;
  // A hyperexponential takes either lists (`p`, `means`) or two numbers (`mean`, `scv`).
  if (family.fromData !== undefined && !(family.forms.length > 0 && Object.hasOwn(given, "scv")))
    return family.fromData(
      where,
      given,
      (at, value) => toDistribution(at, value as never, dimension),
      dimension,
      false,
    );
  return make(where, family, given, dimension);
}

function fromText(where: string, text: string, dimension: Dimension): Distribution {
  if (text.startsWith("{")) return fromData(where, fromJson(where, text), dimension);
  if (!looksLikeCall(text)) {
    const value = parseQuantity(where, text, dimension);
    return make(where, deterministicFamily, { value }, dimension);
  }
  const bare = /^\s*(\w+)/.exec(text)?.[1];
  const family = familyOf(where, bare);
  const read = (w: string, value: unknown): Distribution => toDistribution(w, value as never, dimension);
  if (family.fromText !== undefined) return family.fromText(`${where}: ${family.name}`, text, read);
  const { name, given } = parseCall(where, text, family.example);
  const at = `${where}: ${name}`;
  if (family.forms.length > 0) return make(at, family, given, dimension, true);
  if (family.fromData === undefined || family.example.includes("["))
    throw new UsageError(`${where}: ${name} cannot be written as text (write ${family.example} in code)`);
  return family.fromData(at, given, read, dimension, true);
}

/** Parses a distribution spec that is stored as a JSON string, as it is in settings. */
function fromJson(where: string, text: string): Readonly<Record<string, unknown>> {
  rejectDeepJson(where, text);
  try {
    return JSON.parse(text);
  } catch {
    throw new UsageError(`${where} must be a distribution spec in valid JSON, got ${show(text)}`);
  }
}

/**
 * Creates a distribution from its spec.
 *
 * @throws UsageError if the family or a parameter is unknown
 * @throws DomainError if a value is out of range
 */
export function distributionFrom(spec: DistributionSpec): Distribution {
  if (spec === null || typeof spec !== "object" || Array.isArray(spec))
    throw new UsageError(`distributionFrom: spec must be an object with distribution, got ${show(spec)}`);
  return fromData("", spec as unknown as Readonly<Record<string, unknown>>, "time");
}

/**
 * Returns the mean of the distribution that a spec describes.
 *
 * For a constant or a lognormal, it avoids creating the distribution, because a sweep can build millions of systems.
 *
 * @throws the same errors as `distributionFrom`
 * @example meanOf({ distribution: "exponential", mean: 0.001 }); // => 0.001
 */
export function meanOf(spec: DistributionSpec): number {
  const isLognormal = spec?.distribution === "lognormal" && "scv" in spec && Object.keys(spec).length === 3;
  if (isLognormal && Number.isFinite(spec.mean + spec.scv) && spec.mean > 0 && spec.scv > 0) return spec.mean;
  const isConstant =
    spec?.distribution === "deterministic" && Number.isFinite(spec.value) && Object.keys(spec).length === 2;
  return isConstant ? spec.value : distributionFrom(spec).mean;
}

function isDistribution(given: object): given is Distribution {
  return typeof (given as { sample?: unknown }).sample === "function";
}

/**
 * Converts a spec, a number, or a string to a distribution.
 *
 * A number is a constant in SI units. A string looks like `5 ms`, `exponential(mean=1 ms)`, `lognormal(p50=1
 * ms, p99=6 ms)`, or `shifted(of=…, by=5 ms)`. A distribution object is returned unchanged.
 *
 * @param where prefix for error messages, such as `network.lan: rtt`
 * @param dimension dimension of the units in strings. Defaults to time.
 * @throws UsageError if a name is unknown, a value is missing, or a string cannot be parsed
 * @throws DomainError if a value is out of range
 * @example toDistribution("demo: rtt", "5 ms").mean; // => 0.005
 * @example toDistribution("demo: rtt", "exponential(mean=1 ms)").scv; // => 1
 */
export function toDistribution(
  where: string,
  given: DistributionInput,
  dimension: Dimension = "time",
): Distribution {
  if (typeof given === "string") return fromText(where, given, dimension);
  if (typeof given === "number")
    return make(where, deterministicFamily, { value: parseQuantity(where, given, dimension) });
  if (given !== null && typeof given === "object" && !Array.isArray(given)) {
    if (isDistribution(given)) return given;
    return fromData(where, given as unknown as Readonly<Record<string, unknown>>, dimension);
  }
  throw new DomainError(`${where} must be a number, a string, or a distribution, got ${show(given)}`);
}

/**
 * Creates a mixture distribution, which draws each sample from one of its parts, chosen by weight.
 *
 * Weights need not sum to 1.
 *
 * @throws DomainError if there are no parts or a weight is not positive
 * @example mixture([{ weight: 0.9, of: "1 ms" }, { weight: 0.1, of: "11 ms" }]).mean; // => 0.002
 */
export function mixture(
  parts: readonly { readonly weight: number; readonly of: DistributionInput }[],
): Distribution {
  return mixtureOf("mixture", parts, (where, given) => toDistribution(where, given as DistributionInput));
}

/**
 * Adds a constant to a distribution, for example a propagation delay to jitter.
 *
 * The constant may be negative.
 *
 * @example shifted(exponential("1 ms"), "5 ms").mean; // => 0.006
 */
export function shifted(of: DistributionInput, by: TimeInput): Distribution {
  return readShift("shifted", toDistribution("shifted: of", of), by, "time");
}

/**
 * Multiplies a distribution by a positive factor.
 *
 * @throws DomainError if the factor is not positive and finite
 * @example scaled(exponential("10 ms"), 0.5).mean; // => 0.005
 */
export function scaled(of: DistributionInput, factor: number): Distribution {
  return readScale("scaled", toDistribution("scaled: of", of), factor);
}
