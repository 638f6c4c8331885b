/**
 * Physical quantities and units.
 *
 * Internally, every quantity is a number in its base unit: seconds, bytes, bits per second, or events per
 * second. Type brands turn mixing up two kinds into a compile error, at no run-time cost. Users write
 * `ms(5)`, `KiB(4)`, and `Gbps(1)`, or the strings `"5 ms"`, `"4 KiB"`, and `"1 Gbit/s"`.
 *
 * Round-trip time and one-way delay have different types, because converting between them is a modeling
 * decision.
 */

import { DomainError, nearest, SeveralValuesError, show, UsageError } from "./errors.ts";
import { LIMITS } from "./limits.ts";
import { rateFactor } from "./rates.ts";

declare const brand: unique symbol;
/** A number that is branded with its kind at compile time. */
export type Quantity<Kind extends string> = number & { readonly [brand]: Kind };

export type Seconds = Quantity<"seconds">;
export type OneWayDelay = Quantity<"one-way delay">;
export type RoundTripTime = Quantity<"round-trip time">;
export type Bytes = Quantity<"bytes">;
export type BitsPerSecond = Quantity<"bits per second">;
export type PerSecond = Quantity<"per second">;
export type Dimensionless = number;

/** The physical dimension of a parameter. `one` means dimensionless. */
export type Dimension = "time" | "size" | "bandwidth" | "rate" | "timePerByte" | "one";

/** A unit as it is written. It has a dimension and a size in SI units only if it has one meaning, which `KB` does not. */
export interface WrittenUnit {
  readonly text: string;
  readonly dimension?: Dimension;
  readonly factor?: number;
}

/**
 * Conversion factor from each unit to the base unit. Decimal prefixes are powers of 1000, and binary prefixes
 * are powers of 1024.
 */
export const UNITS: { readonly [D in Dimension]: Readonly<Record<string, number>> } = {
  // `yr` is the Julian year of 365.25 days, as in all of Protolab's models.
  time: {
    s: 1,
    ms: 1e-3,
    us: 1e-6,
    µs: 1e-6,
    μs: 1e-6,
    ns: 1e-9,
    min: 60,
    h: 3600,
    d: 86_400,
    yr: 31_557_600,
  },
  size: {
    B: 1,
    kB: 1e3,
    MB: 1e6,
    GB: 1e9,
    TB: 1e12,
    KiB: 1024,
    MiB: 1024 ** 2,
    GiB: 1024 ** 3,
    TiB: 1024 ** 4,
    bit: 0.125,
  },
  bandwidth: {
    "bit/s": 1,
    "kbit/s": 1e3,
    "Mbit/s": 1e6,
    "Gbit/s": 1e9,
    "Tbit/s": 1e12,
    bps: 1,
    kbps: 1e3,
    Mbps: 1e6,
    Gbps: 1e9,
    "B/s": 8,
    "kB/s": 8e3,
    "MB/s": 8e6,
    "GB/s": 8e9,
    "KiB/s": 8192,
    "MiB/s": 8 * 1024 ** 2,
    "GiB/s": 8 * 1024 ** 3,
  },
  // The grammar in rates.ts reads all other units of rates.
  rate: { "1/s": 1 },
  timePerByte: {
    "s/B": 1,
    "ms/B": 1e-3,
    "us/B": 1e-6,
    "ns/B": 1e-9,
    "us/KiB": 1e-6 / 1024,
    "ms/MiB": 1e-3 / 1024 ** 2,
  },
  one: { "": 1, "1": 1, "%": 0.01 },
};

/**
 * Alternative spellings of units that are accepted because they are unambiguous. Ambiguous spellings, such as
 * KB, are rejected with a suggestion.
 */
const SPELLINGS: Readonly<Record<string, string>> = {
  "kb/s": "kbit/s",
  "Kb/s": "kbit/s",
  "Mb/s": "Mbit/s",
  "Gb/s": "Gbit/s",
  "Tb/s": "Tbit/s",
};

/** The base unit of each dimension, as printed in tables and messages. */
export const SI_UNIT: { readonly [D in Dimension]: string } = {
  time: "s",
  size: "B",
  bandwidth: "bit/s",
  rate: "1/s",
  timePerByte: "s/B",
  one: "1",
};

/** Returns the dimension whose base unit this is, or `one` for any other value. */
export const dimensionOfSiUnit = (unit: unknown): Dimension =>
  (Object.keys(SI_UNIT) as Dimension[]).find((one) => SI_UNIT[one] === unit) ?? "one";

const NUMBER_WITH_UNIT =
  /^\s*([+-]?(?:\d[\d_]*(?:\.[\d_]*)?|\.\d+)(?:[eE][+-]?\d+)?)(?:\s*([^\d\s].*?)|\s+(1\/.*?))?\s*$/;

