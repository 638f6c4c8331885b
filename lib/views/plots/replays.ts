/** Chooses the runs and the points that a chart replays. */
import { UsageError } from "../../core/errors.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { hasClients } from "../../core/spec/no-clients.ts";
import type { PlotRow, RowOrigin } from "./source.ts";

const DEFAULT_RUNS = 5;
/** Maximum number of points in a chart that gives each point its own color. */
const MAX_POINTS = 8;

/** Returns the indexes of the runs to replay, which are the first runs of the point. */
export function runsToReplay(where: string, { row }: RowOrigin, runs: number = DEFAULT_RUNS): number[] {
  checkNumber(where, "runs", runs, { dimension: "one", integer: true, min: 1 });
  return Array.from({ length: Math.min(runs, row.replications) }, (_, i) => i);
}

/** Returns the runs to replay for a chart that follows the requests of clients. */
export function runsWithRequests(where: string, origin: RowOrigin, runs?: number): number[] {
  if (!hasClients(origin.row.workload))
    throw new UsageError(`${where} needs a study with a workload, got none`);
  return runsToReplay(where, origin, runs);
}

/** Rejects more points than a chart can tell apart, before any of them is replayed. */
export function refuseCrowded(where: string, rows: readonly PlotRow[], most = MAX_POINTS): void {
  if (rows.length > most)
    throw new UsageError(
      `${where} can show at most ${most} points, got ${rows.length}; select some with "at"`,
    );
}
