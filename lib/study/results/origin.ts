/** Records where each result came from. The record is kept outside the result, whose fields are its data. */
import { UsageError } from "../../core/errors.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/system.ts";
import { processors } from "../../runs/builtin.ts";
import type { JobFacts } from "../job.ts";
import type { JobOptions } from "../job-options.ts";

export interface Case {
  readonly system: SystemSpec;
  readonly workload: WorkloadSpec | null;
}

export interface Origin {
  /** The kind of question: "elections". */
  readonly name: string;
  readonly facts: JobFacts;
  /** The simulated systems. Empty for runners that simulate no messages. */
  readonly cases: readonly Case[];
  /** Sentences about what was added to the stated system. */
  readonly added?: readonly string[];
  /** The inputs, as `rows.json` describes them. Defaults to the first case. */
  readonly inputs?: object;
  /** Unit and meaning of each column. By default, the columns are all the values in the rows. */
  readonly columns?: Readonly<Record<string, readonly [unit: string, meaning: string]>>;
}

/** The two ways to repeat a result. Each throws a UsageError if it cannot express the question. */
export interface Source {
  command(): string;
  script(): string;
}

const origins = new WeakMap<object, Origin>();
const sources = new WeakMap<object, Source>();

/** Records a result's origin, and returns the result. */
export function withOrigin<R extends object>(result: R, origin: Origin): R {
  origins.set(result, origin);
  return result;
}

/** Records how to repeat a result, if that is known, and returns the result. */
export function withSource<R extends object>(result: R, source: Source | undefined): R {
  if (source !== undefined) sources.set(result, source);
  return result;
}

/** Returns the facts of a job that ends now. */
export const factsSince = (
  started: Date,
  { seed, workers }: JobOptions & { readonly seed: number },
): JobFacts => ({
  seed,
  workers: typeof workers === "number" ? workers : processors(),
  started,
  ended: new Date(),
});

export const originOf = (result: object): Origin =>
  origins.get(result) ?? { name: "result", facts: factsSince(new Date(), { seed: Number.NaN }), cases: [] };

export function sourceOf(result: object): Source {
  const source = sources.get(result);
  if (source !== undefined) return source;
  throw new UsageError(
    "result: toCommand and toScript need a result of study(scenario(…)), got one of typed builders",
  );
}
