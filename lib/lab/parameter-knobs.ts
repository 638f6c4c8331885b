/** Which slider or field suits a parameter of a notebook, from the way in which its cell declares it. */
import { type Dimension, formatQuantity, parseQuantity } from "../core/units.ts";
import type { Declared } from "./cell-parameters.ts";
import type { Knob } from "./explore-table.ts";

/** Calls that make a quantity: its dimension, and one of it in SI. */
const CALLS: Readonly<Record<string, readonly [Dimension, number]>> = {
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
/** `3 to 9` in the comment of a parameter: the ends of its slider. */
const RANGE = new RegExp(`(${NUMBER} ?[a-z%/]*) to (${NUMBER} ?[a-z%/]*)`, "i");
/** A whole number below this moves in steps of one. */
const MANY = 100;
/** How many times smaller and larger than its value a slider lets a quantity become. */
const SPAN = 10;

export interface ParameterKnob {
  readonly knob: Knob;
  /** The value as people read it: `2 ms`. */
  readonly text: string;
  /** The value as the code has it: `ms(2)`. @throws DomainError for what is no such quantity */
  readonly code: (text: string) => string;
}

/** `roundTrip` as `Round trip`. */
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
  const said = RANGE.exec(meaning);
  if (said !== null) {
    // The unit may stand once: `1 to 20 ms`.
    const unit = /[a-z%/]+$/i.exec(said[2])?.[0] ?? "";
    const from = /[a-z%/]$/i.test(said[1]) ? said[1] : `${said[1]} ${unit}`;
    try {
      const ends = [from, said[2]].map((text) => parseQuantity("range", text.trim(), dimension));
      if (ends[0] < ends[1] && (whole || ends[0] > 0)) return [ends[0], ends[1]];
    } catch {
      // Words of another kind.
    }
  }
  if (whole) return [value === 0 ? 0 : 1, Math.max(10, 3 * value)];
  // What is at most 1 is a share, most likely.
  return [value / SPAN, dimension === "one" && value <= 1 ? 1 : value * SPAN];
}

/** The slider of a parameter; null for one that is no positive number. */
export function parameterKnob({ name, value, meaning }: Declared): ParameterKnob | null {
  const [, call, digits] = QUANTITY.exec(value) ?? [];
  if (digits === undefined || (call !== undefined && CALLS[call] === undefined)) return null;
  const [dimension, size] = call === undefined ? (["one", 1] as const) : CALLS[call];
  const number = Number(digits.replaceAll("_", ""));
  const whole = call === undefined && /^\d+$/.test(digits) && number < MANY;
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
