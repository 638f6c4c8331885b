/**
 * Keeps the recent answers of shipped models. Choosing a default model, checking that it applies, predicting, and
 * explaining a missing prediction then share one solution.
 */
import { Memo } from "../core/collections/memo.ts";
import { DomainError } from "../core/errors.ts";
import { sha256 } from "../core/random/sha256.ts";
import { resolution } from "./consensus/quorums/atoms.ts";
import { messageBudget } from "./solver-budget.ts";

/** Enough for the searches of closed loops at all the points from which default models are chosen. */
const CAPACITY = 2000;
const outcomes = new WeakMap<object, Memo<{ readonly answer?: unknown; readonly refusal?: DomainError }>>();

/** Returns a digest of plain data and distributions, or undefined if the value holds anything else. */
function digestOf(data: unknown): string | undefined {
  // All links may share one long table of samples, so an object is written only once.
  const seen = new Map<object, number>();
  let isPlain = true;
  const text = JSON.stringify(data, (_, value: unknown) => {
    if (typeof value === "number" && !Number.isFinite(value)) return [[String(value)]];
    if (typeof value === "function") isPlain = false;
    if (typeof value !== "object" || value === null) return value;
    if (seen.has(value)) return `#${seen.get(value)}`;
    seen.set(value, seen.size);
    if ("spec" in value && "quantile" in value) return value.spec;
    if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) isPlain = false;
    return value;
  });
  return isPlain ? String.fromCharCode(...sha256(text)) : undefined;
}

/**
 * Returns what `solve` returned, or throws the DomainError that it threw, for an equal question.
 *
 * @param question everything that the answer depends on, apart from the model, the resolution, and the budget
 */
export function solvedOnce<T>(model: object, question: unknown, solve: () => T): T {
  const key = digestOf([question, resolution(), messageBudget()]);
  if (key === undefined) return solve();
  const known = outcomes.get(model) ?? new Memo(CAPACITY);
  outcomes.set(model, known);
  const { answer, refusal } = known.get(key, () => {
    try {
      return { answer: solve() };
    } catch (error) {
      if (error instanceof DomainError) return { refusal: error };
      throw error;
    }
  });
  if (refusal !== undefined) throw refusal;
  return answer as T;
}

/** Evaluates a model, unless it has recently had equal inputs. Callers share the answer, and must not modify it. */
export const evaluatedOnce = <Given, T>(model: { evaluate(given: Given): T }, given: Given): T =>
  solvedOnce(model, given, () => model.evaluate(given));
