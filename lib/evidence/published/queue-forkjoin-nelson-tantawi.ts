/**
 * Fork-join queues: Nelson and Tantawi's formula, and the mean response time from a dedicated simulation.
 *
 * The simulation runs Lindley's recursion on 32 queues with common arrivals, and each disjoint group of n
 * queues forms one fork-join system. At ρ = 0.9, a plain mean would need about 10⁸ jobs for 0.3% precision.
 * The mean task response time, which is known to be 1/(μ − λ), is therefore used as a control variate (Law,
 * Simulation Modeling and Analysis, 5th ed. 2015, §11.4).
 */
import { type RandomStream, randomStreams } from "../../core/random/random.ts";
import { forkJoin } from "../../models/queueing/fork-join.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { fitLine } from "../../statistics/descriptive.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const QUEUES = 32;
export const WIDTHS = [2, 4, 8, 16, 32] as const;
const REPLICATIONS = 40;
const JOBS = 60_000;

/**
 * One run's mean response times: for whole jobs at each width (number of parallel tasks), and for single
 * tasks.
 */
export interface ForkJoinRun {
  readonly jobs: readonly number[];
  readonly task: number;
}

/** Simulates one run with service rate 1, after a warm-up of 40 relaxation times. */
export function forkJoinRun(rho: number, jobs: number, stream: RandomStream): ForkJoinRun {
  const left = new Float64Array(QUEUES);
  const longest = new Float64Array(QUEUES);
  const sums = WIDTHS.map(() => 0);
  let tasks = 0;
  const warmUp = Math.ceil((40 * rho) / (1 - Math.sqrt(rho)) ** 2);
  for (let job = -warmUp; job < jobs; job++) {
    const gap = stream.exponential() / rho;
    for (let i = 0; i < QUEUES; i++) {
      const wait = left[i] - gap;
      left[i] = (wait > 0 ? wait : 0) + stream.exponential();
    }
    if (job < 0) continue;
    for (let i = 0; i < QUEUES; i++) {
      tasks += left[i];
      longest[i] = left[i];
    }
    // Merge groups pairwise. A job's response time is the maximum within its group.
    for (let w = 0, groups = QUEUES / 2; w < WIDTHS.length; w++, groups /= 2) {
      let sum = 0;
      for (let g = 0; g < groups; g++) {
        const a = longest[2 * g];
        const b = longest[2 * g + 1];
        longest[g] = a > b ? a : b;
        sum += longest[g];
      }
      sums[w] += sum / groups;
    }
  }
  return { jobs: sums.map((sum) => sum / jobs), task: tasks / jobs / QUEUES };
}

/**
 * Returns the mean response time for one job width, corrected with the task response time as a control
 * variate.
 */
export function controlled(runs: readonly ForkJoinRun[], width: number, task: number): Interval {
  const responses = runs.map((run) => run.jobs[width]);
  const errors = runs.map((run) => run.task - task);
  const { slope } = fitLine(errors, responses);
  return replicationInterval(responses.map((response, i) => response - slope * errors[i]));
}

export const queueForkjoinNelsonTantawi: Reproduction = {
  table: "queue_forkjoin_nelson_tantawi",
  tried:
    "all 15 rows are computed with the model and also simulated; the rows with two servers are also computed with the exact formula",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("sim 0.3%");
    const rows = cases.table.rows.map((row) => ({
      name: `n ${row.n}, rho ${row.rho}`,
      n: Number(row.n),
      rho: Number(row.rho),
      simulated: Number(row.sim_mean_response),
      formula: Number(row.nelson_tantawi),
    }));
    for (const { name, n, rho, simulated, formula } of rows) {
      const { responseTime } = forkJoin({ arrivalRate: rho, serviceTime: 1, servers: n });
      cases.formula(name, "mean response, formula [service times]", formula, responseTime, tolerance);
      if (n === 2)
        cases.formula(
          name,
          "mean response, exact against their simulation [service times]",
          simulated,
          responseTime,
          tolerance,
        );
    }
    const loads = [...new Set(rows.map(({ rho }) => rho))];
    for (const [i, rho] of loads.entries()) {
      const runs: ReturnType<typeof forkJoinRun>[] = [];
      for (let k = 0; k < REPLICATIONS; k++) {
        progress((i + k / REPLICATIONS) / loads.length);
        await yieldOrAbort(signal);
        const stream = randomStreams(seedOfRun(seed, `fork-join ${rho}`, k)).stream("queues");
        runs.push(forkJoinRun(rho, Math.ceil(JOBS * effort), stream));
      }
      for (const row of rows.filter((one) => one.rho === rho)) {
        const interval = controlled(runs, WIDTHS.indexOf(row.n as 2), 1 / (1 - rho));
        cases.simulated(
          row.name,
          "mean response, simulated [service times]",
          row.simulated,
          interval,
          tolerance,
          noteOf(row.n, rho),
        );
      }
    }
    return cases.list;
  },
};

/** Returns a note on the accuracy of the published simulation, if one applies. */
function noteOf(n: number, rho: number): string | undefined {
  if (rho < 0.9) return undefined;
  return n === 2
    ? "the published simulation is 0.2% below Flatto and Hahn's exact value of 13.875; ours is close to the exact value"
    : "the published value comes from a single simulation of 2e7 jobs. The asymptotic variance of M/M/1 puts that simulation's standard error at about 0.5% at this load, which exceeds the 0.3% tolerance";
}
