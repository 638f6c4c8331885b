/**
 * The result of a sizing search: the required size, the evidence for it, and every candidate that was tried.
 */
import type { Chart } from "../../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import type { Warning } from "../../core/warning.ts";
import { isRequestLoss } from "../../measure/diagnosis/caveats.ts";
import type { Bottleneck } from "../../measure/diagnosis/diagnose.ts";
import { mergeWarnings, unlabeled, warningSentences } from "../../measure/diagnosis/warning-text.ts";
import { referenceText } from "../../measure/metrics/metrics.ts";
import type { PointShape, PointValue } from "../../measure/planning/points.ts";
import { resultOriginOf } from "../../results/origin.ts";
import { BaseResult, type Result } from "../../views/common.ts";
import type { FigureWords } from "../../views/plots/figure-text.ts";
import { TextTable, withTable } from "../../views/tables/text-table.ts";
import type { SearchFindings } from "./facts.ts";
import type { FormulaAnswer } from "./formula.ts";
import { sizingPlot } from "./plot.ts";
import {
  formulaText,
  headlineOf,
  headroomText,
  measuredText,
  reasonsOf,
  uncertaintyText,
} from "./sentences.ts";
import type { Trial } from "./trials.ts";
import { type SizedParameter, valueText } from "./value-text.ts";

/** The cost of a sized system. It includes machines, and also traffic and requests if they have prices. */
export interface SizingCost {
  /** Cost in US dollars per month. */
  readonly perMonth: number;
  readonly machines: number;
}

/** The result of simulating one candidate in one scenario. */
export interface TriedCandidate {
  readonly point: PointShape;
  readonly scenario: string;
  readonly meets: boolean;
  /** Estimated probability that `meets` is wrong. */
  readonly doubt: number;
  readonly state: string;
  readonly operations: number;
  /** Fraction of the requests that were rejected or got no reply. Null if nothing was simulated. */
  readonly lost: number | null;
  readonly bottleneck: Bottleneck | null;
  /**
   * Estimates in SI units, keyed by target metric, such as `clientLatency.p99`. Latencies include only
   * successful requests.
   */
  readonly measured: Readonly<
    Record<string, { readonly mean: number; readonly low: number; readonly high: number }>
  >;
}

/** A failure scenario in which the sized system must meet its targets. */
export interface SizingScenario {
  /** Description of the scenario, such as "1 fast server is down". */
  readonly scenario: string;
  /** IDs of the crashed nodes in the chosen candidate, or in the last candidate if none passes. */
  readonly crashed: readonly number[];
  /**
   * The value of the sized parameter that would be enough for this scenario alone. Null if no candidate meets
   * the targets in this scenario.
   */
  readonly needs: PointValue | null;
  /** Timeouts, retries, and health checks that Protolab added so that the system can handle the failure. */
  readonly added: readonly string[];
  /**
   * A text summary of the chosen candidate's metrics in this scenario. If no candidate meets the targets, the
   * summary describes the last candidate.
   */
  readonly measured: string;
}

/** The result of `size`. Converting it to a string gives the headline and the reasons. */
export class SizingAnswer extends BaseResult implements Result<TriedCandidate> {
  /** The chosen parameter values, such as `{ servers: 11 }`. Null if no candidate meets the targets. */
  readonly answer: PointShape | null;
  /** Lower bound on the probability that the result is correct. */
  readonly confidence: number;
  /** Monthly cost of the chosen candidate. Null if there is no price, or if no candidate passes. */
  readonly cost: SizingCost | null;
  readonly formula: FormulaAnswer | null;
  /**
   * Sentences that explain why a smaller size fails, how the model compares, and whether there is headroom.
   */
  readonly reasons: readonly string[];
  /**
   * The failure-free scenario, followed by one scenario for each distinct way that the failures can happen.
   */
  readonly scenarios: readonly SizingScenario[];
  /** Warnings from the runs of the chosen candidate, or of the last candidate if none passes. */
  readonly warnings: readonly Warning[];
  readonly tried: readonly TriedCandidate[];
  /** The result in one sentence. */
  readonly headline: string;
  readonly #sought: SizedParameter;
  readonly #facts: SearchFindings;
  /** Label of the candidate whose metrics appear in the table, such as "11 servers". */
  readonly #shown: string;

