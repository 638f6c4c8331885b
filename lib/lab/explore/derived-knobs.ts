/** Derives a system's sliders from the tables of settings that `scenario` reads. */
import type { NumberParameter, Parameter } from "../../core/settings/parameters.ts";
import { SHARED_SETTINGS } from "../../core/settings/shared-settings.ts";
import { type Dimension, parseQuantity } from "../../core/units.ts";
import type { Product, ProductSetting } from "../../products/product.ts";
import type { SimulateInput } from "../../scenario/input.ts";
import { isCountSetting } from "../../scenario/processes/trials.ts";
import { TESTBEDS } from "../../scenario/settings/presets.ts";
import { valueText } from "../../scenario/value-text.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { capitalized, choiceKnob, type Knob, LOCATIONS, type Values } from "./knobs.ts";

/** The shared settings that get a slider, with the label and range of each. */
const SHARED_SLIDERS = {
  nodes: { label: "Nodes", min: 3, max: 15, whole: true },
  rtt: { label: "Round trip within a site", min: 1e-5, max: 0.3 },
  bandwidth: { label: "Bandwidth", min: 1e7, max: 1e11 },
  payload: { label: "Payload", min: 1, max: 1e6 },
  fsync: { label: "Disk write time", min: 1e-5, max: 0.03 },
  cpuReceive: { label: "CPU time to receive", min: 1e-6, max: 1e-3 },
  cpuSend: { label: "CPU time to send", min: 1e-6, max: 1e-3 },
  readShare: { label: "Fraction of reads", min: 0, max: 1, folded: true },
  keys: { label: "Keys", min: 1, max: 1e6, whole: true, folded: true },
} as const;

/** The slider range of a setting whose default is 0 and so suggests no scale. */
const USUAL_RANGES: Readonly<Record<Dimension, readonly [number, number]>> = {
  time: [1e-5, 10],
  size: [1, 1e9],
  bandwidth: [1e6, 1e11],
  rate: [0.1, 1e5],
  timePerByte: [1e-11, 1e-7],
  one: [0.01, 100],
};
/** The factor by which a slider extends below and above the default. */
const REACH = 100;
/** The largest default of an integer setting whose slider counts in ones. */
const MAX_SMALL_COUNT = 50;

/** Returns the value of a plain quantity, or null for anything else, such as a distribution. */
function quantityIn(text: string, dimension: Dimension): number | null {
  try {
    return parseQuantity("explore", text, dimension);
  } catch {
    return null;
  }
}

/** Converts a setting's name to a label, such as `electionTimeoutMin` to "Election timeout min". */
const labelOf = (name: string): string =>
  capitalized(name.replace(/(?<=[a-z])[A-Z]|[-_]/g, (part) => ` ${part.replace(/[-_]/, "").toLowerCase()}`));

const labeled = (choices: readonly string[]): Record<string, string> =>
  Object.fromEntries(choices.map((choice) => [choice, choice]));

/** Returns the sliders for the machines and the workload, starting at the scenario's defaults. */
export function sharedKnobs({ used, protocol, system }: SimulateInput): Knob[] {
  const knobs = Object.entries(SHARED_SLIDERS).flatMap(([key, slider]): Knob[] => {
    const name = key as keyof typeof SHARED_SLIDERS;
    const start = used.find((one) => one.key === name && profileOf(protocol).sharedKeys.includes(name))?.text;
    if (start === undefined || (name === "fsync" && protocol.recordBytes === undefined)) return [];
    const { dimension = "one", meaning } = SHARED_SETTINGS[name];
    const value = start === "none" ? 0 : quantityIn(start, dimension);
    if (value === null) return [];
    const min = value > 0 ? Math.min(slider.min, value) : slider.min;
    const max = value > slider.max / 2 && name !== "readShare" ? 2 * value : slider.max;
    const off = value === 0 && min > 0 ? { off: start } : {};
    return [{ ...slider, name, meaning, dimension, min, max, start, optional: true, ...off }];
  });
  const hasNetwork = ["nodes", "rtt"].every((name) => knobs.some((knob) => knob.name === name));
  if (!hasNetwork) return knobs;
  const all = [...knobs, transportKnob(system.network.transport ?? "ideal")];
  return [locationKnob(protocol, all), ...all];
}

/** Returns the list of transports. The page shows the choice, so runs state it and need not warn about a default. */
const transportKnob = (start: string): Knob => ({
  ...choiceKnob("transport", "Transport", start, { ideal: "Ideal links", tcp: "TCP" }),
  meaning: SHARED_SETTINGS.transport.meaning,
});

/** Returns the list of locations. It includes the testbeds, unless the protocol has roles other than masters. */
function locationKnob({ role, masters }: AnyProtocol, knobs: readonly Knob[]): Knob {
  const testbeds = role === undefined || masters !== undefined ? Object.entries(TESTBEDS) : [];
  const choices = Object.fromEntries([
    ...Object.entries(LOCATIONS).map(([id, { label }]) => [id, label]),
    ...testbeds.map(([name]) => [name, `Testbed: ${name}`]),
  ]);
  const machines = knobs.filter(({ name }) => !["nodes", "payload", "readShare"].includes(name));
  const valuesIn = (testbed: Values): Values =>
    Object.fromEntries(
      machines.map(({ name, start }) => [name, testbed[name === "rtt" ? "within" : name] ?? start]),
    );
  const moves = Object.fromEntries(testbeds.map(([name, testbed]) => [name, valuesIn(testbed)]));
  return { ...choiceKnob("place", "Location", "here", choices), moves, optional: true };
}

