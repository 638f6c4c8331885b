/** Solves one sizing problem: finds the first candidate that meets every target in every failure scenario. */
import { hasClients } from "../../core/spec/no-clients.ts";
import type { Dimension } from "../../core/units.ts";
import type { CompareSpec } from "../../measure/comparison/comparison.ts";
import { billingSentence, machineCost, pricedMachines } from "../../measure/costs/run-cost.ts";
import { simulatedMetrics } from "../../measure/metrics/computed-metrics.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { ROUGH_SPEED } from "../../measure/planning/study-size.ts";
import type { ScenarioRequirement, SearchFindings } from "./facts.ts";
import { deploymentNotes } from "./fleet.ts";
import { formulasFor, guessForSchedule, sizeWithModel } from "./formula.ts";
import { infeasibilityReason } from "./impossibility.ts";
import { type Requirement, requirementText } from "./requirements.ts";
import { SizingAnswer, type SizingCost } from "./result.ts";
import { type Failure, NO_FAILURE, type Scenario } from "./scenarios.ts";
import { firstGood, lowestGood } from "./search.ts";
import { stage } from "./staging.ts";
import { minTrialOperations, overloaded, type Trial, type TrialSystem } from "./trials.ts";

/** The parts of a study that the search needs. */
export interface SizingSource extends TrialSystem {
  readonly compared: readonly CompareSpec[];
  unitOf(parameter: string): Dimension;
}

/** A validated sizing problem. */
export interface SizingProblem {
  readonly from: SizingSource;
  /** The parameter to size, such as `servers`. */
  readonly name: string;
  /**
   * Candidates in order of preference. If the candidates are numeric, those that meet the targets must form
   * one contiguous range.
   */
  readonly points: readonly PointShape[];
  /** False for non-numeric candidates, such as region names, which are tried one by one. */
  readonly isOrdered: boolean;
  /** If true, candidates are in descending order and the search finds the highest passing value. */
  readonly highest: boolean;
  /** Limits the result to the first `affordable` candidates. Defaults to all of them. */
  readonly affordable?: number;
  /** True if the other parameters were minimized too, so that this one alone cannot give headroom. */
  readonly isOneOfMany?: boolean;
  /** Sentences on how the candidates are simulated, to be included in the result. */
  readonly notes?: readonly string[];
  readonly requirements: readonly Requirement[];
  readonly failures: readonly Failure[];
  readonly confidence: number;
}

/** Simulates one candidate in one scenario. */
export type RunTrial = (point: PointShape, scenario: Scenario) => Promise<Trial>;

/** Load multiplier for the headroom check. The result also reports the size needed for 10% more load. */
const HEADROOM_FACTOR = 1.1;
/** A guess is worth its risk only if it skips this many candidates. Galloping reaches nearer ones as fast. */
const MIN_JUMP = 4;

/**
 * Returns whether a search may end before a worker thread would pay off. A search simulates at least its result
 * in every scenario, and one neighbor. If a long search started on the current thread, the JIT compiler would
 * compile the simulator twice, and only one worker would take over.
 */
export function isShortSearch({ from, points, failures }: SizingProblem): boolean {
  return [points[0], points[points.length - 1]].some((point) => {
    const system = from.systemAt(point);
    const trials = 2 + failures.flatMap((failure) => failure(system)).length;
    return trials * minTrialOperations(system, from.workloadAt(point)) < ROUGH_SPEED / 2;
  });
}

/** The search for one sizing problem. It simulates each candidate at most once per scenario and load. */
export class Search {
  private readonly question: SizingProblem;
  private readonly run: RunTrial;
  private readonly trials = new Map<string, Trial>();
  private readonly count: number;
  private impossible: string | null = null;
  private formula: SearchFindings["formula"] = null;
  /**
   * Index of the first candidate that meets the targets when nothing fails. `index` holds the index of
   * the first candidate that meets the targets in every scenario.
   */
  private undisturbed: number | null = null;
  private index: number | null = null;

