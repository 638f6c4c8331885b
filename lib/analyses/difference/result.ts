/** The result of comparing designs, as sentences, a table, and plain data. */

import type { Chart } from "../../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import type { Warning } from "../../core/warning.ts";
import { percent } from "../../core/words.ts";
import { repeatsOutcome } from "../../measure/diagnosis/caveats.ts";
import { spanText } from "../../measure/diagnosis/span-text.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { mergeWarnings, warningSentences, withCaveats } from "../../measure/diagnosis/warning-text.ts";
import {
  type MeasureReference,
  metricInfo,
  metricTitle,
  readMetric,
  shownReference,
  statisticTitle,
} from "../../measure/metrics/metrics.ts";
import type { Interval } from "../../statistics/interval.ts";
import { BaseResult, plotEstimates, type Result } from "../../views/common.ts";
import { notesOf } from "../../views/metric-table.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import { digits, headed, quantityInterval, TextTable, withTable } from "../../views/tables/text-table.ts";
import { namedMetric } from "../sweep/default-metrics.ts";
import type { DesignDifference, SimulatedDesign } from "./designs.ts";

interface ComparisonData {
  readonly designs: readonly SimulatedDesign[];
  readonly differences: readonly DesignDifference[];
  readonly protocols: readonly string[];
  /** Whether text calls the client latency by the name of the response time, which is the same. */
  readonly isOneLatency?: boolean;
  readonly level: number;
  readonly seed: number;
  readonly unfair?: readonly Warning[];
}

/** The result of comparing each design with the first one. `String(comparison)` gives a text summary. */
export class DesignComparison extends BaseResult implements Result<SimulatedDesign> {
  /**
   * The first difference as a sentence, such as `B is 12 to 15 ms faster than A (mean response time, 95%
   * confidence).`
   */
  readonly headline: string;
  readonly differences: readonly DesignDifference[];
  readonly designs: readonly SimulatedDesign[];
  /** Simultaneous confidence level of all the differences. */
  readonly level: number;
  readonly seed: number;
  /** The warnings of all designs, labeled by design. */
  readonly warnings: readonly Warning[];
  private readonly unfair: readonly Warning[];
  private readonly protocols: readonly string[];
  private readonly isOneLatency: boolean;

  constructor({
    designs,
    differences,
    protocols,
    isOneLatency = false,
    level,
    seed,
    unfair = [],
  }: ComparisonData) {
    super();
    this.designs = designs;
    this.differences = differences;
    this.protocols = protocols;
    this.isOneLatency = isOneLatency;
    this.level = level;
    this.seed = seed;
    this.unfair = unfair;
    this.warnings = [
      ...unfair,
      ...mergeWarnings(designs.map(({ design, warnings }) => ({ label: design, warnings }))),
    ];
    this.headline = this.sentences()[0];
  }

  /** One row per design. */
  get rows(): readonly SimulatedDesign[] {
    return this.designs;
  }

  /**
   * Charts the first metric of each design. The chart shows each design's own confidence interval. The paired
   * differences between designs are more precise than those intervals suggest.
   */
  plot(words?: FigureWords): Chart {
    const [{ measure }] = this.differences;
    const reference = this.named(measure);
    const name = statisticTitle(reference, this.protocols);
    const metric = { name, dimension: metricInfo(reference.measure, this.protocols).dimension };
    const entries = this.designs.map(({ design, measures }) => [design, measures[measure]] as const);
    return plotEstimates(
      { title: `Designs by ${name}`, name: "design", metric, entries, warnings: this.warnings },
      words,
    );
  }

  private named(measure: string): MeasureReference {
    return namedMetric(readMetric("compareDesigns", measure), this.isOneLatency);
  }

  /** Returns one sentence per difference. */
  sentences(): string[] {
    return this.differences.map((one, i) =>
      withCaveats(`${this.sentenceOf(one)}${this.lossesOf(one)}`, i === 0 ? this.unfair : []),
    );
  }

  /**
   * Describes the request losses of both designs, since a design can appear fast by dropping its slow
   * requests.
   */
  private lossesOf({ design, than, difference }: DesignDifference): string {
    const [lost, other] = [design, than].map(
      (name) => this.designs.find((one) => one.design === name)?.lost ?? 0,
    );
    if (difference === null || Math.max(lost, other) === 0) return "";
    const text = (fraction: number): string => (fraction === 0 ? "none" : percent(fraction));
    return ` This counts only successful requests: ${design} loses ${text(lost)} of its requests, and ${than} loses ${text(other)}.`;
  }

  /** Returns the warnings that `sentences` does not already cover. */
  private cautions(): string[] {
    const others = this.designs.map(({ design, warnings }) => ({
      label: design,
      warnings: warnings.filter((warning) => !repeatsOutcome(warning)),
    }));
    return warningSentences(mergeWarnings(others));
  }

