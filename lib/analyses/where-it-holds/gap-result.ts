/** The result of `whyItDiffers`: a model's error with each omitted feature turned off. */

import type { Chart } from "../../charts/chart.ts";
import { comparisonFigure } from "../../charts/figures/comparison.ts";
import { type Dimension, SI_UNIT } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { isCaveat } from "../../measure/diagnosis/caveats.ts";
import { warningSentences } from "../../measure/diagnosis/warning-text.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { Verdict } from "../../statistics/verdict.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import {
  columnUnit,
  digits,
  headed,
  intervalText,
  signedPercent,
  TextTable,
} from "../../views/tables/text-table.ts";
import { SearchResult } from "./search-result.ts";

/** One simulation of the point, in SI units. */
export interface GapRow {
  /** The omitted features and settings that were turned off. Empty for the unchanged system. */
  readonly features: readonly string[];
  /** How they were turned off, such as `order=datagram`. */
  readonly change: string;
  readonly predicted: number | null;
  readonly simulated: Interval | null;
  /** Relative error, (simulated − predicted)/|predicted|. */
  readonly error: number | null;
  readonly verdict: Verdict;
  /** Why there is no error, or null. */
  readonly reason: string | null;
}

export interface GapFindings {
  readonly model: string;
  readonly metric: { readonly title: string; readonly dimension: Dimension };
  readonly statistic: string | number;
  readonly point: PointShape;
  /** The point as text. */
  readonly at: string;
  readonly base: GapRow;
  /** One row for each switch, the smallest error first. */
  readonly singles: readonly GapRow[];
  /** The fewest features found that close the gap together, or else all of them. Absent if one is enough. */
  readonly several: GapRow | undefined;
  /** The omissions that cannot be turned off. */
  readonly untested: readonly string[];
  /** The changed settings that the model does not read. */
  readonly settings: readonly string[];
  /** The components of the latency, if no omission explains the gap. */
  readonly components: string | null;
  readonly warnings: readonly Warning[];
  readonly tolerance: number;
  readonly level: number;
  readonly seed: number;
  readonly operations: number;
}

/** Most features that one row of the table lists. */
const MAX_LISTED = 3;
const AND = new Intl.ListFormat("en-US");
const OR = new Intl.ListFormat("en-US", { type: "disjunction" });
const errorText = ({ error, reason }: GapRow): string =>
  error === null ? String(reason) : signedPercent(error);
const offText = (row: GapRow): string => `${AND.format(row.features)} (${row.change})`;
const labelOf = ({ features }: GapRow): string => (features.length === 0 ? "nothing" : features.join(", "));

/** Whether a change explains a gap. Barely crossing the tolerance is not enough, so the error must at least halve. */
export const closes = ({ verdict, error }: GapRow, base: GapRow): boolean =>
  verdict === "agrees" && Math.abs(error ?? 0) <= Math.abs(base.error ?? Number.POSITIVE_INFINITY) / 2;

/** Suggests a wrong unit if the model is too high by about a power of 1000. */
function unitHint({ error }: GapRow, dimension: Dimension): string[] {
  const power = -Math.log10(1 + (error ?? 0)) / 3;
  const isPower = Math.round(power) > 0 && Math.abs(power - Math.round(power)) < 0.1;
  return isPower
    ? [
        `The model is about ${1000 ** Math.round(power)} times too high. Its value must be in ${SI_UNIT[dimension] || "fractions"}.`,
      ]
    : [];
}

function headlineOf({ base, singles, several, untested, settings, warnings }: GapFindings): string {
  const isWarned = warnings.some((warning) => !isCaveat(warning));
  if (base.verdict === "agrees")
    return isWarned
      ? "The model agrees with the simulation, but the warning below limits what that shows."
      : "The model agrees, so there is no gap to explain.";
  const closing = [...singles, ...(several ? [several] : [])].filter((row) => closes(row, base));
  const [best, ...others] = closing;
  if (best !== undefined) {
    const also = others.length === 0 ? "" : ` So does turning off ${others.map(offText).join(", or ")}.`;
    const start = best === several ? "No single omission explains the gap. Turning" : "Turning";
    return `${start} off ${offText(best)} closes ${best === several ? "it" : "the gap"}: the error becomes ${errorText(best)}.${also}`;
  }
  const last = several ?? singles[0];
  const rest = OR.format([
    ...(isWarned ? ["the warning below"] : []),
    ...new Set([...untested, ...settings]),
    "the model's own terms",
  ]);
  if (last === undefined) return `The model omits no feature that can be turned off. Check ${rest}.`;
  if (last.verdict === "undecided")
    return `The runs cannot tell whether the omissions explain the gap. With all of them turned off: ${errorText(last)}.`;
  return `The omissions do not explain the gap. With all of them turned off: ${errorText(last)}. Check ${rest}.`;
}

