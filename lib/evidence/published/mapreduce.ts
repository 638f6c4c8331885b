/** The MapReduce paper's sort benchmark: with backup tasks, without them, and with 200 workers killed. */
import { normalTruncated } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { jobScheduler } from "../../protocols/applications/job-scheduler/job-scheduler.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Cases, type ReproduceContext, type Reproduction, shifted, yieldOrAbort } from "./case.ts";

const build = systemBuilder(jobScheduler);

/** Numbers of workers, stragglers ("all but 5 reducers done"), and killed workers. */
const WORKERS = 1746;
const SLOW = 5;
const KILLED = 200;
/**
 * Time at which the workers are killed, in seconds. The paper says "several minutes into the computation".
 */
const KILLED_AT = 300;
/**
 * The mean map task time, the mean reduce task time, and the stragglers' slowdown factor. They are fitted, in
 * that order, to three published times: 200 s for the map phase, 891 s for the sort, and 1283 s for the sort
 * without backup tasks.
 */
const MAP = 14.5;
const REDUCE = 217;
const SLOWDOWN = 4.5;
const RUNS = 4;

interface Sort {
  readonly speculation?: boolean;
  readonly slow?: number;
  readonly killed?: number;
}

const range = (from: number, count: number): number[] => Array.from({ length: count }, (_, i) => from + i);
const around = (mean: number) => normalTruncated({ mean, sd: mean / 10 });

/** Simulates the sort and returns the seconds until the map phase ends and until the job ends. */
async function sort(
  { speculation = true, slow = SLOW, killed = 0 }: Sort,
  { seed, signal }: Pick<ReproduceContext, "seed" | "signal">,
): Promise<{ readonly maps: Interval; readonly total: Interval }> {
  const system = build({
    network: networks.lan({ nodes: WORKERS + 1, rtt: 0.001 }),
    startUp: 60,
    speculation,
    stages: [
      { tasks: 15_000, duration: around(MAP) },
      { tasks: 4000, duration: around(REDUCE), after: [1] },
    ],
    faults: [
      ...(slow > 0 ? [fault.slowNode({ node: range(1, slow), factor: SLOWDOWN, at: 0 })] : []),
      ...(killed > 0 ? [fault.crash({ node: range(SLOW + 1, killed), at: KILLED_AT, lasts: 1 })] : []),
    ],
  });
  const load = workload.closed(1, { clients: "node 0", timeout: 1e4 });
  const maps: number[] = [];
  const totals: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const result = simulateRun(protocolNamed("job-scheduler"), system, load, {
      seed: seed + run,
      operations: 1,
    });
    maps.push(60 + result.own.firstStageTime);
    totals.push(1 / result.throughput);
    await yieldOrAbort(signal);
  }
  return { maps: replicationInterval(maps), total: replicationInterval(totals) };
}

export const mapreducePhases: Reproduction = {
  table: "mapreduce_phases",
  tried:
    "three times from the sort benchmark. The simulation is fitted to two of them and predicts the third, which is the time until all but the five slowest tasks finish in the run without backup tasks",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("15%");
    const { maps, total } = await sort({}, context);
    cases.calibrated("sort", "maps done, simulated [s]", 200, maps, tolerance);
    cases.calibrated("sort", "total, simulated [s]", 891, total, tolerance);
    context.progress(0.5);
    const others = await sort({ speculation: false, slow: 0 }, context);
    cases.simulated(
      "sort without backups",
      "all but 5 reducers done, simulated [s]",
      960,
      others.total,
      tolerance,
    );
    return cases.list;
  },
};

export const mapreduceBackup: Reproduction = {
  table: "mapreduce_backup",
  tried: "all rows: the simulation is fitted to the first two rows and predicts the row with killed workers",
  async run(context) {
    const cases = new Cases(this.table);
    const without = cases.tolerance("10 points on the increase without backup tasks");
    const killing = cases.tolerance("5 points on that with killed workers");
    const [normal, alone, killed] = cases.table.rows.map((row) => Number(row.elapsed_s));
    const usual = (await sort({}, context)).total;
    context.progress(0.3);
    /** Returns the percentage increase over the simulated normal sort. */
    const more = (total: Interval) => shifted(total, -100, 100 / usual.mean);
    const increase = (seconds: number): number => 100 * (seconds / normal - 1);
    const noBackups = (await sort({ speculation: false }, context)).total;
    cases.calibrated("no backup tasks", "increase, simulated [%]", increase(alone), more(noBackups), without);
    context.progress(0.6);
    const lost = (await sort({ killed: KILLED }, context)).total;
    cases.simulated("200 workers killed", "increase, simulated [%]", increase(killed), more(lost), killing);
    return cases.list;
  },
};
