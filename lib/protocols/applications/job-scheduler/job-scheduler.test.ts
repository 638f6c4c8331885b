/** Tests the job scheduler: hand-computed job times, speculative execution, worker loss, and validation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../../core/distributions.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { models } from "../../../models/index.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { jobScheduler } from "./job-scheduler.ts";

const build = systemBuilder(jobScheduler);
type Given = Omit<Parameters<typeof build>[0], "network">;
const RTT = 0.002;
const LOAD = workload.closed(1, { clients: "node 0", timeout: 1000 });

/** Runs jobs one after another, and adds their mean duration to the result. */
function run(workers: number, jobs: number, given: Given): RunResult & { readonly jobTime: number } {
  const system = build({ network: networks.lan({ nodes: workers + 1, rtt: RTT }), ...given });
  const result = simulateRun(erased(jobScheduler), system, LOAD, {
    seed: 5,
    operations: jobs,
  });
  return { ...result, jobTime: 1 / result.throughput };
}

test("a job takes its start-up time plus, for each wave, a round trip, the launch time, and the longest task", () => {
  const stages = [
    { tasks: 10, duration: 3 },
    { tasks: 5, duration: 2, after: [1] },
  ];
  // With 4 slots, 10 tasks take 3 waves and 5 tasks take 2.
  const { jobTime, messages, own } = run(2, 1, { stages, slots: 2, startUp: 7, launch: 0.5 });
  assert.ok(Math.abs(jobTime - (7 + 3 * (3.5 + RTT) + 2 * (2.5 + RTT))) < 1e-9, `${jobTime}`);
  assert.deepEqual([messages.sentByKind.run, messages.sentByKind.ran, messages.sentByKind.stop], [15, 15, 0]);
  assert.deepEqual([own.wastedShare, own.secondAttemptsPerTask], [0, 0]);
});

test("independent stages share the slots, and a stage waits for all of its dependencies", () => {
  const stages = [
    { tasks: 1, duration: 5 },
    { tasks: 1, duration: 2 },
    { tasks: 1, duration: 1, after: [1, 2] },
  ];
  assert.ok(Math.abs(run(2, 1, { stages }).jobTime - (6 + 2 * RTT)) < 1e-9);
});

slow("a stage of n parallel exponential tasks takes H(n) times the mean", () => {
  const stages = [{ tasks: 20, duration: exponential(1) }];
  const harmonic = Array.from({ length: 20 }, (_, i) => 1 / (i + 1)).reduce((a, b) => a + b);
  const { jobTime } = run(20, 2000, { stages, speculation: false });
  assert.ok(Math.abs(jobTime / harmonic - 1) < 0.03, `${jobTime}, model ${harmonic}`);
});

slow("stage time with stragglers matches the model within 2% for one wave and 5% for several", () => {
  for (const [tasks, tolerance, jobs] of [
    [5, 0.02, 10_000],
    [12, 0.05, 2500],
  ] as const) {
    // biome-ignore format: pairs
    const slow = { slowTasks: 0.02, slowFactor: 5 };
    const law = models.stageTime({ tasks, slots: 5, taskTime: 10, ...slow });
    for (const speculation of [true, false]) {
      const stages = [{ tasks, duration: 10 }];
      const { jobTime } = run(5, jobs, { stages, speculation, ...slow });
      const truth = speculation ? law.stageTime : law.stageTimeAlone;
      assert.ok(Math.abs(jobTime / truth - 1) < tolerance, `${tasks} tasks: ${jobTime}, model ${truth}`);
    }
  }
});

test("a speculative attempt overtakes a task on a slow worker, and the original is canceled", () => {
  const stages = [{ tasks: 8, duration: 10 }];
  const faults = [fault.slowNode({ node: 3, factor: 10, at: 0 })];
  assert.ok(Math.abs(run(8, 1, { stages, faults, speculation: false }).jobTime - 100) < 0.1);
  const { jobTime, own, messages } = run(8, 1, { stages, faults });
  // The speculative attempt starts at the first check after 15 s.
  assert.ok(jobTime > 25 && jobTime < 25.2, `${jobTime}`);
  assert.equal(own.secondAttemptsPerTask, 1 / 8);
  assert.equal(messages.sentByKind.stop, 1);
  // Canceling frees the slow worker, so the next job does not wait for it.
  assert.ok(run(8, 2, { stages, faults }).jobTime < 25.3);
});

test("a lost worker's tasks are rerun, and its outputs are recomputed if a later stage needs them", () => {
  const stages = [
    { tasks: 4, duration: 10 },
    { tasks: 4, duration: 20, after: [1] },
  ];
  const given = { stages, speculation: false };
  const lost = (at: number): RunResult & { readonly jobTime: number } =>
    run(4, 1, { ...given, faults: [fault.crash({ node: 2, at, lasts: 1 })] });
  assert.ok(Math.abs(run(4, 1, given).jobTime - 30) < 0.1);
  // A crash in the first stage reruns one attempt. A crash in the second must recompute the lost output
  // first.
  const early = lost(5);
  const late = lost(15);
  assert.ok(Math.abs(early.jobTime - 36) < 0.1, `${early.jobTime}`);
  assert.ok(Math.abs(late.jobTime - 46) < 0.1, `${late.jobTime}`);
  assert.deepEqual([early.own.remadePerTask, late.own.remadePerTask], [0, 1 / 9]);
  // A worker that never returns is declared lost at a check between 120 and 135 s. The other three then need 10 s,
  // plus two waves of 20 s.
  const away = run(4, 1, { ...given, faults: [fault.crash({ node: 2, at: 5 })] });
  assert.ok(away.jobTime > 170 && away.jobTime < 185.1, `${away.jobTime}`);
});

test("invalid settings are rejected", () => {
  assert.throws(() => run(0, 1, {}), {
    message: "job-scheduler: nodes must be >= 2 (a scheduler and at least one worker), got 1",
  });
  assert.throws(() => run(2, 1, { stages: [{ tasks: 1 }, { tasks: 1, after: [2] }] }), {
    message: "job-scheduler: stages[1].after must list only earlier stages (1 to 1), got 2",
  });
  assert.throws(() => run(2, 1, { heartbeat: 2, deadAfter: 1 }), {
    message: "job-scheduler: deadAfter must be > heartbeat 2 s, got 1 s",
  });
});