  /** Whether a design's runs agree on a metric although they are random. */
  private mayLackEvents(names: readonly string[], measure: string): boolean {
    return this.designs
      .flatMap(({ design, warnings }) => (names.includes(design) ? warnings : []))
      .some(({ code, metrics }) => code === "identical-runs" && metrics?.includes(measure));
  }

  private grows({ measures, warnings }: SimulatedDesign, measure: string): boolean {
    return warnings.some(({ code }) => code === "growing-quantity") && !(measure in measures);
  }

  private sentenceOf({ design, than, measure, difference }: DesignDifference): string {
    if (difference === null) {
      const unsteady = this.designs.find(
        ({ design: name, state }) => [design, than].includes(name) && !hasMeans(state),
      );
      const growing = this.designs.find(
        (one) => [design, than].includes(one.design) && this.grows(one, measure),
      );
      if (unsteady === undefined && growing !== undefined)
        return `${design} and ${than} cannot be compared: ${shownReference(this.named(measure), this.protocols)} grows without bound in ${growing.design}.`;
      if (unsteady === undefined)
        return `${design} and ${than} cannot be compared: ${shownReference(this.named(measure), this.protocols)} was not measured.`;
      const other = unsteady.design === design ? than : design;
      return `${unsteady.design} cannot be compared with ${other}, because it has no steady state (${unsteady.reason}).`;
    }
    const reference = this.named(measure);
    const { dimension, meanWord = "mean" } = metricInfo(reference.measure, this.protocols);
    const title = metricTitle(reference.measure, this.protocols);
    const statistic =
      reference.statistic === "mean" ? `${meanWord} ${title}` : `${reference.statistic} of ${title}`;
    const qualifier = `(${statistic}, ${digits(100 * this.level)}% confidence)`;
    const { low, high } = difference;
    const [less, more] = dimension === "time" ? ["faster", "slower"] : ["lower", "higher"];
    if (high === Infinity)
      return `${difference.n} runs are too few to compare ${than} and ${design} ${qualifier}.`;
    if (low === 0 && high === 0)
      return this.mayLackEvents([than, design], measure)
        ? `${than} and ${design} gave the same value in all ${difference.n} runs, but may differ in rare events (${statistic}).`
        : `${than} and ${design} do not differ ${qualifier}.`;
    if (low <= 0 && high >= 0)
      return `No clear difference: ${design} is between ${spanText(-low, -low, dimension)} ${less} and ${spanText(high, high, dimension)} ${more} than ${than} ${qualifier}.`;
    const [from, to] = low > 0 ? [low, high] : [-high, -low];
    return `${design} is ${spanText(from, to, dimension)} ${low > 0 ? more : less} than ${than} ${qualifier}.`;
  }

  /**
   * Returns a table with one row per design and metric, showing the estimate and its difference from the
   * first design.
   */
  table(): TextTable {
    const names = [...new Set(this.differences.map(({ measure }) => measure))];
    const rows = names.flatMap((measure) => this.designs.map((design) => ({ ...design, measure })));
    const isLossy = this.designs.some(({ lost }) => lost > 0);
    const cells = rows.map((row) => {
      const { design, measure, measures, state, lost } = row;
      const reference = this.named(measure);
      const own = measures[measure];
      const { dimension } = metricInfo(reference.measure, this.protocols);
      const text = (interval: Interval): string => quantityInterval(interval, dimension);
      const found = this.differences.find((one) => one.design === design && one.measure === measure);
      const base = this.designs[0].measures[measure]?.mean;
      const difference = found?.difference ?? null;
      return [
        design,
        shownReference(reference, this.protocols),
        own !== undefined ? text(own) : hasMeans(state) && this.grows(row, measure) ? "grows" : state,
        ...(isLossy ? [percent(lost)] : []),
        difference === null ? "" : text(difference),
        difference === null || !base ? "" : `${digits((100 * difference.mean) / Math.abs(base), 3)}%`,
      ];
    });
    const columns = [
      { heading: "design", align: "left" },
      { heading: "metric", align: "left" },
      { heading: "value" },
      ...(isLossy ? [{ heading: "requests lost" }] : []),
      { heading: headed(`difference from ${this.designs[0].design}`, { unit: "", factor: 1 }) },
      { heading: "relative" },
    ] as const;
    return new TextTable(columns, cells, [this.toJSON()], notesOf(this));
  }

  override toString(): string {
    return [...this.sentences(), ...this.cautions()].join("\n");
  }

  override toJSON(): object {
    const { headline, designs, differences, warnings, assumptions, level, seed } = this;
    return { text: headline, designs, differences, warnings, assumptions, level, seed };
  }

  override [inspect.custom](): string {
    return withTable(String(this), this.table()).text;
  }

  override [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    const { text, html } = withTable(String(this), this.table());
    return { "text/html": html, "text/plain": text };
  }
}
