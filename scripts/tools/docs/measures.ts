/** Generates the table of metrics in `docs/reference/metrics.md`. */
import { SI_UNIT } from "../../../lib/core/units.ts";
import { GENERAL_NAMES, metricInfo } from "../../../lib/measure/metrics/metrics.ts";
import { code, plain, table } from "./markdown.ts";

/**
 * Tabulates the metrics that all protocols share. Protocol-specific metrics are listed with each protocol.
 */
export function measureTable(names = GENERAL_NAMES): string {
  const rows = names.map((name) => {
    const { dimension, meaning } = metricInfo(name, []);
    return [code(name), dimension === "one" ? "" : code(SI_UNIT[dimension]), plain(meaning)];
  });
  return table(["metric", "unit", "meaning"], rows);
}
