/** Formats the values of settings as a user would write them. */
import { type DistributionInput, toDistribution } from "../core/distributions.ts";
import type { Parameter } from "../core/parameters.ts";
import { type Dimension, formatQuantity, SI_UNIT } from "../core/units.ts";

/** A value with a unit that suits it, as a user could write it after `--set`. */
export function valueText(value: number | boolean | string, dimension: Dimension | undefined): string {
  if (typeof value !== "number" || dimension === undefined) return String(value);
  if (value === 0) return dimension === "one" ? "0" : `0 ${SI_UNIT[dimension]}`;
  return formatQuantity(value, dimension);
}

/** The value of a setting as people read it: of a table each record with its fields, `work 1 ms; call catalogue`. */
export function settingText(value: unknown, p: Parameter): string {
  if (p.kind === "distribution")
    return toDistribution("setting", value as DistributionInput, p.dimension).describe(p.dimension);
  if (p.kind === "list")
    return (value as readonly unknown[]).map((item) => settingText(item, p.of)).join(", ");
  if (p.kind === "table")
    return (value as readonly object[])
      .map((record) =>
        Object.entries(record)
          .map(([field, part]) => `${field} ${settingText(part, p.fields[field])}`)
          .join(", "),
      )
      .join("; ");
  // A count is no measurement: 2048, not 2050.
  if ("integer" in p && p.integer) return String(value);
  return valueText(value as number | boolean | string, "dimension" in p ? p.dimension : undefined);
}
