/**
 * Records how each result was produced. The records live in weak maps, so that a result's fields hold only
 * its data.
 */
import { UsageError } from "../core/errors.ts";
import type { Case } from "../measure/diagnosis/free-resources.ts";
import type { JobFacts } from "../measure/execution/job.ts";
import type { JobOptions } from "../measure/planning/job-options.ts";
import { processors } from "../runs/builtin.ts";

export interface Origin {
  /** The kind of simulation, such as "elections". */
  readonly name: string;
  readonly facts: JobFacts;
  /** The simulated systems. Empty for runners that simulate no messages. */
  readonly cases: readonly Case[];
  /** Sentences that describe anything the runner added to the user's system, or left out of measurements. */
  readonly added?: readonly string[];
  /** The inputs to record in `rows.json`. Defaults to the first case. */
  readonly inputs?: object;
  /** Unit and description of each column to export. By default, every value in the rows becomes a column. */
  readonly columns?: Readonly<Record<string, readonly [unit: string, meaning: string]>>;
}

/**
 * Functions that generate a shell command or a script that reproduces a result. Each function throws a
 * UsageError if the study call cannot be written in that form.
 */
export interface Source {
  command(): string;
  script(): string;
}

const origins = new WeakMap<object, Origin>();
const sources = new WeakMap<object, Source>();

/** Records a result's origin, and returns the result. */
export function withResultOrigin<R extends object>(result: R, origin: Origin): R {
  origins.set(result, origin);
  return result;
}

/** Records how to reproduce a result, if that is known, and returns the result. */
export function withSource<R extends object>(result: R, source: Source | undefined): R {
  if (source !== undefined) sources.set(result, source);
  return result;
}

/** Records that a copy is reproduced in the same way as its original, and returns the copy. */
export const withSourceOf = <R extends object>(copy: R, original: object): R =>
  withSource(copy, sources.get(original));

/** Returns the metadata of a job that ends now. */
export const factsSince = (
  started: Date,
  { seed, workers }: JobOptions & { readonly seed: number },
): JobFacts => ({
  seed,
  workers: typeof workers === "number" ? workers : processors(),
  started,
  ended: new Date(),
});

export const resultOriginOf = (result: object): Origin =>
  origins.get(result) ?? { name: "result", facts: factsSince(new Date(), { seed: Number.NaN }), cases: [] };

export function sourceOf(result: object): Source {
  const source = sources.get(result);
  if (source !== undefined) return source;
  throw new UsageError(
    "result: toCommand and toScript need a result from study(scenario(…)), got one from a system that was built in code",
  );
}
