/** Describes a system by its name and settings, with the same names and defaults as the command line. */

import { inspect } from "../charts/display-symbols.ts";
import { show, UsageError } from "../core/errors.ts";
import { readSettings, type Settings, without } from "../core/settings/setting-texts.ts";
import { RUN_SETTINGS } from "../core/settings/shared-settings.ts";
import type { Calibration } from "../core/spec/calibration.ts";
import { withOrigin } from "../core/spec/origin.ts";
import { formatQuantity } from "../core/units.ts";
import type { ReadRunOptions } from "../measure/planning/options.ts";
import type { PointShape, PointValue } from "../measure/planning/points.ts";
import type { OwnSystemBuilder } from "../protocols/define-protocol.ts";
import { registerProtocol } from "../protocols/registry.ts";
import type { OtherSettingNames, SharedSettings, SystemSettings } from "../protocols/settings/names.ts";
import type { Source } from "../results/origin.ts";
import { type FixedSetting, mergeSetups } from "../results/setup.ts";
import { sharedSettingsOf } from "../simulation/shared-settings.ts";
import type { StudyPresets, StudyQuestion } from "../study/presets.ts";
import type { ScenarioDefinition } from "../study/scenario-study.ts";
import { setupLines } from "../study/study-grid.ts";
import type { AnyPoint } from "../views/plots/sweep-options.ts";
import { choosingDefaults, whyNoModel } from "./default-models.ts";
import { splitDesign, systemsOf } from "./designs.ts";
import { needsCrash } from "./fault-defaults.ts";
import { fixedSettings, implementationNotes } from "./fixed-settings.ts";
import { defaultParts } from "./idle-defaults.ts";
import type { SimulateInput } from "./input.ts";
import { isCountSetting } from "./processes/trials.ts";
import { questionDefaults } from "./question-defaults.ts";
import { withFewerRequests } from "./rare-requests.ts";
import { withFits } from "./settings/calibration.ts";
import { commonLoad, sweptLoad } from "./settings/common-load.ts";
import { checkSweptNames, resolvedAt, settingsOver } from "./settings/computed-settings.ts";
import { replacedBy } from "./settings/merge.ts";
import { readSeed, runOptionsOf } from "./settings/run-settings.ts";
import { withUnitless } from "./settings/stated-values.ts";
import { typedText } from "./settings/structured-values.ts";
import { commandOf, type Described, scriptOf } from "./source.ts";
import {
  calibrated,
  checkSettingNames,
  dimensionsOf,
  hasSetting,
  protocolOf,
  readSystem,
  SYSTEM,
  withTexts,
} from "./systems.ts";
import { readUnplaced } from "./unplaced.ts";

/**
 * Settings under the names that `protolab simulate --help` lists. Numbers are in SI units, and strings may
 * include a unit.
 */
export type ScenarioSettings = Readonly<Record<string, PointValue>>;

/** Settings that may also be lists, objects, or distributions, as in `{ sites: ["Tokyo"], fsync: { p50, p99 } }`. */
type StructuredSettings = Readonly<Record<string, PointValue | object>>;

/** Any string. The first member infers `Name`, and the second, which inference skips, lists the completions. */
type SystemName<Name> =
  | (Name extends keyof SystemSettings ? Name : never)
  | ([Name] extends [unknown] ? keyof SystemSettings : never)
  | (string & {});

/** The documented settings of the named systems, which editors complete. */
export type NamedSettings<Name> = SharedSettings &
  (Name extends keyof SystemSettings ? SystemSettings[Name] : unknown);

/** Settings whose values may also be lists, objects, or distributions. */
type WithStructures<Settings> = { readonly [Key in keyof Settings]?: Settings[Key] | object | undefined };

/**
 * The type of the settings, by the name of a scenario's only system. For a shipped system, a misspelled setting is
 * a type error. Unlike a conditional type, this table also works if the name is a type parameter.
 */
type SettingsByName<Name> = {
  readonly [Only in keyof SystemSettings]:
    | (WithStructures<NamedSettings<Only>> & { readonly [Key in OtherSettingNames[Only]]?: unknown })
    | SettingsAt<Only>;
} & Readonly<
  Record<string, (ScenarioSettings & NamedSettings<Name>) | StructuredSettings | SettingsAt<Name>>
