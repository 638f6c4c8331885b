/**
 * The cheapest of several questions, each with its own machines or places: how many of which.
 *
 * Machines have a price before anything is simulated. So a combination is asked first whether it meets the targets for less than the best
 * so far, at the highest number that would still be cheaper; most end with that one simulation.
 */
import { isAutoscaled, machineCost } from "../run-cost.ts";
import type { SizingAnswer } from "./answer.ts";
import { type Question, type Run, Search } from "./decide.ts";

/** Lower bound on a candidate's cost in US dollars per month. An autoscaled fleet has none until it is simulated. */
function costOf({ from, points }: Question, index: number): number {
  const system = from.systemAt(points[index]);
  return isAutoscaled(system) ? 0 : (machineCost(system) ?? 0);
}

/** A question about the candidates that cost less than a sum: the first ones, as more machines cost more. */
function below(question: Question, most: number): Question | null {
  const affordable = question.points.findIndex((_, i) => costOf(question, i) >= most);
  if (affordable === 0) return null;
  return affordable < 0 ? question : { ...question, affordable };
}

/** Answers the question whose answer costs least. */
export async function cheapestOf(questions: readonly Question[], run: Run): Promise<SizingAnswer> {
  // Cheap machines first: the sooner a cheap answer is known, the more others are passed over.
  const inOrder = [...questions].sort((a, b) => costOf(a, 0) - costOf(b, 0));
  let best: { readonly search: Search; readonly cost: number } | null = null;
  let last = new Search(inOrder[0], run);
  for (const question of inOrder) {
    const cheaper = below(question, best?.cost ?? Number.POSITIVE_INFINITY);
    if (cheaper === null) continue;
    last = new Search(cheaper, run);
    if (best !== null && !(await last.canMeet())) continue;
    const cost = (await last.find())?.perMonth;
    if (cost !== undefined && (best === null || cost < best.cost)) best = { search: last, cost };
  }
  return (best?.search ?? last).explain();
}
