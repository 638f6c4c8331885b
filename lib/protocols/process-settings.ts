/** Derives the settings of a simulation from their defaults. */
import { type Distribution, deterministic, toDistribution } from "../core/distributions.ts";
import { DomainError, show } from "../core/errors.ts";
import {
  lawOfSetting,
  type Parameter,
  type ParameterTable,
  readParameters,
} from "../core/settings/parameters.ts";
import { MACHINE_SETTINGS, RUN_SETTINGS, sharedRow } from "../core/settings/shared-settings.ts";
import { dimensionHint, dimensionOfText, parseQuantity, SI_UNIT } from "../core/units.ts";
import { type ProcessFacts, ProcessMistake, type ProcessModel } from "../simulation/processes/model.ts";
import { sharedValueKey } from "../simulation/profile.ts";
import type { UsualSettings } from "../simulation/shared-settings.ts";

type Values = Readonly<Record<string, unknown>>;

/** The default of a setting. A list of words gives the choices, and a function computes a shared setting. */
export type SettingDefault =
  | number
  | string
  | boolean
  | readonly string[]
  | readonly number[]
  | Distribution
  | ((settings: Readonly<Record<string, number>>) => number | string);
export type SettingDefaults = Readonly<Record<string, SettingDefault>>;

/** The settings of the workload that apply to arrivals. Some need another one, and are otherwise free for own use. */
const LOAD_KEYS: Readonly<Record<string, string>> = {
  rate: "rate",
  arrivals: "arrivals",
  users: "users",
  schedule: "schedule",
  replay: "replay",
  think: "users",
  on: "arrivals",
  off: "arrivals",
  every: "schedule",
  speed: "replay",
  load: "",
};
/** Shared settings whose names are so common that a simulation which declares one means its own. */
const COMMON_WORDS = [
  "window",
  "order",
  "within",
  "jitter",
  "price",
  "machine",
  "traffic",
  "by",
  "clients",
  "timeout",
];
const NO_FLAGS = { countsNodes: false, isTimeout: false, zeroIsAutomatic: false } as const;
const NO_MACHINES = {
  transport: "ideal",
  nodes: 1,
  cpuReceive: "0 s",
  cpuSend: "0 s",
  bandwidth: "none",
} as const;

function parameterOf(where: string, meaning: string, given: SettingDefault): Parameter {
  const number = { meaning, ...NO_FLAGS };
  if (typeof given === "boolean") return { kind: "boolean", meaning, default: given };
  if (typeof given === "number") return { ...number, dimension: "one", default: given };
  if (Array.isArray(given) && given.length > 0)
    return typeof given[0] === "string"
      ? { kind: "choice", meaning, choices: given, default: given[0] }
      : { kind: "list", meaning, of: { dimension: "one", meaning }, default: given };
  if (typeof given === "object" && given !== null && "sample" in given)
    return { ...number, dimension: "time", varies: true, default: given.mean };
  if (typeof given !== "string")
    throw new DomainError(
      `${where} must default to a number, a text such as "10 ms", a boolean, or a list of choices, got ${show(given)}`,
    );
  const isCall = /^\w+\(.*\)$/s.test(given);
  if (!isCall && !/^-?\d/.test(given)) return { kind: "text", meaning, default: given };
  const dimension = dimensionOfText(given) ?? dimensionHint(given);
  return isCall
    ? { ...number, dimension, varies: true, default: toDistribution(where, given, dimension).mean }
    : { ...number, dimension, default: parseQuantity(where, given, dimension) };
}

/** Writes a default as on the command line. */
function textOf(key: string, value: unknown): string {
  const { dimension = "one" } = sharedRow(key) ?? {};
  if (typeof value === "object")
    return Array.isArray(value) ? value.join() : JSON.stringify((value as Distribution).spec);
  return typeof value === "number" && dimension !== "one" ? `${value} ${SI_UNIT[dimension]}` : String(value);
}

/** Returns a shared quantity as its mean in SI units, and any other setting as it is. */
export function sharedValue(key: string, text: string): number | string {
  const dimension = sharedRow(key)?.dimension;
  return dimension === undefined || text === "none" || text === "mser-5"
    ? text
    : toDistribution(key, text, dimension).mean;
}