>;

/** Computes the settings from the swept values. It replaces a swept setting, or omits it by returning undefined. */
type SettingsAt<Name> = (
  point: AnyPoint,
) => (ScenarioSettings & NamedSettings<Name>) | Partial<StructuredSettings>;

/** The name of a protocol or product, a `.json` file of services, or a protocol created with `defineProtocol`. */
export type ScenarioSystem = string | OwnSystemBuilder;

/**
 * Systems with their own settings, by the names that tables and legends show. Each is a system, a text such as
 * `"raft reads=lease"`, or an object such as `{ system: "raft", reads: "lease" }`.
 */
export type ScenarioDesigns = Readonly<Record<string, ScenarioSystem | StructuredSettings>>;

/** Numbers of sweep points per system from which its defaults, and its candidate models, are chosen. */
const SAMPLE_SIZE = 5;
const MODEL_SAMPLE_SIZE = 24;
/** With more systems than this, the name of a study mentions each one only once. */
const MAX_NAMED = 12;
/**
 * Maximum number of sweep points whose parsed settings are cached. The cache avoids rereading input files.
 */
const CACHE_SIZE = 64;

/**
 * Creates a study definition from a system name and settings, as on the command line. The study can sweep,
 * size, or vary any setting, and it compares the system with its default analytical model.
 *
 * @param systems one system, or several systems or designs, which are swept as the parameter `system`
 * @param settings shared settings. Each applies to the systems that have it, unless their design overrides it.
 *   A function computes them from the swept values, which may then have any names.
 * @param faults faults in the syntax of `--fault`, such as `"crash node=leader at=5s"`, or a function of the point
 * @throws UsageError for an unknown system or setting
 * @example
 * study(scenario("etcd", { nodes: 5, rtt: "10 ms" })).sweep({ rate: [500, 1000] }).points(); // => [{ rate: 500 }, { rate: 1000 }]
 */
export function scenario<Name extends string = string, Only extends string = string>(
  systems:
    | (Only extends keyof SystemSettings ? Only : never)
    | SystemName<Name>
    | OwnSystemBuilder
    | readonly (SystemName<Name> | OwnSystemBuilder)[]
    | ScenarioDesigns,
  settings: SettingsByName<Name>[Only] = {},
  faults: readonly string[] | ((point: AnyPoint) => readonly string[]) = [],
): ScenarioDefinition<NamedSettings<Name>> {
  const contenders = contendersOf(systems);
  const described = {
    ...contenders,
    ...statedIn(contenders.systems, settings as StructuredSettings, faults),
  };
  const { seed: statedSeed } = described.settings;
  checkArguments(described);
  const { systems: names, designs } = described;
  const labels = designs === undefined ? names : Object.keys(designs);
  const inputAt = readerOf(described);
  // Register the protocols again before each use, in case another protocol with the same name has been
  // defined in the meantime.
  const register = (): readonly string[] => contendersOf(systems).systems;
  return withDescription(labels, {
    name: (names.length > MAX_NAMED ? [...new Set(names)] : names)
      .map((name) => name.replace(/^(?:.*[\\/])?(.*)\.json$/, "$1"))
      .join("-"),
    title: labels.join(", "),
    system: (point = {}) => inputAt(point).system,
    workload: (point = {}) => inputAt(point).workload,
    units: dimensionsOf(names),
    presets: {
      axes: names.length > 1 || designs !== undefined ? { [SYSTEM]: labels } : {},
      ...(statedSeed === undefined ? {} : { seed: readSeed("scenario", String(statedSeed)) as number }),
      ...(typeof settings === "function" && {
        seedAt: (point: PointShape) => seedIn(settings as never, point),
      }),
      at(points, seed, measure) {
        register();
        return sweepDefaults(described, inputAt, points, seed, measure);
      },
      defaultMachines: (points) => defaultParts(points.flatMap((one) => [statedAt(described, one), one])),
      whyNoModel,
      isCount: (key) => register().some((name) => isCountSetting(name, key)),
      systems: register,
      with: (added, fits) => scenario(systems as never, withAdded(settings, added, fits) as never, faults),
      hasNeedlessCrash(point, metrics) {
        register();
        return hasNeedlessCrash(resolvedAt(described, point)[0], point, metrics);
      },
      stated: (point) => statedAt(described, point),
      needsCapacities(point) {
        register();
        return needsCapacities(...resolvedAt(described, point));
      },
      setup: (points, varied = []) => setupOf(described, inputAt, points, varied),
      setupOfDesigns: (own) => setupOfDesigns(described, inputAt, own),
      loadOfDesigns: (own) => loadOfDesigns(described, own),
      optionsFor(question, point) {
        register();
        return questionDefaults(resolvedAt(described, point)[0], question, () => inputAt(point));
      },
      unplaced(point, excluded) {
        register();
        return readUnplaced(...resolvedAt(described, point), readPoint, excluded);
      },
      source: (question) => sourceOf(described, question),
    },
  });
}

