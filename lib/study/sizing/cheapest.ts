/**
 * The cheapest of several questions, each with its own machines or places: how many of which.
 *
 * Machines have a price before anything is simulated. So a combination is asked first whether it meets the targets for less than the best
 * so far, at the highest number that would still be cheaper; most end with that one simulation.
 */
import { isAutoscaled, machineCost } from "../run-cost.ts";
import type { SizingAnswer } from "./answer.ts";
import { decide, type Question, type Run } from "./decide.ts";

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
  let best: SizingAnswer | null = null;
  let last: SizingAnswer | null = null;
  for (const question of inOrder) {
    const cheaper = below(question, best?.cost?.perMonth ?? Number.POSITIVE_INFINITY);
    if (cheaper === null) continue;
    if (best !== null && !(await isEnough(cheaper, run))) continue;
    last = await decide(cheaper, run);
    const cost = last.cost?.perMonth;
    if (cost !== undefined && cost < (best?.cost?.perMonth ?? Number.POSITIVE_INFINITY)) best = last;
  }
  return (best ?? last) as SizingAnswer;
}

/** Whether the most machines that a question can afford meet its targets in every scenario. */
async function isEnough({ points, scenarios }: Question, run: Run): Promise<boolean> {
  for (const scenario of scenarios) if (!(await run(points[points.length - 1], scenario)).isMet) return false;
  return true;
}