/** Makes arithmetic with a distribution, or a comparison, an error. Either would silently use NaN. */
function notANumber(key: string, distribution: Distribution): Distribution {
  const value = (): never => {
    throw new ProcessMistake(`${key} is a distribution, not a number; use sim.draw(${key}) or ${key}.mean`);
  };
  return Object.create(distribution, { valueOf: { value } });
}

/** Lists the shared settings that apply to a simulation, and that it does not redefine. */
function sharedKeysOf(declared: SettingDefaults, { hasNodes, hasArrivals }: ProcessFacts): string[] {
  const unused = hasArrivals ? ["horizon", "by"] : ["horizon", "by", "operations", "warmUp"];
  const isOwn = (key: string): boolean =>
    key in declared &&
    (key === "clients"
      ? typeof declared[key] !== "string"
      : COMMON_WORDS.includes(key) || !((LOAD_KEYS[key] ?? key) in declared));
  return [
    ...(hasNodes ? Object.keys(MACHINE_SETTINGS) : []),
    ...(hasArrivals ? Object.keys(LOAD_KEYS) : []),
    ...(hasNodes && hasArrivals ? ["clients", "timeout"] : []),
    ...Object.keys(RUN_SETTINGS).filter((key) => !unused.includes(key)),
  ].filter((key) => !isOwn(key));
}

interface ProcessSettings
  extends Pick<ProcessModel, "sharedKeys" | "declared" | "declaredTexts" | "ownDefaults" | "settingsOf"> {
  readonly parameters: ParameterTable;
  readonly defaults: UsualSettings;
}

/** Sorts the declared settings into the simulation's own and the shared ones. */
export function processSettings(
  name: string,
  declared: SettingDefaults,
  facts: ProcessFacts,
): ProcessSettings {
  if ("system" in declared)
    throw new DomainError(`${name}: the setting system needs another name, because sweeps use that one`);
  const sharedKeys = sharedKeysOf(declared, facts);
  const shared = Object.keys(declared).filter((key) => sharedKeys.includes(key));
  const own = Object.entries({
    ...(!facts.hasArrivals && { warmUp: facts.hasRounds ? 0 : "0 s" }),
    ...declared,
  }).filter(([key]) => !shared.includes(key));
  const parameters = Object.fromEntries(
    own.map(([key, value]) => [key, parameterOf(`${name}: ${key}`, key, value)]),
  );
  const varying = own.filter(([key]) => "varies" in parameters[key]);
  const ownValues = (given: Values): Values => {
    const stated = Object.entries(given).filter(([key]) => key in parameters);
    return readParameters(name, parameters, Object.fromEntries(stated), { text: true });
  };
  const texts = (given: Values): Record<string, string> => {
    const fixed = shared.filter((key) => typeof declared[key] !== "function");
    const values = fixed.map((key) => [key, sharedValue(key, textOf(key, given[key] ?? declared[key]))]);
    const computed = (value: SettingDefault): unknown =>
      typeof value === "function" ? value({ ...ownValues(given), ...Object.fromEntries(values) }) : value;
    return Object.fromEntries(shared.map((key) => [key, textOf(key, computed(declared[key]))]));
  };
  return {
    parameters,
    sharedKeys,
    declared: shared,
    declaredTexts: texts,
    ownDefaults: Object.fromEntries(varying.map(([key, value]) => [key, textOf(key, value)])),
    defaults: {
      ...(!facts.hasNodes && NO_MACHINES),
      ...(facts.hasArrivals ? { payload: "0 B" } : { clients: "none" }),
    },
    settingsOf(settings, duration) {
      const usual = texts(settings);
      return Object.fromEntries([
        ...own.map(([key]) => [key, settings[key]]),
        ...varying.map(([key]) => [
          key,
          notANumber(key, lawOfSetting(settings, key) ?? deterministic(Number(settings[key]))),
        ]),
        ...shared.map((key) => [key, settings[sharedValueKey(key)] ?? sharedValue(key, usual[key])]),
        ...(duration !== null && shared.includes("duration") ? [["duration", duration]] : []),
      ]);
    },
  };
}
