/** Infers a slider for a notebook parameter from its declaration. */
import { type Dimension, formatQuantity, parseQuantity } from "../core/units.ts";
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
const NUMBER = String.raw`(?:\d[\d_]*\.?\d*|\.\d+)(?:e[+-]?\d+)?`;
const QUANTITY = new RegExp(`^(?:(\\w+)\\()?(${NUMBER})\\)?$`, "i");
/** Matches a range such as `3 to 9` in a parameter's comment, which sets the slider's limits. */
const RANGE = new RegExp(`(${NUMBER} ?[a-z%/]*) to (${NUMBER} ?[a-z%/]*)`, "i");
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

function rangeOf(
  meaning: string,
  value: number,
  dimension: Dimension,
  whole: boolean,
): readonly [number, number] {
  const match = RANGE.exec(meaning);
  if (match !== null) {
    // The unit may appear only on the upper limit, as in `1 to 20 ms`.
    const unit = /[a-z%/]+$/i.exec(match[2])?.[0] ?? "";
    const from = /[a-z%/]$/i.test(match[1]) ? match[1] : `${match[1]} ${unit}`;
    try {
      const ends = [from, match[2]].map((text) => parseQuantity("range", text.trim(), dimension));
      if (ends[0] < ends[1] && (whole || ends[0] > 0)) return [ends[0], ends[1]];
    } catch {
      // The parameter's comment does not give a valid range, so use the default range.
    }
  }
  if (whole) return [value === 0 ? 0 : 1, Math.max(10, 3 * value)];
  // A dimensionless value of at most 1 is probably a fraction, so cap the slider at 1.
  return [value / RANGE_FACTOR, dimension === "one" && value <= 1 ? 1 : value * RANGE_FACTOR];
}

/**
 * Returns the slider for a parameter whose value is a positive quantity or the integer 0. Returns null for
 * any other parameter.
 */
export function parameterKnob({ name, value, meaning }: Declared): ParameterKnob | null {
  const [, call, digits] = QUANTITY.exec(value) ?? [];
  if (digits === undefined || (call !== undefined && UNIT_FUNCTIONS[call] === undefined)) return null;
  const [dimension, size] = call === undefined ? (["one", 1] as const) : UNIT_FUNCTIONS[call];
  const number = Number(digits.replaceAll("_", ""));
  const whole = call === undefined && /^\d+$/.test(digits) && number < LINEAR_LIMIT;
  if (number === 0 && !whole) return null;
  const [min, max] = rangeOf(meaning, number * size, dimension, whole);
  const knob: Knob = {
    name,
    dimension,
    min,
    max,
    start: "",
    ...(whole ? { whole } : {}),
    label: meaning === "" ? labelOf(name) : `${labelOf(name)} (${meaning})`,
  };
  const text = dimension === "one" ? String(number) : formatQuantity(number * size, dimension);
  const code = (written: string): string => {
    const given = Number((parseQuantity(name, written, dimension) / size).toPrecision(12));
    return call === undefined ? String(given) : `${call}(${given})`;
  };
  return { knob, text, code };
}
