/** Parses the flags that select the backend and the number of threads. */
import { readParameter } from "../../../lib/core/settings/parameters.ts";
import { readBackend } from "../../../lib/runs/backend-name.ts";

/** Returns the backend that `--on` names, or undefined for the default. */
export const readOn = (where: string, text?: string, more: readonly string[] = []): string | undefined =>
  text === undefined ? undefined : readBackend(where, text, more);

/** Returns the number of threads, or undefined for the default. */
export function readWorkers(where: string, text: string | undefined): number | undefined {
  const rule = { dimension: "one", integer: true, min: 1, max: 256, meaning: "threads" } as const;
  return text === undefined ? undefined : (readParameter(where, "workers", text, rule, true) as number);
}

/** Drops the options that were not given. */
export const defined = <Options extends object>(
  options: Options,
): { [Name in keyof Options]?: NonNullable<Options[Name]> } =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as never;
