/** A sweep of named systems as plain data. It can become a study, or the text of a file that exports that study. */
import { refuseUnknown, UsageError } from "../core/errors.ts";
import type { Settings } from "../core/setting-texts.ts";
import type { PointShape, PointValue } from "../study/points.ts";
import { type Study, study } from "../study/study.ts";
import { readAxis } from "./axis-text.ts";
import { dimensionsOf, scenario } from "./scenario.ts";
import { protocolOf, settingNames } from "./systems.ts";

export interface SweepPlan {
  /** Names of protocols and products. */
  readonly systems: readonly string[];
  readonly settings: Settings;
  readonly faults: readonly string[];
  readonly axes: Readonly<Record<string, readonly PointValue[]>>;
}

/** Shared settings that take only whole numbers. */
const WHOLE = ["nodes", "cores", "keys", "transactionSize"];

/** Reads the swept values of each setting. @throws UsageError for an unknown setting, or one that is also fixed */
export function readAxes(where: string, fixed: Omit<SweepPlan, "axes">, over: Settings): SweepPlan["axes"] {
  const { systems, settings } = fixed;
  for (const name of systems)
    refuseUnknown(`${where} ${name}`, "setting", Object.keys({ ...settings, ...over }), settingNames(name));
  const dimensions = dimensionsOf(systems);
  const read = ([key, text]: readonly [string, string]): [string, PointValue[]] => {
    if (Object.hasOwn(settings, key))
      throw new UsageError(`${where}: ${key} must be either set or swept, got both`);
    const parameter = protocolOf(systems[0]).parameters[key] ?? {};
    const isWhole = WHOLE.includes(key) || ("integer" in parameter && parameter.integer === true);
    return [key, readAxis(`${where}: --over ${key}`, text, dimensions[key], isWhole)];
  };
  return Object.fromEntries(Object.entries(over).map(read));
}

export const studyOf = ({ systems, settings, faults, axes }: SweepPlan): Study<PointShape> =>
  study(scenario(systems, settings, faults)).sweep(axes);

/**
 * Returns a TypeScript module that exports the same study.
 *
 * @param imports for each of the user's own protocols, the file that defines it and the name of its export
 */
export function scriptOf(
  { systems, settings, faults, axes }: SweepPlan,
  imports: ReadonlyMap<string, { readonly path: string; readonly name: string }>,
): string {
  const own = [...imports.keys()];
  const names = systems.map((name) => (imports.has(name) ? `own${own.indexOf(name) + 1}` : literal(name)));
  const parts = [names.length > 1 ? `[${names.join(", ")}]` : names[0], literal(settings)];
  return [
    'import { scenario, study } from "protolab";',
    ...[...imports.values()].map(
      ({ path, name }, i) => `import { ${name} as own${i + 1} } from ${literal(path)};`,
    ),
    "",
    `const described = scenario(${[...parts, ...(faults.length > 0 ? [literal(faults)] : [])].join(", ")});`,
    `export const sweep = study(described).sweep(${literal(axes)});`,
    "",
  ].join("\n");
}

function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([key, one]) => `${/^\w+$/.test(key) ? key : literal(key)}: ${literal(one)}`,
  );
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
}
