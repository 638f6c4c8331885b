/** The result of `whereItHolds`, as sentences, a table, a map, and plain data. */

import type { Chart } from "../../charts/chart.ts";
import { type HeatmapCell, heatmapFigure } from "../../charts/figures/heatmap.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import { DomainError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { warningOf } from "../../core/warning-codes.ts";
import { percent } from "../../core/words.ts";
import type { Bottleneck } from "../../measure/diagnosis/diagnose.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { mergeWarnings } from "../../measure/diagnosis/warning-text.ts";
import { metricInfo, referenceText, statisticTitle } from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Tolerance } from "../../statistics/verdict.ts";
import type { Result } from "../../views/common.ts";
import { notesOf } from "../../views/metric-table.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import {
  columnUnit,
  digits,
  headed,
  intervalText,
  signedPercent,
  TextTable,
} from "../../views/tables/text-table.ts";
import type { Agreement, Checked, Claim, ValidityRow } from "./agreement.ts";
import { type Axis, chartAxis } from "./axis.ts";
import { failureTexts, lineText, rangeText, settingsText, toleranceText } from "./holds-text.ts";
import type { MissedComponent } from "./missed-component.ts";
import { edgesOf, type Line, regionsOf } from "./regions.ts";
import { SearchResult } from "./search-result.ts";

/** A boundary of the region in which a model holds. It lies between `inside` and `outside`. */
export interface ValidityBoundary {
  /** The parameter along which the boundary was crossed. */
  readonly parameter: string;
  /** The side on which the model holds. */
  readonly holds: "below" | "above";
  /** The last point at which the model holds. */
  readonly inside: PointShape;
  /** The nearest decided point beyond it, or null if all points up to the end of the range are undecided. */
  readonly outside: PointShape | null;
  /** The verdict beyond the boundary. */
  readonly beyond: Agreement;
  /** The busiest resource at `inside`. */
  readonly bottleneck: Bottleneck | null;
}

interface Found {
  readonly claim: Claim;
  readonly axes: readonly Axis[];
  readonly lines: readonly Line[];
  readonly checked: readonly Checked[];
  readonly missed: readonly MissedComponent[];
  /** Features and settings of the system that the model ignores. */
  readonly ignored: readonly string[];
  readonly operations: number;
  readonly level: number;
  readonly seed: number;
}

/** The words of `compareWith`, which tables and charts show. CSV and JSON have the verdicts themselves. */
const CELL_VERDICTS = { inside: "agrees", outside: "differs", undecided: "undecided" } as const;

/** Where a model agrees with the simulation. `String(result)` gives a text summary. */
export class ValidityResult extends SearchResult implements Result<ValidityRow> {
  readonly headline: string;
  readonly details: readonly string[];
  /** Whether the model holds at all decided points, at some, or at none. `undecided` if no point is decided. */
  readonly holds: "everywhere" | "partly" | "nowhere" | "undecided";
  readonly boundaries: readonly ValidityBoundary[];
  /** The latency components that the model misses, just outside up to three of the boundaries. */
  readonly missed: readonly MissedComponent[];
  /** Every point that was tried. */
  readonly rows: readonly ValidityRow[];
  readonly warnings: readonly Warning[];
  readonly model: string;
  readonly #modelTitle: string;
  readonly measure: string;
  readonly tolerance: Tolerance;
  readonly operations: number;
  readonly level: number;
  readonly seed: number;
  private readonly found: Found;
  private readonly metric: { readonly name: string; readonly dimension: Dimension };

  constructor(found: Found) {
    super();
    const { claim, axes, lines, checked, missed } = found;
    const { protocol } = checked[0].plan;
    this.found = found;
    this.metric = {
      name: statisticTitle(claim.reference, [protocol]),
      dimension: metricInfo(claim.reference.measure, [protocol]).dimension,
    };
    const order = (a: ValidityRow, b: ValidityRow): number =>
      axes.reduce((sign, { name }) => Number(a.point[name]) - Number(b.point[name]) || sign, 0);
    this.rows = checked.map(({ row }) => row).sort(order);
    this.model = claim.spec.model.id;
    this.#modelTitle = claim.spec.model.title;
    this.measure = referenceText(claim.reference);
    this.tolerance = claim.tolerance;
    this.missed = missed;
    this.operations = found.operations;
    this.level = found.level;
    this.seed = found.seed;
    this.holds = extentOf(this.rows);
    this.boundaries = lines.flatMap(boundariesOf);
    this.warnings = warningsOf(found, this.rows);
    const [summary, ...perLine] = this.regionTexts();
    const goal = `within ${this.within} of the simulated ${this.metric.name}`;
    const [line] = this.mainLines;
    const isDecided = axes.length === 1 && line.samples.every(([, { row }]) => row.verdict !== "undecided");
    this.headline =
      isDecided && regionsOf(line).length === 0
        ? `${this.model} is not ${goal} anywhere ${rangeText(line)}.`
        : `${this.model} is ${goal} ${summary}${this.skipsCounts ? ", at the values that were tested" : ""}.`;
    this.details = [...perLine, ...failureTexts(axes, lines, missed)];
  }