/**
 * Converts a string such as `"5 ms"`, `"1 Gbit/s"`, or `"64 KiB"` to a number in SI units.
 *
 * A number is returned unchanged. A string needs a unit unless the quantity is dimensionless, because `"5"`
 * could mean seconds or milliseconds.
 *
 * @param where prefix for error messages, such as the name of the model, protocol, or option
 * @throws UsageError if the string is not a number followed by a unit of the given dimension
 * @throws DomainError if the number is not finite
 * @example
 * parseQuantity("simulate: rtt", "0.5 ms", "time"); // => 0.0005
 */
export function parseQuantity(where: string, value: unknown, dimension: Dimension): number {
  if (typeof value === "number") {
    if (!Number.isFinite(value)) throw new DomainError(`${where} must be finite, got ${show(value)}`);
    return value;
  }
  if (typeof value !== "string")
    throw new DomainError(`${where} must be a number or a string with a unit, got ${show(value)}`);
  const match = NUMBER_WITH_UNIT.exec(value);
  if (match === null)
    throw new UsageError(
      `${where} must be a number ${dimension === "one" ? "" : "with a unit "}such as ${show(exampleOf(dimension))}, got ${show(value)}`,
    );
  const number = Number(match[1].replaceAll("_", ""));
  const written = match[2] ?? match[3] ?? "";
  const unit = Object.hasOwn(SPELLINGS, written) ? SPELLINGS[written] : written;
  const factor = Object.hasOwn(UNITS[dimension], unit) ? UNITS[dimension][unit] : multipleOf(unit, dimension);
  if (factor === undefined) throw unitError(where, value, unit, dimension);
  if (!Number.isFinite(number)) throw new DomainError(`${where} must be finite, got ${show(value)}`);
  return converted(number, factor);
}

/**
 * Returns the dimension of a quantity such as `5 ms`, or of the first one with a unit in a call such as
 * `lognormal(p50=1 kB, p99=6 kB)`. Returns undefined for any other text.
 */
export function dimensionOfText(text: string): Dimension | undefined {
  const parts = text.includes("(") ? (text.match(/(?<=[=,([:]\s*)[+-]?\.?\d[^,)\]]*/g) ?? []) : [text];
  const found = parts.flatMap(
    (part) =>
      (["one", ...Object.keys(UNITS)] as Dimension[]).find((dimension) => {
        try {
          return Number.isFinite(parseQuantity("", part, dimension));
        } catch {
          return false;
        }
      }) ?? [],
  );
  return found.find((one) => one !== "one") ?? found[0];
}

/** Multiplies by a unit's factor, and removes the rounding error if the exact product is a short decimal. */
function converted(value: number, factor: number): number {
  if (factor === 1) return value;
  const product = value * factor;
  const decimal = roundOffNoise(product);
  return Math.abs(decimal - product) <= 2 * Number.EPSILON * Math.abs(product) ? decimal : product;
}

/** Returns the factor of a rate's unit, or of a count such as `5k`. A size or bandwidth needs its full unit. */
function multipleOf(unit: string, dimension: Dimension): number | undefined {
  if (dimension !== "rate" && dimension !== "one") return undefined;
  if (/^[kKM]$/.test(unit)) return rateFactor(`${unit}/s`);
  return dimension === "rate" ? rateFactor(unit) : undefined;
}

/** Returns the dimension whose units an error should offer for a quantity with an unknown unit. */
export function dimensionHint(text: string): Dimension {
  const unit = /\d\s*([^\d\s.,)][^,)]*)/.exec(text)?.[1].toLowerCase() ?? "";
  const alike = (Object.keys(UNITS) as Dimension[]).find((dimension) =>
    Object.keys(UNITS[dimension]).some((known) => known !== "" && known.toLowerCase() === unit),
  );
  return alike ?? (/\/|\bper\b/.test(unit) ? "rate" : "time");
}

function exampleOf(dimension: Dimension): string {
  return {
    time: "5 ms",
    size: "4 KiB",
    bandwidth: "1 Gbit/s",
    rate: "1000 1/s",
    timePerByte: "1 ns/B",
    one: "0.5",
  }[dimension];
}

const RATE_EXAMPLES = ["/s", "/min", "/h", "k/s", "req/s", "rps"];

/** Describes a text with a comma or a range, and corrects a comma within one number. */
function severalValuesText(text: string): string {
  const isGrouped = /^\s*[1-9]\d{0,2}(?:,\d{3})+(?![\d,])[^,]*$/.test(text);
  const isDecimal = /^\s*(?:\d+,\d\d?|0,\d+)(?![\d.])[^,]*$/.test(text);
  const corrected = isGrouped ? text.replaceAll(",", "") : text.replace(",", ".");
  return `must be one value, got ${show(text)}${isGrouped || isDecimal ? `; did you mean ${show(corrected)}?` : ""}`;
}

