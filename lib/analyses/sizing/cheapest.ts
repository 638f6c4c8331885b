/**
 * Finds the cheapest of several configurations, such as machine types or regions, by sizing each one.
 *
 * Machine costs are known without simulating. Each configuration is therefore first tested at the largest
 * size that would still be cheaper than the best result so far. That single test rules out most
 * configurations.
 */
import { isAutoscaled, machineCost } from "../../measure/costs/run-cost.ts";
import { type RunTrial, Search, type SizingProblem } from "./decide.ts";
import type { SizingAnswer } from "./result.ts";

/**
 * Returns a lower bound on a candidate's cost, in US dollars per month. The bound is 0 for an autoscaled
 * fleet, whose size is not known before simulating.
 */
function minCostOf({ from, points }: SizingProblem, index: number): number {
  const system = from.systemAt(points[index]);
  return isAutoscaled(system) ? 0 : (machineCost(system) ?? 0);
}

/**
 * Restricts a search to the candidates that cost less than `most`, or returns null if none does. Assumes that
 * candidates are in ascending order of cost.
 */
function cheaperThan(question: SizingProblem, most: number): SizingProblem | null {
  const affordable = question.points.findIndex((_, i) => minCostOf(question, i) >= most);
  if (affordable === 0) return null;
  return affordable < 0 ? question : { ...question, affordable };
}

/** Solves the sizing problems and returns the cheapest result. */
export async function cheapestOf(questions: readonly SizingProblem[], run: RunTrial): Promise<SizingAnswer> {
  // Try the cheapest machines first. Finding a low cost early rules out more of the other configurations.
  const inOrder = [...questions].sort((a, b) => minCostOf(a, 0) - minCostOf(b, 0));
  let best: { readonly search: Search; readonly cost: number } | null = null;
  let last = new Search(inOrder[0], run);
  for (const question of inOrder) {
    const cheaper = cheaperThan(question, best?.cost ?? Number.POSITIVE_INFINITY);
    if (cheaper === null) continue;
    last = new Search(cheaper, run);
    if (best !== null && !(await last.canMeet())) continue;
    const cost = (await last.find())?.perMonth;
    if (cost !== undefined && (best === null || cost < best.cost)) best = { search: last, cost };
  }
  return (best?.search ?? last).explain();
}
