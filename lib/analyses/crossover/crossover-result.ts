/** The result of `crossover`, as sentences, a table, a chart, and plain data. */

import type { Chart } from "../../charts/chart.ts";
import { seriesFigure } from "../../charts/figures/series.ts";
import { DomainError } from "../../core/errors.ts";
import type { Dimension } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { mergeWarnings, withCaveats } from "../../measure/diagnosis/warning-text.ts";
import {
  type MeasureReference,
  metricInfo,
  referenceText,
  statisticTitle,
} from "../../measure/metrics/metrics.ts";
import type { Result } from "../../views/common.ts";
import { notesOf } from "../../views/metric-table.ts";
import { type FigureWords, scaleOf } from "../../views/plots/figure-text.ts";
import { columnUnit, digits, headed, intervalText, TextTable } from "../../views/tables/text-table.ts";
import type { Meeting } from "../meeting/meeting.ts";
import { meetingSentences, type Stated } from "../meeting/meeting-text.ts";
import { type Axis, bracketText, chartAxis, quantityText } from "../where-it-holds/axis.ts";
import type { Sample } from "../where-it-holds/line-search.ts";
import { SearchResult } from "../where-it-holds/search-result.ts";
import type { Confirmation, Matched } from "./crossings.ts";
import type { Bounds, Duel, Winner } from "./duel.ts";
import type { Side } from "./sides.ts";

/** A value of the parameter at which the better system changes, in SI units. */
export interface Crossing {
  /** The names of the systems that are better below and above the crossing. */
  readonly below: string;
  readonly above: string;
  /**
   * The crossing of the two models, or null if only the simulation has one here. For an integer parameter, it
   * is the first value at which `above` is better.
   */
  readonly predicted: number | null;
  /** The nearest simulated values with opposite winners, or null if the simulation has no such crossing. */
  readonly simulated: { readonly low: number; readonly high: number } | null;
  readonly status: Confirmation;
  /** The equation of the two formulas there. Absent unless both are plain arithmetic. */
  readonly equation?: Meeting;
}

/** One system at one value of the parameter. */
export interface CrossoverSide {
  /** Null if the model is unstable or does not apply. */
  readonly predicted: number | null;
  /** Null if there is no steady state. */
  readonly simulated: Bounds | null;
  readonly overloaded: boolean;
}

/** The comparison at one value of the parameter, in SI units. */
export interface CrossoverRow {
  readonly value: number;
  readonly first: CrossoverSide;
  readonly second: CrossoverSide;
  /** The second system's simulated value minus the first one's. */
  readonly difference: Bounds | null;
  /** The better system according to the models, or null if they are tied or do not apply. */
  readonly expected: string | null;
  /** The better system in simulation, or null if there is no clear difference. */
  readonly winner: string | null;
}

type Predictions = readonly (number | null)[];

interface Found {
  readonly sides: readonly Side[];
  readonly models: readonly string[];
  readonly protocols: readonly string[];
  readonly axis: Axis;
  /** The compared metric, or null for capacity. */
  readonly reference: MeasureReference | null;
  /** Whether it is known which value is better. */
  readonly isDirected?: boolean;
  readonly crossings: readonly (Matched & Pick<Crossing, "equation">)[];
  readonly duels: readonly (Duel & {
    readonly value: number;
    readonly predicted: Predictions;
    readonly expected: Winner;
  })[];
  /** The predictions across the range. */
  readonly curve: readonly Sample<Predictions>[];
  /** The winner at every value at which the models were solved. */
  readonly expected: readonly Winner[];
  readonly warnings: readonly Warning[];
  /** The reasons why the comparison may be unfair. */
  readonly unfair?: readonly Warning[];
  readonly operations: number;
  readonly level: number;
  readonly seed: number;
}

/** The model ID of a side that has no model. */
export const NO_MODEL = "none";

const finite = (value: number | null): number | null => (Number.isFinite(value) ? value : null);

/** Where one system overtakes another. `String(result)` gives a text summary. */
export class CrossoverResult extends SearchResult implements Result<CrossoverRow> {
  readonly headline: string;
  readonly details: readonly string[];
  /** All crossings, in ascending order. Empty if neither the models nor the simulation have one. */
  readonly crossings: readonly Crossing[];
  /** Every simulated value of the parameter. */
  readonly rows: readonly CrossoverRow[];
  /** The two systems, each with the ID of its model or `none`. */
  readonly sides: readonly { readonly name: string; readonly model: string }[];
  readonly parameter: string;
  readonly measure: string;
  readonly warnings: readonly Warning[];
  readonly operations: number;
  readonly level: number;
  readonly seed: number;
  private readonly found: Found;
  private readonly metric: { readonly name: string; readonly dimension: Dimension };

