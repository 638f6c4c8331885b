/** The result of `best`, as sentences, a table, a chart, and plain data. */
import type { Chart } from "../../charts/chart.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import type { Dimension } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { counted, listed, percent } from "../../core/words.ts";
import { type ComparableModel, DEFAULT_TOLERANCE } from "../../measure/comparison/comparison.ts";
import { mergeWarnings } from "../../measure/diagnosis/warning-text.ts";
import { metricInfo, referenceText, statisticTitle } from "../../measure/metrics/metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import type { Result } from "../../views/common.ts";
import { notesOf } from "../../views/metric-table.ts";
import { type FigureWords, pointLabel, scaleOf, valueLabel } from "../../views/plots/figure-text.ts";
import { isNumeric, varyingIn } from "../../views/plots/source.ts";
import { columnUnit, digits, headed, intervalText, TextTable } from "../../views/tables/text-table.ts";
import type { Bounds } from "../crossover/duel.ts";
import type { Meeting } from "../meeting/meeting.ts";
import { meetingSentences, type Stated } from "../meeting/meeting-text.ts";
import { quantityText } from "../where-it-holds/axis.ts";
import { SearchResult } from "../where-it-holds/search-result.ts";
import type { Choice } from "./formulas.ts";
import type { Optimum } from "./optimum.ts";
import type { Finding, Range, TriedValue } from "./search.ts";
import { type Goal, signOf } from "./trial.ts";

/**
 * - `confirmed`: no simulated value can be better by more than the tolerance, and no gap between them is in doubt.
 * - `undecided`: the confidence intervals allow a better value, or too many values are in doubt.
 */
export type BestStatus = "confirmed" | "undecided";

/** The best value at one point of the sweep, in SI units. */
export interface BestRow {
  readonly point: PointShape;
  /** The formula's choice, unless the simulation found a better value. Null if the formula has none here. */
  readonly value: number | null;
  /** The lowest value with the best prediction. */
  readonly preferred: number | null;
  /** The metric at `value`. */
  readonly predicted: number | null;
  readonly simulated: Bounds | null;
  readonly status: BestStatus;
  /** The other simulated values, in ascending order. */
  readonly neighbors: readonly TriedValue[];
  /** Null unless two terms of the formula meet at `value`. */
  readonly equation: Meeting | null;
}

/** What the formula says at one point. */
export interface Solved extends Choice, Range {
  readonly predicted: readonly (number | null)[];
  readonly optimum?: Optimum;
  readonly model?: ComparableModel;
  readonly equation: Meeting | null;
  /** The end to which the range must grow, because the formula still improves beyond the present one. */
  readonly needed?: number;
}

interface Found extends Goal {
  readonly name: string;
  readonly protocols: readonly string[];
  readonly solved: readonly Solved[];
  readonly findings: readonly (Finding | undefined)[];
  unitOf(parameter: string): Dimension;
  readonly operations: number;
  readonly level: number;
  readonly seed: number;
}

function rowOf({ point, values, optimum, equation }: Solved, finding: Finding | undefined): BestRow {
  const { value = null, predicted = null, simulated = null } = finding?.best ?? {};
  const preferred = optimum ? values[optimum.first] : null;
  return {
    point,
    value,
    preferred,
    predicted,
    simulated,
    status: finding?.isConfirmed ? "confirmed" : "undecided",
    neighbors: finding?.others ?? [],
    equation: value === preferred ? equation : null,
  };
}

const isOverruled = ({ value, preferred }: BestRow): boolean => value !== preferred;

/** Most points whose values the headline lists. */
const MAX_LISTED = 8;

/** The best value of a setting at each point of a sweep. `String(result)` gives a text summary. */
export class BestResult extends SearchResult implements Result<BestRow> {
  readonly headline: string;
  readonly details: readonly string[];
  readonly rows: readonly BestRow[];
  /** Whether the simulation confirms the value at every point. */
  readonly confirmed: boolean;
  readonly parameter: string;
  readonly measure: string;
  readonly tolerance: number;
  readonly warnings: readonly Warning[];
  readonly operations: number;
  readonly level: number;
  readonly seed: number;
  private readonly found: Found;
  private readonly metric: { readonly name: string; readonly dimension: Dimension };
  /** The swept parameters that have several values. */
  private readonly axes: readonly string[];

