/** Represents a sweep of named systems as plain data, from which a study or a study file can be built. */

import { UsageError } from "../core/errors.ts";
import { readParameter } from "../core/settings/parameters.ts";
import { type Settings, without } from "../core/settings/setting-texts.ts";
import { RUN_SETTINGS, sharedRow } from "../core/settings/shared-settings.ts";
import { parseQuantity } from "../core/units.ts";
import type { CompareOptions } from "../measure/comparison/comparison.ts";
import { isModelFile } from "../measure/comparison/stated-model.ts";
import type { ReadRunOptions } from "../measure/planning/options.ts";
import { gridFactors, type PointShape, type PointValue } from "../measure/planning/points.ts";
import { type Study, study } from "../study/study.ts";
import { readAxis } from "./axis-text.ts";
import { isIntegerPath, pathDimension } from "./deployment.ts";
import { scenario } from "./scenario.ts";
import { readRunSettings } from "./settings/run-settings.ts";
import { type Described, literal, studyCode } from "./source.ts";
import { checkSettingNames, dimensionsOf, protocolOf } from "./systems.ts";

export interface SweepPlan extends Described {
  readonly settings: Settings;
  readonly axes: Readonly<Record<string, readonly PointValue[]>>;
  readonly models?: readonly StatedModel[];
}

/** The arguments of one call of `compareWith`. */
export type StatedModel = readonly [model: string, options: CompareOptions<PointShape>];

export const withModels = (
  given: Study<PointShape>,
  models: readonly StatedModel[] = [],
): Study<PointShape> => models.reduce((soFar, [model, options]) => soFar.compareWith(model, options), given);

/**
 * Parses the values of each swept setting.
 *
 * @throws UsageError for a setting that is unknown, or both fixed and swept
 */
export function readAxes(where: string, fixed: Omit<SweepPlan, "axes">, over: Settings): SweepPlan["axes"] {
  const { systems, settings } = fixed;
  checkSettingNames(where, systems, Object.keys({ ...settings, ...over }));
  const dimensions = dimensionsOf(systems);
  const read = ([key, text]: readonly [string, string]): [string, PointValue[]] => {
    if (Object.hasOwn(settings, key))
      throw new UsageError(`${where}: ${key} must be either set or swept, got both`);
    const [parameter = sharedRow(key) ?? {}] = systems
      .map(protocolOf)
      .flatMap(({ parameters }): object => parameters[key] ?? []);
    const isInteger = isIntegerPath(key) || ("integer" in parameter && parameter.integer === true);
    const dimension = dimensions[key] ?? pathDimension(key);
    return [key, readAxis(`${where}: --over ${key}`, text, dimension, isInteger)];
  };
  return Object.fromEntries(Object.entries(over).map(read));
}

export const studyOf = ({ systems, designs, settings, faults, axes, models }: SweepPlan): Study<PointShape> =>
  withModels(study(scenario(designs ?? systems, settings, faults)).sweep(axes), models);

/** Generates a study file for the sweep. `pathOf` maps a protocol's file path to its import path. */
export function studyFileOf(plan: SweepPlan, pathOf: (file: string) => string, run: object = {}): string {
  const [lines, expression] = studyCode(plan, { factors: gridFactors(plan.axes) }, pathOf);
  const options = Object.keys(run).length === 0 ? "" : `export const run = ${literal(run)};\n`;
  const compared = (plan.models ?? []).map(([model, own]) => {
    const stated = isModelFile(model)
      ? `decodeURIComponent(new URL(${literal(pathOf(model))}, import.meta.url).pathname)`
      : literal(model);
    return `\n  .compareWith(${stated}${Object.keys(own).length === 0 ? "" : `, ${literal(own)}`})`;
  });
  return `${lines}export const sweep = ${expression}${compared.join("")};\n${options}`;
}

/** Applies `--set` and `--over` to a study loaded from a file. Returns the new study and its run options. */
export function withSettings(
  given: Study<PointShape>,
  set: Settings,
  over: Settings,
): { readonly study: Study<PointShape>; readonly run: ReadRunOptions } {
  const sweepsBy = "by" in set && "by" in given.points()[0];
  const fixed = without(
    set,
    Object.keys(RUN_SETTINGS).filter((key) => key !== "by" || !sweepsBy),
  );
  const both = Object.keys(over).find((key) => Object.hasOwn(set, key));
  if (both !== undefined) throw new UsageError(`sweep: ${both} must be either set or swept, got both`);
  const [first] = Object.keys({ ...fixed, ...over }).length === 0 ? [] : given.points();
  const read = (key: string, texts: readonly PointValue[]): [string, PointValue[]] => [
    key,
    texts.map((text) => {
      if (typeof text !== "string") return typeof first[key] === "string" ? String(text) : text;
      if (typeof first[key] === "boolean")
        return readParameter("sweep", key, text, { kind: "boolean", default: false, meaning: key }, true);
      return typeof first[key] === "number" ? parseQuantity(`sweep: ${key}`, text, given.unitOf(key)) : text;
    }),
  ];
  const axes = [
    ...Object.entries(fixed).map(([key, text]) => read(key, [text])),
    ...Object.entries(over).map(([key, text]) =>
      read(key, readAxis(`sweep: --over ${key}`, text, given.unitOf(key), sharedRow(key)?.integer ?? false)),
    ),
  ];
  return {
    study: axes.length === 0 ? given : given.resweep(Object.fromEntries(axes)),
    run: readRunSettings("sweep", without(set, Object.keys(fixed))),
  };
}
