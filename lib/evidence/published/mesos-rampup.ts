/**
 * Reproduces the Mesos ramp-up time, which is how long a job waits for occupied slots to become free. The
 * time is both simulated and modeled as the maximum of n task durations.
 */
import { exponential } from "../../core/distributions.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { jobScheduler } from "../../protocols/applications/job-scheduler/job-scheduler.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Cases, type ReproduceContext, type Reproduction, yieldOrAbort } from "./case.ts";

const build = systemBuilder(jobScheduler);
const RUNS = 10;
/** Task length for elastic jobs. It is short enough that the work is almost infinitely divisible. */
const TASK_LENGTH = 0.02;

/**
 * Returns the mean time to run `work` on slots that are initially held by exponential tasks. If `work` is 0,
 * returns the time until those tasks finish.
 */
async function meanTime(
  { slots, work, jobs }: { readonly slots: number; readonly work: number; readonly jobs: number },
  { seed, signal }: Pick<ReproduceContext, "seed" | "signal">,
): Promise<Interval> {
  const held = { tasks: slots, duration: exponential(1) };
  const system = build({
    network: networks.lan({ nodes: slots + 1, rtt: 0 }),
    speculation: false,
    heartbeat: 10,
    stages: work === 0 ? [held] : [held, { tasks: Math.round(work / TASK_LENGTH), duration: TASK_LENGTH }],
  });
  const load = workload.closed(1, { clients: "node 0" });
  const means: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const options = { seed: seed + run, operations: jobs / RUNS };
    means.push(simulateRun(protocolNamed("job-scheduler"), system, load, options).own.lastStageTime);
    await yieldOrAbort(signal);
  }
  return replicationInterval(means);
}

const ALL_SLOTS_NOTE = "the paper assumes that the job acquires all of its slots before it finishes";

export const mesosRampup: Reproduction = {
  table: "mesos_rampup",
  tried:
    "the exact ramp-up time with exponential task durations, computed with the model and also simulated for up to 100 slots; the completion time of elastic jobs, simulated on 10 slots",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("2% simulation against the exact column");
    for (const row of cases.table.rows) {
      const slots = Number(row.k);
      const beta = Number(row.beta);
      const exact = Number(row.rampup_exp_exact);
      const name = `${slots} slots`;
      if (beta === 1) {
        const model = models.fanOutLatency({ response: exponential(1), servers: slots });
        cases.formula(name, "ramp-up, formula [task lengths]", exact, model.responseTime, tolerance);
      }
      if (beta === 1 && slots <= 100) {
        const ours = await meanTime({ slots, work: 0, jobs: slots === 10 ? 8000 : 5000 }, context);
        cases.simulated(name, "ramp-up, simulated [task lengths]", exact, ours, tolerance);
      }
      if (slots === 10) {
        const ours = await meanTime({ slots, work: beta * slots, jobs: beta === 1 ? 300 : 200 }, context);
        const note = beta === 1 ? ALL_SLOTS_NOTE : undefined;
        const measure = "elastic job, simulated [task lengths]";
        cases.simulated(`${name}, work ${beta}`, measure, Number(row.elastic_exp), ours, tolerance, note);
      }
    }
    return cases.list;
  },
};
