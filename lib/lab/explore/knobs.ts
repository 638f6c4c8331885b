/**
 * Describes a system and its sliders as plain data, and converts between slider positions and values.
 *
 * Slider values are strings with units, such as "0.5 ms". The same strings appear in the URL and in generated
 * notebooks, and Protolab accepts them wherever it takes a quantity.
 */
import { checkNames, DomainError, show } from "../../core/errors.ts";
import { checkNumber, type NumberParameter } from "../../core/settings/numbers.ts";
import { type Dimension, parseQuantity } from "../../core/units.ts";

export interface Knob {
  /** The parameter name in the URL. It is also the name of the scenario's setting. */
  readonly name: string;
  readonly label: string;
  /** The setting's help text. */
  readonly meaning?: string;
  readonly dimension: Dimension;
  /** The slider's range, in SI units. */
  readonly min: number;
  readonly max: number;
  /** The range of values that the user may type. Defaults to the slider's range. */
  readonly domain?: Pick<NumberParameter, "min" | "above" | "max" | "below">;
  readonly start: string;
  /** If present, the control is a drop-down list. Maps each value to its label. */
  readonly choices?: Readonly<Record<string, string>>;
  /** The values to which some of the choices move other sliders. */
  readonly moves?: Readonly<Record<string, Values>>;
  /** True for integers. */
  readonly whole?: true;
  /** The distribution whose mean the slider sets, if the setting varies. */
  readonly shape?: string;
  /** The value at the left end of a logarithmic slider that turns the setting off, such as "0 s" or "none". */
  readonly off?: string;
  /** True if `start` is the scenario's default. The setting is then passed on only once it has changed. */
  readonly optional?: true;
  /** True if the control is in the collapsed group of further settings. */
  readonly folded?: true;
}

/** Slider values, keyed by slider name. */
export type Values = Readonly<Record<string, string>>;

/** The analytical model that Explore compares a system with. */
export interface ExploredModel {
  readonly id: string;
  /** The output that predicts the mean latency. */
  readonly output: string;
  /** The only metric that it predicts, if the system has a list of own ones. */
  readonly metric?: string;
  /**
   * For each input, the slider that supplies its value, or `rate`. Null if the model reads its inputs from the
   * system.
   */
  readonly inputs: Readonly<Record<string, string>> | null;
}

/** A user's protocol file, and the names under which it exports the protocol and its model. */
export interface OwnFile {
  /** The import path, relative to the folder in which notebooks are saved. */
  readonly path: string;
  readonly protocol: string;
  readonly model: string | null;
}

/** An entry in the list of systems. */
export interface ListedSystem {
  readonly id: string;
  readonly title: string;
  /** The heading under which the system is listed. */
  readonly topic: string;
  /** The setting on the x-axis. Systems without an arrival rate are drawn against their node count, or a user's setting. */
  readonly axis: string;
}

export interface ExploredSystem extends ListedSystem {
  readonly question: string;
  /** The name of the protocol or product, as passed to `scenario`. */
  readonly scenario: string;
  /** Settings that Explore always passes to `scenario` and that have no slider. */
  readonly fixed: Values;
  /** Faults that every run includes, for a system that does nothing without one. */
  readonly faults?: readonly string[];
  /** The smallest node count at which the plotted metric has a value. */
  readonly minNodes?: number;
  readonly knobs: readonly Knob[];
  /** The title of the latency metric, used as the y-axis label. */
  readonly measure: string;
  readonly model: ExploredModel | null;
  /** The kind of component that can crash, and the id of the first one. Null if nothing can crash. */
  readonly crashes: { readonly what: string; readonly node: number } | null;
  /** Present for a user's protocol. */
  readonly file?: OwnFile;
}

/**
 * The largest relative error at which the model counts as agreeing with the simulation. This tolerance is
 * fixed before any run.
 */
export const TOLERANCE = 0.1;
/** Squared coefficient of variation of the disk write time. */
export const DISK_SCV = 0.25;

/** The name of the table of measured round-trip times in `data/rtt`. */
export const REGIONS_TABLE = "ibm-cloud-regions-2026";

/** The choices of the Location control. Nodes are assigned to the regions round-robin. */
export const LOCATIONS = {
  here: { label: "One site", regions: [] },
  europe: { label: "Frankfurt, London, Madrid", regions: ["Frankfurt", "London", "Madrid"] },
  world: { label: "Frankfurt, Washington DC, Tokyo", regions: ["Frankfurt", "Washington DC", "Tokyo"] },
  five: {
    label: "Five regions, three in Europe",
    regions: ["Frankfurt", "London", "Madrid", "Washington DC", "Tokyo"],
  },
} as const satisfies Readonly<
  Record<string, { readonly label: string; readonly regions: readonly string[] }>
>;

/** Returns the testbed that the Location control selects, if any. */
export const testbedOf = ({ place = "here" }: Values): string | undefined =>
  place in LOCATIONS ? undefined : place;

/** Returns the number of nodes in each region, or null for one site or a testbed. */
export function placement({ place = "here", nodes }: Values): Readonly<Record<string, number>> | null {
  const { regions } = LOCATIONS[place as keyof typeof LOCATIONS] ?? LOCATIONS.here;
  if (regions.length === 0) return null;
  const count = (i: number): number => Math.ceil((Number(nodes) - i) / regions.length);
  return Object.fromEntries(regions.slice(0, Number(nodes)).map((region, i) => [region, count(i)]));
}