  constructor(facts: SearchFindings) {
    super();
    this.#facts = facts;
    const { sought, points, index, needs, misses, trials, formula, protocol, billed } = facts;
    this.#sought = sought;
    this.#shown = valueText(sought, (needs[0]?.trial.point ?? points[0])[sought.name]);
    this.answer = index === null ? null : points[index];
    this.cost = facts.cost;
    this.tried = trials.map(triedOf);
    this.formula = formula === null || !formula.isExact ? null : plainResult(formula);
    this.scenarios = needs.map(({ trial, index: own }) => ({
      scenario: trial.scenario.text,
      crashed: trial.scenario.down,
      needs: own === null ? null : points[own][sought.name],
      added: trial.added,
      measured: measuredText(trial, protocol),
    }));
    this.warnings = warningsOf(needs.map(({ trial }) => trial));
    const deciding = [...(index === null ? [] : new Set(needs.map(({ trial }) => trial))), ...misses];
    const doubt = deciding.reduce((sum, trial) => sum + trial.doubt, 0);
    this.confidence = doubt <= 1 - facts.confidence ? facts.confidence : Math.max(0, 1 - doubt);
    this.headline = headlineOf(facts);
    // Skip warnings about lost requests and overloads, which the other sentences already report.
    const isStated = (warning: Warning): boolean =>
      isRequestLoss(warning) || needs.some(({ trial }) => trial.failure === unlabeled(warning));
    this.reasons = [
      ...reasonsOf(facts),
      ...(facts.notes ?? []),
      ...uncertaintyText(facts, deciding),
      ...warningSentences(this.warnings.filter((warning) => !isStated(warning))),
      ...(billed === null ? [] : [billed]),
      ...formulaText(facts, this.formula),
      ...headroomText(facts),
    ];
  }

  /**
   * Returns a table with one row per scenario: crashed nodes, required value, added settings, and metrics.
   */
  table(): TextTable {
    const cells = this.scenarios.map(({ scenario, crashed, needs, added, measured }) => [
      scenario,
      crashed.join(", "),
      needs === null ? "no candidate passes" : valueText(this.#sought, needs),
      added.join("; "),
      measured,
    ]);
    const headings = [
      "scenario",
      "crashed nodes",
      this.#sought.highest ? "allows" : "needs",
      "added",
      `measured with ${this.#shown}`,
    ];
    return new TextTable(
      headings.map((heading) => ({ heading, align: "left" })),
      cells,
      this.scenarios,
      this.assumptions,
    );
  }

  /** One row per candidate and scenario that was tried. Same as `tried`. */
  get rows(): readonly TriedCandidate[] {
    return this.tried;
  }

  /** Charts the first target's metric against the simulated candidates, with one line per scenario. */
  plot(words?: FigureWords): Chart {
    return sizingPlot(this.#facts, this.warnings, words);
  }

  override toJSON(): object {
    return { ...super.toJSON(), text: this.headline, seed: resultOriginOf(this).facts.seed };
  }

  override [inspect.custom](): string {
    return withTable(String(this), this.table()).text;
  }

  override [RICH_DISPLAY](): Readonly<Record<string, unknown>> {
    const { text, html } = withTable(String(this), this.table());
    return { "text/html": html, "text/plain": text };
  }

  override toString(): string {
    return [this.headline, ...this.reasons].join(" ");
  }
}

const plainResult = ({ model, title, value, note, ignores }: FormulaAnswer): FormulaAnswer => ({
  model,
  title,
  value,
  note,
  ignores,
});

function warningsOf(trials: readonly Trial[]): Warning[] {
  const isEverywhere = ({ message }: Warning): boolean =>
    trials.every(({ warnings }) => warnings.some((one) => one.message === message));
  // Some settings matter only during a failure. Drop a "no effect" warning from the failure-free scenario
  // unless every scenario has it.
  const relevant = ({ scenario, warnings }: Trial): readonly Warning[] =>
    warnings.filter((one) => scenario.down.length > 0 || one.kind !== "no-effect" || isEverywhere(one));
  return mergeWarnings(
    trials.map((trial) => ({ label: trial.scenario.text, warnings: relevant(trial) })),
    "while",
  );
}

function triedOf(trial: Trial): TriedCandidate {
  const { point, scenario, isMet, doubt, state, operations, lost, bottleneck, judgements } = trial;
  const measured = judgements.flatMap(({ requirement, estimate }) => {
    if (estimate === undefined) return [];
    const { mean, low, high } = estimate;
    return [[referenceText(requirement.reference), { mean, low, high }] as const];
  });
  const more = scenario.load === 1 ? "" : `, with ${Math.round(100 * (scenario.load - 1))}% more load`;
  const known = {
    point,
    scenario: `${scenario.text}${more}`,
    meets: isMet,
    doubt,
    state,
    operations,
    lost,
    bottleneck,
  };
  return { ...known, measured: Object.fromEntries(measured) };
}
