/** Searches ordered candidates for the first one that meets the targets in every scenario. */
import { hasClients } from "../../core/no-clients.ts";
import type { Dimension } from "../../core/units.ts";
import type { CompareSpec } from "../estimation/comparison.ts";
import type { PointShape } from "../points.ts";
import { billingSentence, machineCost, pricedMachines } from "../run-cost.ts";
import { SizingAnswer, type SizingCost } from "./answer.ts";
import type { Facts, Need } from "./facts.ts";
import { askFormula, formulasFor } from "./formula.ts";
import { impossibility } from "./impossibility.ts";
import { type Requirement, requirementText } from "./requirements.ts";
import { type Failure, type Scenario, UNDISTURBED } from "./scenarios.ts";
import { firstGood, lowestGood } from "./search.ts";
import type { Trial, TrialSystem } from "./trials.ts";

/** The parts of a study that a search uses. */
export interface SizingSource extends TrialSystem {
  readonly compared: readonly CompareSpec[];
  unitOf(parameter: string): Dimension;
}

export interface Question {
  readonly from: SizingSource;
  /** The parameter to search. */
  readonly name: string;
  /** The candidates in order of preference. Among numbers, the good ones must be adjacent. */
  readonly points: readonly PointShape[];
  /** False for words, which are tried one by one. */
  readonly isOrdered: boolean;
  /** Whether the candidates descend, so that the search finds the highest good one. */
  readonly highest: boolean;
  /** Number of leading candidates that may be the result. Defaults to all. */
  readonly affordable?: number;
  readonly requirements: readonly Requirement[];
  readonly failures: readonly Failure[];
  readonly confidence: number;
}

/** Simulates one candidate in one scenario. */
export type Run = (point: PointShape, scenario: Scenario) => Promise<Trial>;

/** Factor on the load for the outlook. */
const GROWTH = 1.1;

/** The search for one question. It simulates each candidate at most once per scenario. */
export class Search {
  private readonly question: Question;
  private readonly run: Run;
  private readonly trials = new Map<string, Trial>();
  private readonly count: number;
  private impossible: string | null = null;
  private formula: Facts["formula"] = null;
  /** Positions of the first good candidate without failures, and in all scenarios. */
  private undisturbed: number | null = null;
  private index: number | null = null;

  constructor(question: Question, run: Run) {
    this.question = question;
    this.run = run;
    this.count = question.affordable ?? question.points.length;
  }

  /** Finds the result. Returns its cost, or null if there is no result or no price. */
  async find(): Promise<SizingCost | null> {
    this.impossible = impossibility(this.question);
    if (this.impossible !== null) return null;
    this.formula = await estimateFromModel(this.question);
    this.undisturbed = await this.first(this.formula?.index ?? 0, (i) => this.meets(i, UNDISTURBED));
    if (this.undisturbed !== null)
      this.index = await this.first(this.undisturbed, async (i) => (await this.firstMiss(i)) === null);
    return this.cost();
  }

  /** Whether the last candidate that may be the result meets the targets in every scenario. */
  async canMeet(): Promise<boolean> {
    return (await this.firstMiss(this.count - 1)) === null;
  }

  /** Finds what each scenario needs and what more load would need. Call it after `find`. */
  async explain(): Promise<SizingAnswer> {
    const { from, name, points, highest, isOrdered, requirements, confidence } = this.question;
    const { index, impossible, formula } = this;
    const needs = impossible === null ? await this.needs() : [];
    const rejected = isOrdered
      ? [(index ?? this.count) - 1]
      : [...points.keys()].slice(0, index ?? this.count);
    const misses: Trial[] = [];
    for (const at of impossible === null ? rejected : []) {
      const miss = at < 0 ? null : await this.firstMiss(at);
      if (miss !== null) misses.push(miss);
    }
    const hasOutlook = index !== null && isOrdered && !highest && hasClients(from.workloadAt(points[0]));
    const isEnough = async (i: number): Promise<boolean> => (await this.firstMiss(i, GROWTH)) === null;
    const withMoreLoad = hasOutlook
      ? { load: GROWTH, index: await lowestGood(points.length, index, isEnough) }
      : null;
    const system = from.systemAt(points[index ?? this.count - 1]);
    return new SizingAnswer({
      sought: { name, dimension: from.unitOf(name), highest },
      points,
      index,
      needs,
      misses,
      withMoreLoad,
      trials: [...this.trials.values()],
      formula,
      confidence,
      protocol: system.protocol,
      targets: requirements.map((requirement) => requirementText(requirement, [system.protocol])),
      cost: this.cost(),
      billed: index === null ? null : billingSentence(system, needs[0].trial.serversInUse),
      impossible,
    });
  }