  constructor(question: SizingProblem, run: RunTrial) {
    this.question = question;
    this.run = run;
    this.count = question.affordable ?? question.points.length;
  }

  /** Runs the search. Returns the chosen candidate's cost, or null if none passes or there is no price. */
  async find(): Promise<SizingCost | null> {
    this.impossible = infeasibilityReason(this.question);
    if (this.impossible !== null) return null;
    const { formula, guess } = await estimateFromModel(this.question);
    this.formula = formula;
    const last = this.count - 1;
    // If the other parameters were minimized too, the last candidate is already known to be the result.
    const { isOneOfMany } = this.question;
    this.undisturbed = await this.first(
      isOneOfMany ? this.scaledIndex(last, this.survivingFraction(last)) : guess,
      (i) => this.meets(i, NO_FAILURE),
    );
    if (this.undisturbed !== null)
      this.index = await this.first(isOneOfMany ? last : this.guessWithFailures(this.undisturbed), (i) =>
        this.passes(i),
      );
    return this.cost();
  }

  /**
   * Returns whether the last candidate within the cost limit (see `affordable`) meets the targets in every
   * scenario.
   */
  async canMeet(): Promise<boolean> {
    return this.passes(this.count - 1);
  }

  /**
   * Builds the result, including the size that each scenario needs and the headroom check. Call `find` first.
   */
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
    const checksHeadroom =
      index !== null &&
      isOrdered &&
      !highest &&
      !this.question.isOneOfMany &&
      // The capacity does not depend on the load.
      simulatedMetrics(requirements.map(({ reference }) => reference)).some(
        ({ measure }) => measure !== "capacity",
      ) &&
      hasClients(from.workloadAt(points[0]));
    const withMoreLoad = checksHeadroom ? { load: HEADROOM_FACTOR, index: await this.headroom(index) } : null;
    const shown = index ?? this.count - 1;
    const system = from.systemAt(points[shown]);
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
      notes: [
        ...deploymentNotes(system, from.workloadAt(points[shown]), this.scenariosAt(shown), index !== null),
        ...(impossible === null ? (this.question.notes ?? []) : []),
      ],
    });
  }

  /**
   * Returns the first candidate from `chosen` on that meets the targets with more load, or null. The search
   * starts with the guess that the size grows in proportion to the load.
   */
  private async headroom(chosen: number): Promise<number | null> {
    const found = await lowestGood(
      this.question.points.length - chosen,
      this.scaledIndex(chosen, HEADROOM_FACTOR) - chosen,
      (i) => this.passes(chosen + i, HEADROOM_FACTOR),
    );
    return found === null ? null : chosen + found;
  }

  /** Returns the last candidate whose value is at most `factor` times that of the candidate at `index`. */
  private scaledIndex(index: number, factor: number): number {
    const { points, name } = this.question;
    const most = factor * Number(points[index][name]);
    return points.filter((point) => Number(point[name]) <= most).length - 1;
  }

  /** Returns the fraction of a candidate's nodes that stay up in its largest failure. */
  private survivingFraction(index: number): number {
    const { from, points } = this.question;
    const down = Math.max(...this.scenariosAt(index).map((scenario) => scenario.down.length));
    return 1 - down / from.systemAt(points[index]).network.placement.length;
  }

  /**
   * Guesses the first candidate that survives the failures. If the parameter is a number of nodes, about as
   * many must survive as are needed while nothing is down.
   */
  private guessWithFailures(undisturbed: number): number {
    const { from, points, highest, isOrdered } = this.question;
    const next = undisturbed + 1;
    if (highest || !isOrdered || next >= this.count) return undisturbed;
    const [nodes, more] = [undisturbed, next].map((i) => from.systemAt(points[i]).network.placement.length);
    const fraction = this.survivingFraction(undisturbed);
    const guess = more > nodes && fraction > 0 ? this.scaledIndex(undisturbed, 1 / fraction) : undisturbed;
    return guess - undisturbed >= MIN_JUMP ? guess : undisturbed;
  }

  /**
   * Finds the size that each scenario would need on its own. The scenarios are those of the chosen candidate,
   * or of the last candidate if none passes.
   */
  private async needs(): Promise<ScenarioRequirement[]> {
    const at = this.index ?? this.count - 1;
    const needs: ScenarioRequirement[] = [];
    for (const scenario of this.undisturbed === null ? [NO_FAILURE] : this.scenariosAt(at)) {
      const trial = await this.trial(at, scenario);
      const meets = async (i: number): Promise<boolean> => {
        const ofFailure = this.scenariosAt(i).filter(({ asked }) => asked === scenario.asked);
        // A smaller candidate may not have this exact failure scenario, for example if it has no spare
        // servers. In that case, the candidate must meet the targets in all of its scenarios for the same
        // requested failure, such as "1 server".
        const same = ofFailure.filter(({ text }) => text === scenario.text);
        for (const one of same.length > 0 ? same : ofFailure) if (!(await this.meets(i, one))) return false;
        return true;
      };
      const isSearched = scenario !== NO_FAILURE && (trial.isMet || !this.question.isOrdered);
      const index = isSearched
        ? await this.first(at, meets)
        : scenario === NO_FAILURE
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
    return [NO_FAILURE, ...failures.flatMap((failure) => failure(system))];
  }

  /**
   * Returns whether a candidate meets the targets in every scenario. Starts with a scenario that is known to
   * fail, if there is one, because that trial needs no simulation.
   */
  private async passes(index: number, load = 1): Promise<boolean> {
    const { from, points } = this.question;
    const system = from.systemAt(points[index]);
    const workload = from.workloadAt(points[index]);
    const hopeless = this.scenariosAt(index)
      .map((scenario) => ({ ...scenario, load }))
      .find((scenario) => overloaded(stage(scenario, system, workload, 0)) !== null);
    if (hopeless !== undefined && !(await this.meets(index, hopeless))) return false;
    return (await this.firstMiss(index, load)) === null;
  }

  /**
   * Returns a trial in which the candidate misses a target, or null. Prefers a conclusive miss to a marginal
   * one.
   */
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

  /** Returns the chosen candidate's cost as measured without failures, including traffic and autoscaling. */
  private cost(): SizingCost | null {
    if (this.index === null) return null;
    const system = this.question.from.systemAt(this.question.points[this.index]);
    const machines = machineCost(system);
    if (machines === null) return null;
    const measured = this.trials.get(keyOf(this.index, NO_FAILURE))?.monthlyCost;
    return { perMonth: measured ?? machines, machines: pricedMachines(system) };
  }
}

const keyOf = (index: number, { text, load }: Scenario): string => `${index} ${text} ${load}`;

/**
 * Uses analytical models to estimate which candidate the search will choose.
 * @returns `formula` is the result of the first model that finds a passing candidate. If no model finds one,
 *   it is the first model's result, whose `index` is null. It is null if no model applies. `guess` is the
 *   index at which to start the search.
 */
async function estimateFromModel({
  from,
  points,
  name,
  requirements,
}: SizingProblem): Promise<{ readonly formula: SearchFindings["formula"]; readonly guess: number }> {
  const last = points[points.length - 1];
  const clientsColocated = from.workloadAt(last).clients.every(({ at }) => at === "leader");
  let first: SearchFindings["formula"] = null;
  let guess: number | null = null;
  for (const reader of formulasFor(
    from.compared,
    from.systemAt(last).protocol,
    requirements,
    clientsColocated,
  )) {
    const formula = await sizeWithModel(reader, requirements, from, points, name);
    guess ??= await guessForSchedule(reader, requirements, from, points);
    if (formula.index !== null) return { formula, guess: guess ?? formula.index };
    first ??= formula;
  }
  return { formula: first, guess: guess ?? 0 };
}
