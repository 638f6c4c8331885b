/** Wraps a single function call as a task that a worker can run. */
import { type Outcomes, outcomeOf, type Task } from "./task.ts";

/** A task that consists of one function call, with `given` as its argument. */
export interface CallTask<Given> extends Task {
  readonly given: Given;
}

/**
 * Creates the task for one function call. `seed` is the seed that reproduces the call, and is used in error
 * messages.
 */
export function callTask<Given>(kind: string, point: string, seed: number, given: Given): CallTask<Given> {
  return { kind, point, first: seed, seeds: [seed], given };
}

/** Wraps a function as a worker entry point that returns its result or error as an outcome. */
export const asCallWorker =
  <Given, Value>(run: (given: Given) => Value) =>
  ({ given }: CallTask<Given>): Outcomes<Value> => [outcomeOf(() => run(given))];