  constructor(found: Found) {
    super();
    const { reference, protocols, solved, findings } = found;
    this.found = found;
    this.metric = {
      name: statisticTitle(reference, protocols),
      dimension: metricInfo(reference.measure, protocols).dimension,
    };
    this.rows = solved.map((one, i) => rowOf(one, findings[i]));
    this.axes = varyingIn(this.rows);
    this.confirmed = this.rows.every(({ status }) => status === "confirmed");
    this.parameter = found.name;
    this.measure = referenceText(reference);
    this.tolerance = found.tolerance;
    this.operations = found.operations;
    this.level = found.level;
    this.seed = found.seed;
    this.warnings = mergeWarnings(
      this.rows.map((row, i) => ({ label: this.label(row), warnings: findings[i]?.warnings ?? [] })),
    );
    this.headline = `${this.finding()} ${this.verdict()}`;
    this.details = this.detailTexts();
  }

  private label({ point }: Pick<BestRow, "point">, axes = this.axes): string {
    return pointLabel(this.found, point, axes);
  }

  private valueText(value: number | null): string {
    return value === null ? "none" : quantityText(value, this.found.unitOf(this.parameter));
  }

  /** Returns a clause that names some points, unless they are all. */
  private at(rows: readonly Pick<BestRow, "point">[]): string {
    return rows.length === this.rows.length ? "" : ` at ${listed(rows.map((row) => this.label(row)))}`;
  }

  /** Returns the neighbor with the best simulated value. */
  private rivalOf({ neighbors }: BestRow): TriedValue | undefined {
    const sign = signOf(this.found.better);
    const cost = ({ simulated }: TriedValue): number =>
      simulated ? sign * simulated.mean : Number.MAX_VALUE;
    return [...neighbors].sort((a, b) => cost(a) - cost(b))[0];
  }

  private finding(): string {
    const { rows, parameter } = this;
    const values = rows.flatMap(({ value }) => value ?? []).sort((a, b) => a - b);
    const [low, high] = [values[0], values[values.length - 1]].map((value) => this.valueText(value));
    const which =
      low === high && values.length === rows.length
        ? low
        : rows.length > MAX_LISTED
          ? `${low} to ${high}`
          : listed(rows.map((row) => `${this.valueText(row.value)} (${this.label(row)})`));
    const source = rows.some(isOverruled) ? "A search by simulation" : "The formula";
    return `${source} gives the ${this.found.better === "higher" ? "highest" : "lowest"} ${this.metric.name} with ${parameter} = ${which}.`;
  }

  private verdict(): string {
    const open = this.rows.filter(({ status }) => status !== "confirmed");
    return open.length === 0
      ? `The simulation confirms that no other tried value is over ${percent(this.tolerance)} better.`
      : `The optimum is not confirmed${this.at(open)}.`;
  }

  private reasonsOf(row: BestRow, finding: Finding | undefined): string[] {
    const { parameter } = this;
    const subject = `At ${this.label(row) || "this point"}`;
    if (row.value === null) return [`${subject}, the formula is overloaded or does not apply.`];
    const overruled = `${subject}, the formula prefers ${parameter} = ${this.valueText(row.preferred)}, which is worse in simulation.`;
    const open = finding?.isCutOff
      ? `${subject}, the metric still improves at the highest ${parameter} that was searched; give a range.`
      : `${subject}, the runs or the formula are too coarse to rule out a value that is over ${percent(this.tolerance)} better; sweep ${parameter}.`;
    return [...(isOverruled(row) ? [overruled] : []), ...(row.status === "confirmed" ? [] : [open])];
  }

  private detailTexts(): string[] {
    const { rows, parameter } = this;
    const { solved, findings } = this.found;
    const atEnd = rows.filter(
      ({ value, neighbors }, i) =>
        value !== null && !findings[i]?.isCutOff && neighbors.every((other) => other.value < value),
    );
    const partial = rows.filter((row) =>
      [row, ...row.neighbors].some(({ predicted, simulated }) => predicted === null && simulated !== null),
    );
    const missed = rows.filter(
      ({ predicted, simulated }) =>
        predicted && simulated && Math.abs(simulated.mean / predicted - 1) > DEFAULT_TOLERANCE,
    );
    const ranges = new Set(
      solved.map(
        ({ values }) => `${this.valueText(values[0])} to ${this.valueText(values[values.length - 1])}`,
      ),
    );
    const titles = new Set(solved.flatMap(({ model }) => model?.title ?? []));
    return [
      ...rows.flatMap((row, i) => this.reasonsOf(row, findings[i])),
      ...(atEnd.length > 0 ? [`The best value is the highest that was searched${this.at(atEnd)}.`] : []),
      ...(partial.length > 0
        ? [`The formula does not cover every value of ${parameter}${this.at(partial)}.`]
        : []),
      ...(missed.length > 0
        ? [`The formula misses the simulated value by over ${percent(DEFAULT_TOLERANCE)}${this.at(missed)}.`]
        : []),
      `Model: ${listed([...titles])}, for ${parameter} from ${listed([...ranges].slice(0, MAX_LISTED))}.`,
    ];
  }

