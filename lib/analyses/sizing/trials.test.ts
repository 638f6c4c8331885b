import assert from "node:assert/strict";
import { test } from "node:test";
import { mixture } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { Warning } from "../../core/warning.ts";
import { type Diagnosis, UNDIAGNOSED } from "../../measure/diagnosis/diagnose.ts";
import {
  copies,
  demanding,
  deployment,
  endsAt,
  GROWING,
  halves,
  interval,
  lan,
  PLAIN,
  type RunParts,
  run,
  stub,
  use,
} from "../../measure/diagnosis/runs.fixture.ts";
import type { StudyTask } from "../../measure/estimation/task.ts";
import type { PointPlan } from "../../measure/planning/plan.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { station } from "../../protocols/builders.ts";
import type { Executor } from "../../runs/executor.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { NO_FAILURE, type Scenario } from "./scenarios.ts";
import { ServiceTimeControl } from "./service-control.ts";
import { crashOf, MEAN, source, targets, verdict } from "./sizing.fixture.ts";
import {
  combineVerdicts,
  hasConverged,
  minTrialOperations,
  outageText,
  overloaded,
  runTrial,
  summaryOf,
  type TrialContext,
} from "./trials.ts";

type Script = (index: number, task: StudyTask) => RunParts;

/** Runs a trial at 100/s on scripted runs. The default target is a throughput of at least 90/s. */
async function scripted(
  script: Script,
  scenario = NO_FAILURE,
  more: Partial<TrialContext> = {},
  system = PLAIN,
) {
  const tasks: StudyTask[] = [];
  const execute = async (_: unknown, task: StudyTask) => {
    tasks.push(task);
    return task.seeds.map((_seed, i) => ({
      is: "done",
      value: run({ ok: task.operations, ...script((task.first ?? 0) + i, task) }),
    }));
  };
  const result = await runTrial(
    source(() => system, workload.deterministic(100)),
    {},
    scenario,
    {
      requirements: targets("throughput >= 90/s"),
      seed: 1,
      error: 0.025,
      effort: 1 / 16,
      services: new ServiceTimeControl(1),
      executor: { workers: 1, run: execute } as unknown as Executor,
      codes: new Map(),
      signal: undefined,
      ...more,
    },
  );
  return {
    ...result,
    first: tasks[0],
    runs: tasks.flatMap(({ seeds }) => seeds).length,
    lengths: [...new Set(tasks.map(({ operations }) => operations))],
  };
}
const serving =
  (mean: number, noise = 0, more: RunParts = {}): Script =>
  (index, { operations }) => {
    const throughput = mean + (index % 2 === 0 ? noise : -noise);
    // All runs last equally long.
    return { scalars: { throughput }, ok: (operations * throughput) / mean, ...more };
  };
const MORE_LOAD = { ...NO_FAILURE, load: 1.1 };
const within = (seconds: number): Scenario => ({ ...crashOf(1), within: seconds });
/** The noise at which eight runs with a mean of 100/s leave a doubt of 2.5%, from t(7) = 2.364624. */
const MARGINAL = (10 * Math.sqrt(7)) / 2.364624;

test("a clear verdict takes eight runs of 6000 operations", async () => {
  for (const mean of [80, 100]) {
    const { isMet, doubt, operations } = await scripted(serving(mean));
    assert.deepEqual([isMet, doubt, operations], [mean > 90, 0, 48_000]);
  }
  assert.deepEqual(minTrialOperations(PLAIN, workload.poisson(100)), 48_000);
});

test("a trial stops once its doubt is below an eighth of the allowed error, which is 20% for headroom", async () => {
  for (const [scenario, more] of [
    [NO_FAILURE, { error: 0.2 }],
    [MORE_LOAD, { effort: 1 }],
  ] as const) {
    assert.deepEqual((await scripted(serving(100, 0.99 * MARGINAL), scenario, more)).runs, 8);
    assert.ok((await scripted(serving(100, 1.01 * MARGINAL), scenario, more)).runs > 8);
  }
});

test("a tie takes 512 runs times the effort, an eighth of that for headroom, and at least eight", async () => {
  assert.deepEqual((await scripted(serving(90, 1))).runs, 32);
  assert.deepEqual((await scripted(serving(90, 1), MORE_LOAD, { effort: 1 })).runs, 64);
  assert.deepEqual((await scripted(serving(90, 1), MORE_LOAD)).runs, 8);
});

test("an overload fails a trial at once, and a proven one takes no run", async () => {
  const backlogged = await scripted(serving(90, 1, { resources: [use("CPU", 1, { backlog: GROWING })] }));
  assert.deepEqual([backlogged.isMet, backlogged.runs], [false, 8]);
  const proven = await scripted(serving(100), NO_FAILURE, {}, demanding(2));
  assert.deepEqual(
    [proven.isMet, proven.doubt, proven.isWhole, proven.runs, proven.operations, proven.bottleneck?.demand],
    [false, 0, true, 0, 0, 2],
  );
});

