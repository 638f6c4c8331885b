import assert from "node:assert/strict";
import { test } from "node:test";
import { sum } from "simple-statistics";
import { scenario, study } from "../../index.ts";
import { costly } from "../../slow.fixture.ts";
import type { Interval } from "../../statistics/interval.ts";
import { withoutModels } from "../../study/study.fixture.ts";
import { runSeed } from "../estimation/single-run.ts";
import type { RunSummary, StudyTask } from "../estimation/task.ts";

type Settings = Record<string, string | number>;
const QUIET = { seed: 1, progress: false, workers: 1 } as const;
const rowOf = async (system: string, settings: Settings) =>
  (await study(scenario(system, settings)).run(QUIET)).rows[0];

function runOf(name: string, settings: Settings, more: Partial<StudyTask>): RunSummary {
  const described = study(scenario(name, settings));
  const task: StudyTask = {
    kind: "measure",
    point: "",
    first: 0,
    seeds: [1],
    warmUp: 200,
    operations: 2000,
    attribution: false,
    histories: true,
    maxEvents: 1e7,
    maxSeconds: null,
    system: described.systemAt({}),
    workload: described.workloadAt({}),
    ...more,
  };
  const outcome = runSeed(task, 1);
  assert.ok(outcome.is === "done");
  return outcome.value as RunSummary;
}

const near = (got: number, expected: number, tolerance: number): void =>
  assert.ok(Math.abs(got / expected - 1) <= tolerance, `${got} is not near ${expected}`);

for (const length of [{}, { duration: 1 }])
  test(`batches divide a run without changing it, ${"duration" in length ? "by time" : "by count"}`, () => {
    const settings = { rate: 2000, readShare: 0.5, jitter: 0.5, keys: 2, clients: "every node", nodes: 5 };
    const plain = runOf("dynamo-store", settings, length);
    const { batches = [], ...whole } = runOf("dynamo-store", settings, { ...length, batches: 10 });
    assert.deepEqual(whole.latencies, plain.latencies);
    assert.equal(sum(batches.map(({ ok }) => ok)), plain.ok);
    if (!("duration" in length)) assert.deepEqual([...new Set(batches.map(({ ok }) => ok))], [200]);
    const total = ({ latencies: { clientLatency } }: RunSummary): number =>
      clientLatency.moments.mean * clientLatency.moments.count;
    near(sum(batches.map(total)), total(plain), 1e-9);
    for (const name of ["throughput", "cpuUtilisation", "messagesPerOperation"] as const)
      near(sum(batches.map(({ scalars }) => scalars[name])) / 10, plain.scalars[name], 0.03);
    const reads = (run: RunSummary): number => run.tallies?.["staleShare"].among ?? 0;
    near(sum(batches.map(reads)), reads(plain), 0.02);
  });

test("one run of an M/D/1 queue gives the Pollaczek-Khinchine mean, and says where its interval comes from", async () => {
  const settings = {
    nodes: 1,
    rtt: 0,
    bandwidth: "none",
    cpuReceive: "1 ms",
    cpuSend: 0,
    rate: 500,
    runs: 1,
  };
  const result = await study(scenario("raft", settings)).run(QUIET);
  const [{ measures, replications, batches, operations }] = result.rows;
  assert.deepEqual([replications, batches, operations], [1, 10, 25_000]);
  const { low = 0, high = 0, n } = measures.clientLatency ?? {};
  assert.ok(low < 0.0015 && 0.0015 < high && n === 10, `${low} to ${high}`);
  assert.match(
    String(result.table({ verbose: true })),
    /confidence intervals over 10 batches of 1 run of 25000 operations/,
  );
  // No leader change in one whole run bounds their number per run by ln 40, however it is cut.
  near(measures.leaderChanges?.high ?? 0, Math.log(40), 0.01);
});

test("two runs have five batches each, and the same bytes on two workers", async () => {
  const sweep = withoutModels(
    study(scenario("epaxos", { runs: 2, operations: 2500, by: "site", testbed: "zones", fsync: "none" })),
  ).sweep({
    users: [6, 30],
  });
  const one = await sweep.run(QUIET);
  const two = await sweep.run({ ...QUIET, workers: 2 });
  assert.deepEqual(one.rows, two.rows);
  assert.deepEqual([one.rows[0].replications, one.rows[0].batches], [2, 10]);
  assert.equal(one.rows[0].measures["clientLatency(zone a)"]?.n, 10);
});

