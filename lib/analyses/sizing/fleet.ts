/**
 * Sizes several services of a deployment at once. Assumes that more replicas never hurt.
 *
 * A service needs at least as many replicas as it does when all others have their most. The search finds these
 * lower bounds, and then tries the combinations above them in order of cost.
 */

import { DomainError } from "../../core/errors.ts";
import { canonicalJson, type SystemSpec, type WorkloadSpec } from "../../core/spec/system.ts";
import { percent } from "../../core/words.ts";
import { machineCost, pricedMachines } from "../../measure/costs/run-cost.ts";
import { demandsOf } from "../../measure/diagnosis/demand.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Candidates } from "./candidates.ts";
import type { RunTrial, SizingProblem } from "./decide.ts";
import { NO_FAILURE, type Scenario } from "./scenarios.ts";
import { lowestGood } from "./search.ts";
import { stage } from "./staging.ts";
import { outageText, overloaded, type Trial } from "./trials.ts";
import { placementText, replicasByZone } from "./zones.ts";

/** Largest number of combinations above the lower bounds that are simulated. */
const MAX_COMBINATIONS = 200;

/** Whether the parameters are the replica counts of several services. */
export const isFleet = (all: readonly Candidates[]): boolean =>
  all.length > 1 && all.every(({ name, isOrdered }) => isOrdered && /\.(?:replicas|servers)$/.test(name));

/** Returns a function that simulates each candidate only once per scenario. */
export function remembering(run: RunTrial): RunTrial {
  const trials = new Map<string, Trial>();
  return async (point, scenario) => {
    const key = canonicalJson([point, scenario]);
    const trial = trials.get(key) ?? (await run(point, scenario));
    trials.set(key, trial);
    return trial;
  };
}

/** Returns the cheapest combination that meets the targets, or the largest combination if none does. */
export async function cheapestFleet(
  { from, failures, confidence }: SizingProblem,
  all: readonly Candidates[],
  run: RunTrial,
): Promise<PointShape> {
  const pointOf = (at: readonly number[]): PointShape =>
    Object.fromEntries(all.map(({ name, values }, i) => [name, values[at[i]]]));
  const replaced = (at: readonly number[], i: number, index: number): number[] =>
    at.map((one, k) => (k === i ? index : one));
  // Failures come first, because they are the scenarios that most candidates miss.
  const scenariosOf = (point: PointShape): Scenario[] => [
    ...failures.flatMap((failure) => failure(from.systemAt(point))),
    NO_FAILURE,
  ];
  const isPossible = (point: PointShape): boolean =>
    scenariosOf(point).every(
      (one) => !overloaded(stage(one, from.systemAt(point), from.workloadAt(point), 0)),
    );
  // A replica that is down cannot help. A candidate therefore misses the targets if a smaller one with the
  // same surviving replicas has clearly missed them.
  const misses = new Map<string, PointShape>();
  const survives = async (point: PointShape, scenario: Scenario): Promise<boolean> => {
    const survivors = [...replicasByZone(from.systemAt(point), scenario.down)];
    const key = canonicalJson([scenario.text, survivors.map(([zone, roles]) => [zone, [...roles]])]);
    const missed = scenario.within === null ? misses.get(key) : undefined;
    if (missed !== undefined && all.every(({ name }) => missed[name] <= point[name])) return false;
    const { isMet, doubt } = await run(point, scenario);
    if (!isMet && doubt <= (1 - confidence) / 2) misses.set(key, point);
    return isMet;
  };
  const meets = async (point: PointShape, scenarios = scenariosOf(point)): Promise<boolean> => {
    if (!isPossible(point)) return false;
    for (const scenario of scenarios) if (!(await survives(point, scenario))) return false;
    return true;
  };
  const most = all.map(({ values }) => values.length - 1);
  if (!(await meets(pointOf(most)))) return pointOf(most);
  const least: number[] = [];
  for (const [i, { values }] of all.entries()) {
    const at = (index: number): PointShape => pointOf(replaced(most, i, index));
    const start = await lowestGood(values.length, 0, async (index) => isPossible(at(index)));
    // One scenario is enough for a lower bound.
    const isEnough = (index: number): Promise<boolean> =>
      meets(at(index), scenariosOf(at(index)).slice(0, 1));
    least.push((await lowestGood(values.length, start ?? 0, isEnough)) ?? most[i]);
  }
  const priced = (at: readonly number[]): { at: readonly number[]; cost: number } => {
    const system = from.systemAt(pointOf(at));
    return { at, cost: machineCost(system) ?? pricedMachines(system) };
  };
  const open = [priced(least)];
  const seen = new Set<string>();
  for (let tried = 0; tried < MAX_COMBINATIONS; tried++) {
    const { at } = open.sort((a, b) => a.cost - b.cost).shift() as (typeof open)[number];
    if (await meets(pointOf(at))) return pointOf(at);
    for (const next of at.map((index, i) => replaced(at, i, Math.min(most[i], index + 1))))
      if (!seen.has(String(next)) && next.some((index, i) => index !== at[i])) {
        seen.add(String(next));
        open.push(priced(next));
      }
  }
  const bounds = Object.entries(pointOf(least)).map((pair) => pair.join(" >= "));
  throw new DomainError(
    `size: the ${MAX_COMBINATIONS} cheapest combinations with ${bounds.join(", ")} miss the targets; search fewer services at once`,
  );
}

/**
 * Returns sentences on where a deployment's replicas run and, if it misses its targets, on everything that is
 * known to be overloaded or down.
 */
export function deploymentNotes(
  system: SystemSpec,
  workload: WorkloadSpec,
  scenarios: readonly Scenario[],
  isMet: boolean,
): string[] {
  if (protocolNamed(system.protocol).deployment === undefined) return [];
  const placement = scenarios.length > 1 ? [`Replicas by zone: ${placementText(system)}.`] : [];
  if (isMet) return placement;
  const full = demandsOf(system, workload)
    .filter(({ utilization }) => utilization >= 1)
    .map(({ resource, utilization }) => `the ${resource} (${percent(utilization)})`);
  const outages = scenarios.flatMap(({ down, text }) => {
    const outage = outageText(system, down);
    return outage === null ? [] : [`While ${text}, ${outage}.`];
  });
  const obstacles = [...(full.length > 1 ? [`Over capacity: ${full.join(", ")}.`] : []), ...outages];
  const advice = "Give these services more replicas, or add their replicas to the search.";
  return [...obstacles, ...(full.length + outages.length > 0 ? [advice] : []), ...placement];
}