  /** Whether a count, such as the cluster size, has untested values. Errors can jump from one count to the next. */
  private get skipsCounts(): boolean {
    return this.found.axes.some(({ name, dimension, nearest }) => {
      const tested = [...new Set(this.rows.map(({ point }) => Number(point[name])))].sort((a, b) => a - b);
      const isSkipped = (value: number): boolean =>
        nearest(value + 0.25) === value && !tested.includes(value);
      return dimension === "one" && tested.slice(0, -1).some((value) => isSkipped(value + 1));
    });
  }

  private get within(): string {
    return toleranceText(this.tolerance, this.metric.dimension);
  }

  /** The lines along the first parameter. */
  private get mainLines(): Line[] {
    return this.found.lines.filter(({ axis }) => axis === this.found.axes[0]);
  }

  /** Returns the end of the headline and, for two parameters, one sentence per value of the second. */
  private regionTexts(): string[] {
    const [, second] = this.found.axes;
    const lines = this.mainLines;
    if (second === undefined) return [lineText(lines[0])];
    const at = (line: Line): string => settingsText([second], { [second.name]: line.at });
    const first = lines[0];
    const last = lines[lines.length - 1];
    const across = this.boundaries.filter(({ parameter }) => parameter === second.name).length;
    const isAcross = across > this.boundaries.length - across;
    const others = this.found.lines.filter(({ axis }) => axis === second);
    const [axis] = this.found.axes;
    const along = ({ at: value, samples: [[, { row }]] }: Line): string =>
      row.load === null ? settingsText([axis], row.point) : `${percent(value)} of capacity`;
    // Describe the lines that cross the boundary most often.
    const [shown, label] = isAcross ? [others, along] : [lines, at];
    const ends = isAcross ? [others[0], others[others.length - 1]] : [first, last];
    return [
      `as follows: ${ends.map((line) => `at ${label(line)}, ${lineText(line)}`).join("; ")}`,
      ...shown.slice(1, -1).map((line) => `At ${label(line)}, it holds ${lineText(line)}.`),
    ];
  }

  override get assumptions(): readonly string[] {
    const { ignored, axes } = this.found;
    const size = axes.map(({ grid }) => grid.length).join(" × ");
    return [
      ...(ignored.length === 0 ? [] : [`${this.model} ignores: ${ignored.join(", ")}.`]),
      `The search started from a grid of ${size} points, and can miss a region that lies between two of them.`,
      ...super.assumptions,
    ];
  }

  /** Returns one row per point, with the prediction, the simulated value, and the verdict. */
  table(): TextTable {
    const { rows } = this;
    const { axes } = this.found;
    const values = (name: string): number[] => rows.map(({ point }) => point[name] as number);
    const units = axes.map(({ name, dimension }) => columnUnit(dimension, values(name)));
    const unit = columnUnit(
      this.metric.dimension,
      rows.flatMap(({ predicted, simulated }) => simulated?.mean ?? predicted ?? []),
    );
    const cellsWith = (words: Partial<Record<Agreement, string>>): string[][] =>
      rows.map(({ point, predicted, simulated, state, error, verdict, bottleneck, runs }) => [
        ...axes.map(({ name }, i) => digits((point[name] as number) / units[i].factor)),
        bottleneck?.utilization ? percent(bottleneck.utilization.mean) : "",
        predicted !== null ? digits(predicted / unit.factor) : verdict === "inapplicable" ? "" : "unstable",
        simulated === null ? withoutMean(state) : intervalText(simulated, unit),
        error === null ? "" : signedPercent(error),
        words[verdict] ?? verdict,
        String(runs),
      ]);
    const columns = [
      ...axes.map(({ name }, i) => ({ heading: headed(name, units[i]) })),
      { heading: "utilization" },
      { heading: headed("model", unit) },
      { heading: headed("simulated", unit) },
      { heading: "error" },
      { heading: "verdict", align: "left" as const },
      { heading: "runs" },
    ];
    const work = `${this.operations.toLocaleString("en-US")} operations simulated. Intervals have ${percent(this.level)} confidence.`;
    return new TextTable(columns, cellsWith(CELL_VERDICTS), rows, [work, ...notesOf(this)], {
      forCsv: () => new TextTable(columns, cellsWith({}), rows),
    });
  }

  /**
   * Draws the map. For one parameter, it shows the model's error, the tolerance, and the boundaries. For two, it
   * is a heatmap of the error on the grid, in which an outline marks the tolerance.
   * @throws DomainError if there is one parameter and no point has an error
   */
  plot(words?: FigureWords): Chart {
    const title = `Where “${this.#modelTitle}” is within ${this.within} of the simulation`;
    const text = this.chartText(
      title,
      `error of the simulated ${this.metric.name}, relative to the model`,
      words,
    );
    const [first, second] = this.found.axes;
    if (second === undefined) return seriesFigure({ ...text, ...this.errorCurve(first) });
    const isRelative = this.rows[0].load !== null;
    const cells = this.mainLines.flatMap(({ at, samples }) =>
      samples
        .filter(([x]) => first.grid.includes(x))
        .map(([x, { row }]) => ({ x: isRelative ? Number(digits(100 * x, 3)) : x, y: at, ...cellOf(row) })),
    );
    return heatmapFigure({
      ...text,
      x: isRelative ? { name: "rate as a percentage of capacity" } : chartAxis(first),
      y: chartAxis(second),
      value: { name: "relative error", kind: "error" },
      cells,
    });
  }

