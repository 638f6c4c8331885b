/** Describes a system by its name and settings, with the same names and defaults as the command line. */
import { refuseUnknown, show, UsageError } from "../core/errors.ts";
import { type Dimension, SI_UNIT } from "../core/units.ts";
import type { OwnSystemBuilder } from "../protocols/define-protocol.ts";
import { registerProtocol } from "../protocols/registry.ts";
import type { RunOptions } from "../study/options.ts";
import type { PointShape, PointValue } from "../study/points.ts";
import type { StudyDefinition } from "../study/study.ts";
import { defaultParts } from "./idle-defaults.ts";
import { runOptionsOf, type SimulateInput } from "./input.ts";
import { RUN_SETTINGS, SHARED_DIMENSIONS } from "./names.ts";
import { ownModels } from "./own-models.ts";
import { protocolOf, readSystem, settingNames } from "./systems.ts";

/** Settings by the names that `protolab simulate --help` lists. A number is in SI units; a text may have a unit. */
export type ScenarioSettings = Readonly<Record<string, PointValue>>;

/** The name of a protocol or product, or your own protocol. */
export type ScenarioSystem = string | OwnSystemBuilder;

/** The parameter that tells several systems of one scenario apart. */
const SYSTEM = "system";
/** Points of each system at which the candidates for its model are evaluated. */
const SAMPLED = 5;

/**
 * Describes a system as the command line does, for `study`. Any setting can then be swept, sized, or varied, and the
 * study compares the system with its own analytical model.
 *
 * @param systems several systems are swept as the parameter `system`
 * @param faults as written after `--fault`: `"crash node=leader at=5s"`
 * @throws UsageError for an unknown system or setting
 * @example
 * study(scenario("etcd", { nodes: 5, rtt: "10 ms" })).sweep({ rate: [500, 1000] }).points(); // => [{ rate: 500 }, { rate: 1000 }]
 */
export function scenario(
  systems: ScenarioSystem | readonly ScenarioSystem[],
  settings: ScenarioSettings = {},
  faults: readonly string[] = [],
): StudyDefinition<PointShape> {
  const names = [systems].flat().map(nameOf);
  checkArguments(names, settings, faults);
  const units = dimensionsOf(names);
  let last: readonly [point: PointShape, input: SimulateInput] | undefined;
  const inputAt = (point: PointShape): SimulateInput => {
    if (last?.[0] === point) return last[1];
    const { [SYSTEM]: name = names[0], ...swept } = point;
    const ofRun = Object.keys(swept).find((key) => Object.hasOwn(RUN_SETTINGS, key));
    if (ofRun !== undefined)
      throw new UsageError(`scenario: ${ofRun} applies to the whole run and cannot be swept`);
    const texts = Object.entries({ ...settings, ...swept }).map(([key, value]) =>
      settingOf(key, value, units[key]),
    );
    const input = readSystem("scenario", String(name), texts, faults);
    if (input.decidesOnce)
      throw new UsageError(
        `scenario: ${name} decides once and has no steady state; use npx protolab simulate ${name}`,
      );
    last = [point, input];
    return input;
  };
  return {
    name: names.join("-"),
    title: names.join(", "),
    system: (point) => inputAt(point).system,
    workload: (point) => inputAt(point).workload,
    units,
    presets: {
      axes: names.length > 1 ? { [SYSTEM]: names } : {},
      at(points) {
        // Another protocol of the same name may have been defined since.
        for (const system of [systems].flat()) nameOf(system);
        const sample = sampleOf(points);
        const inputs = sample.map(inputAt);
        return {
          run: sharedOptions(inputs.map(runOptionsOf)),
          compared: ownModels(sample.map((point, i) => ({ ...inputs[i], point }))),
          machines: defaultParts(Object.keys({ ...settings, ...points[0] })),
        };
      },
    },
  };
}

function nameOf(system: ScenarioSystem): string {
  if (typeof system === "string") return system;
  if (typeof system?.protocol?.name !== "string")
    throw new UsageError(`scenario: system must be a name or come from defineProtocol, got ${show(system)}`);
  // The builder may come from another copy of this package.
  registerProtocol(system);
  return system.protocol.name;
}

function checkArguments(
  names: readonly string[],
  settings: ScenarioSettings,
  faults: readonly string[],
): void {
  if (names.length === 0) throw new UsageError("scenario: systems must name at least 1 system, got []");
  if (settings === null || typeof settings !== "object" || Array.isArray(settings))
    throw new UsageError(`scenario: settings must be like { nodes: 5 }, got ${show(settings)}`);
  for (const name of names)
    refuseUnknown(`scenario ${name}`, "setting", Object.keys(settings), settingNames(name));
  for (const [key, value] of Object.entries(settings))
    if (!["string", "number", "boolean"].includes(typeof value))
      throw new UsageError(`scenario: ${key} must be a number, a text, or a boolean, got ${show(value)}`);
  if (!Array.isArray(faults) || faults.some((fault) => typeof fault !== "string"))
    throw new UsageError(`scenario: faults must be like ["crash node=leader at=5s"], got ${show(faults)}`);
}

/** Returns the dimension of every setting of some systems. A product's own settings have the units of its manual. */
export function dimensionsOf(names: readonly string[]): Record<string, Dimension> {
  const dimensions: Record<string, Dimension> = {};
  for (const name of names) {
    const { parameters } = protocolOf(name);
    for (const key of settingNames(name)) {
      const parameter = parameters[key];
      const own = parameter !== undefined && "dimension" in parameter ? parameter.dimension : undefined;
      dimensions[key] = own ?? SHARED_DIMENSIONS[key] ?? "one";
    }
  }
  return dimensions;
}

const settingOf = (key: string, value: PointValue, dimension: Dimension = "one"): string =>
  typeof value === "number" && dimension !== "one"
    ? `${key}=${value} ${SI_UNIT[dimension]}`
    : `${key}=${value}`;

/** Returns a few evenly spaced points of each system. */
function sampleOf(points: readonly PointShape[]): PointShape[] {
  return [...new Set(points.map((point) => point[SYSTEM]))].flatMap((name) => {
    const own = points.filter((point) => point[SYSTEM] === name);
    const places = Array.from({ length: SAMPLED }, (_, i) =>
      Math.round((i * (own.length - 1)) / (SAMPLED - 1)),
    );
    return [...new Set(places)].map((place) => own[place]);
  });
}

/** Keeps the options on which all systems agree. Some protocols have their own defaults. */
function sharedOptions([first, ...others]: readonly Partial<RunOptions>[]): Partial<RunOptions> {
  const isShared = ([key, value]: readonly [string, unknown]): boolean =>
    others.every((other) => JSON.stringify(other[key as keyof RunOptions]) === JSON.stringify(value));
  return Object.fromEntries(Object.entries(first).filter(isShared));
}
