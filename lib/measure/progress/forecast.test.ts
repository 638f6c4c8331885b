/** Tests the notice of a long job. A mocked clock stands in for a slow machine. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { simulateDay } from "../../analyses/day/simulate-day.ts";
import { deriveForecast } from "../../analyses/derive/derive-forecast.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancer, pbft, raft } from "../../protocols/builders.ts";
import { type Executor, inThisThread } from "../../runs/executor.ts";
import { runInParts } from "../../runs/run-in-parts.ts";
import { watchRun } from "../../runs/run-progress.ts";
import { runSeeds, type Task, type Work } from "../../runs/task.ts";
import { scenario } from "../../scenario/scenario.ts";
import { costly, slow } from "../../slow.fixture.ts";
import { raftSystem } from "../../study/study.fixture.ts";
import { study } from "../../study/study.ts";
import type { JobOptions, JobProgress } from "../planning/job-options.ts";
import type { PointPlan } from "../planning/plan.ts";
import { forecast, type Outlook } from "./forecast.ts";
import { type RunShape, slowCause } from "./run-shape.ts";

/** The mocked time in milliseconds. It lies ahead of the real clock, which other tests may have read. */
let now = 1e9;
const FIVE_RUNS = { minReplications: 5, maxReplications: 5 };
const USUAL = { system: raftSystem(), workload: workload.poisson(100), operations: 5000, warmUp: 1000 };

interface Job extends Partial<Outlook> {
  readonly shape?: RunShape;
  /** Duration of a run. */
  readonly seconds: number;
  /** Duration of the first step, which includes compilation. */
  readonly firstStep?: number;
  /** Number of further steps in which the first run only serves its backlog. */
  readonly draining?: number;
  readonly inFlight?: number;
  /** Relative half-width after the first five runs. */
  readonly width?: number;
  /** The limit on runs that is known by then. */
  readonly most?: number;
}

/** Runs the first point of a job on a mocked machine. Returns the notices, and the time of the first. */
async function noticesOf(t: TestContext, job: Job): Promise<{ notices: string[]; after: number }> {
  t.mock.method(performance, "now", () => now);
  const { shape, seconds, inFlight = 1, width, settings = FIVE_RUNS } = job;
  let { firstStep = 0, draining = 0 } = job;
  const task = { kind: "measure", point: "0", first: 0, seeds: [1, 2, 3, 4, 5], ...USUAL, ...shape };
  const steps = Math.ceil(seconds * 4);
  const run = (given: Task) =>
    runSeeds(given, () => {
      for (let step = 1; step <= steps + draining; step++) {
        now = now + 1000 * (seconds / steps + firstStep);
        firstStep = 0;
        const issued = Math.min(1, step / steps) * ((task.operations ?? 0) + (task.warmUp ?? 0));
        watchRun(300 * issued, (step / steps) * (task.span ?? 1), issued, inFlight);
      }
      draining = 0;
      return { is: "done", value: 0 };
    });
  const work: Work<Task, number> = { module: "m", name: "run", where: "test", run };
  const notices = [] as string[];
  const begun = now;
  let after = Number.NaN;
  const announce = (notice: string): void => {
    notices.push(notice);
    after = (now - begun) / 1000;
  };
  const ahead = forecast(inThisThread, { ...job, name: "job", announce, settings });
  await ahead.executor.run(work, task);
  if (width !== undefined) {
    ahead.looked("0", width, job.most);
    await ahead.executor.run(work, { ...task, first: 5 });
  }
  t.mock.restoreAll();
  return { notices, after };
}

const plansOf = (shapes: readonly RunShape[]): PointPlan[] =>
  shapes.map((shape, i) => ({ key: String(i), ...USUAL, ...shape }) as PointPlan);

test("a long job is announced once, within seconds, although its first run takes minutes", async (t) => {
  const { notices, after } = await noticesOf(t, { shape: { system: raftSystem(100) }, seconds: 120 });
  assert.deepEqual(notices, [
    "job: this will take about 10 min. The main cost is nodes=100: each request takes 20 ms to simulate " +
      "(300 events). To finish sooner, lower nodes, or lower operations and warmUp.",
  ]);
  assert.ok(after < 4, `${after}`);
});