  /** Lists the scenarios of the result, or of the last candidate if there is none, each with its own best candidate. */
  private async needs(): Promise<Need[]> {
    const at = this.index ?? this.count - 1;
    const needs: Need[] = [];
    for (const scenario of this.undisturbed === null ? [UNDISTURBED] : this.scenariosAt(at)) {
      const trial = await this.trial(at, scenario);
      const meets = async (i: number): Promise<boolean> => {
        const ofFailure = this.scenariosAt(i).filter(({ asked }) => asked === scenario.asked);
        // A smaller candidate may have other classes of nodes. It must then survive the whole failure.
        const same = ofFailure.filter(({ text }) => text === scenario.text);
        for (const one of same.length > 0 ? same : ofFailure) if (!(await this.meets(i, one))) return false;
        return true;
      };
      const isSearched = scenario !== UNDISTURBED && (trial.isMet || !this.question.isOrdered);
      const index = isSearched
        ? await this.first(at, meets)
        : scenario === UNDISTURBED
          ? this.undisturbed
          : null;
      const own = index === null ? undefined : this.trials.get(keyOf(index, scenario));
      needs.push({ trial, index, own: own ?? trial });
    }
    return needs;
  }

  private first(start: number, isGood: (index: number) => Promise<boolean>): Promise<number | null> {
    return this.question.isOrdered ? lowestGood(this.count, start, isGood) : firstGood(this.count, isGood);
  }

  private scenariosAt(index: number): Scenario[] {
    const { from, points, failures } = this.question;
    const system = from.systemAt(points[index]);
    return [UNDISTURBED, ...failures.flatMap((failure) => failure(system))];
  }

  /** Returns a trial in which a candidate misses the targets, or null. A clear miss is preferred to a narrow one. */
  private async firstMiss(index: number, load = 1): Promise<Trial | null> {
    let narrow: Trial | null = null;
    for (const scenario of this.scenariosAt(index)) {
      const trial = await this.trial(index, { ...scenario, load });
      if (trial.isMet) continue;
      if (load !== 1 || trial.doubt <= (1 - this.question.confidence) / 2) return trial;
      narrow ??= trial;
    }
    return narrow;
  }

  private async meets(index: number, scenario: Scenario): Promise<boolean> {
    return (await this.trial(index, scenario)).isMet;
  }

  private async trial(index: number, scenario: Scenario): Promise<Trial> {
    const key = keyOf(index, scenario);
    const trial = this.trials.get(key) ?? (await this.run(this.question.points[index], scenario));
    this.trials.set(key, trial);
    return trial;
  }

  /** The measured cost without failures, which includes traffic and autoscaling. */
  private cost(): SizingCost | null {
    if (this.index === null) return null;
    const system = this.question.from.systemAt(this.question.points[this.index]);
    const machines = machineCost(system);
    if (machines === null) return null;
    const measured = this.trials.get(keyOf(this.index, UNDISTURBED))?.monthlyCost;
    return { perMonth: measured ?? machines, machines: pricedMachines(system) };
  }
}

const keyOf = (index: number, { text, load }: Scenario): string => `${index} ${text} ${load}`;

/** Returns the result of the first analytical model that has one. */
async function estimateFromModel({ from, name, points, requirements }: Question): Promise<Facts["formula"]> {
  const last = points[points.length - 1];
  const isBesideServer = from.workloadAt(last).clients.every(({ at }) => at === "leader");
  let first: Facts["formula"] = null;
  for (const reader of formulasFor(
    from.compared,
    from.systemAt(last).protocol,
    requirements,
    isBesideServer,
  )) {
    const answer = await askFormula(reader, requirements, from, points, name);
    if (answer.index !== null) return answer;
    first ??= answer;
  }
  return first;
}
