/** Generates the scenarios and values for the tests that vary every setting. */

import type { RandomStream } from "../../../lib/core/random/random.ts";
import type { Parameter } from "../../../lib/core/settings/parameters.ts";
import { SI_UNIT } from "../../../lib/core/units.ts";
import { productIndex } from "../../../lib/products/index.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import type { AnyProtocol } from "../../../lib/simulation/protocol.ts";
import { sharedSettingsOf } from "../../../lib/simulation/shared-settings.ts";
import { HINTS, SCALES } from "./hints.fixture.ts";
import { inputOf, type Scenario, withSettings } from "./trial.fixture.ts";

export const protocolOf = (name: string): AnyProtocol =>
  protocolNamed(productIndex.get(name)?.protocol ?? name);

export const settingsOf = (name: string): string[] =>
  Object.keys(productIndex.get(name)?.settings ?? protocolNamed(name).parameters).filter(
    // A product's limits only cause warnings, which the products' own tests check.
    (setting) => !productIndex.get(name)?.settings[setting].isLimit,
  );

function scaleOf(name: string): { nodes: number; seconds: number; set: Scenario["set"] } {
  const [nodes, seconds, set = {}] = SCALES[name] ?? SCALES[protocolOf(name).name] ?? [5, 2];
  return { nodes, seconds, set };
}

/** Returns the default scenario of `protolab simulate`, scaled down if it has more than seven nodes. */
export function plain(name: string): Scenario {
  const { nodes, seconds, set } = scaleOf(name);
  const isLarge = Number(sharedSettingsOf(protocolOf(name)).nodes) > 7;
  return { name, set: isLarge ? { nodes: String(nodes), ...set } : set, faults: [], seconds };
}

/**
 * Returns a scenario with reads and writes of several keys from every node, plus disks, jitter, and limited
 * bandwidth.
 */
function mixed(name: string, speed = 1): Scenario {
  const { nodes, seconds, set } = scaleOf(name);
  const usual = sharedSettingsOf(protocolOf(name));
  const rate: Scenario["set"] = usual.arrivals === "closed" ? {} : { rate: `${(80 * speed) / seconds} 1/s` };
  const load = { ...rate, readShare: "0.5", keys: "8", clients: "every node", timeout: `${seconds / 2} s` };
  const machines = { nodes: String(nodes), fsync: "1 ms", jitter: "0.5", bandwidth: "100 Mbit/s" };
  return {
    name,
    set: { ...machines, ...(usual.clients === "none" ? {} : load), ...set },
    faults: [],
    seconds,
  };
}

function faultsOf(name: string): string[][] {
  const { nodes, seconds } = scaleOf(name);
  const during = (at: number, lasts: number): string => `at=${at * seconds}s lasts=${lasts * seconds}s`;
  return [
    [`crash node=0 ${during(0.15, 0.4)}`],
    [`crash node=1 ${during(0.1, 0.4)}`, `crash node=${nodes - 1} ${during(0.3, 0.5)}`],
    ["loss probability=0.15"],
    [`isolation node=0 ${during(0.15, 0.4)}`],
    [`pause node=${nodes - 1} ${during(0.15, 0.4)}`],
  ];
}

/** Parses a hint into accompanying settings, values to try, and faults. */
function hintOf(name: string, setting: string): { set: Scenario["set"]; values: string[]; faults: string[] } {
  const parts = HINTS[name]?.[setting]?.split("; ") ?? [];
  const isFault = (part: string): boolean => /^[a-z-]+ [a-z]+=/.test(part);
  const pairs = parts.filter((part) => !isFault(part)).map((part) => part.split(/=(.*)/, 2));
  return {
    set: Object.fromEntries(pairs.filter(([key]) => key !== setting)),
    values: pairs.filter(([key]) => key === setting).map(([, value]) => value),
    faults: parts.filter(isFault),
  };
}