function unitError(where: string, value: unknown, unit: string, dimension: Dimension): UsageError {
  const known = dimension === "rate" ? RATE_EXAMPLES : Object.keys(UNITS[dimension]).filter((u) => u !== "");
  if (unit === "")
    return new UsageError(`${where} needs a unit (${known.slice(0, 6).join(", ")}), got ${show(value)}`);
  if (/(?:,|^\.+)\d/.test(unit))
    return new SeveralValuesError(`${where} ${severalValuesText(String(value))}`);
  const other = (Object.keys(UNITS) as Dimension[]).find(
    (d) => d !== dimension && (d === "rate" ? rateFactor(unit) !== undefined : Object.hasOwn(UNITS[d], unit)),
  );
  if (other !== undefined) {
    return new UsageError(
      `${where} must be a ${DIMENSION_NAMES[dimension]}, got ${show(value)} which is a ${DIMENSION_NAMES[other]}`,
    );
  }
  if (dimension === "rate")
    return new UsageError(
      `${where} has unknown unit ${show(unit)} (a rate is a count per time, such as ${known.join(", ")})`,
    );
  const near = nearest(unit, known);
  return new UsageError(
    `${where} has unknown unit ${show(unit)} (known: ${known.join(", ")}${near ? `; did you mean ${near}?` : ""})`,
  );
}

const DIMENSION_NAMES: { readonly [D in Dimension]: string } = {
  time: "time",
  size: "size",
  bandwidth: "bandwidth",
  rate: "rate",
  timePerByte: "time per byte",
  one: "number",
};

/** An unbranded number or a quantity of the given kind. Quantities of other kinds do not compile. */
type Plain<Kind extends string> = number & { readonly [brand]?: Kind };

/** Accepted input for a quantity: a number in SI units (branded or not), or a string with a unit. */
export type TimeInput = Plain<"seconds" | "one-way delay" | "round-trip time"> | string;
export type SizeInput = Plain<"bytes"> | string;
export type BandwidthInput = Plain<"bits per second"> | string;
export type RateInput = Plain<"per second"> | string;

function scale<Q extends number>(name: string, factor: number): (value: number) => Q {
  return (value) => {
    if (typeof value !== "number" || !Number.isFinite(value))
      throw new DomainError(`${name}: value must be a finite number, got ${show(value)}`);
    return converted(value, factor) as Q;
  };
}

/**
 * Marks a number as a time in seconds.
 *
 * @example seconds(2); // => 2
 */
export const seconds = scale<Seconds>("seconds", 1);
/**
 * Converts milliseconds to seconds.
 *
 * @example ms(5); // => 0.005
 */
export const ms = scale<Seconds>("ms", 1e-3);
/**
 * Converts microseconds to seconds.
 *
 * @example us(10); // => 0.00001
 */
export const us = scale<Seconds>("us", 1e-6);
/**
 * Marks a number as a size in bytes.
 *
 * @example bytes(100); // => 100
 */
export const bytes = scale<Bytes>("bytes", 1);
/**
 * Converts KiB (1024 bytes) to bytes.
 *
 * @example KiB(4); // => 4096
 */
export const KiB = scale<Bytes>("KiB", 1024);
/**
 * Converts MiB (1024² bytes) to bytes.
 *
 * @example MiB(1); // => 1048576
 */
export const MiB = scale<Bytes>("MiB", 1024 ** 2);
/**
 * Converts kB (1000 bytes) to bytes.
 *
 * @example kB(1); // => 1000
 */
export const kB = scale<Bytes>("kB", 1e3);
/**
 * Converts MB (10⁶ bytes) to bytes.
 *
 * @example MB(1); // => 1000000
 */
export const MB = scale<Bytes>("MB", 1e6);
/**
 * Converts Mbit/s to bit/s.
 *
 * @example Mbps(8); // => 8000000
 */
export const Mbps = scale<BitsPerSecond>("Mbps", 1e6);
/**
 * Converts Gbit/s to bit/s.
 *
 * @example Gbps(1); // => 1000000000
 */
export const Gbps = scale<BitsPerSecond>("Gbps", 1e9);

/** Converts a round-trip time to a one-way delay, assuming a symmetric link. */
export function halfOf(rtt: RoundTripTime): OneWayDelay {
  return (rtt / 2) as number as OneWayDelay;
}