  constructor(found: Found) {
    super();
    const { sides, axis, reference, duels, unfair = [] } = found;
    const nameOf = (winner: Winner): string | null => (winner === null ? null : sides[winner].name);
    this.found = found;
    this.metric =
      reference === null
        ? { name: "capacity", dimension: "rate" }
        : {
            name: statisticTitle(reference, found.protocols),
            dimension: metricInfo(reference.measure, found.protocols).dimension,
          };
    this.sides = sides.map(({ name }, i) => ({ name, model: found.models[i] }));
    this.parameter = axis.name;
    this.measure = reference === null ? "capacity" : referenceText(reference);
    this.operations = found.operations;
    this.level = found.level;
    this.seed = found.seed;
    this.crossings = found.crossings.map(({ above, ...others }) => ({
      below: sides[1 - above].name,
      above: sides[above].name,
      ...others,
    }));
    this.rows = duels.map(({ value, predicted, simulated, overloaded, difference, expected, winner }) => {
      const [first, second] = [0, 1].map((i) => ({
        predicted: finite(predicted[i]),
        simulated: simulated[i],
        overloaded: overloaded[i],
      }));
      return { value, first, second, difference, expected: nameOf(expected), winner: nameOf(winner) };
    });
    const labeled = duels.flatMap(({ value, warnings }) =>
      warnings.map((own, i) => ({ label: `${this.at(value)} with ${sides[i].name}`, warnings: own })),
    );
    this.warnings = [...unfair, ...found.warnings, ...mergeWarnings(labeled)];
    this.headline = withCaveats(this.finding(), unfair);
    this.details = this.detailTexts();
  }

  private finding(): string {
    return this.crossings.map((one) => this.crossingText(one)).join(" ") || this.noCrossingText();
  }

  private get hasModels(): boolean {
    return !this.found.models.includes(NO_MODEL);
  }

  /** A time without a direction is taken to be better if it is lower. */
  private get verb(): string {
    const { reference, isDirected } = this.found;
    return reference === null || isDirected || this.metric.dimension === "time" ? "beats" : "is below";
  }

  private at(value: number): string {
    return `${this.parameter} = ${quantityText(value, this.found.axis.dimension)}`;
  }

  private crossingText({ below, above, predicted, simulated, status, equation }: Crossing): string {
    const { axis } = this.found;
    const beats = `${above} ${this.verb} ${below} in ${this.metric.name}`;
    const bracket = simulated && bracketText(simulated.low, simulated.high, axis.dimension);
    if (predicted === null)
      return `In simulation, ${beats} above a crossover at ${axis.name} ${bracket}${this.hasModels ? ", which the models do not predict" : ""}.`;
    const isCount = axis.dimension === "one" && Number.isInteger(predicted);
    // Bisection ends just beside a round solution, and would get another unit.
    const exact = equation?.solution?.isUnrounded === false ? equation.solution.value : predicted;
    const claim = `${beats} ${isCount ? `from ${this.at(predicted)} on` : `above ${this.at(exact)}`}`;
    if (status === "confirmed") return `${claim} (the simulation agrees: its winner changes ${bracket}).`;
    const finding = status === "contradicted" ? "differs" : "is undecided";
    const unlocated =
      status === "contradicted"
        ? "it finds no such crossover"
        : "the runs were too short to tell; raise operations";
    const located = bracket === null ? unlocated : `its winner changes ${bracket}`;
    return `The models predict that ${claim}, but the simulation ${finding}: ${located}.`;
  }

  private noCrossingText(): string {
    const { axis, expected, duels, sides } = this.found;
    const range = `No crossover from ${this.at(axis.grid[0])} to ${quantityText(axis.grid[axis.grid.length - 1], axis.dimension)}`;
    const predicted = expected.find((one) => one !== null) ?? null;
    const simulated = duels.find(({ winner }) => winner !== null)?.winner ?? null;
    const beats = (i: 0 | 1): string =>
      `${sides[i].name} ${this.verb} ${sides[1 - i].name} in ${this.metric.name}`;
    const count = `${duels.filter(({ winner }) => winner !== null).length} of ${duels.length} simulated values`;
    if (!this.hasModels)
      return simulated === null
        ? `${range}: the simulation shows no clear difference in ${this.metric.name}.`
        : `${range}: ${beats(simulated)} at ${count}.`;
    if (simulated === null)
      return predicted === null
        ? `${range}: neither the models nor the simulation show a difference in ${this.metric.name}.`
        : `${range}: the models predict that ${beats(predicted)}, but the simulation shows no clear difference.`;
    if (predicted === simulated) return `${range}: ${beats(simulated)} (the simulation agrees at ${count}).`;
    return `${range}, but the simulation differs from the models: ${beats(simulated)} at ${count}.`;
  }