  private errorCurve(axis: Axis): Omit<Parameters<typeof seriesFigure>[0], "title"> {
    const known = this.rows.flatMap(({ point, predicted, simulated, error }) =>
      predicted === null || simulated === null || error === null
        ? []
        : [{ x: point[axis.name] as number, predicted, simulated }],
    );
    if (known.length === 0)
      throw new DomainError(
        "plot: no point has both a prediction and an estimate; see table() for the reasons",
      );
    const simulated = known.map(({ x, predicted, simulated: { mean, low, high } }) => {
      const [y, from, to] = [mean, low, high].map(
        (value) => (100 * (value - predicted)) / Math.abs(predicted),
      );
      return { x, y, low: from, high: to };
    });
    const { relative = 0, absolute = 0 } =
      typeof this.tolerance === "number" ? { relative: this.tolerance } : this.tolerance;
    const edge = known
      .map(({ x, predicted }) => ({ x, y: 100 * Math.max(relative, absolute / Math.abs(predicted)) }))
      .sort((a, b) => a.x - b.x);
    return {
      x: chartAxis(axis),
      y: { name: `error in ${this.metric.name} [%]` },
      level: Number(digits(100 * this.level)),
      series: [{ simulated }],
      tolerance: { label: `tolerance ±${this.within}`, edge },
      knees: this.boundaries.map(({ inside, outside, holds }) => ({
        x: inside[axis.name] as number,
        label: `holds ${outside === null ? "at least " : ""}${holds === "below" ? "up to" : "from"}`,
      })),
    };
  }

  override toJSON(): object {
    const { headline, details, holds, boundaries, missed, rows, warnings, assumptions } = this;
    const { model, measure, tolerance, operations, level, seed } = this;
    const found = { text: headline, details, holds, boundaries, missed, rows };
    return { ...found, model, measure, tolerance, operations, warnings, assumptions, level, seed };
  }
}

function extentOf(rows: readonly ValidityRow[]): ValidityResult["holds"] {
  const decided = rows.filter(({ verdict }) => verdict !== "undecided");
  const inside = decided.filter(({ verdict }) => verdict === "inside").length;
  if (decided.length === 0) return "undecided";
  return inside === 0 ? "nowhere" : inside === decided.length ? "everywhere" : "partly";
}

const boundariesOf = (line: Line): ValidityBoundary[] =>
  edgesOf(line).map(({ holds, inside: [, { row }], beyond }) => ({
    parameter: line.axis.name,
    holds,
    inside: row.point,
    outside: beyond?.[1].row.point ?? null,
    beyond: beyond?.[1].row.verdict ?? "undecided",
    bottleneck: row.bottleneck,
  }));

/** Returns the text for a point whose metric has no mean. The point itself may have means, as while only a lag grows. */
const withoutMean = (state: ValidityRow["state"]): string =>
  state !== null && hasMeans(state) ? "no mean" : (state ?? "");

function cellOf({ verdict, error, predicted, state }: ValidityRow): Omit<HeatmapCell, "x" | "y"> {
  if (verdict === "inapplicable") return { note: "does not apply" };
  if (verdict === "overloaded") return { note: verdict };
  if (error !== null) return { value: error, verdict: CELL_VERDICTS[verdict] };
  return {
    verdict: CELL_VERDICTS[verdict],
    note: predicted === null ? "model unstable" : withoutMean(state),
  };
}

/** Collects the warnings of the points, and adds one for undecided points that no bracket accounts for. */
function warningsOf({ axes, checked, lines }: Found, rows: readonly ValidityRow[]): Warning[] {
  const sources = checked
    .filter(({ row }) => row.simulated !== null)
    .map(({ row, warnings }) => ({ label: settingsText(axes, row.point), warnings }));
  const bracketed = lines.flatMap((line) =>
    edgesOf(line).flatMap(({ inside: [from], beyond }) =>
      line.samples.filter(([value]) => beyond !== null && (value - from) * (value - beyond[0]) < 0),
    ),
  );
  const open = rows.filter(
    (row) => row.verdict === "undecided" && !bracketed.some(([, one]) => one.row === row),
  );
  if (open.length === 0) return mergeWarnings(sources);
  const count = open.length === 1 ? "1 point is" : `${open.length} points are`;
  const message = `${count} undecided, such as ${settingsText(axes, open[0].point)}: ${open[0].reason ?? "the confidence interval straddles the tolerance"}`;
  return [warningOf("undecided-points", message), ...mergeWarnings(sources)];
}
