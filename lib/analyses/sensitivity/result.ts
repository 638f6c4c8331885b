/** The result of a sensitivity analysis, as sentences, a table, a tornado chart, and plain data. */

import type { Chart } from "../../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import { DEFAULT_TITLE } from "../../charts/figure-text.ts";
import { type TornadoEnd, tornadoFigure } from "../../charts/figures/tornado.ts";
import { withPrintUnits } from "../../charts/text.ts";
import { checkNames, unknownName } from "../../core/errors.ts";
import { formatTyped } from "../../core/units.ts";
import type { Warning } from "../../core/warning.ts";
import { spanText } from "../../measure/diagnosis/span-text.ts";
import { unlabeled, warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { metricInfo, metricTitle, readMetric, shownReference } from "../../measure/metrics/metrics.ts";
import { protocolTitle } from "../../measure/metrics/protocol-title.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import type { Interval } from "../../statistics/interval.ts";
import type { VarianceShare } from "../../statistics/variance-shares.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import { type FigureWords, parameterTitle, WORD_KEYS, warned } from "../../views/plots/figure-text.ts";
import { columnUnit, digits, intervalText, TextTable, withTable } from "../../views/tables/text-table.ts";
import { namedMetric } from "../sweep/default-metrics.ts";
import type { ParameterEffect, RangeEnd } from "./effects.ts";
import type { Corner, Corners } from "./interactions.ts";
import type { UncertainParameter } from "./ranges.ts";

interface SensitivityData {
  readonly parameters: readonly UncertainParameter[];
  readonly centre: PointShape;
  readonly effects: readonly ParameterEffect[];
  /** Each metric's value at the base point. */
  readonly centres: readonly (readonly [measure: string, value: Interval | null])[];
  readonly corners: Corners | null;
  readonly warnings: readonly Warning[];
  /**
   * The Sobol' indices, in parameter order. If they were requested but are unavailable, this is a string that
   * gives the reason. Null if they were not computed.
   */
  readonly shares: readonly VarianceShare[] | string | null;
  readonly models: readonly string[];
  readonly protocol: string;
  /** Whether text calls the client latency by the name of the response time, which is the same. */
  readonly isOneLatency?: boolean;
  readonly level: number;
  readonly seed: number;
}

/**
 * A parameter's Sobol' indices: the fractions of a metric's variance that the parameter explains, alone and
 * together with its interactions. Parameters are assumed to be uniformly distributed over their ranges.
 */
export interface ParameterShare extends VarianceShare {
  readonly parameter: string;
}

/** Options for the tornado chart of a sensitivity analysis. */
export interface TornadoOptions extends FigureWords {
  /** The metric to chart. Defaults to the first requested metric. */
  readonly y?: string;
}

const WHERE = "study: sensitivity";

/** Relative amount by which the joint effect must exceed the sum of the individual effects to be reported. */
const NOTABLE_INTERACTION = 0.1;

/**
 * Returns the sort key of an effect, which is the change in the metric over the parameter's range. If an end
 * of the range has no steady state, the effect ranks above all others.
 */
const sizeOf = ({ swing }: ParameterEffect): number => swing?.mean ?? Number.POSITIVE_INFINITY;

const unsteadyEnd = ({ from, to }: ParameterEffect): RangeEnd | undefined =>
  [from, to].find(({ reason }) => reason !== null);

/** The result of `sensitivity`. `String(result)` gives a text summary. */
export class SensitivityAnswer extends BaseResult implements Result<ParameterEffect> {
  /** One effect per parameter and metric, grouped by metric, with the largest first. */
  readonly effects: readonly ParameterEffect[];
  /**
   * The lowest and highest values of the first metric when every parameter is at one end of its range. Null
   * if there is only one parameter, or if the metric has no value at the base point.
   */
  readonly together: Corners | null;
  /**
   * Sobol' indices of the first metric, largest first. Null if they were not requested or are unavailable.
   */
  readonly shares: readonly ParameterShare[] | null;
  /** The base point: the values around which the parameters were varied. */
  readonly at: PointShape;
  /** IDs of the models that produced the results. Empty if the results were simulated. */
  readonly models: readonly string[];
  /** Simultaneous confidence level of all the intervals. */
  readonly level: number;
  readonly seed: number;
  /** Warnings about the simulated points, such as lost requests at one end of a range. */
  readonly warnings: readonly Warning[];
  /** The main finding in one sentence. */
  readonly headline: string;
  private readonly facts: SensitivityData;

  constructor(facts: SensitivityData) {
    super();
    const measures = facts.centres.map(([measure]) => measure);
    this.facts = facts;
    this.effects = measures.flatMap((measure) =>
      facts.effects.filter((effect) => effect.measure === measure).sort((a, b) => sizeOf(b) - sizeOf(a)),
    );
    this.together = facts.corners;
    this.shares = sharesIn(facts);
    this.at = facts.centre;
    this.models = facts.models;
    this.level = facts.level;
    this.seed = facts.seed;
    this.warnings = facts.warnings;
    this.headline = this.headlineOf(measures[0]);
  }

  /** One row per effect. */
  get rows(): readonly ParameterEffect[] {
    return this.effects;
  }

  private effectsOn(measure: string): ParameterEffect[] {
    return this.effects.filter((effect) => effect.measure === measure);
  }

  private headlineOf(measure: string): string {
    const [[, centre]] = this.facts.centres;
    const [first, second] = this.effectsOn(measure);
    const name = toWords(first.parameter);
    const unsteady = unsteadyEnd(first);
    const why = unsteady?.reason ?? "nothing was measured";
    if (centre === null) return `There is no steady state even at the base values: ${why}.`;
    if (first.swing === null) {
      const end =
        unsteady === undefined ? "the ends of its range" : this.valueText(first.parameter, unsteady.at);
      return `Measure the ${name} first, because at ${end} there is no steady state: ${why}.`;
    }
    if (this.shares !== null) return this.shareText(this.shares, measure);
    if (second === undefined) return `Over its range, the ${name} changes ${this.swingText(first)}.`;
    if (first.swing.low <= 0) return `No parameter has a significant effect on ${this.shown(measure)}.`;
    const isClear = second.swing !== null && first.swing.low > second.swing.high;
    return isClear
      ? `The ${name} matters most: over its range, it changes ${this.swingText(first)}.`
      : `The ${name} and the ${toWords(second.parameter)} matter about equally. Over its range, the ${name} changes ${this.swingText(first)}.`;
  }

  /**
   * Describes the parameter with the largest first-order Sobol' index. That index is the fraction of the
   * variance that would disappear if the parameter were known exactly.
   */
  private shareText([first, second]: readonly ParameterShare[], measure: string): string {
    const name = toWords(first.parameter);
    const { low, high } = first.firstOrder;
    const [from, to] = [Math.max(0, low), Math.min(1, high)].map((share) => Math.round(100 * share));
    const part = `${from === to ? from : `${from} to ${to}`}% of the variance of ${this.shown(measure)}`;
    return low > second.firstOrder.high
      ? `The ${name} matters most: it alone explains ${part}.`
      : `The ${name} and the ${toWords(second.parameter)} matter about equally. The ${name} alone explains ${part}.`;
  }

  /** Formats the change in a metric over a parameter's range, such as `clientLatency.p99 by 42 to 48 ms`. */
  private swingText({ measure, swing }: ParameterEffect): string {
    const { dimension } = metricInfo(readMetric(WHERE, measure).measure, [this.facts.protocol]);
    const by = swing === null ? "without bound" : `by ${spanText(swing.low, swing.high, dimension)}`;
    return `${this.shown(measure)} ${by}`;
  }

  private shown(measure: string): string {
    return shownReference(namedMetric(readMetric(WHERE, measure), this.facts.isOneLatency), [
      this.facts.protocol,
    ]);
  }

  /** Returns a table with one row per parameter and metric. */
  table(): TextTable {
    const cells = this.effects.map((effect) => {
      const { parameter, from, to, measure, swing } = effect;
      const { dimension } = metricInfo(readMetric(WHERE, measure).measure, [this.facts.protocol]);
      const known = [from.value, to.value, swing].flatMap((interval) =>
        interval === null ? [] : [interval.mean],
      );
      const unit = columnUnit(dimension, known);
      const text = (interval: Interval | null): string =>
        interval === null
          ? "no steady state"
          : `${interval.halfWidth === 0 ? digits(interval.mean / unit.factor) : intervalText(interval, unit)} ${unit.unit}`.trim();
      const ends = [from, to].map(({ at }) => this.valueText(parameter, at));
      return [
        parameter,
        ends.join(" to "),
        this.shown(measure),
        text(from.value),
        text(to.value),
        text(swing),
      ];
    });
    const columns = [
      { heading: "parameter", align: "left" },
      { heading: "range", align: "left" },
      { heading: "metric", align: "left" },
      { heading: "at the low end" },
      { heading: "at the high end" },
      { heading: "swing" },
    ] as const;
    return new TextTable(columns, cells, this.effects, this.notes());
  }

  private notes(): string[] {
    const [[measure]] = this.facts.centres;
    const { shares } = this.facts;
    return [
      ...warningSentences(this.warnings),
      ...this.assumptions,
      ...this.togetherText(measure),
      ...(typeof shares === "string"
        ? [`Sobol' indices are unavailable: ${shares}.`]
        : this.sharesText(measure)),
      this.source(),
    ];
  }

  private togetherText(measure: string): string[] {
    if (this.together === null) return [];
    const { lowest, highest } = this.together;
    const text = ({ at, value, reason }: Corner): string => {
      const ends = this.facts.parameters
        .map(({ name }) => `${name} ${this.valueText(name, at[name])}`)
        .join(", ");
      const { dimension } = metricInfo(readMetric(WHERE, measure).measure, [this.facts.protocol]);
      return `${value === null ? `no steady state (${reason ?? "nothing was measured"})` : spanText(value.low, value.high, dimension)} at ${ends}`;
    };
    const all = `With all parameters at their extremes, ${this.shown(measure)} ranges from ${text(lowest)} to ${text(highest)}.`;
    return this.shares === null && this.interact(measure, lowest, highest)
      ? [
          `${all} That exceeds the sum of the individual effects. Set the interactions option to true to see which parameters interact.`,
        ]
      : [all];
  }

  /**
   * Returns true if varying all parameters at once changes a metric clearly more than the sum of the changes
   * from varying them one at a time.
   */
  private interact(measure: string, lowest: Corner, highest: Corner): boolean {
    if (lowest.value === null || highest.value === null) return false;
    const single = this.effectsOn(measure).reduce((sum, { swing }) => sum + (swing?.high ?? 0), 0);
    return highest.value.low - lowest.value.high > (1 + NOTABLE_INTERACTION) * single;
  }

  private sharesText(measure: string): string[] {
    if (this.shares === null) return [];
    const percent = ({ mean }: Interval): string => `${digits(100 * Math.max(0, mean), 2)}%`;
    const each = this.shares.map(
      ({ parameter, firstOrder, total }) => `${parameter} ${percent(firstOrder)} (${percent(total)})`,
    );
    return [
      `First-order (and total) Sobol' indices of ${this.shown(measure)}, as fractions of its variance: ${each.join(", ")}.`,
    ];
  }

  private source(): string {
    const at = Object.entries(this.at).map(([name, value]) => `${name} = ${this.valueText(name, value)}`);
    const by =
      this.models.length === 0
        ? "simulated with common random numbers"
        : `computed with ${this.models.join(", ")}`;
    return `Parameters were varied one at a time around ${at.join(", ")}; ${by}.`;
  }

  private valueText(name: string, value: PointValue): string {
    const dimension = this.facts.parameters.find((one) => one.name === name)?.dimension ?? "one";
    return typeof value === "number" ? formatTyped(value, dimension) : String(value);
  }

  /** Returns a tornado chart with one bar per parameter and the longest bar on top. */
  plot(options: TornadoOptions = {}): Chart {
    const where = `${WHERE}: plot`;
    checkNames(where, "option", Object.getOwnPropertyNames(options), ["y", ...WORD_KEYS]);
    const { y, ...words } = options;
    const measures = this.facts.centres.map(([measure]) => measure);
    const measure = y ?? measures[0];
    const found = this.facts.centres.find(([name]) => name === measure);
    if (found === undefined) throw unknownName(where, "metric", measure, measures);
    const reference = namedMetric(readMetric(where, measure), this.facts.isOneLatency);
    const { dimension } = metricInfo(reference.measure, [this.facts.protocol]);
    const title = metricTitle(reference.measure, [this.facts.protocol]);
    const name = reference.statistic === "mean" ? title : `${reference.statistic} of ${title}`;
    const centre = found[1]?.mean ?? 0;
    const heading = `${protocolTitle(this.facts.protocol)}: sensitivity of the ${name} to each parameter`;
    const titled = { title: heading, [DEFAULT_TITLE]: heading };
    return tornadoFigure({
      ...titled,
      note: "Parameters were varied one at a time, and labels give their values.",
      method: withPrintUnits(this.source()),
      ...warned(this.warnings, 1),
      ...words,
      x: { name, dimension },
      centre,
      level: 100 * this.level,
      bars: this.effectsOn(measure).map(({ parameter, from, to }) => ({
        name: parameterTitle(parameter),
        ends: [from, to].map((end) => this.endOf(parameter, end, centre)) as [TornadoEnd, TornadoEnd],
      })),
    });
  }

  /**
   * Returns one end of a tornado bar: the base value plus the change, with the change's confidence interval.
   */
  private endOf(parameter: string, { at, change }: RangeEnd, centre: number): TornadoEnd {
    const label = withPrintUnits(this.valueText(parameter, at));
    if (change === null) return { label };
    return {
      label,
      value: centre + change.mean,
      low: centre + change.low,
      high: centre + change.high,
    };
  }

  override toString(): string {
    // Omit any warning that the headline already states, such as why an end of a range has no steady state.
    const [[, centre]] = this.facts.centres;
    const [first] = this.effects;
    const stated = centre === null || first.swing === null ? unsteadyEnd(first)?.reason : null;
    const others = this.warnings.filter((warning) => unlabeled(warning) !== stated);
    return [this.headline, ...warningSentences(others)].join(" ");
  }

  override toJSON(): object {
    const { headline, effects, together, shares, at, models, warnings, assumptions, level, seed } = this;
    return { text: headline, effects, together, shares, at, models, warnings, assumptions, level, seed };
  }

  override [inspect.custom](): string {
    return withTable(this.headline, this.table()).text;
  }

  override [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    const { text, html } = withTable(this.headline, this.table());
    return { "text/html": html, "text/plain": text };
  }
}

function sharesIn({ parameters, shares }: SensitivityData): ParameterShare[] | null {
  if (shares === null || typeof shares === "string") return null;
  return parameters
    .map(({ name: parameter }, i) => ({ parameter, ...shares[i] }))
    .sort((a, b) => b.firstOrder.mean - a.firstOrder.mean || b.total.mean - a.total.mean);
}

/** Splits a camelCase name into words, so that `serviceTime` becomes `service time`. */
const toWords = (name: string): string => name.replace(/([a-z\d])([A-Z])/g, "$1 $2").toLowerCase();