test("the charts and tables of a study work with one run", async () => {
  const result = await study(scenario("raft", { runs: 1, operations: 5000 }))
    .sweep({ rate: [1000, 9000] })
    .run(QUIET);
  const crash = scenario("raft", { runs: 5, operations: 500, warmUp: 0, rate: 200, retry: 0.1 }, [
    "crash node=0 at=1s",
  ]);
  const timeline = (await study(crash).run(QUIET)).timelinePlot({ runs: 1 });
  assert.match(timeline.caption, /Lines show one simulated run/);
  const charts = [
    result.plot(),
    result.comparisonPlot(),
    result.cdfPlot(),
    result.breakdownPlot(),
    timeline,
    result.tailPlot(),
  ];
  for (const chart of charts) assert.doesNotMatch(JSON.stringify(chart), /NaN|\b1 runs/);
  assert.match(charts[0].caption, /over 10 batches of 1 run\b/);
  assert.match(result.table({ intervals: true }).latex(), /from 10 batches of 1 simulated run\b/);
});

test("one run tells an overload from a run that is too short", async () => {
  const overloaded = await rowOf("raft", { rate: 36_000, runs: 1, operations: 10_000 });
  assert.equal(overloaded.state, "unstable");
  const short = await rowOf("station", { serviceTime: 1, rate: 0.97, runs: 1, operations: 1000 });
  assert.equal(short.state, "unsettled");
  assert.match(short.reason ?? "", /^a run of 1000 requests is too short for batches/);
});

test("batches that would not be alike are rejected before any run", async () => {
  const crash = scenario("raft", { runs: 1, retry: 1 }, ["crash node=0 at=1s"]);
  await assert.rejects(study(crash).run(QUIET), /runs=1 needs a system without faults that begin or end/);
  await assert.rejects(rowOf("commit-wait", { runs: 3 }), /runs=3 needs a system without drifting clocks/);
  await assert.rejects(rowOf("raft", { runs: 1, users: 300, operations: 2000 }), /at least 3000 operations/);
  await assert.rejects(
    rowOf("paxos", { runs: 1 }),
    /runs must be >= 5 for a protocol that decides only once/,
  );
});

costly("a study takes one long run only where the warm-up is long, and the length is open", async () => {
  const far = { rtt: "200 ms", rate: 9000, jitter: 0.01 };
  const single = await rowOf("raft", { ...far, jitter: 0 });
  assert.deepEqual([single.replications, single.batches, single.warmUp], [1, 10, 5400]);
  for (const other of [{ rtt: "1 ms" }, { operations: 2000 }, { readShare: 0.5 }])
    assert.equal((await rowOf("raft", { ...far, ...other })).batches, undefined);
});

test("disks that keep random phases for a whole run get independent runs, and the result says so", async () => {
  const runsOf = async (name: string, settings: object): Promise<[number, boolean]> => {
    const row = await rowOf(name, {
      runs: 1,
      fsync: "1 ms",
      rate: 8000,
      operations: 2000,
      keys: 1e6,
      ...settings,
    });
    return [row.replications, row.warnings.some(({ code }) => code === "more-runs")];
  };
  assert.deepEqual(await runsOf("epaxos", {}), [5, true]);
  assert.deepEqual(await runsOf("epaxos", { rate: 1000 }), [1, false]);
  assert.deepEqual(await runsOf("epaxos", { fsync: "exponential(mean=1 ms)" }), [1, false]);
  assert.deepEqual(await runsOf("raft", {}), [1, false]);
  const far = await rowOf("epaxos", { rtt: "100 ms", fsync: "1.1 ms", rate: 9000, keys: 1e6 });
  assert.deepEqual([far.replications, far.batches, far.operations], [5, undefined, 5000]);
});

test("a path of 100 fsyncs warms up once, and its intervals allow for one fsync", async () => {
  const row = await rowOf("epaxos", { rtt: "100 ms", fsync: "0.9 ms", rate: 9000, keys: 1e6 });
  assert.equal(row.replications, 1);
  for (const { halfWidth = 0, low = 0, high = 0, mean = 0 } of [
    row.measures.commitLatency ?? {},
    row.measures.clientLatency ?? {},
    row.measures["timeToCommit"] ?? {},
    row.measures.commitLatency?.quantiles["p50"] ?? {},
    row.measures.clientLatency?.quantiles["p99"] ?? {},
  ] as Partial<Interval>[]) {
    assert.ok(halfWidth >= 0.0009 && halfWidth < 0.001, String(halfWidth));
    for (const side of [mean - low, high - mean]) assert.ok(side >= 0.0009 && side < 0.001, String(side));
  }
});

test("progress describes each point as it finishes", async () => {
  const finished: string[] = [];
  const sweep = study(scenario("raft", { runs: 1, operations: 1000 })).sweep({ rate: [100, 90_000] });
  await sweep.run({ ...QUIET, onProgress: (report) => finished.push(...[report.finished ?? []].flat()) });
  assert.equal(finished.length, 2);
  assert.match(finished.join("\n"), /^rate 100\/s: commit latency 5[\d.]+ us ± [\d.]+ [nu]s$/m);
  assert.ok(finished.includes("rate 90000/s: unstable"));
});