/** Implements `StudyPresets.at`. */
function sweepDefaults(
  described: Parameters<typeof readerOf>[0],
  inputAt: ReturnType<typeof readerOf>,
  ...[points, seed, measure]: Parameters<StudyPresets["at"]>
): ReturnType<StudyPresets["at"]> {
  const cases = sampleOf(points).map((point) => ({ ...inputAt(point), point }));
  const runOf = (input: SimulateInput): ReadRunOptions =>
    runOptionsOf(withFewerRequests({ ...input, seed: seed ?? input.seed }));
  return {
    run: sharedOptions(cases.map(runOf)),
    models() {
      const all = sampleOf(points, MODEL_SAMPLE_SIZE).map((point) => ({ ...inputAt(point), point }));
      return choosingDefaults(all, [measure ?? cases[0].measure ?? []].flat());
    },
    machines: defaultParts(statedOver(described, points)),
  };
}

/** Adds fixed settings and fitted costs to those of a scenario, which may be a function of the point. */
const withAdded = (
  settings: object | ((point: PointShape) => object),
  added: PointShape,
  fits: readonly Calibration[] = [],
): object =>
  typeof settings === "function"
    ? (point: PointShape) => withFits({ ...settings(point), ...added }, fits)
    : withFits({ ...settings, ...added }, fits);

/** Makes a scenario display as its setup line in consoles and notebooks. */
function withDescription<Settings>(
  labels: readonly string[],
  definition: ScenarioDefinition<Settings>,
): ScenarioDefinition<Settings> {
  const setup = (): string[] =>
    setupLines(
      definition,
      labels.map((label) => ({ [SYSTEM]: label })),
    );
  const value = (): string =>
    [`Scenario of ${definition.title}`, ...setup(), "Run it with await study(…).run()"].join("\n");
  return Object.defineProperty(definition, inspect.custom, { value });
}

function statedAt(described: Described, point: PointShape): PointShape {
  const [{ settings, systems, designs }, swept] = resolvedAt(described, point);
  const { [SYSTEM]: system = swept[SYSTEM] ?? systems[0], ...own } = designs?.[String(swept[SYSTEM])] ?? {};
  const applies = (key: string): boolean =>
    hasSetting(String(system), key) && !isRunSetting(String(system), key);
  const all = calibrated(String(system), { ...settings, ...own }).settings;
  return Object.fromEntries(Object.entries(all).filter(([key]) => applies(key)));
}

function sourceOf(described: Described, given: StudyQuestion): Source {
  const question = described.computed ? { ...given, unprintable: "computed settings" } : given;
  return { command: () => commandOf(described, question), script: () => scriptOf(described, question) };
}

/** Separates the fixed settings and faults from those that are functions of the point. */
function statedIn(
  systems: readonly string[],
  given: StructuredSettings | ((point: PointShape) => object),
  faults: NonNullable<Parameters<typeof scenario>[2]>,
): Pick<Described, "settings" | "faults" | "computed"> {
  const settings = typeof given === "function" ? given : withTexts(systems, given);
  if (typeof settings !== "function" && typeof faults !== "function") return { settings, faults };
  return {
    settings: typeof settings === "function" ? {} : settings,
    faults: [],
    computed(point) {
      const own = typeof settings === "function" ? settings(point) : {};
      if (typeof own !== "object" || own === null)
        throw new UsageError(
          `scenario: settings must return an object, as (p) => ({ nodes: 5 }) does, got ${show(own)}`,
        );
      return {
        settings: withTexts(systems, own),
        faults: typeof faults === "function" ? faults(point) : faults,
      };
    },
  };
}

