/**
 * Exports a result's numbers as LaTeX macros. For example, `\result{rate=5000}{commitLatency.p99}` prints
 * that estimate with its confidence interval.
 */
import type { Dimension } from "../../core/units.ts";
import type { Interval } from "../../statistics/interval.ts";
import { isCountedShare, measureInfo, protocolsOf } from "../estimation/measures.ts";
import type { PointShape } from "../points.ts";
import { latexText } from "./latex-table.ts";
import type { StudyResult } from "./result.ts";
import { columnUnit, intervalText } from "./result-table.ts";

/**
 * Defines `\result`. Like an undefined reference in LaTeX, an unknown name prints "??" and logs a warning.
 */
const MACRO = `\\providecommand{\\result}[2]{%
  \\ifcsname result:#1:#2\\endcsname\\csname result:#1:#2\\endcsname
  \\else\\textbf{??}\\GenericWarning{}{no result #2 at #1}\\fi}`;

/**
 * Formats a point as a macro argument in SI units, such as `rate=5000, nodes=3`. Drops LaTeX's special
 * characters.
 */
const pointArgument = (point: PointShape): string =>
  Object.entries(point)
    .map(([name, value]) => `${name}=${String(value).replace(/[\\%#{}~]/g, "")}`)
    .join(", ");

function numberText(interval: Interval, dimension: Dimension, isShare: boolean): string {
  // Round before choosing the unit, so that 0.9999999 ms is shown in milliseconds.
  const size = Number(interval.mean.toPrecision(6));
  const unit = isShare ? { unit: "%", factor: 0.01 } : columnUnit(dimension, [size]);
  const text = intervalText(interval, unit, isShare);
  // A bound such as `at most 0.03%` already ends with its unit.
  const whole = unit.unit === "" || text.endsWith(unit.unit) ? text : `${text}\u00a0${unit.unit}`;
  return latexText(whole.replaceAll(" ± ", "\u00a0±\u00a0"));
}

/** Returns the contents of `numbers.tex`, which defines a macro for every estimate in a result. */
export function latexNumbers(result: StudyResult): string {
  const protocols = protocolsOf(result.rows);
  const lines = [MACRO];
  for (const { point, measures } of result.rows)
    for (const [name, estimate] of Object.entries(measures)) {
      if (estimate === null) continue;
      const { dimension } = measureInfo(name, protocols);
      const isShare = isCountedShare(name, protocols);
      const define = (reference: string, interval: Interval): void => {
        const text = numberText(interval, dimension, isShare);
        lines.push(
          `\\expandafter\\def\\csname result:${pointArgument(point)}:${reference}\\endcsname{${text}}`,
        );
      };
      define(name, estimate);
      for (const [statistic, interval] of Object.entries(estimate.quantiles))
        define(`${name}.${statistic}`, interval);
    }
  return lines.join("\n");
}