/** The result of `whyItDiffers`: the features that explain a model's error, and the error without each. */
export class GapResult extends SearchResult {
  readonly headline: string;
  readonly details: readonly string[];
  /** The unchanged system, each switch, and any combination. */
  readonly rows: readonly GapRow[];
  /** The features whose removal brings the model within its tolerance best. Empty if there are none. */
  readonly causes: readonly string[];
  readonly point: PointShape;
  readonly warnings: readonly Warning[];
  readonly operations: number;
  readonly seed: number;
  readonly #found: GapFindings;

  constructor(found: GapFindings) {
    super();
    const { model, at, base, singles, several, components, metric } = found;
    this.#found = found;
    this.rows = [base, ...singles, ...(several ? [several] : [])];
    this.causes = this.rows.slice(1).find((row) => closes(row, base))?.features ?? [];
    this.headline = headlineOf(found);
    const gap =
      base.error === null
        ? base.reason
        : `the simulated ${this.quantity} is ${signedPercent(Math.abs(base.error)).replace("+", "")} ${base.error > 0 ? "above" : "below"} the model`;
    this.details = [
      `“${model}”${at && ` at ${at}`}: ${gap}.`,
      ...unitHint(base, metric.dimension),
      ...(components ? [components] : []),
    ];
    this.point = found.point;
    this.warnings = found.warnings;
    this.operations = found.operations;
    this.seed = found.seed;
  }

  private get quantity(): string {
    const { metric, statistic } = this.#found;
    return statistic === "mean" ? metric.title : `${metric.title} (${statistic})`;
  }

  table(): TextTable {
    const { rows } = this;
    const { metric, tolerance, level, untested, several, base } = this.#found;
    const unit = columnUnit(
      metric.dimension,
      rows.flatMap(({ predicted }) => predicted ?? []),
    );
    const left = (heading: string) => ({ heading, align: "left" as const });
    const numbers = [headed("simulated", unit), headed("model", unit), "error"].map((heading) => ({
      heading,
    }));
    const cells = rows.map((row) => [
      ...(row === several && row.features.length > MAX_LISTED
        ? [closes(row, base) ? "those named above" : "all of these", ""]
        : [labelOf(row), row.change]),
      row.simulated === null
        ? row.verdict === "differs"
          ? "overloaded"
          : ""
        : intervalText(row.simulated, unit),
      row.predicted === null ? "" : digits(row.predicted / unit.factor),
      row.error === null ? "" : signedPercent(row.error),
      row.verdict,
    ]);
    return new TextTable([left("turned off"), left("how"), ...numbers, left("verdict")], cells, rows, [
      ...warningSentences(this.warnings),
      `± ${percent(level)} confidence intervals; tolerance ${percent(tolerance)}; seed ${this.seed}`,
      ...rows
        .slice(1)
        .flatMap((row) =>
          row.verdict !== "undecided" || row.reason === null ? [] : `Without ${labelOf(row)}: ${row.reason}`,
        ),
      ...(untested.length === 0 ? [] : [`Omitted too, but cannot be turned off: ${untested.join(", ")}`]),
    ]);
  }

  /** Charts the model's error without each feature, against the tolerance. */
  plot(words?: FigureWords): Chart {
    const { model, at, metric, tolerance } = this.#found;
    const points = this.rows.flatMap(({ features, simulated, predicted, verdict }) => {
      if (simulated === null || !predicted) return [];
      const label =
        features.length === 0
          ? "unchanged"
          : `without ${features.length > MAX_LISTED ? `${features.length} features` : features.join(", ")}`;
      return {
        label,
        simulated: simulated.mean,
        low: simulated.low,
        high: simulated.high,
        predicted,
        verdict,
      };
    });
    return comparisonFigure({
      ...this.chartText(`Error of “${model}” without each omitted feature`, at, words),
      quantity: { name: this.quantity, dimension: metric.dimension },
      view: "error",
      points,
      tolerance,
    });
  }
}