/** Lists the settings that the user states in a sweep. Rejects a run setting that differs between its points. */
function statedOver(described: Described, points: readonly PointShape[]): PointShape[] {
  checkSweptNames(described, points);
  const { settings, varied } = settingsOver(described, points);
  const ofRun = varied.find((key) => isRunSetting(described.systems[0], key));
  if (ofRun !== undefined)
    throw new UsageError(`scenario: ${ofRun} applies to the whole run and cannot depend on the point`);
  return [settings, points[0] ?? {}, ...Object.values(described.designs ?? {})];
}

const needsCapacities = ({ settings, designs = {} }: Described, point: PointShape = {}): boolean =>
  [settings, point, ...Object.values(designs)].some(
    (one) => "load" in one || /\bcapacity\b/.test(String(one.measure)),
  );

function hasNeedlessCrash(described: Described, point: PointShape, metrics: readonly string[]): boolean {
  const { systems, settings, faults, designs = {} } = described;
  const isStated = [settings, point, ...Object.values(designs)].some((one) => "crashAt" in one);
  const protocols = systems.map(protocolOf);
  const hasCrash = protocols.some((protocol) => "crashAt" in sharedSettingsOf(protocol));
  return hasCrash && !isStated && faults.length === 0 && !protocols.some((one) => needsCrash(one, metrics));
}

/** Returns a function that builds the system at a point. The point's values replace the scenario's settings. */
function readerOf(described: Described): (point: PointShape) => SimulateInput {
  const inputs = new Map<string, SimulateInput>();
  return (point) => {
    const id = JSON.stringify(point);
    const known = inputs.get(id);
    if (known !== undefined) return known;
    const [fixed, swept] = resolvedAt(described, point);
    if (described.computed) checkArguments(fixed);
    const input = readPoint(fixed, swept);
    if (inputs.size === CACHE_SIZE) inputs.clear();
    inputs.set(id, input);
    return input;
  };
}

function setupOf(
  described: Described,
  inputAt: (point: PointShape) => SimulateInput,
  points: readonly PointShape[],
  varied: readonly string[],
): FixedSetting[] {
  const { systems, designs } = described;
  const sample = sampleOf(points);
  const swept = [...varied, ...sample.flatMap((point) => Object.keys(point))];
  const labelOf = (point: PointShape): string =>
    String(point[SYSTEM] ?? Object.keys(designs ?? {})[0] ?? systems[0]);
  const ofSystem = (label: string): FixedSetting[] => {
    const { [SYSTEM]: system = label, ...own } = designs?.[label] ?? {};
    const units = dimensionsOf([String(system)]);
    const { settings, varied: computed } = settingsOver(
      described,
      points.filter((point) => labelOf(point) === label),
    );
    const { settings: given } = calibrated(String(system), { ...settings, ...own });
    const stated = Object.entries(given)
      .filter(([key]) => hasSetting(String(system), key))
      .map(([key, value]) => {
        const isQuantity = typeof value === "number" && (units[key] ?? "one") !== "one";
        return [key, isQuantity ? formatQuantity(value as number, units[key], 12) : String(value)];
      });
    const inputs = sample.filter((point) => labelOf(point) === label).map(inputAt);
    const named = label === system ? [] : [{ name: SYSTEM, text: String(system) }];
    // A design's own setting replaces a computed one.
    const varying = computed.filter((key) => !(key in own));
    const unlisted = varying
      .filter((name) => !swept.includes(name) && hasSetting(String(system), name))
      .map((name): FixedSetting => ({ name, text: "(computed per point)", isComputed: true }));
    const fixed = fixedSettings(inputs, Object.fromEntries(stated), [...swept, ...varying], units);
    return [...named, ...unlisted, ...fixed];
  };
  return mergeSetups([...new Set(sample.map(labelOf))].map((label) => [label, ofSystem(label)]));
}

