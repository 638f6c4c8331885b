/** Turns lists, objects, and distributions in a scenario's settings into the texts that the command line takes. */
import { FAMILIES } from "../../core/distributions/families.ts";
import { type DistributionInput, type DistributionSpec, toDistribution } from "../../core/distributions.ts";
import { show, UsageError } from "../../core/errors.ts";
import type { Parameter } from "../../core/settings/parameters.ts";
import { storedKey } from "../../core/settings/preferred-names.ts";
import { type Dimension, formatQuantity } from "../../core/units.ts";
import type { PointShape } from "../../study/planning/points.ts";
import { checkSettingNames, dimensionsOf, protocolOf, SYSTEM } from "../systems.ts";

/** Shared settings that list several items, and those that give a value for each name. */
const LISTS = ["sites", "clients", "rtts", "measure", "by"];
const BY_NAME = ["place", "clients", "traffic"];

/** Replaces each structured value by its text. Other values stay as they are. */
export function withTexts(systems: readonly string[], settings: object): PointShape {
  if (typeof settings !== "object" || settings === null || Array.isArray(settings)) return settings as never;
  const named = Reflect.get(settings, SYSTEM);
  const all = typeof named === "string" ? [named] : systems;
  return Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [
      key,
      typeof value === "object" && value !== null ? textOf(all, key, value) : value,
    ]),
  );
}

function textOf(systems: readonly string[], key: string, value: object): string | object {
  checkSettingNames("scenario", systems, [key]);
  const own = systems.flatMap((name): Parameter[] => {
    const { parameters } = protocolOf(name);
    return [parameters[storedKey(parameters, key)] ?? []].flat();
  });
  if (own.some(({ kind }) => kind === "list" || kind === "table" || kind === "text"))
    return JSON.stringify(value, (_, part) => (typeof part?.sample === "function" ? part.spec : part));
  if (Array.isArray(value)) {
    if (own.length === 0 && LISTS.includes(key))
      return value.map((item) => (typeof item === "number" && key === "rtts" ? timeText(item) : item)).join();
    throw new UsageError(
      `scenario: ${key} must be a number, a string, or a boolean, got ${show(value)}; to compare several values, use study(…).sweep({ ${key}: […] })`,
    );
  }
  const isPercentiles = "p50" in value && "p99" in value;
  if (isPercentiles || "sample" in value || "distribution" in value) {
    const dimension = dimensionsOf(systems)[key];
    const given = isPercentiles && !("sample" in value) ? { distribution: "lognormal", ...value } : value;
    const { spec } = toDistribution(`scenario: ${key}`, given as DistributionInput, dimension);
    return distributionText(spec, dimension);
  }
  const pairs = Object.entries(value).map((pair) => pair.join("="));
  return own.length === 0 && BY_NAME.includes(key) ? pairs.join() : value;
}

/** Writes a distribution as a call. One that contains lists or other distributions becomes JSON. */
function distributionText(spec: DistributionSpec, dimension: Dimension): string {
  const { distribution, ...values } = spec;
  const forms = FAMILIES.find(({ name }) => name === distribution)?.forms ?? [];
  const parameters = Object.assign({}, ...forms.map((form) => form.parameters(dimension)));
  const entries = Object.entries(values);
  if (!entries.every(([name, value]) => name in parameters && typeof value === "number"))
    return JSON.stringify(spec);
  const texts = entries.map(
    ([name, value]) => `${name}=${formatQuantity(value, parameters[name].dimension, 12)}`,
  );
  return `${distribution}(${texts.join(", ")})`;
}

const timeText = (seconds: number): string => formatQuantity(seconds, "time", 12);
