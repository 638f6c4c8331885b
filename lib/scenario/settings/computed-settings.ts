/** Resolves a scenario whose settings or faults are functions of the point. */
import { show, UsageError } from "../../core/errors.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import type { Described } from "../source.ts";
import { checkSettingNames, hasSetting, SYSTEM } from "../systems.ts";

/**
 * Returns the scenario with its settings and faults at a point, and the swept values that still apply as settings.
 * The other swept values are the user's parameters.
 */
export function resolvedAt(described: Described, point: PointShape): [Described, PointShape] {
  const { computed, ...fixed } = described;
  if (computed === undefined) return [described, point];
  const { settings = {}, faults } = computed(point);
  const given = { ...fixed.settings, ...settings };
  const { [SYSTEM]: system = point[SYSTEM], ...defined } = Object.fromEntries(
    Object.entries(given).filter((entry): entry is [string, PointValue] => entry[1] !== undefined),
  );
  const systems = settings[SYSTEM] === undefined || fixed.designs ? fixed.systems : [String(system)];
  const swept = Object.entries(point).filter(
    ([key]) => !(key in settings) && systems.some((name) => hasSetting(name, key)),
  );
  const broken = Object.keys(defined).find((key) => Number.isNaN(defined[key]));
  if (broken !== undefined)
    throw new UsageError(`scenario: ${broken} is NaN at ${show(point)}; sweep every parameter that it uses`);
  return [
    { ...fixed, systems, settings: defined, faults },
    { ...Object.fromEntries(swept), ...(system !== undefined && { system }) },
  ];
}

/** Returns the settings at the first point, and the names of those that differ at another. */
export function settingsOver(
  described: Described,
  points: readonly PointShape[],
): { readonly settings: PointShape; readonly varied: string[] } {
  const all = described.computed ? points.map((point) => resolvedAt(described, point)[0].settings) : [];
  const [settings = described.settings] = all;
  const names = [...new Set(all.flatMap(Object.keys))];
  return { settings, varied: names.filter((name) => all.some((one) => one[name] !== settings[name])) };
}

/** Rejects a swept name that is no setting and that no function reads, because it is probably misspelled. */
export function checkSweptNames(described: Described, points: readonly PointShape[]): void {
  if (described.computed === undefined) return;
  const read = new Set<string | symbol>([SYSTEM]);
  const watch: ProxyHandler<PointShape> = { get: (point, key) => read.add(key) && Reflect.get(point, key) };
  for (const point of points) described.computed(new Proxy(point, watch));
  const systems = points.flatMap((point) => resolvedAt(described, point)[0].systems);
  checkSettingNames(
    "scenario",
    systems,
    Object.keys(points[0] ?? {}).filter((key) => !read.has(key)),
  );
}
