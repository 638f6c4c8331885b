/** The result of a sizing search: one sentence, its reasons, every scenario, and every candidate that was tried. */
import type { Chart } from "../../charts/chart.ts";
import { inspect, RICH_DISPLAY } from "../../charts/display-symbols.ts";
import type { Warning } from "../../core/warning.ts";
import type { Bottleneck } from "../diagnosis/diagnose.ts";
import { mergeWarnings, warningSentences } from "../diagnosis/warning-text.ts";
import { referenceText } from "../estimation/measures.ts";
import type { PointShape, PointValue } from "../points.ts";
import { isRequestLoss } from "../requests.ts";
import { BaseResult, type Result } from "../results/common.ts";
import type { FigureWords } from "../results/figure-words.ts";
import { originOf } from "../results/origin.ts";
import { TextTable, withTable } from "../results/result-table.ts";
import type { Facts } from "./facts.ts";
import type { FormulaAnswer } from "./formula.ts";
import { sizingPlot } from "./plot.ts";
import { doubtText, formulaText, growthText, headlineOf, measuredText, reasonsOf } from "./sentences.ts";
import type { Trial } from "./trials.ts";
import { type Sought, valueText } from "./value-words.ts";

/** The cost of machines, and of traffic and requests if they have a price. */
export interface SizingCost {
  /** US dollars. */
  readonly perMonth: number;
  readonly machines: number;
}

/** One candidate in one scenario, as plain data. */
export interface TriedCandidate {
  readonly point: PointShape;
  readonly scenario: string;
  readonly meets: boolean;
  /** Probability that `meets` is wrong. */
  readonly doubt: number;
  readonly state: string;
  readonly operations: number;
  /** Fraction of the requests that were rejected or got no reply. Null if nothing was simulated. */
  readonly lost: number | null;
  readonly bottleneck: Bottleneck | null;
  /** By target, such as `clientLatency.p99`, in SI units. Latencies describe the successful requests. */
  readonly measured: Readonly<
    Record<string, { readonly mean: number; readonly low: number; readonly high: number }>
  >;
}

/** One scenario that the result must survive. */
export interface SizingScenario {
  /** "1 fast server is down". */
  readonly scenario: string;
  /** The nodes that were crashed in the result, or in the last candidate if there is no result. */
  readonly crashed: readonly number[];
  /** The first value that is enough for this scenario alone. Null if none is. */
  readonly needs: PointValue | null;
  /** Timeouts, retries, and health checks that were added for it. */
  readonly added: readonly string[];
  /** What the result, or the last candidate, measured in it. */
  readonly measured: string;
}

/** The result of `smallest` or `cheapest`. `String(answer)` is its text. */
export class SizingAnswer extends BaseResult implements Result<TriedCandidate> {
  /** The values found, such as `{ servers: 11 }`. Null if no candidate meets the targets. */
  readonly answer: PointShape | null;
  /** Lower bound on the probability that the result is right. */
  readonly confidence: number;
  /** Null without a price. */
  readonly cost: SizingCost | null;
  readonly formula: FormulaAnswer | null;
  /** Sentences that explain the result: why not fewer, what the model says, and what more load would need. */
  readonly reasons: readonly string[];
  /** The scenario without failures, followed by every way in which the failures can strike. */
  readonly scenarios: readonly SizingScenario[];
  /** Warnings from the runs of the result, or of the last candidate if there is no result. */
  readonly warnings: readonly Warning[];
  readonly tried: readonly TriedCandidate[];
  /** The result in one sentence. */
  readonly headline: string;
  readonly #sought: Sought;
  readonly #facts: Facts;
  /** The candidate that the scenarios were measured with. */
  readonly #shown: string;

  constructor(facts: Facts) {
    super();
    this.#facts = facts;
    const { sought, points, index, needs, misses, trials, formula, protocol, billed } = facts;
    this.#sought = sought;
    this.#shown = valueText(sought, (needs[0]?.trial.point ?? points[0])[sought.name]);
    this.answer = index === null ? null : points[index];
    this.cost = facts.cost;
    this.tried = trials.map(triedOf);
    this.formula = formula === null || !formula.isExact ? null : plainAnswer(formula);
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
    // The evidence already states losses and the reasons for failing.
    const isStated = ({ message }: Warning): boolean =>
      isRequestLoss(message) ||
      needs.some(({ trial }) => trial.failure !== null && message.includes(trial.failure));
    this.reasons = [
      ...reasonsOf(facts),
      ...doubtText(facts, deciding),
      ...warningSentences(this.warnings.filter((warning) => !isStated(warning))),
      ...(billed === null ? [] : [billed]),
      ...formulaText(facts, this.formula),
      ...growthText(facts),
    ];
  }

  /** One row per scenario: the crashed nodes, the value that it needs, what was added, and what was measured. */
  table(): TextTable {
    const cells = this.scenarios.map(({ scenario, crashed, needs, added, measured }) => [
      scenario,
      crashed.join(", "),
      needs === null ? "none is enough" : valueText(this.#sought, needs),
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

  /** The candidates that were tried. */
  get rows(): readonly TriedCandidate[] {
    return this.tried;
  }

  /** Charts the first target's metric over the simulated candidates, with a line for each scenario. */
  plot(words?: FigureWords): Chart {
    return sizingPlot(this.#facts, this.warnings, words);
  }

  override toJSON(): object {
    return { ...super.toJSON(), text: this.headline, seed: originOf(this).facts.seed };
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

const plainAnswer = ({ model, title, value, note, ignores }: FormulaAnswer): FormulaAnswer => ({
  model,
  title,
  value,
  note,
  ignores,
});

function warningsOf(trials: readonly Trial[]): Warning[] {
  const isEverywhere = ({ message }: Warning): boolean =>
    trials.every(({ warnings }) => warnings.some((one) => one.message === message));
  // A setting that matters only during a failure is not idle in a search that includes one.
  const relevant = ({ scenario, warnings }: Trial): readonly Warning[] =>
    warnings.filter((one) => one.kind !== "no-effect" || scenario.down.length > 0 || isEverywhere(one));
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