/** Creates a drop-down list. */
export const choiceKnob = (name: string, label: string, start: string, choices: Values): Knob => ({
  name,
  label,
  dimension: "one",
  min: 0,
  max: 0,
  start,
  choices,
});

export const capitalized = (text: string): string => text[0].toUpperCase() + text.slice(1);

/** The heading under which real software is listed. */
export const PRODUCT_TOPIC = "Products";

/** Returns a system's title for the start of a line. A product keeps its own spelling, such as `etcd`. */
export const headingOf = ({ title, topic }: Pick<ListedSystem, "title" | "topic">): string =>
  topic === PRODUCT_TOPIC ? title : capitalized(title);

/** Removes the commas of a number that is written as the page writes it, such as `1,500/s`. */
const ungrouped = (text: string): string =>
  text.trim().replace(/^[1-9]\d{0,2}(?:,\d{3})+(?![\d,])/, (digits) => digits.replaceAll(",", ""));

/** Reads the text of a field. A rate without a unit is per second. */
export function typedValue(text: string, dimension: Dimension): string {
  const value = ungrouped(text);
  return dimension === "rate" && /^[\d.]+(?:e\d+| ?[kM])?$/.test(value) ? `${value}/s` : value;
}

/**
 * Parses and validates a slider value, and returns it in SI units.
 *
 * @throws DomainError or UsageError that names the slider
 */
export function numberOf({ title }: ListedSystem, knob: Knob, text: string): number {
  const { dimension, min, max, label, domain } = knob;
  if (text === knob.off) return 0;
  if (knob.whole && !/^-?\d+$/.test(text.trim())) {
    const range = domain === undefined ? ` from ${min} to ${max}` : "";
    throw new DomainError(`${title}: ${label} must be an integer${range}, got ${show(text)}`);
  }
  // Round, because "10 us" parses to slightly less than the minimum of 1e-5.
  const value = Number(parseQuantity(`${title}: ${label}`, text, dimension).toPrecision(12));
  const rule = { dimension, ...(domain ?? { min, max }), meaning: label, integer: knob.whole === true };
  return checkNumber(title, label, value, rule);
}

/** Inserts a space before the unit: `0.5ms` becomes `0.5 ms`. */
export const spaced = (text: string): string =>
  text
    .trim()
    .replace(/^([\d._]+(?:e[+-]?\d+)?)(?!e[+-]?\d)\s*(?=[^\d\s._])/i, "$1 ")
    .trimEnd();

/**
 * Validates a slider value from the URL, and returns it as the slider shows it.
 *
 * @throws DomainError or UsageError that names the slider
 */
export function readValue(system: ListedSystem, knob: Knob, given: string): string {
  if (knob.choices !== undefined) {
    checkNames("address", knob.name, [given], Object.keys(knob.choices));
    return given;
  }
  numberOf(system, knob, spaced(given));
  return spaced(given);
}

/** Formats a slider value for a legend, such as "Power of two choices" or "Nodes: 9". */
export const valueLabel = ({ choices, label }: Knob, text: string): string =>
  choices === undefined || ["true", "false"].includes(text) ? `${label}: ${text}` : choices[text];

/** The units in which sliders display values, largest first. */
const DISPLAY_UNITS: Readonly<Record<Dimension, readonly (readonly [string, number])[]>> = {
  time: [
    ["s", 1],
    ["ms", 1e-3],
    ["us", 1e-6],
  ],
  size: [
    ["GB", 1e9],
    ["MB", 1e6],
    ["kB", 1e3],
    ["B", 1],
  ],
  bandwidth: [
    ["Gbit/s", 1e9],
    ["Mbit/s", 1e6],
  ],
  rate: [["/s", 1]],
  timePerByte: [["ns/B", 1e-9]],
  one: [["", 1]],
};
/** The number of steps of a slider that does not count in ones. */
export const SLIDER_STEPS = 200;

/** Whether each slider position is one integer. */
export const countsInOnes = ({ whole, min, max }: Knob): boolean =>
  whole === true && max - min <= SLIDER_STEPS;

/** Returns the first and the last position of a slider. */
export const endsOf = (knob: Knob): [number, number] =>
  countsInOnes(knob) ? [knob.min, knob.max] : [0, SLIDER_STEPS];

/** Returns the value at a slider position, with two significant digits and a unit. */
export function textAt(knob: Knob, position: number): string {
  const { min, max, dimension, whole, off } = knob;
  if (countsInOnes(knob)) return String(position);
  if (position === 0 && off !== undefined) return off;
  const fraction = position / SLIDER_STEPS;
  const exact = min > 0 ? min * (max / min) ** fraction : min + (max - min) * fraction;
  const value = Math.max(min, Math.min(max, Number(exact.toPrecision(2))));
  if (whole) return String(Math.round(value));
  const units = DISPLAY_UNITS[dimension];
  const [unit, factor] = units.find(([, size]) => value >= 0.9999 * size) ?? units[units.length - 1];
  return `${Number((value / factor).toPrecision(6))} ${unit}`.trimEnd();
}

/** Returns the slider position for a value in SI units. */
export function positionOf(knob: Knob, value: number): number {
  const { min, max } = knob;
  if (countsInOnes(knob)) return value;
  if (value <= min) return 0;
  return Math.round(
    SLIDER_STEPS * (min > 0 ? Math.log(value / min) / Math.log(max / min) : (value - min) / (max - min)),
  );
}
