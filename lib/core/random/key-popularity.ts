/**
 * Key access distributions: uniform, Zipf, hot set, shifting hot spot, and range scan.
 *
 * A popularity spec is plain data. `keySampler` both samples from it and computes each key's probability, so
 * the simulator and the analytical models cannot disagree. Key 0 is the hottest.
 */

import { checkNames, checkNestedKeys, DomainError, show, unknownName } from "../errors.ts";
import { harmonicNumber } from "../math/harmonic.ts";
import { checkNumber } from "../settings/parameters.ts";
import { builders } from "../spec/builder-family.ts";
import { AliasTable } from "./alias-table.ts";
import type { RandomStream } from "./random.ts";

/** A distribution over the keys 0 to `keys` − 1. */
export type PopularitySpec =
  | { readonly kind: "uniform"; readonly keys: number }
  /**
   * Key i has probability (i + 1)^−s/H(keys, s). With `ranks`, the law spans that many ranks instead, and those
   * beyond the keys fall evenly on all keys.
   */
  | { readonly kind: "zipf"; readonly keys: number; readonly exponent: number; readonly ranks?: number }
  /** The first `hotKeys` keys get the fraction `share` of operations. Access is uniform within each group. */
  | { readonly kind: "hot"; readonly keys: number; readonly hotKeys: number; readonly share: number }
  /**
   * A moving hot spot. The keys of the distribution `of` rotate by `step` positions once per period. The
   * period is `every`, in operations or seconds.
   */
  | {
      readonly kind: "shifting";
      readonly of: PopularitySpec;
      readonly every: number;
      readonly unit: "operations" | "seconds";
      readonly step: number;
    }
  /**
   * A range scan that starts at a key drawn from `of`. Its length is uniform from 1 to `longest`, and it is
   * cut off at the last key. With `inserts`, writes insert keys, as for `latest`.
   */
  | { readonly kind: "scan"; readonly of: PopularitySpec; readonly longest: number; readonly inserts?: true }
  /**
   * Writes insert keys in turn, from the last key downward. A read draws from `of` how many inserts ago its key
   * was written.
   */
  | { readonly kind: "latest"; readonly of: PopularitySpec };

const count = { dimension: "one", integer: true, min: 1, max: Number.MAX_SAFE_INTEGER } as const;
/** Maximum number of keys in a Zipf distribution. The alias table for this many keys takes 120 MB. */
const MAX_ZIPF_KEYS = 1e7;

const members = {
  /**
   * Accesses all keys with equal probability.
   *
   * @example popularity.uniform(1000); // => { kind: "uniform", keys: 1000 }
   */
  uniform: (keys: number): PopularitySpec => checked({ kind: "uniform", keys }),

  /** Follows Zipf's law. The exponent defaults to 0.99, as in YCSB (Cooper et al., SoCC 2010, §5.1). */
  zipf: (keys: number, exponent = 0.99): PopularitySpec => checked({ kind: "zipf", keys, exponent }),

  /**
   * Follows Zipf's law over 10¹⁰ ranks that are hashed onto the keys, as YCSB's `ScrambledZipfianGenerator` does.
   * The hottest keys are then less hot than with `zipf`.
   */
  scrambled: (keys: number, exponent = 0.99): PopularitySpec =>
    checked({ kind: "zipf", keys, exponent, ranks: 1e10 }),

  /** Sends the fraction `share` of operations to the first `hotKeys` keys. `hotKeys` defaults to 1. */
  hot: (keys: number, given: { readonly share: number; readonly hotKeys?: number }): PopularitySpec => {
    checkNestedKeys("popularity.hot", "the hot set", given, ["share", "hotKeys"]);
    const { share, hotKeys = 1 } = given;
    return checked({ kind: "hot", keys, hotKeys, share });
  },

  /**
   * Moves the hot spot deterministically by `step` keys once per period. The period is `every`, counted in
   * operations (the default) or seconds.
   */
  shifting: (
    of: PopularitySpec,
    given: { readonly every: number; readonly unit?: "operations" | "seconds"; readonly step: number },
  ): PopularitySpec => checkedPopularity({ kind: "shifting", of, unit: "operations", ...given }),

  /** Scans ranges of 1 to `longest` keys, starting at a key drawn from `of`. */
  scan: (of: PopularitySpec, given: { readonly longest: number; readonly inserts?: true }): PopularitySpec =>
    checkedPopularity({ kind: "scan", of, ...given }),

  /** Makes writes insert new keys, and reads prefer the newest ones. The hottest key of `of` is the last insert. */
  latest: (of: PopularitySpec): PopularitySpec => checkedPopularity({ kind: "latest", of }),
};
type Members = typeof members;

/** The builder functions in `popularity`. */
export interface PopularityBuilders extends Members {}

/** Builders for key access distributions, such as uniform, Zipf, and hot set. */
export const popularity: PopularityBuilders = builders("popularity", members);

/** Returns the number of keys in a popularity spec. */
export function keysOf(spec: PopularitySpec): number {
  return "of" in spec ? keysOf(spec.of) : spec.keys;
}

