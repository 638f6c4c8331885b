import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { workload } from "../../core/spec/workloads.ts";
import { studyRuns } from "../../measure/estimation/single-run.ts";
import type { StudyTask } from "../../measure/estimation/task.ts";
import { openRunner } from "../../measure/execution/backend.ts";
import type { ProgressReport } from "../../measure/planning/job-options.ts";
import { progressText } from "../../measure/progress/progress.ts";
import { atFirstInThisThread, type Executor, inThisThread } from "../../runs/executor.ts";
import { seedOfRun } from "../../runs/seeds.ts";
import { closeWorkers, onThreads } from "../../runs/threads.ts";
import { mm1Study, server } from "../study.fixture.ts";
import { study } from "../study.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-execution-"));
after(async () => {
  await closeWorkers();
  rmSync(folder, { recursive: true, force: true });
});

const atFirst = () => atFirstInThisThread(() => onThreads(1));
const SMALL = {
  seed: 1,
  operations: 500,
  precision: 0.2,
  progress: false,
  warmUp: { rule: "fixed", operations: 100 },
} as const;
const threads = onThreads(2);
/** An executor whose threads run the crashing worker. */
const crashing: Executor = {
  workers: 2,
  run: (work, task, signal) =>
    threads.run({ ...work, module: "lib/study/backends/crash-worker.fixture" }, task, signal),
};

/** Returns a study whose points control the crashing worker. */
const fragile = (crash: "once" | "always", rates: readonly number[]) =>
  study({
    system: server(),
    workload: (p: { rate: number; crash: string; mark: string }) => workload.poisson(p.rate),
  }).sweep({ rate: rates, crash: [crash], mark: [join(folder, crash)] });

test("a crashed worker is replaced, and its task is retried with the same results", async () => {
  const result = await fragile("once", [500]).runWith(SMALL, crashing);
  const honest = await fragile("once", [500]).runWith(SMALL, inThisThread);
  assert.equal(result.complete, true);
  assert.deepEqual(result.rows, honest.rows);
});

test("a second worker crash is reported with the point, run, and seed", async () => {
  const key = `{"crash":"always","mark":${JSON.stringify(join(folder, "always"))},"rate":500}`;
  await assert.rejects(fragile("always", [500]).runWith(SMALL, crashing), (error: Error) => {
    assert.equal(error.name, "WorkerError");
    const head = `study: worker failed twice at point ${key}, replication 0, seed ${seedOfRun(1, key, 0)}: `;
    assert.ok(error.message.startsWith(head), error.message);
    return true;
  });
});

test("a worker failure at one point does not affect the other points", async () => {
  const crashes = (given: Executor): Executor => ({
    workers: given.workers,
    run: (work, task, signal) =>
      JSON.parse(task.point).rate === 400
        ? Promise.reject(new Error("out of memory"))
        : given.run(work, task, signal),
  });
  const rates = (list: readonly number[]) =>
    study({ system: server(), workload: (p) => workload.poisson(p.rate) }).sweep({ rate: list });
  const honest = await rates([300, 500]).runWith(SMALL, inThisThread);
  await assert.rejects(rates([300, 400, 500]).runWith(SMALL, crashes(inThisThread)), (error: Error) => {
    assert.match(error.message, /^study: worker failed twice at point \{"rate":400\}, .*: out of memory$/);
    const { result } = error as Error & { readonly result: typeof honest };
    assert.deepEqual([result.rows, result.complete, result.facts.points], [honest.rows, false, 3]);
    return true;
  });
});

test("an error in a run names its point, run, and seed, and is not retried", async () => {
  let runs = 0;
  const counting: Executor = {
    workers: 1,
    run(work, task, signal) {
      runs++;
      return inThisThread.run(work, task, signal);
    },
  };
  const lost = study({ system: server(), workload: workload.poisson(10, { clients: "Atlantis" }) });
  const seed = seedOfRun(1, "{}", 0);
  await assert.rejects(lost.runWith(SMALL, counting), {
    name: "UsageError",
    message: `workload: unknown client location "Atlantis" (known: leader, node 0, LAN) (point {}, replication 0, seed ${seed})`,
  });
  assert.equal(runs, 1);
});

