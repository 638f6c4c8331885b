/** Finds the breakdown of a row of processes, by replaying its runs if it has none. */
import { UsageError } from "../../core/errors.ts";
import { type Breakdown, breakdownsOf } from "../../results/breakdowns.ts";
import type { ResultData } from "../../results/result-data.ts";
import type { StudyRow } from "../../results/row.ts";
import { wholeOf } from "../../results/row-parts.ts";
import { Replayer } from "./replayer.ts";

/** Returns the breakdown of the table's quantity if that is an elapsed time, or else of the response time or another time. */
export function breakdownAt(
  where: string,
  result: ResultData,
  row: StudyRow,
  runs = 5,
): Breakdown & { readonly metric: string } {
  if (wholeOf(row) !== row)
    throw new UsageError(`${where} cannot be split by a label; call it on the whole result`);
  const replayed = (): StudyRow["breakdowns"] => {
    const replayer = new Replayer(where, { result, row });
    const length = Math.max(2, Math.min(runs, row.replications));
    return breakdownsOf(
      Array.from({ length }, (_, run) => replayer.run(run, { attribution: true })),
      result.facts.settings.level,
    ).breakdowns;
  };
  const all = row.breakdowns ?? replayed() ?? {};
  const metric = [result.mainMeasure.measure, "commitLatency", ...Object.keys(all)].find(
    (name) => name in all,
  );
  if (metric !== undefined) return { metric, ...all[metric] };
  throw new UsageError(
    `${where} needs requests that succeed, or a time such as sim.record("reply", sim.now - start), got neither`,
  );
}
