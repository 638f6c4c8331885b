/** Picks a seed for a question that has none, as the command line does. */
import { UsageError } from "../core/errors.ts";
import type { RunOptions } from "../measure/planning/options.ts";
import { progressLine } from "../measure/progress/progress-line.ts";
import { chooseSeed } from "../runs/seeds.ts";

/**
 * Adds a random seed to the options and prints it, unless they or the scenario state one.
 *
 * @throws UsageError if runs are saved for reuse, which needs the same seed every time
 */
export function withSeed<Options extends object>(options: Options, statedSeed: number | undefined): Options {
  if (typeof options !== "object" || options === null) return options;
  const given: Partial<RunOptions> = options;
  const { seed: own, ...others } = given;
  if (own !== undefined) return options;
  if (statedSeed !== undefined) return others as Options;
  const saving = (["journal", "part"] as const).find((name) => given[name] !== undefined);
  if (saving !== undefined)
    throw new UsageError(
      `study: ${saving} needs a seed, because saved runs can be reused only with the same seed`,
    );
  const seed = chooseSeed();
  progressLine().note?.(`seed ${seed} (chosen)`);
  return { ...options, seed };
}