function checkGrid(name: string, from: number, to: number, count: number): void {
  if (!Number.isInteger(count) || count < 1)
    throw new DomainError(`${name}: count must be an integer >= 1, got ${show(count)}`);
  if (count > LIMITS.gridValues)
    throw new DomainError(`${name}: count must be <= ${LIMITS.gridValues}, got ${show(count)}`);
  const mayBeZero = name === "linspace";
  if (!(from > 0 || (mayBeZero && from === 0)) || !Number.isFinite(from))
    throw new DomainError(`${name}: from must be ${mayBeZero ? ">=" : ">"} 0, got ${show(from)}`);
  if (!(to >= from) || !Number.isFinite(to))
    throw new DomainError(`${name}: to ${show(to)} must be >= from ${show(from)}`);
}

/**
 * Returns `count` logarithmically spaced values from `from` to `to`, inclusive.
 *
 * @throws DomainError unless 0 < `from` ≤ `to` and `count` is an integer from 1 to 10^7
 * @example logspace(1, 100, 3); // => [1, 10, 100]
 */
export function logspace(from: number, to: number, count: number): number[] {
  checkGrid("logspace", from, to, count);
  if (count === 1) return [from];
  const step = Math.log(to / from) / (count - 1);
  return Array.from({ length: count }, (_, i) =>
    i === count - 1 ? to : i === 0 ? from : roundOffNoise(from * Math.exp(i * step)),
  );
}

/**
 * Returns `count` evenly spaced values from `from` to `to`, inclusive.
 *
 * @throws DomainError unless 0 ≤ `from` ≤ `to` and `count` is an integer from 1 to 10^7
 * @example linspace(1, 3, 3); // => [1, 2, 3]
 */
export function linspace(from: number, to: number, count: number): number[] {
  checkGrid("linspace", from, to, count);
  if (count === 1) return [from];
  return Array.from({ length: count }, (_, i) =>
    i === count - 1 ? to : roundOffNoise(from + ((to - from) * i) / (count - 1)),
  );
}

/** Rounds to 12 significant digits, so that grids read 10, 100, 1000 and file names stay short. */
function roundOffNoise(x: number): number {
  return Number(x.toPrecision(12));
}

/**
 * Marks a number as a rate per second. `perSecond.logspace` and `perSecond.linspace` build grids of rates.
 *
 * @example
 * perSecond.logspace(10, 1000, 3); // => [10, 100, 1000]
 */
export const perSecond = Object.assign(scale<PerSecond>("perSecond", 1), {
  logspace: (from: number, to: number, count: number): PerSecond[] =>
    logspace(from, to, count) as PerSecond[],
  linspace: (from: number, to: number, count: number): PerSecond[] =>
    linspace(from, to, count) as PerSecond[],
});

/**
 * Formats a number in SI units with a readable unit, to three significant digits by default.
 *
 * @example formatQuantity(0.0123, "time"); // => "12.3 ms"
 */
export function formatQuantity(value: number, dimension: Dimension, significant = 3): string {
  if (!Number.isFinite(value)) return String(value);
  const ladder: { readonly [D in Dimension]: readonly string[] } = {
    time: ["yr", "d", "h", "s", "ms", "us", "ns"],
    size: ["GiB", "MiB", "KiB", "B"],
    bandwidth: ["Gbit/s", "Mbit/s", "kbit/s", "bit/s"],
    rate: ["1/s"],
    timePerByte: ["ns/B"],
    one: [""],
  };
  const units = ladder[dimension];
  const unit = units.find((u) => Math.abs(value) >= UNITS[dimension][u]!) ?? units[units.length - 1]!;
  const text = Number((value / UNITS[dimension][unit]!).toPrecision(significant)).toString();
  return unit === "" ? text : `${text} ${unit}`;
}

/** Like `formatQuantity`, but writes a rate as in a sentence: `2000/s`. */
export const formatInline = (value: number, dimension: Dimension, significant = 3): string =>
  dimension === "rate" && Number.isFinite(value)
    ? `${Number(value.toPrecision(significant))}/s`
    : formatQuantity(value, dimension, significant);

/** Like `formatQuantity`, but writes a size in the unit in which it is round, which is the one that the user typed. */
export function formatTyped(value: number, dimension: Dimension, significant = 3): string {
  const isRound = (digits: number): boolean => Number(value.toPrecision(digits)) === value;
  const isDecimal =
    dimension === "size" && ((isRound(3) && value % 1024 !== 0) || (isRound(2) && value >= 1e6));
  const unit = isDecimal ? ["GB", "MB", "kB"].find((one) => value >= UNITS.size[one]) : undefined;
  return unit === undefined
    ? formatQuantity(value, dimension, significant)
    : `${value / UNITS.size[unit]} ${unit}`;
}

/** Formats the value of a setting for a sentence, with a size in the unit that the user typed. */
export const formatStated = (value: number, dimension: Dimension, significant = 3): string =>
  (dimension === "size" ? formatTyped : formatInline)(value, dimension, significant);