  private detailTexts(): string[] {
    const both = this.rows.filter(({ first, second }) => first.overloaded && second.overloaded);
    const gaps = this.found.curve.filter(([, values]) => values.includes(null));
    return [
      `Models: ${this.sides.map(({ name, model }) => `${model} for ${name}`).join(", and ")}.`,
      ...(both.length === 0 ? [] : [`Both systems are overloaded at ${this.at(both[0].value)}.`]),
      ...(this.hasModels
        ? []
        : ["Without two models, the search can miss a pair of crossovers between two simulated values."]),
      ...(gaps.length === 0 || !this.hasModels
        ? []
        : [`A model does not apply to part of the range, such as ${this.at(gaps[0][0])}.`]),
    ];
  }

  protected override equations(): Stated[] {
    const all = this.crossings.map(
      ({ predicted, equation = null }) => [this.at(Number(predicted)), equation] as const,
    );
    const [first, second] = this.sides;
    const hasIndexes = this.crossings.some(({ equation }) => equation?.hasIndexes);
    const legend = hasIndexes ? ` (1 is ${first.name}, and 2 is ${second.name})` : "";
    return meetingSentences(all, `The two formulas${legend} meet`, this.found.axis.dimension);
  }

  protected override method(): string {
    return this.found.reference === null ? "capacities measured by simulation" : super.method();
  }

  /** Returns one row per simulated value, with both predictions, both estimates, and the winner. */
  table(): TextTable {
    const { rows, level } = this;
    const { axis } = this.found;
    const along = columnUnit(
      axis.dimension,
      rows.map(({ value }) => value),
    );
    const sizes = rows.flatMap(({ first, second }) =>
      [first, second].flatMap((one) => one.simulated?.mean ?? []),
    );
    const unit = columnUnit(this.metric.dimension, sizes);
    const text = (bounds: Bounds): string => intervalText(bounds, unit);
    const cells = rows.map(({ value, first, second, difference, winner }) => [
      digits(value / along.factor),
      ...[first, second].flatMap(({ predicted, simulated, overloaded }) => [
        predicted === null ? "none" : digits(predicted / unit.factor),
        simulated !== null ? text(simulated) : overloaded ? "overloaded" : "unsettled",
      ]),
      difference === null ? "" : text(difference),
      winner ?? (first.overloaded && second.overloaded ? "neither" : "undecided"),
    ]);
    const columns = [
      { heading: headed(axis.name, along) },
      ...this.sides.flatMap(({ name }) => [{ heading: `${name}, model` }, { heading: headed(name, unit) }]),
      { heading: headed("difference", unit) },
      { heading: this.verb === "beats" ? "better" : "lower", align: "left" as const },
    ];
    const confidence = `Intervals have ${percent(level)} confidence`;
    const work =
      this.found.reference === null
        ? `${confidence}, and include the resolution of the search for a capacity.`
        : `${this.operations.toLocaleString("en-US")} operations simulated. ${confidence}.`;
    return new TextTable(columns, cells, rows, [work, ...notesOf(this)]);
  }

  /**
   * Charts both models and both simulations, with a line at each crossing.
   * @throws DomainError if there is no finite value to draw
   */
  plot(words?: FigureWords): Chart {
    const { axis, curve, duels } = this.found;
    const all = this.sides.map(({ name }, i) => ({
      name,
      simulated: duels.flatMap(({ value: x, simulated }) => {
        const one = simulated[i];
        return one === null ? [] : [{ x, y: one.mean, low: one.low, high: one.high }];
      }),
      model: [...new Map(curve)].flatMap(([x, values]) => {
        const y = finite(values[i]);
        return y === null ? [] : [{ x, y }];
      }),
    }));
    const series = all.filter(({ simulated, model }) => simulated.length + model.length > 0);
    if (series.length === 0) throw new DomainError("plot: both systems are overloaded in the whole range");
    const values = series.flatMap(({ simulated, model }) => [...simulated, ...model].map(({ y }) => y));
    const [first, second] = this.sides;
    return seriesFigure({
      ...this.chartText(`${first.name} versus ${second.name}: ${this.metric.name}`, this.finding(), words),
      x: chartAxis(axis),
      y: { ...this.metric, scale: scaleOf(values) },
      level: Number(digits(100 * this.level)),
      series,
      knees: this.crossings.flatMap(({ predicted, simulated, status }) => [
        ...(predicted === null ? [] : [{ x: predicted, label: "models cross" }]),
        ...(simulated === null || status === "confirmed" || status === "undecided"
          ? []
          : [{ x: (simulated.low + simulated.high) / 2, label: "simulations cross" }]),
      ]),
    });
  }

  override toJSON(): object {
    const { headline, details, crossings, rows, sides, parameter, measure } = this;
    const { operations, warnings, assumptions, level, seed } = this;
    const found = { text: headline, details, crossings, rows, sides, parameter, measure };
    return { ...found, operations, warnings, assumptions, level, seed };
  }
}