/** With one system, a design may name another. A scenario of several systems has one workload already. */
function loadOfDesigns(
  { systems, settings }: Described,
  own: Readonly<Record<string, PointShape>>,
): Settings {
  if (systems.length > 1) return {};
  const contenders = Object.values(own).map(({ [SYSTEM]: name = systems[0], ...point }) => ({
    protocol: protocolOf(String(name)),
    stated: textsFor(String(name), { ...settings, ...point }),
  }));
  const taken = contenders.flatMap(({ stated }) => [...Object.keys(stated), ...replacedBy(stated)]);
  return without(commonLoad(contenders), taken);
}

function setupOfDesigns(
  described: Described,
  inputAt: (point: PointShape) => SimulateInput,
  own: Readonly<Record<string, PointShape>>,
): FixedSetting[] {
  const { systems, designs, settings, faults } = described;
  const [first = systems[0]] = Object.keys(designs ?? {});
  const entries = Object.entries(own).map(([label, { [SYSTEM]: name = first, ...point }]) => [
    label,
    { [SYSTEM]: name, ...designs?.[String(name)], ...point, ...described.computed?.(own[label]).settings },
  ]);
  const points = Object.keys(own).map((label) => ({ [SYSTEM]: label }));
  const inputOf = (point: PointShape): SimulateInput => inputAt(own[String(point[SYSTEM])]);
  return setupOf({ systems, settings, faults, designs: Object.fromEntries(entries) }, inputOf, points, []);
}

/** Whether a setting applies to the whole run. A protocol's own setting of the same name does not. */
const isRunSetting = (system: string, key: string): boolean =>
  Object.hasOwn(RUN_SETTINGS, key) && !Object.hasOwn(protocolOf(system).parameters, key);

/** Writes settings as on the command line, in the units that they have in a system. */
function textsFor(system: string, settings: PointShape): Settings {
  const units = dimensionsOf([system]);
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [key, typedText(value, units[key])]),
  );
}

function readPoint({ systems, designs, settings, faults }: Described, point: PointShape): SimulateInput {
  const { [SYSTEM]: label = Object.keys(designs ?? {})[0] ?? systems[0], ...swept } = point;
  const { [SYSTEM]: system = label, ...own } = designs?.[String(label)] ?? {};
  for (const key of Object.keys(swept)) {
    if (isRunSetting(String(system), key))
      throw new UsageError(`scenario: ${key} applies to the whole run and cannot be swept`);
    if (Object.hasOwn(own, key))
      throw new UsageError(
        `scenario: ${key} must be either swept or set by the design ${show(label)}, got both`,
      );
  }
  const name = String(system);
  const ownersOf = (key: string): string[] => [...new Set(systems)].filter((one) => hasSetting(one, key));
  // With one system, a point that names another one is a design of `difference`, and its settings are its own.
  const shared = systems.length > 1 ? { ...settings, ...swept } : name === systems[0] ? {} : settings;
  const foreign = Object.keys(shared).filter((key) => !hasSetting(name, key) && ownersOf(key).length > 0);
  const texts = without(textsFor(name, { ...settings, ...swept, ...own }), foreign);
  const contenders = systems.map((one, i) => ({
    protocol: protocolOf(one),
    stated: textsFor(one, { ...settings, ...swept, ...Object.values(designs ?? {})[i] }),
  }));
  const load = sweptLoad({ protocol: protocolOf(name), stated: texts }, contenders, Object.keys(swept));
  const input = readSystem("scenario", name, texts, faults, load);
  const isShared = systems.indexOf(name) !== systems.lastIndexOf(name);
  const isCompared = new Set([name, ...systems]).size > 1;
  const notes = foreign.map((key) => `${key} applies only to ${ownersOf(key).join(", ")}`);
  const implementation = isCompared ? implementationNotes(isShared ? String(label) : name, input) : [];
  const noted = withOrigin(input.system, "protocol", { notes, implementation });
  const built = notes.length + implementation.length > 0 ? noted : input.system;
  return { ...input, system: withUnitless(built, { ...settings, ...swept, ...own }) };
}