for (const workers of [1, 2]) {
  test(`a canceled study keeps its finished points, with ${workers} worker(s)`, async () => {
    const stop = new AbortController();
    const long = mm1Study([100, 200, 300, 400, 500, 600, 700, 800]);
    const options = { ...SMALL, operations: 20_000, precision: 0.02, workers, measure: "clientLatency" };
    const result = await long.run({
      ...options,
      signal: stop.signal,
      onProgress: ({ points }) => {
        if (points.done >= 2) stop.abort();
      },
    });
    assert.equal(result.complete, false);
    assert.ok(result.rows.length >= 2 && result.rows.length < 8, `${result.rows.length}`);
    assert.match(result.table().toString(), /Stopped early: \d of 8 points finished/);
    const whole = await mm1Study([result.rows[0].point["rate"]]).run({ ...options, workers: 1 });
    assert.deepEqual(result.rows[0], whole.rows[0], "a finished point matches an uninterrupted study");
    const { files } = await result.export(join(folder, `stopped-${workers}`), { formats: ["csv", "json"] });
    assert.equal(files.length, 4);
    const written = JSON.parse(readFileSync(join(folder, `stopped-${workers}`, "result.json"), "utf8"));
    assert.equal(written.complete, false);
    assert.equal(written.rows.length, result.rows.length);
  });
}

test("a long study with one worker does not block the main thread", async () => {
  let ticks = 0;
  const clock = setInterval(() => ticks++, 1);
  const { rows } = await mm1Study([500]).run({
    ...SMALL,
    operations: 60_000,
    maxRuns: 5,
    workers: 1,
  });
  clearInterval(clock);
  // On the main thread, the timer would fire only once per run, and there are five runs.
  assert.ok(rows.length === 1 && ticks > 50, `${ticks} ticks`);
});

test("a run that turns out to be long moves to a worker thread, with the same results", async () => {
  const task: StudyTask = {
    kind: "measure",
    system: server(),
    workload: workload.poisson(500),
    point: "{}",
    first: 0,
    seeds: [1],
    warmUp: 0,
    operations: 1_000_500,
    attribution: false,
    histories: false,
    maxEvents: 1e8,
    maxSeconds: null,
  };
  const expected = await inThisThread.run(studyRuns, task);
  assert.equal(expected[0].is, "done");
  assert.deepEqual(await atFirst().run(studyRuns, task), expected);
  // An explicit event limit applies on either thread.
  const limited = { ...task, maxEvents: 1000 };
  assert.deepEqual(await atFirst().run(studyRuns, limited), await inThisThread.run(studyRuns, limited));
});

test("a job that proves long moves to all cores, unless it is limited to one", async () => {
  const long = { ...studyRuns, run: () => [{ is: "limit", message: "too many events" } as const] };
  const task: StudyTask = {
    kind: "measure",
    system: server(),
    workload: workload.poisson(100),
    point: "{}",
    first: 0,
    seeds: [1],
    warmUp: 0,
    operations: 100,
    attribution: false,
    histories: false,
    maxEvents: 1e7,
    maxSeconds: null,
  };
  await closeWorkers();
  for (const workers of [1, null]) {
    const { executor } = await openRunner(
      "test",
      { ...(workers && { workers }) },
      { work: long, protocols: [], isShort: true },
    );
    const before = executor.workers;
    const [{ is }] = await executor.run(long, task);
    assert.deepEqual([before, is, executor.workers], [1, "done", workers ?? availableParallelism()]);
  }
});

test("a study that is canceled before it starts has no rows and is incomplete", async () => {
  const result = await mm1Study([100]).run({ ...SMALL, workers: 1, signal: AbortSignal.abort() });
  assert.deepEqual([result.complete, result.rows.length], [false, 0]);
  assert.throws(() => result.table(), { message: "study: table needs at least 1 finished point, got 0" });
  const { files } = await result.export(join(folder, "nothing"), { formats: ["csv", "html"] });
  assert.ok(files.length > 0);
});

test("progress reports count all points and estimate the remaining time", async () => {
  const reports: ProgressReport[] = [];
  const result = await mm1Study([100, 200]).run({ ...SMALL, workers: 1, onProgress: (r) => reports.push(r) });
  const last = reports[reports.length - 1];
  assert.deepEqual(last.points, { done: 2, total: 2 });
  assert.equal(last.done, result.rows[0].replications + result.rows[1].replications);
  assert.equal(last.total, last.done);
  assert.ok(last.rate > 0);
  assert.equal(last.secondsLeft, 0);
  const text = progressText(
    {
      done: 10,
      total: 40,
      points: { done: 1, total: 4 },
      rate: 123_456.7,
      secondsLeft: 30.2,
      current: { point: '{"rate":100}', label: "rate 100/s", measure: "commit latency", precision: 0.0712 },
    },
    "load",
  );
  assert.equal(
    text,
    "load: 1 of 4 points, 123,457 operations/s, 30 s left; rate 100/s: commit latency ± 7.1%",
  );
});