  protected override equations(): Stated[] {
    const all = this.rows.map((row) => [this.label(row), row.equation] as const);
    return meetingSentences(
      all,
      "Two terms of the formula meet at the optimum",
      this.found.unitOf(this.parameter),
    );
  }

  protected override method(): string {
    return this.measure === "capacity" ? "capacities measured by simulation" : super.method();
  }

  /** Returns one row per point, with the best value, its metric, and the neighbor that comes closest. */
  table(): TextTable {
    const { rows, axes, parameter } = this;
    const unit = columnUnit(
      this.metric.dimension,
      rows.flatMap(({ predicted, simulated }) => predicted ?? simulated?.mean ?? []),
    );
    const text = (bounds: Bounds | null | undefined): string =>
      bounds ? intervalText(bounds, unit) : "none";
    const cells = rows.map((row) => {
      const rival = this.rivalOf(row);
      return [
        ...axes.map((name) => valueLabel(this.found, name, row.point[name])),
        this.valueText(row.value),
        row.predicted === null ? "none" : digits(row.predicted / unit.factor),
        text(row.simulated),
        this.valueText(rival?.value ?? null),
        rival?.overloaded ? "overloaded" : text(rival?.simulated),
        row.status,
      ];
    });
    const headings = [
      ...axes,
      `best ${parameter}`,
      "model",
      headed(this.measure, unit),
      "next best",
      headed(`its ${this.measure}`, unit),
    ];
    const columns = [
      ...headings.map((heading) => ({ heading })),
      { heading: "verdict", align: "left" as const },
    ];
    const simulated = counted(rows.flatMap(({ neighbors }) => neighbors).length, "other value");
    const notes = [
      `Intervals have ${percent(this.level)} confidence. The simulation tried ${simulated}.`,
      ...notesOf(this),
    ];
    return new TextTable(columns, cells, rows, notes);
  }

  /** Charts the best value against the first numeric swept parameter. Without one, it charts the metric against the setting. */
  plot(words?: FigureWords): Chart {
    const { rows, parameter } = this;
    const { solved, unitOf } = this.found;
    const x = this.axes.find((name) => isNumeric(rows, name));
    const axisOf = (name: string, values: readonly number[]) => ({
      name,
      dimension: unitOf(name),
      scale: scaleOf(values, unitOf(name)),
    });
    const level = Number(digits(100 * this.level));
    if (x === undefined)
      return seriesFigure({
        ...this.chartText(`${this.metric.name} by ${parameter}`, this.headline, words),
        x: axisOf(
          parameter,
          solved.flatMap(({ values }) => values),
        ),
        y: this.metric,
        level,
        series: rows.flatMap((row, i) => (row.value === null ? [] : this.curveOf(row, solved[i]))),
        knees: rows.flatMap(({ value }) => (value === null ? [] : { x: value, label: "best" })),
      });
    const others = this.axes.filter((name) => name !== x);
    const lines = Map.groupBy(
      rows.filter(({ value }) => value !== null),
      (row) => this.label(row, others),
    );
    return seriesFigure({
      ...this.chartText(`Best ${parameter} for ${this.metric.name}`, this.verdict(), words),
      x: axisOf(
        x,
        rows.map(({ point }) => Number(point[x])),
      ),
      y: { name: `best ${parameter}`, dimension: unitOf(parameter) },
      series: [...lines].map(([name, own]) => ({
        name,
        model: own.map(({ point, preferred }) => ({ x: Number(point[x]), y: Number(preferred) })),
        simulated: own.map((row) => ({
          x: Number(row.point[x]),
          y: Number(row.value),
          ...(row.status !== "confirmed" && { warned: true, note: "not confirmed" }),
        })),
      })),
    });
  }

  private curveOf(row: BestRow, { values, predicted }: Solved) {
    return {
      name: this.label(row),
      model: values.flatMap((x, i) => (predicted[i] === null ? [] : { x, y: predicted[i] })),
      simulated: [row, ...row.neighbors].flatMap(({ value, simulated }) =>
        simulated ? { x: Number(value), y: simulated.mean, low: simulated.low, high: simulated.high } : [],
      ),
    };
  }

  override toJSON(): object {
    const { headline, details, confirmed, rows, parameter, measure, tolerance } = this;
    const { operations, warnings, assumptions, level, seed } = this;
    return {
      text: headline,
      details,
      confirmed,
      rows,
      parameter,
      measure,
      tolerance,
      operations,
      warnings,
      assumptions,
      level,
      seed,
    };
  }
}
