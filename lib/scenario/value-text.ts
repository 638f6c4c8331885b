/** Formats the values of settings as a user would write them. */
import { type DistributionInput, toDistribution } from "../core/distributions.ts";
import type { Parameter } from "../core/settings/parameters.ts";
import { type Dimension, formatQuantity, SI_UNIT } from "../core/units.ts";

/** Formats a value with a suitable unit, in the syntax of `--set`. */
export function valueText(value: number | boolean | string, dimension: Dimension | undefined): string {
  if (typeof value !== "number" || dimension === undefined) return String(value);
  if (value === 0) return dimension === "one" ? "0" : `0 ${SI_UNIT[dimension]}`;
  return formatQuantity(value, dimension);
}

/** A longer table, such as a trace, is abbreviated. */
const MAX_RECORDS_SHOWN = 20;

/**
 * Formats a setting's value for display. A table is shown record by record, as in `work 1 ms; call catalog`.
 */
export function settingText(value: unknown, p: Parameter): string {
  if (p.kind === "distribution")
    return toDistribution("setting", value as DistributionInput, p.dimension).describe(p.dimension);
  if (p.kind === "list")
    return (value as readonly unknown[]).map((item) => settingText(item, p.of)).join(", ");
  if (p.kind === "table") {
    const records = value as readonly object[];
    if (records.length > MAX_RECORDS_SHOWN)
      return `${settingText(records.slice(0, 3), p)}; and ${records.length - 3} more`;
    return records
      .map((record) =>
        Object.entries(record)
          .map(([field, part]) => `${field} ${settingText(part, p.fields[field])}`)
          .join(", "),
      )
      .join("; ");
  }
  // Do not round counts: 2048 must not print as 2050.
  if ("integer" in p && p.integer) return String(value);
  return valueText(value as number | boolean | string, "dimension" in p ? p.dimension : undefined);
}