/** Allowed fields for each kind of spec. */
const FIELDS: Readonly<Record<PopularitySpec["kind"], readonly string[]>> = {
  uniform: ["kind", "keys"],
  zipf: ["kind", "keys", "exponent", "ranks"],
  hot: ["kind", "keys", "hotKeys", "share"],
  shifting: ["kind", "of", "every", "unit", "step"],
  scan: ["kind", "of", "longest", "inserts"],
  latest: ["kind", "of"],
};

/**
 * Validates a popularity spec that was given as plain data, and returns it.
 *
 * @throws UsageError if the kind or a field is unknown
 * @throws DomainError if a value is out of range
 */
export function checkedPopularity(spec: PopularitySpec): PopularitySpec {
  const kind: unknown = typeof spec === "object" && spec !== null ? spec.kind : spec;
  if (typeof kind !== "string" || !Object.hasOwn(FIELDS, kind))
    throw unknownName(
      "popularity",
      "kind",
      typeof kind === "string" ? kind : show(kind),
      Object.keys(FIELDS),
    );
  checkNames("popularity", "field", Object.getOwnPropertyNames(spec), FIELDS[spec.kind]);
  if (FIELDS[spec.kind].includes("of")) checkedPopularity((spec as Of<"scan">).of);
  return checked(spec);
}

function checked(spec: PopularitySpec): PopularitySpec {
  const where = "popularity";
  const keys = checkNumber(where, "keys", keysOf(spec), count);
  if (spec.kind === "zipf") {
    checkNumber(where, "keys", keys, { ...count, max: MAX_ZIPF_KEYS });
    checkNumber(where, "exponent", spec.exponent, { dimension: "one", min: 0, max: 20 });
    checkNumber(where, "ranks", spec.ranks ?? keys, { ...count, min: keys });
  } else if (spec.kind === "hot") {
    checkNumber(where, "hotKeys", spec.hotKeys, { ...count, max: keys });
    checkNumber(where, "share", spec.share, { dimension: "one", min: 0, max: 1 });
    if (spec.hotKeys === keys && spec.share !== 1)
      throw new DomainError(`popularity: share must be 1 if all keys are hot, got ${spec.share}`);
  } else if (spec.kind === "shifting") {
    checkNumber(where, "every", spec.every, { dimension: "one", above: 0 });
    checkNumber(where, "step", spec.step, { ...count, min: 0 });
    if (spec.unit !== "operations" && spec.unit !== "seconds")
      throw new DomainError(`popularity: unit must be operations or seconds, got ${show(spec.unit)}`);
    rejectScan(spec.of, "shifting");
  } else if (spec.kind === "scan") {
    checkNumber(where, "longest", spec.longest, { ...count, max: keys });
    rejectScan(spec.of, "scan");
  } else if (spec.kind === "latest") rejectScan(spec.of, "latest");
  return spec;
}

function rejectScan(of: PopularitySpec, kind: string): void {
  if (of.kind === "scan")
    throw new DomainError(`popularity: ${kind} must wrap a distribution of single keys, got a scan`);
  if (of.kind === "latest") throw new DomainError(`popularity: ${kind} cannot be combined with latest`);
}

/** Samples keys from a popularity spec and computes their access probabilities. */
export interface KeySampler {
  readonly spec: PopularitySpec;
  /**
   * Samples a key, or the first key of a scan.
   *
   * @param operation zero-based operation number, for hot spots that shift by operation count
   * @param time time in seconds, for hot spots that shift by time
   */
  key(stream: RandomStream, operation: number, time: number): number;
  /** Samples the number of consecutive keys accessed, starting at `first`. Always 1 except for scans. */
  length(stream: RandomStream, first: number): number;
  /** Returns the probability that an operation accesses `key`. */
  probability(key: number, operation?: number, time?: number): number;
}

/**
 * Creates a sampler for a popularity spec.
 *
 * Reuse the sampler where possible, because a Zipf table is slow to build and takes 12 bytes per key.
 *
 * @throws DomainError if a value in the spec is out of range
 * @example
 * keySampler(popularity.zipf(3, 1)).probability(0); // => 6 / 11
 * keySampler(popularity.hot(100, { share: 0.9 })).probability(0); // => 0.9
 * keySampler(popularity.shifting(popularity.hot(10, { share: 1 }), { every: 100, step: 3 })).probability(6, 250); // => 1
 */
export function keySampler(given: PopularitySpec): KeySampler {
  const spec = checkedPopularity(given);
  switch (spec.kind) {
    case "uniform":
      return uniformSampler(spec);
    case "zipf":
      return zipfSampler(spec);
    case "hot":
      return hotSampler(spec);
    case "shifting":
      return shiftingSampler(spec);
    case "scan":
      return scanSampler(spec);
    case "latest":
      // The clients count the inserts, and convert these ages to keys.
      return { ...keySampler(spec.of), spec };
  }
}

