/** Replays the runs of a result, and gives the single values of a metric. */
import { checkNames, UsageError } from "../../core/errors.ts";
import { sum } from "../../core/math/sum.ts";
import { checkNumber } from "../../core/settings/parameters.ts";
import { SI_UNIT } from "../../core/units.ts";
import { hasMeans } from "../../measure/diagnosis/state.ts";
import { watchesFor } from "../../measure/estimation/period.ts";
import { isLatency, metricInfo, readMetric } from "../../measure/metrics/metrics.ts";
import { type PointSelector, readSelector } from "../../measure/planning/point-selector.ts";
import type { PointShape } from "../../measure/planning/points.ts";
import { distributionAt } from "../../results/kept-runs.ts";
import { withRecordOrigin } from "../../results/record-origin.ts";
import type { ResultData } from "../../results/result-data.ts";
import { metricBehind } from "../../results/row-parts.ts";
import { pointText } from "../../results/row-warnings.ts";
import { OK } from "../../simulation/timed/history.ts";
import { withSettings } from "../tables/records.ts";
import { Replayer } from "./replayer.ts";

/** Options of `StudyResult.samples`. */
export interface SampleOptions<P = PointShape> {
  /** Keeps only some points, such as `{ nodes: 5 }`. */
  readonly where?: PointSelector<P>;
  /** Most runs to replay at each point. Defaults to all of them. */
  readonly runs?: number;
}

/** One value of a metric, in SI units. It also has the swept settings. */
export interface SampleRecord {
  /** The index of the run. The values of one run are in the order in which they ended, and are not independent. */
  readonly run: number;
  readonly metric: string;
  readonly unit: string;
  readonly value: number;
}

const WHERE = "samples";
/** Most rows of one call, which take about 1 GB. */
const MAX_ROWS = 5e6;

/** Replays one run, and returns its measured values of a metric. A result of processes has one value. */
export function samplesIn(replayer: Replayer, run: number, metric: string): number[] {
  const samples: number[] = [];
  const { protocol, task } = replayer;
  const { quantities, own } = replayer.run(run, {
    ...watchesFor(task.load?.includes(metric) ? [metric] : [], protocol, task),
    completion(commit, client, _isRead, outcome) {
      if (outcome === OK && isLatency(metric)) samples.push(metric === "commitLatency" ? commit : client);
    },
    observation(name, value) {
      if (name === metric) samples.push(value);
    },
  });
  return quantities?.[metric]?.kind === "result" ? [own[metric]] : samples;
}

/** Implements `StudyResult.samples`. */
export function sampleRecords(
  result: ResultData,
  name: string,
  options: SampleOptions<never>,
): SampleRecord[] {
  checkNames(WHERE, "option", Object.keys(options), ["where", "runs"]);
  const { measure: metric, statistic } = readMetric(WHERE, name);
  const most = checkNumber(WHERE, "runs", options.runs ?? MAX_ROWS, {
    dimension: "one",
    integer: true,
    min: 1,
  });
  const keeps = readSelector(`${WHERE}: where`, options.where ?? {}, (key) => result.study.unitOf(key));
  const rows = result.rows.filter(({ point }) => keeps(point));
  if (rows.length === 0) throw new UsageError(`${WHERE}: where must select at least 1 point, got none`);
  const expected = sum(
    rows.map(
      (row) =>
        (row.kept ? (distributionAt(row, metric)?.count ?? 0) : row.replications) *
        Math.min(1, most / row.replications),
    ),
  );
  if (statistic !== "mean" || expected === 0)
    throw new UsageError(
      `${WHERE}: ${name} has no single values; records({ metrics: "${name}", runs: true }) gives one for each run`,
    );
  if (expected > MAX_ROWS)
    throw new UsageError(
      `${WHERE} can give at most ${MAX_ROWS} rows, got ${Math.round(expected)}; select fewer with where or runs`,
    );
  return rows.flatMap((row) => {
    const replayer = new Replayer(WHERE, { result, row });
    const unsteady = hasMeans(row.state)
      ? []
      : [
          `${pointText(result, row.point) || "the point"} is ${row.state}, so its values depend on the run length`,
        ];
    for (const doubt of [...replayer.doubts, ...unsteady]) console.error(`${WHERE}: ${doubt}`);
    const unit = SI_UNIT[metricInfo(metric, [row.system.protocol]).dimension];
    const shared = withSettings(row.point, { run: 0, metric, unit, value: 0 });
    const runs = Array.from({ length: Math.min(most, row.replications) }, (_, run) =>
      samplesIn(replayer, run, metricBehind(row, metric)).map((value) => ({ ...shared, run, value })),
    );
    return withRecordOrigin(runs.flat(), result, row);
  });
}