test("unsettled runs are lengthened, unless they miss the target and cannot recover", async () => {
  const lengthsOf = async (mean: number, parts: RunParts, scenario = NO_FAILURE) =>
    (await scripted(serving(mean, 0, parts), scenario, {}, stub({ noticesCrash: () => 1 }))).lengths.length;
  const worsening = { trend: halves(0.15, 0.25), resources: [use("CPU", 0.5)] };
  const full = { ...worsening, resources: [use("CPU", 1)] };
  assert.deepEqual(await lengthsOf(100, worsening), 3);
  assert.deepEqual(
    await lengthsOf(100, worsening, MORE_LOAD),
    2,
    "the headroom check stops when two lengths agree",
  );
  assert.deepEqual(await lengthsOf(80, { trend: halves(0.25, 0.15) }), 3);
  assert.deepEqual(await lengthsOf(80, worsening, crashOf(1)), 1);
  assert.deepEqual(await lengthsOf(80, full), 1);
  assert.deepEqual(await lengthsOf(80, full, crashOf(1)), 3);
});

test("a pass waits for rare events, but a miss does not", async () => {
  const rare = station({
    network: lan(1),
    servers: 1000,
    serviceTime: 0.2,
    serviceScv: 0,
    cpu: cpu({
      receive: mixture([
        { weight: 0.999999, of: 0 },
        { weight: 0.000001, of: 1000 },
      ]),
    }),
  });
  const taking = (latency: number) =>
    scripted(
      () => ({ values: [latency] }),
      NO_FAILURE,
      { requirements: targets("clientLatency <= 2 ms") },
      rare,
    );
  const pass = await taking(0.001);
  const miss = await taking(0.003);
  assert.deepEqual([pass.isWhole, pass.doubt, pass.runs], [false, 0.5, 32]);
  assert.deepEqual([miss.isWhole, miss.doubt, miss.runs], [true, 0, 8]);
});

test("the targets determine the run length, the client timeout, and whether histories are kept", async () => {
  const taskFor = async (...texts: string[]) =>
    (await scripted(serving(100), crashOf(1), { requirements: targets(...texts) })).first;
  const task = await taskFor(MEAN, "clientLatency.p99.95 <= 3 s", "throughput >= 90/s");
  near(task.operations, 5 / 0.0005, 0.001);
  assert.deepEqual([task.workload.timeout, task.histories, task.warmUpUntil], [30, false, undefined]);
  assert.ok((await taskFor(MEAN, "failedShare <= 0.5")).histories);
});

test("measurement starts after the recovery, or at the deadline", async () => {
  const recovered = (await scripted(serving(100), crashOf(1), {}, stub({ noticesCrash: () => 2.505 }))).first;
  assert.deepEqual([recovered.warmUp, recovered.warmUpUntil], [1251, 2.505]);
  // The crash is at 10 s. By 15 s, 1500 requests are expected, with a standard deviation of 38.73.
  const { first } = await scripted(serving(100), within(5));
  assert.deepEqual([first.warmUp, first.warmUpUntil], [1267, 15]);
});

test("a deadline is checked in a window as long as itself, at least 1 s or 20 requests, and then in a full run", async () => {
  const lengthsOf = async (scenario: Scenario, mean = 100) =>
    (await scripted(serving(mean), scenario)).lengths;
  assert.deepEqual(await lengthsOf(within(5.005)), [501, 5000]);
  assert.deepEqual(await lengthsOf(within(0)), [100, 5000]);
  assert.deepEqual(await lengthsOf({ ...within(0), load: 0.1 }), [20, 5000]);
  assert.deepEqual(await lengthsOf(within(60)), [6000]);
  assert.deepEqual((await scripted(serving(100), within(50))).runs, 8);
  assert.deepEqual(await lengthsOf(within(5), 80), [500]);
});

test("both windows of a deadline must pass, and their doubts and operations add up", async () => {
  const both = await scripted(serving(100, MARGINAL), within(5), { error: 0.4 });
  near(both.doubt, 0.05, 1e-4);
  const relapse = await scripted(
    (index, task) => serving(task.operations > 500 ? 80 : 100)(index, task),
    within(5),
  );
  assert.deepEqual(
    [relapse.isMet, relapse.operations, both.operations],
    [false, ...copies(2, 8 * (2 * 1267 + 5500))],
  );
});