/** Returns the names of the systems, and their designs if they have any. Registers users' protocols. */
function contendersOf(given: Parameters<typeof scenario>[0]): Pick<Described, "systems" | "designs"> {
  if (typeof given !== "object" || given === null || Array.isArray(given) || "protocol" in given)
    return { systems: [given as ScenarioSystem[]].flat().map(nameOf) };
  const designs = Object.fromEntries(
    Object.entries(given).map(([label, design]) => [label, designOf(design)]),
  );
  const systems = systemsOf("scenario", designs);
  const texts = Object.entries(designs).map(([label, design]) => [label, withTexts(systems, design)]);
  return { systems, designs: Object.fromEntries(texts) };
}

function designOf(given: ScenarioDesigns[string]): PointShape {
  if (typeof given === "string") {
    const { system, settings } = splitDesign(given);
    return { ...(system && { system }), ...readSettings("scenario", "each setting of a design", settings) };
  }
  if (typeof given !== "object" || given === null) return { [SYSTEM]: nameOf(given) };
  const { [SYSTEM]: system, ...own } = given;
  return {
    ...(system !== undefined && { system: nameOf(system as ScenarioSystem) }),
    ...(own as PointShape),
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

function checkArguments({ systems: names, designs = {}, settings, faults }: Described): void {
  if (names.length === 0) throw new UsageError("scenario: systems must name at least one system, got []");
  if (settings === null || typeof settings !== "object" || Array.isArray(settings))
    throw new UsageError(`scenario: settings must be an object such as { nodes: 5 }, got ${show(settings)}`);
  checkSettingNames("scenario", names, Object.keys(settings));
  for (const [label, { [SYSTEM]: system, ...own }] of Object.entries(designs)) {
    checkSettingNames("scenario", String(system), Object.keys(own));
    const ofRun = Object.keys(own).find((key) => isRunSetting(String(system), key));
    if (ofRun !== undefined)
      throw new UsageError(
        `scenario: ${ofRun} applies to the whole run, so the design ${show(label)} cannot set it`,
      );
  }
  if ([...Object.values(settings), faults].flat().some((value) => typeof value === "function"))
    throw new UsageError(
      "scenario: one function must compute all settings or all faults, as in (p) => ({ rate: 10 * p.nodes })",
    );
  for (const [key, value] of [settings, ...Object.values(designs)].flatMap((one) => Object.entries(one)))
    if (!["string", "number", "boolean"].includes(typeof value))
      throw new UsageError(`scenario: ${key} must be a number, a string, or a boolean, got ${show(value)}`);
  if (!Array.isArray(faults) || faults.some((fault) => typeof fault !== "string"))
    throw new UsageError(
      `scenario: faults must be an array of strings such as ["crash node=leader at=5s"], got ${show(faults)}`,
    );
}

/** Returns a few evenly spaced sweep points for each system. */
function sampleOf(points: readonly PointShape[], size = SAMPLE_SIZE): PointShape[] {
  return [...new Set(points.map((point) => point[SYSTEM]))].flatMap((name) => {
    const own = points.filter((point) => point[SYSTEM] === name);
    const indices = Array.from({ length: size }, (_, i) => Math.round((i * (own.length - 1)) / (size - 1)));
    return [...new Set(indices)].map((index) => own[index]);
  });
}

/**
 * Keeps only the run options that have the same value in every given set. The values can differ because each
 * protocol has its own defaults.
 */
function sharedOptions([first, ...others]: readonly ReadRunOptions[]): ReadRunOptions {
  const isShared = ([key, value]: readonly [string, unknown]): boolean =>
    others.every((other) => JSON.stringify(other[key as keyof ReadRunOptions]) === JSON.stringify(value));
  return Object.fromEntries(Object.entries(first).filter(isShared));
}

/** Returns the seed among the settings that a function gives a point, if any. */
function seedIn(
  settings: (point: PointShape) => { readonly seed?: unknown },
  point: PointShape,
): number | undefined {
  let seed: unknown;
  try {
    ({ seed } = settings(point));
  } catch {
    // A search adds parameters that the function may need. Any other error recurs when the point is built.
  }
  return seed === undefined ? undefined : (readSeed("scenario", String(seed)) as number);
}