/** Chooses a slider's range around a setting's default, within the setting's domain. */
function rangeOf(p: NumberParameter, value: number): Pick<Knob, "min" | "max" | "off"> {
  const margin = p.integer ? 1 : 0.01 * Math.abs((p.max ?? p.below ?? 1) - (p.min ?? p.above ?? 0));
  const lowest = p.min ?? (p.above === undefined ? Math.min(0, 2 * value) : p.above + margin);
  const highest = p.max ?? (p.below === undefined ? Number.POSITIVE_INFINITY : p.below - margin);
  if (p.integer && value <= MAX_SMALL_COUNT)
    return { min: lowest, max: Math.min(highest, Math.max(16, 4 * value)) };
  const isFraction = p.dimension === "one" && highest <= 1 && (value === 0 || value >= 0.01);
  if (isFraction || value < 0) return { min: lowest, max: Math.min(highest, Math.max(1, -2 * value)) };
  const [low, high] = value === 0 ? USUAL_RANGES[p.dimension] : [value / REACH, value * REACH];
  const min = Math.max(p.integer ? Math.ceil(low) : low, p.above === 0 ? 0 : lowest);
  const max = Math.min(high, highest);
  const off = value === 0 ? { off: valueText(0, p.dimension) } : {};
  return { min: min < max ? min : max / REACH, max, ...off };
}

function numberKnob(name: string, p: NumberParameter, value: number, start: string): Knob {
  const bounds = (["min", "above", "max", "below"] as const).filter((key) => Number.isFinite(p[key]));
  const domain = Object.fromEntries(bounds.map((key) => [key, p[key]]));
  const whole = p.integer && p.dimension === "one" ? { whole: true as const } : {};
  const range = rangeOf({ ...p, integer: "whole" in whole }, value);
  return { name, label: labelOf(name), dimension: p.dimension, start, domain, ...range, ...whole };
}

/** Returns the control for a protocol's setting, or null if the setting is a list, a table, or other data. */
function parameterKnob(name: string, p: Parameter): Knob | null {
  if (p.kind === "choice") return choiceKnob(name, labelOf(name), p.default, labeled(p.choices));
  if (p.kind === "boolean")
    return choiceKnob(name, labelOf(name), `${p.default}`, labeled(["true", "false"]));
  if ((p.kind !== undefined && p.kind !== "number") || p.default === undefined) return null;
  const isCount = p.integer === true && p.dimension === "one";
  return numberKnob(name, p, p.default, isCount ? String(p.default) : valueText(p.default, p.dimension));
}

/** Returns the control for a product's setting, or null if its default is neither a choice nor a quantity. */
function productKnob(
  name: string,
  { default: start, as, unit, meaning, choices }: ProductSetting,
): Knob | null {
  if (start === undefined) return null;
  const menu = typeof as === "object" ? Object.keys(as) : choices;
  if (menu !== undefined) return choiceKnob(name, name, start, labeled(menu));
  const integer = unit === undefined && /^\d+$/.test(start);
  const dimension = integer ? "one" : "time";
  const value = quantityIn(start, dimension);
  if (value === null) return null;
  return { ...numberKnob(name, { dimension, integer, min: 0, meaning }, value, start), label: name };
}

const described = (knob: Knob | null, { meaning }: { readonly meaning: string }): Knob[] =>
  knob === null ? [] : [{ ...knob, meaning, optional: true }];

/** Returns a control for each of a protocol's own settings. */
export const protocolKnobs = (protocol: AnyProtocol): Knob[] =>
  Object.entries(protocol.parameters).flatMap(([key, given]) => {
    const p = isCountSetting(protocol.name, key)
      ? { ...given, integer: true, min: Math.min(1, Number(given.default)) }
      : given;
    const knob = parameterKnob(key, p);
    const shape = profileOf(protocol).ownDefaults[key];
    return described(knob && { ...knob, ...(shape && { shape }) }, p);
  });

/** Returns the slider for the users of a closed loop. */
export function usersKnob({ arrivals }: SimulateInput["workload"]): Knob[] {
  const p = { dimension: "one", integer: true, min: 1, meaning: SHARED_SETTINGS.users.meaning } as const;
  return "clients" in arrivals
    ? described(numberKnob("users", p, arrivals.clients, String(arrivals.clients)), p)
    : [];
}

/**
 * Returns a control for each of a product's settings, under the product's own names. One whose default follows from the
 * deployment starts at the value in `system`, and is always stated, so that no other control changes it unseen.
 */
export function productKnobs({ settings, deployed }: Product, { system }: SimulateInput): Knob[] {
  const following = Object.keys(deployed?.({}) ?? {});
  return Object.entries(settings).flatMap(([name, setting]) => {
    if (setting.isLimit) return [];
    if (!following.includes(name)) return described(productKnob(name, setting), setting);
    const knob = productKnob(name, { ...setting, default: String(system.settings[String(setting.as)]) });
    return knob === null ? [] : [{ ...knob, meaning: setting.meaning }];
  });
}