test("an outage or overload at the end of the run fails without simulation", () => {
  const faults = [fault.crash({ node: 1, at: 9 })];
  const failureOf = (traits: Partial<AnyProtocol>) =>
    overloaded({ system: stub(traits, { faults }), workload: workload.poisson(1), measureFrom: 0, added: [] })
      ?.failure;
  const losing = (...names: string[]) => ({ deployment: deployment({ outages: () => names }) });
  assert.deepEqual([losing(), losing("db"), losing("db", "web")].map(failureOf), [
    undefined,
    "db has no replica left",
    "db and web have no replica left",
  ]);
  assert.deepEqual(outageText(stub(losing("db")), []), null);
  assert.deepEqual(failureOf({ outage: (_, { down }) => `lost ${down}` }), "lost 1");
  assert.match(
    String(failureOf({ demands: (_, { down }) => [{ resource: "pool", utilization: 2 * down.length }] })),
    /200%/,
  );
});

test("doubts add up if all targets are met, and otherwise the clearest miss decides", () => {
  const [met, missed] = [true, false].map((isMet) => (doubt: number) => verdict(MEAN, { isMet, doubt }));
  assert.deepEqual(combineVerdicts([met(0.25), met(0.125)]), { isMet: true, doubt: 0.375 });
  assert.deepEqual(combineVerdicts(copies(3, met(0.5))).doubt, 1);
  assert.deepEqual(combineVerdicts([met(0.01), missed(0.3), missed(0.2)]), { isMet: false, doubt: 0.2 });
});

const outcomeOf = (diagnosis: Partial<Diagnosis>, each: RunParts[] = [{}]) => ({
  plan: {} as PointPlan,
  warmUp: 0,
  precisionReached: true,
  control: null,
  diagnosis: { ...UNDIAGNOSED, ...diagnosis },
  summaries: each.map(run),
});
const summary = (diagnosis: Partial<Diagnosis>, isMet = true) =>
  summaryOf(outcomeOf(diagnosis), [verdict(MEAN, { isMet, doubt: 0.01 })], true);

test("a system that cannot sustain its load fails whatever its metrics are", () => {
  const { isMet, doubt, failure } = summary({ state: "unstable", reason: "growth" });
  assert.deepEqual([isMet, doubt, failure], [false, 0, "growth"]);
  assert.match(String(summary({ state: "unsettled", isAtCapacity: true }).failure), /is saturated/);
  for (const fine of [{ state: "unsettled" }, { state: "partly answered" }, { isAtCapacity: true }] as const)
    assert.deepEqual(summary(fine).failure, null);
});

test("inconclusive runs have a doubt of 50%, unless they miss the target and are getting worse", () => {
  const warnings: Warning[] = [
    { kind: "short-run", message: "short" },
    { kind: "losses", message: "lossy" },
  ];
  for (const unsure of [{ warnings }, { state: "limit" }, { state: "unsettled" }] as const)
    assert.deepEqual(summary(unsure).doubt, 0.5);
  assert.deepEqual(summary({ state: "unsettled", isImproving: true }, false).doubt, 0.5);
  assert.deepEqual(summary({ state: "unsettled", warnings }, false).doubt, 0.01);
  assert.deepEqual(summary({ warnings: warnings.slice(1) }).doubt, 0.01);
});

test("costs and fleet sizes are averaged over the runs that have them", () => {
  const found = summaryOf(
    outcomeOf({}, [
      { own: { monthlyCost: 10, serversInUse: 3 } },
      { own: { monthlyCost: 30 } },
      { failed: 300 },
    ]),
    [],
    true,
  );
  assert.deepEqual(
    [found.monthlyCost, found.serversInUse, found.lost, summary({}).monthlyCost],
    [20, 3, 0.01, null],
  );
});

test("convergence takes agreement within 0.5%, a larger distance to the target, and spare capacity", () => {
  const at = (mean: number, width = 0) => [
    verdict(MEAN),
    verdict(MEAN, { estimate: interval(mean, mean - width, mean + width) }),
  ];
  const busy = (mean: number, each?: RunParts[]) =>
    outcomeOf({ bottleneck: { resource: "CPU", utilization: interval(mean, 0, 1), demand: null } }, each);
  for (const sign of [-1, 1]) {
    endsAt(0.007, (change) => hasConverged(busy(0.5), at(2 + sign * change, 0.001), at(2, 0.002)));
    endsAt(0.001, (change) => hasConverged(busy(0.5), at(1 + sign * 0.001 + change), at(1 + sign * 0.001)));
  }
  assert.deepEqual(
    [busy(0.949), busy(0.95), outcomeOf({}), busy(0.5, [{}, { observed: {} }])].map((one) =>
      hasConverged(one, at(2), at(2)),
    ),
    [true, false, false, false],
  );
  assert.ok(!hasConverged(busy(0.5), [], at(2)));
});