test("a job of less than a minute is not announced, even if it starts slowly", async (t) => {
  assert.deepEqual((await noticesOf(t, { seconds: 10, firstStep: 5 })).notices, []);
  assert.equal((await noticesOf(t, { seconds: 13 })).notices.length, 1);
});

test("the seconds in which a run serves its backlog are not taken for the job's speed", async (t) => {
  assert.deepEqual((await noticesOf(t, { seconds: 2, draining: 24 })).notices, []);
});

slow("the notice names the setting that dominates", async (t) => {
  const open = { minReplications: 5, maxReplications: 1e5, precision: 0.001 };
  const schedule = workload.schedule([
    { at: 0, rate: 100 },
    { at: 86_400, rate: 100 },
  ]);
  const day = { workload: schedule, operations: 8_640_000, warmUp: 0 };
  const noClients = { workload: null, operations: undefined, span: 86_400 } as unknown as RunShape;
  const cases: readonly (readonly [Job, RegExp])[] = [
    [
      { seconds: 60, shape: { operations: 2e7 } },
      /about 5 min\. .* operations=20000000: .* lower operations\.$/,
    ],
    [{ seconds: 60, shape: { warmUp: 2e7 } }, / warmUp=20000000: /],
    [{ seconds: 60, inFlight: 0 }, / rate=100\/s: .* between requests\. To finish sooner, raise rate/],
    [{ seconds: 60, shape: day }, / schedule: each run simulates 8,600,000 requests\. .* use day/],
    [{ seconds: 60, shape: day, settings: open, later: () => 1 }, /at least \d+ min\. .* during to "peak"/],
    [{ seconds: 6, isDerivation: true }, /probably take at least 1 min\. The main cost is the protocol/],
    [{ seconds: 60, shape: noClients }, /about 5 min\. The main cost is span=/],
    [{ seconds: 1, plans: plansOf(Array(600).fill({})) }, /about 50 min\. .* the sweep's 600 points/],
    [{ seconds: 0.5, settings: open, width: 0.05 }, /at least \d+ min\. .* set precision to a larger/],
  ];
  for (const [job, expected] of cases) assert.match((await noticesOf(t, job)).notices.join(), expected);
  assert.deepEqual((await noticesOf(t, { seconds: 0.5, settings: open, width: 0.05, most: 10 })).notices, []);
});

test("the cheap points of a sweep do not count as much as its expensive first point", async (t) => {
  const large = { system: raftSystem(100) };
  const bySize = plansOf([large, ...Array(20).fill({})]);
  assert.deepEqual((await noticesOf(t, { seconds: 5, shape: large, plans: bySize })).notices, []);
  const byRate = plansOf([{}, ...Array(20).fill({ workload: workload.poisson(1e4) })]);
  assert.deepEqual((await noticesOf(t, { seconds: 5, inFlight: 0, plans: byRate })).notices, []);
  assert.equal((await noticesOf(t, { seconds: 5, plans: byRate })).notices.length, 1);
});

test("a job whose runs send no pulses is estimated from its finished batches", async (t) => {
  t.mock.method(performance, "now", () => now);
  const run = ({ seeds }: Task) => {
    now += 10 * seeds.length;
    return seeds.map(() => ({ is: "done", value: 0 }) as const);
  };
  const notices: string[] = [];
  const settings = { minReplications: 12_000, maxReplications: 12_000 };
  const atOnce: Executor = { workers: 1, run: async (work, task) => work.run(task) };
  const { executor } = forecast(atOnce, {
    name: "elections",
    announce: (one) => notices.push(one),
    settings,
  });
  const task = { kind: "election", point: "", first: 0, seeds: Array(12_000).fill(1) };
  await runInParts(executor, { module: "m", name: "run", where: "test", run }, task);
  assert.match(notices.join(), /^elections: this will take about 2 min\. The main cost is elections=12000\./);
});

slow("a slow study writes one notice to a piped stderr, and its results do not change", async (t) => {
  const slow = study({
    system: pbft({ network: networks.lan({ nodes: 10, rtt: 0.001 }) }),
    workload: workload.poisson(100),
  });
  const options = { seed: 1, operations: 40, warmUp: { rule: "fixed", operations: 0 }, maxRuns: 5 } as const;
  const direct: Executor = { workers: 1, run: async (work, task) => work.run(task) };
  const written = t.mock.method(process.stderr, "write", () => true).mock;
  const quick = await slow.runWith(options, direct);
  assert.equal(written.callCount(), 0);
  t.mock.method(performance, "now", () => (now += 5000));
  const { rows } = await slow.runWith(options, direct);
  await slow.runWith({ ...options, progress: false }, direct);
  const lines = written.calls.map((call) => String(call.arguments[0]));
  assert.match(lines.join(""), /^study: this will take about \d+ min\. The main cost is nodes=10: [^\n]*\n$/);
  assert.equal(JSON.stringify(rows), JSON.stringify(quick.rows));
});

test("a search counts its later trials, and one that outlasts them is announced after 30 s", async (t) => {
  const search = (trials: number, seconds: number) =>
    noticesOf(t, { seconds, settings: { ...FIVE_RUNS, maxReplications: 512 }, later: () => trials });
  const long = await search(3, 4);
  assert.match(long.notices.join(), /^job: this will probably take at least 1 min\./);
  assert.ok(long.after < 5, `${long.after}`);
  assert.deepEqual((await search(3, 1.4)).notices, []);
  assert.deepEqual((await search(0, 5.8)).notices, []);
  assert.equal(Math.floor((await search(0, 8)).after), 30);
});

test("a day is estimated during its probe, and a quiet night raises no false alarm", async (t) => {
  const day = { requests: 1e5, probe: 1e5, total: 6e6, rate: 100, decidedBy: "effort" } as const;
  const probe = { day, seeds: [1], operations: 1e5, warmUp: 0, span: 1000 };
  const slow = await noticesOf(t, { shape: probe, seconds: 10 });
  assert.match(
    slow.notices.join(),
    /at least 10 min\. .* effort: all runs of a day simulate 6,000,000 .* lower effort\.$/,
  );
  assert.ok(slow.after < 4, `${slow.after}`);
  const night = { ...probe, span: 1e5 };
  assert.deepEqual((await noticesOf(t, { shape: night, seconds: 10, inFlight: 0 })).notices, []);
});

/** Runs a job on a clock that gains `seconds` per reading, and stops the job at its first notice. */
async function firstNotice(
  t: TestContext,
  seconds: number,
  job: (options: JobOptions & { readonly seed: number }) => Promise<unknown>,
): Promise<string> {
  t.mock.method(performance, "now", () => (now += 1000 * seconds));
  const stop = new AbortController();
  let first = "";
  const onProgress = ({ notice }: JobProgress): void => {
    first ||= notice ?? "";
    if (first !== "") stop.abort();
  };
  await job({ seed: 1, workers: 1, signal: stop.signal, onProgress }).catch((error: unknown) => {
    if (!stop.signal.aborted) throw error;
  });
  t.mock.restoreAll();
  return first;
}

costly("a day, a search over days, and a derivation announce themselves", async (t) => {
  const load = workload.schedule([
    { at: 0, rate: 5 },
    { at: 1800, rate: 20 },
    { at: 3600, rate: 5 },
  ]);
  const system = ({ servers = 2 }) =>
    balancer({ network: networks.lan({ nodes: servers + 1, rtt: 0 }), serviceTime: 0.01 });
  assert.match(
    await firstNotice(t, 5, (options) => simulateDay({ ...options, system: system({}), workload: load })),
    /^simulateDay: this will probably take .* all runs of a day simulate/,
  );
  const size = { meet: "clientLatency <= 25 ms", during: "day" } as const;
  assert.match(
    await firstNotice(t, 5, (options) =>
      study({ system, workload: load }).size({ servers: [1, 4] }, { ...options, ...size }),
    ),
    /^size: this will probably take .* The main cost is during="day": .* set during to "peak"\.$/,
  );
  const large = raft({ network: networks.lan({ nodes: 11, rtt: 0.001 }) });
  const derive = (system: SystemSpec, load: WorkloadSpec): Promise<string> =>
    firstNotice(t, 5, (options) => study({ system, workload: load }).derive(options));
  assert.match(await derive(large, USUAL.workload), /^derive raft: .* nodes=11: .* lower nodes\.$/);
  // Closed-loop clients skip the simulation of the user's own system.
  assert.match(await derive(raftSystem(), workload.closed(1)), /^derive raft: .* work per request/);
});

test("a derivation is announced only if its steps add up to a minute", (t) => {
  t.mock.method(performance, "now", () => now);
  const noticedAfter = (behavior: "same" | "timed", idleSteps: number, seconds: number): number[] => {
    const begun = now;
    const times = [] as number[];
    const ahead = deriveForecast("derive", () => times.push(Math.floor((now - begun) / 1000)));
    ahead.idle(behavior);
    for (let step = 0; step < idleSteps + 100; step++) {
      if (step === idleSteps) ahead.loaded();
      now += (1000 * seconds) / (idleSteps + 100);
      ahead.step();
    }
    return times;
  };
  assert.deepEqual(noticedAfter("same", 240, 30), []);
  assert.deepEqual(noticedAfter("timed", 20, 30), []);
  assert.deepEqual(noticedAfter("same", 240, 70), [6]);
  assert.deepEqual(noticedAfter("timed", 20, 180), [6]);
});

slow("a sweep of many points is announced once, while its points are still being planned", async (t) => {
  t.mock.method(performance, "now", () => now);
  const sweep = async (points: number, stopsAtNotice: boolean): Promise<[string, number][]> => {
    const begun = now;
    const notices = [] as [string, number][];
    const stop = new AbortController();
    const onProgress = ({ notice }: JobProgress): void => {
      if (notice !== undefined) notices.push([notice, Math.round((now - begun) / 1000)]);
      if (stopsAtNotice) stop.abort();
    };
    const system = () => {
      now += stopsAtNotice ? 10 : 1000;
      return USUAL.system;
    };
    const rate = Array.from({ length: points }, (_, i) => 100 + i);
    const lengths = { operations: 40, warmUp: { rule: "fixed", operations: 0 }, maxRuns: 5 } as const;
    await study({ system, workload: (p) => workload.poisson(p.rate) })
      .sweep({ rate })
      .runWith({ seed: 1, ...lengths, signal: stop.signal, onProgress }, inThisThread);
    return notices;
  };
  const [[notice, after]] = await sweep(10_000, true);
  assert.match(notice, /^study: this will probably take at least 3 min\. .* the sweep's 10,000 points/);
  assert.equal(after, 3);
  assert.deepEqual(await sweep(500, true), []);
  assert.equal((await sweep(40, false)).length, 1);
});

test("the notice names waiting users and timeout if a run with a fault goes far beyond its requests", () => {
  const system = { ...raftSystem(), faults: [fault.crash({ node: 1, at: 0.02 })] };
  const load = { ...workload.closed(10), retry: 1, timeout: null };
  const causeAt = (issued: number, timeout: number | null = null): string =>
    slowCause({
      shape: { system, workload: { ...load, timeout }, operations: 300, warmUp: 50 },
      pulse: { id: 1, run: 0, seconds: 4, now: 40, events: 16 * issued, issued, idle: 0 },
      seconds: 350,
      points: 1,
      runs: 5,
      runsDecidedBy: "runs",
      purpose: null,
    });
  assert.match(causeAt(80_000), /users who still wait for a reply.* 80,000 requests .* 350.*set timeout/);
  assert.match(causeAt(300), /lower operations/);
  assert.match(causeAt(80_000, 1), /lower operations/);
});

costly("a slow search for a capacity, which has no arrivals, does not end the estimate", async (t) => {
  t.mock.method(performance, "now", () => {
    now += 1000;
    return now;
  });
  const sides = study(scenario("station", { serviceTime: "5 ms" })).sweep({ servers: [1, 2] });
  const over = { serviceTime: ["5 ms", "10 ms"] } as const;
  const found = await sides.crossover({
    over,
    measure: "capacity",
    grid: 2,
    seed: 1,
    workers: 1,
    progress: false,
  });
  assert.deepEqual(
    found.rows.map(({ winner }) => winner),
    ["servers = 2", "servers = 2"],
  );
});
