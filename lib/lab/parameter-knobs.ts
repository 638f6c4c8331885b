/** Infers a slider for a notebook parameter from its declaration. */
import { type Dimension, dimensionOfText, formatQuantity, parseQuantity, SI_UNIT } from "../core/units.ts";
import type { Declared } from "./cell-parameters.ts";
import type { Knob } from "./explore/knobs.ts";

/** Maps each unit function to its dimension and the size of its unit in SI. */
const UNIT_FUNCTIONS: Readonly<Record<string, readonly [Dimension, number]>> = {
  seconds: ["time", 1],
  ms: ["time", 1e-3],
  us: ["time", 1e-6],
  bytes: ["size", 1],
  kB: ["size", 1e3],
  MB: ["size", 1e6],
  KiB: ["size", 1024],
  MiB: ["size", 1024 ** 2],
  Mbps: ["bandwidth", 1e6],
  Gbps: ["bandwidth", 1e9],
  perSecond: ["rate", 1],
};
const NUMBER = String.raw`-?(?:\d{1,3}(?:,\d{3})+|\d[\d_]*(?:\.\d+)?|\.\d+)(?:e[+-]?\d+)?`;
const QUANTITY = new RegExp(`^(?:(\\w+)\\()?(${NUMBER})\\)?$`, "i");
const WITH_UNIT = `(${NUMBER}) ?([a-zµ%/]*)`;
const QUOTED = new RegExp(`^["']${WITH_UNIT}["']$`, "i");
/** Matches a range such as `3 to 9` in a parameter's comment, which sets the slider's limits. */
const RANGE = new RegExp(`${WITH_UNIT}(?: to | ?[-–] ?)${WITH_UNIT}`, "i");
/** Integers below this limit get a linear slider with a step of 1. */
const LINEAR_LIMIT = 100;
/**
 * By default, a slider ranges from value / RANGE_FACTOR to value * RANGE_FACTOR, where value is the
 * parameter's declared value.
 */
const RANGE_FACTOR = 10;

export interface ParameterKnob {
  readonly knob: Knob;
  /** The value formatted for display, such as `2 ms`. */
  readonly text: string;
  /**
   * Converts a displayed value to source code, such as `ms(2)`.
   *
   * @throws DomainError if the text is not a quantity of the right dimension
   */
  readonly code: (text: string) => string;
}

/** Converts a variable name to a label, such as `roundTrip` to `Round trip`. */
export function labelOf(name: string): string {
  const words = name.replace(/(?<=[a-z\d])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return words[0].toUpperCase() + words.slice(1);
}

type Range = readonly [min: number, max: number];

/** A parameter's value as its code writes it. */
interface Written {
  readonly digits: string;
  readonly dimension: Dimension;
  /** The size of its unit in SI. */
  readonly size: number;
  /** Writes another number in the same unit. */
  readonly code: (number: number) => string;
}

const numberOf = (digits: string): number => Number(digits.replace(/[_,]/g, ""));
const rounded = (value: number): number => Number(value.toPrecision(12));

/** Returns the size of a unit in SI, or NaN if the word is no unit. */
function sizeOf(unit: string): number {
  const dimension = unit === "" ? undefined : dimensionOfText(`1 ${unit}`);
  return dimension === undefined ? Number.NaN : parseQuantity("unit", `1 ${unit}`, dimension);
}

/** Reads `5`, `ms(5)`, or `"5 ms"`. */
function readValue(value: string): Written | null {
  const [, quoted, unit = ""] = QUOTED.exec(value) ?? [];
  const ofText = dimensionOfText(`1 ${unit}`);
  if (unit !== "" && ofText !== undefined)
    return {
      digits: quoted,
      dimension: ofText,
      size: sizeOf(unit),
      code: (number) => value.replace(quoted, String(number)),
    };
  const [, call, digits] = QUANTITY.exec(value) ?? [];
  if (digits === undefined || (call !== undefined && !Object.hasOwn(UNIT_FUNCTIONS, call))) return null;
  const [dimension, size] = call === undefined ? (["one", 1] as const) : UNIT_FUNCTIONS[call];
  return { digits, dimension, size, code: (number) => value.replace(digits, String(number)) };
}

/**
 * Returns the range that a comment states. Beside a plain number, `1 to 20 ms` may describe seconds or milliseconds, so the
 * reading that contains the value applies.
 */
function statedRange(meaning: string, { digits, size }: Written): Range | undefined {
  const [, from, fromUnit, to, unit] = RANGE.exec(meaning) ?? [];
  if (from === undefined) return undefined;
  const value = rounded(numberOf(digits) * size);
  const readings = [
    [sizeOf(fromUnit || unit), sizeOf(unit)],
    [size, size],
  ]
    .map(([low, high]): Range => [rounded(numberOf(from) * low), rounded(numberOf(to) * high)])
    .filter(([min, max]) => min < max);
  return readings.find(([min, max]) => min <= value && value <= max) ?? readings[0];
}

function defaultRange(value: number, dimension: Dimension, whole: boolean): Range {
  if (whole) return [Math.min(1, value), Math.max(10, 3 * value)];
  // A dimensionless value of at most 1 is probably a fraction, so cap the slider at 1.
  return [value / RANGE_FACTOR, dimension === "one" && value <= 1 ? 1 : value * RANGE_FACTOR];
}

/** Returns the slider for a number or a quantity. Unless it is an integer or has a stated range, it must be positive. */
export function parameterKnob({ name, value, meaning }: Declared): ParameterKnob | null {
  const written = readValue(value);
  if (written === null) return null;
  const { digits, dimension, size } = written;
  const number = rounded(numberOf(digits) * size);
  const stated = statedRange(meaning, written);
  const whole =
    /^-?[\d_]+$/.test(value) &&
    (stated === undefined ? number < LINEAR_LIMIT : stated.every(Number.isInteger) && stated[1] > 1);
  if (number <= 0 && !whole && stated === undefined) return null;
  const [min, max] = stated ?? defaultRange(number, dimension, whole);
  const label = meaning === "" ? labelOf(name) : `${labelOf(name)} (${meaning})`;
  return {
    knob: { name, dimension, min, max, start: "", label, ...(whole && { whole }) },
    text:
      dimension === "one"
        ? String(number)
        : number === 0
          ? `0 ${SI_UNIT[dimension]}`
          : formatQuantity(number, dimension),
    code: (text) => written.code(rounded(parseQuantity(name, text, dimension) / size)),
  };
}