type Of<Kind extends PopularitySpec["kind"]> = Extract<PopularitySpec, { kind: Kind }>;
const single = (): number => 1;
const isKey = (key: number, keys: number): boolean => Number.isInteger(key) && key >= 0 && key < keys;

function uniformSampler(spec: Of<"uniform">): KeySampler {
  return {
    spec,
    key: (stream) => stream.integer(spec.keys),
    length: single,
    probability: (key) => (isKey(key, spec.keys) ? 1 / spec.keys : 0),
  };
}

/**
 * Caches the most recent Zipf alias table, because a study's runs usually use the same distribution. A table
 * for a million keys takes 0.2 s to build.
 */
let lastZipf: { readonly id: string; readonly table: AliasTable } | null = null;

/** Returns the sum of the weights of all ranks, and the weight that each key gets from the ranks beyond the keys. */
function zipfWeights({ keys, exponent, ranks = keys }: Of<"zipf">): Record<"sum" | "even", number> {
  const sum = harmonicNumber(ranks, exponent);
  return { sum, even: (sum - harmonicNumber(keys, exponent)) / keys };
}

function zipfSampler(spec: Of<"zipf">): KeySampler {
  const { keys, exponent } = spec;
  const { sum, even } = zipfWeights(spec);
  const weightOf = (key: number): number => (key + 1) ** -exponent + even;
  const id = [keys, exponent, spec.ranks].join();
  if (lastZipf?.id !== id)
    lastZipf = { id, table: new AliasTable(Float64Array.from({ length: keys }, (_, i) => weightOf(i))) };
  const { table } = lastZipf;
  return {
    spec,
    key: (stream) => table.draw(stream),
    length: single,
    probability: (key) => (isKey(key, keys) ? weightOf(key) / sum : 0),
  };
}

function hotSampler(spec: Of<"hot">): KeySampler {
  const { keys, hotKeys, share } = spec;
  return {
    spec,
    key: (stream) =>
      stream.uniform() < share ? stream.integer(hotKeys) : hotKeys + stream.integer(keys - hotKeys),
    length: single,
    probability: (key) => {
      if (!isKey(key, keys)) return 0;
      return key < hotKeys ? share / hotKeys : (1 - share) / (keys - hotKeys);
    },
  };
}

function shiftingSampler(spec: Of<"shifting">): KeySampler {
  const base = keySampler(spec.of);
  const keys = keysOf(spec);
  const shift = (operation: number, time: number): number => {
    const moves = Math.floor((spec.unit === "operations" ? operation : time) / spec.every);
    return ((moves % keys) * (spec.step % keys)) % keys;
  };
  return {
    spec,
    key: (stream, operation, time) => (base.key(stream, operation, time) + shift(operation, time)) % keys,
    length: single,
    probability: (key, operation = 0, time = 0) =>
      isKey(key, keys) ? base.probability((key - shift(operation, time) + keys) % keys, operation, time) : 0,
  };
}

function scanSampler(spec: Of<"scan">): KeySampler {
  const base = keySampler(spec.of);
  const keys = keysOf(spec);
  const { longest } = spec;
  return {
    spec,
    key: (stream, operation, time) => base.key(stream, operation, time),
    length: (stream, first) => Math.min(1 + stream.integer(longest), keys - first),
    // A scan that starts j keys before this key covers it if the scan's length exceeds j.
    probability: (key, operation = 0, time = 0) => {
      if (!isKey(key, keys)) return 0;
      let sum = 0;
      for (let j = Math.min(longest - 1, key); j >= 0; j--)
        sum += base.probability(key - j, operation, time) * (1 - j / longest);
      return sum;
    },
  };
}

/**
 * Returns the fraction of operations that access the `hottest` most popular keys.
 *
 * This is the hit rate of an ideal cache of that size.
 *
 * @throws DomainError if the spec is a scan or `hottest` exceeds the number of keys
 * @example
 * hottestShare(popularity.zipf(4, 1), 2); // => 18 / 25
 */
export function hottestShare(spec: PopularitySpec, hottest: number): number {
  const keys = keysOf(checked(spec));
  checkNumber("hottestShare", "count", hottest, { ...count, min: 0, max: keys });
  switch (spec.kind) {
    case "uniform":
      return hottest / keys;
    case "zipf": {
      const { sum, even } = zipfWeights(spec);
      return (harmonicNumber(hottest, spec.exponent) + hottest * even) / sum;
    }
    case "hot": {
      const warm = (1 - spec.share) / Math.max(1, keys - spec.hotKeys);
      const hot = spec.share / spec.hotKeys;
      const [more, less, of] = hot >= warm ? [hot, warm, spec.hotKeys] : [warm, hot, keys - spec.hotKeys];
      return more * Math.min(hottest, of) + less * Math.max(0, hottest - of);
    }
    case "shifting":
    case "latest":
      return hottestShare(spec.of, hottest);
    case "scan":
      throw new DomainError("hottestShare: popularity must be a distribution of single keys, got a scan");
  }
}