/** Returns the scenarios in which to look for a setting's effect, cheapest first. */
export function scenariosFor(name: string, setting: string): Scenario[] {
  const { set, faults } = hintOf(name, setting);
  const faulty = (faults.length > 0 ? [faults] : faultsOf(name)).map((one) => ({
    ...mixed(name),
    faults: one,
  }));
  const healthy = faults.length > 0 ? [] : [plain(name), mixed(name), mixed(name, 50)];
  return [...healthy, ...faulty].map((scenario) => withSettings(scenario, set));
}

/** Returns alternative values to try for a setting in a scenario. */
export function valuesFor(scenario: Scenario, setting: string): string[] {
  const { name } = scenario;
  const hinted = hintOf(name, setting).values;
  const own = productIndex.get(name)?.settings[setting];
  if (own !== undefined)
    return typeof own.as === "object" ? Object.keys(own.as).filter((value) => value !== own.default) : hinted;
  const current = inputOf(scenario)?.system.settings[setting];
  return current === undefined
    ? hinted
    : [...new Set([...hinted, ...otherValues(protocolOf(name).parameters[setting], current)])];
}

/** Values to try where the default is 0, by dimension. */
const INSTEAD_OF_ZERO: Readonly<Record<string, readonly number[]>> = {
  time: [0.003, 0.3],
  size: [1e4],
  bandwidth: [1e5],
  rate: [50],
  one: [0.3],
};

function otherValues(parameter: Parameter, current: number | boolean | string): string[] {
  if (parameter.kind === "boolean") return [String(!parameter.default)];
  if (parameter.kind === "choice")
    return parameter.choices.filter((one) => one !== current && one !== parameter.default);
  if (parameter.kind !== undefined && parameter.kind !== "number") return [];
  const now = Number(current);
  const reals = now === 0 ? (INSTEAD_OF_ZERO[parameter.dimension] ?? []) : [1.5 * now, now / 2, now / 20];
  const unit = parameter.dimension === "one" ? "" : ` ${SI_UNIT[parameter.dimension]}`;
  return (parameter.integer ? [now + 1, now - 1, 2, 1] : reals)
    .filter((value) => value !== now && value !== parameter.default)
    .map((value) => `${value}${unit}`);
}

/** Variations of the hardware and network. Each adds or removes something that a setting may depend on. */
const MACHINES: readonly Scenario["set"][] = [
  { nodes: "1" },
  { nodes: "2" },
  { nodes: "3" },
  { fsync: "none" },
  { diskBandwidth: "10 Mbit/s" },
  { bandwidth: "none" },
  { bandwidth: "1 Mbit/s" },
  { cpuReceive: "0 s", cpuSend: "0 s" },
  { cpuPerByte: "1e-7 s/B" },
  { jitter: "0" },
  { rtt: "40 ms" },
] as readonly Scenario["set"][];
const LOADS = [
  { readShare: "0" },
  { readShare: "1" },
  { keys: "4" },
  { clients: "leader" },
  { clients: "lan" },
  { retry: "20 ms" },
  { payload: "30 kB" },
] as readonly Scenario["set"][];

/** Returns a random combination of hardware, load, faults, and up to two of the system's own settings. */
export function randomScenario(name: string, random: RandomStream): Scenario {
  const pick = <T>(list: readonly T[]): T => list[random.integer(list.length)];
  const base = mixed(name, pick([1, 1, 50]));
  const changes = [...MACHINES, ...("clients" in base.set ? LOADS : [])].filter(
    () => random.uniform() < 0.25,
  );
  let scenario = withSettings(
    { ...base, faults: random.uniform() < 0.4 ? pick(faultsOf(name)) : [] },
    Object.assign({}, ...changes),
  );
  if (settingsOf(name).length === 0) return scenario;
  for (const setting of new Set([pick(settingsOf(name)), pick(settingsOf(name))])) {
    const hinted = withSettings(scenario, hintOf(name, setting).set);
    const values = valuesFor(hinted, setting);
    const changed = values.length === 0 ? scenario : withSettings(hinted, { [setting]: pick(values) });
    if (inputOf(changed) !== null) scenario = changed;
  }
  return scenario;
}
