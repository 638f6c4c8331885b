import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolIndex, type StudyResult, scenario, study } from "protolab";
import { sampled, thorough } from "../../cases.fixture.ts";
import { randomStreams } from "../../core/random/random.ts";
import { costly } from "../../slow.fixture.ts";

const RUN = { seed: 1, runs: 5, workers: 1, progress: false } as const;
const measure = ["replicaLag", "replicaLag.max"];

const lagIn = ({ rows: [{ measures }] }: StudyResult): number[] =>
  measure.map((name) => Number(measures[name]?.mean));

function assertNear(seen: number, expected: number, tolerance: number): void {
  assert.ok(Math.abs(seen / expected - 1) <= tolerance, `${seen} against ${expected}`);
}

test("an asynchronous backup lags by a one-way delay, less the wait for a write", async () => {
  const system = scenario("primary-backup", {
    mode: "asynchronous",
    rtt: "100 ms",
    rate: 40,
    operations: 2000,
  });
  for (const runs of [5, 2]) {
    const result = await study(system).run({ ...RUN, runs, measure });
    const [mean, peak] = lagIn(result);
    assertNear(mean, 0.05 - (1 - Math.exp(-2)) / 40, 0.03);
    assertNear(peak, 0.05, 0.01);
    const judged = result.compareWith("replicaLag = rtt / 2 - (1 - exp(-rate * rtt / 2)) / rate", {
      name: "Lag",
    });
    assert.equal(judged.rows[0].comparisons.find(({ model }) => model === "lag")?.verdict, "agrees");
  }
});

test("the lag includes the wait for a replica's CPU, and leaves out the warm-up", async () => {
  const settings = {
    mode: "asynchronous",
    nodes: 2,
    rate: 1,
    cpuReceive: "10 ms",
    duration: "100 s",
    // The backup catches up within two heartbeats of its restart, whatever their phase.
    warmUp: 50,
  };
  const system = scenario("primary-backup", { ...settings, heartbeatInterval: "10 s", timeout: "1 min" }, [
    "crash node=1 at=1s lasts=5s",
  ]);
  const [, peak] = lagIn(await study(system).run({ ...RUN, measure }));
  assert.ok(peak > 0.01 && peak < 0.04, String(peak));
});

costly("a standby that missed 100 MB and gains 2.5 MB/s catches up in 40 s", async () => {
  const link = { nodes: 2, payload: "100 kB", bandwidth: "100 Mbit/s", transport: "ideal", rate: 100 };
  const outage = scenario(
    "postgres",
    { ...link, fsync: "none", timeout: "60 s", warmUp: 0, duration: "80 s" },
    ["crash node=1 at=5s lasts=10s"],
  );
  const result = await study(outage).run({ ...RUN, measure: ["replicasAgreeAfterCrashEnd", ...measure] });
  assertNear(Number(result.rows[0].measures.replicasAgreeAfterCrashEnd?.mean), 8.2, 0.02);
  assert.match(String(result.table()), /until replicas have the earlier writes/);
  const series = result.overTime("replicaLag", { interval: 2 });
  const at = (seconds: number): number => Number(series.find(({ time }) => time === seconds)?.estimate);
  assert.equal(at(11), 0);
  // The standby replays 1.25 s of writes per second.
  for (const time of [25, 35]) assertNear(at(time), 10 - (time - 15) / 4, 0.15);
  assert.ok(at(51) > 0.3 && at(71) < 0.1, `${at(51)} and ${at(71)}`);
  assert.ok(result.plot({ x: "time", y: "replicaLag.max" }).data.length > 0);
});

costly("a follower whose snapshots take longer than the log keeps never catches up", async () => {
  const load = { payload: "100 kB", keys: 1000, rate: 30, timeout: "60 s", warmUp: 0, duration: "300 s" };
  const system = scenario(
    "raft",
    { ...load, bandwidth: "100 Mbit/s", transport: "tcp", snapshotAfter: 100 },
    ["crash node=2 at=100s lasts=30s"],
  );
  const result = await study(system).run({ ...RUN, measure });
  for (const { time, estimate } of result.overTime("replicaLag", { interval: 20 }))
    assert.ok(time < 120 ? estimate < 0.1 : estimate > 11, `${estimate} s at ${time} s`);
});

const logs = [...protocolIndex.values()].filter(({ replicatedLog }) => replicatedLog);
for (const { name } of sampled(logs, 4))
  test(`measuring the lag of ${name} changes no run, and a restart costs about the downtime`, async () => {
    const settings = { rate: 100, warmUp: 0, duration: "12 s", timeout: "2 s" };
    const subject = study(scenario(name, settings, ["crash node=2 at=5s lasts=1s"]));
    const plain = await subject.run(RUN);
    const lagging = await subject.run({ ...RUN, measure });
    assert.equal(plain.rows[0].measures.replicaLag, undefined);
    assert.deepEqual(lagging.rows[0].kept?.digests, plain.rows[0].kept?.digests);
    assert.ok(lagIn(lagging)[1] < 3, String(lagIn(lagging)));
  });

test("a Raft node that waits to be added is no replica", async () => {
  const result = await study(scenario("raft", { nodes: 4, members: 3, operations: 200 })).run({
    ...RUN,
    measure,
  });
  assert.ok(lagIn(result)[1] < 0.06, String(lagIn(result)));
});

test("a system without one log, or without clients, rejects the metric", async () => {
  const run = (...given: Parameters<typeof scenario>) => study(scenario(...given)).run({ ...RUN, measure });
  await assert.rejects(
    run("epaxos"),
    /replicaLag needs a system with exactly one replicated log, .*got epaxos$/,
  );
  await assert.rejects(run("chain", { chains: 2, keys: 8 }), /exactly one replicated log/);
  await assert.rejects(run("raft", { clients: "none", duration: "1 s" }), /replicaLag needs clients/);
  await assert.rejects(
    async () => study(scenario("raft")).run({ measure: "replicaLag.p99" }),
    /must be mean or max/,
  );
  const result = await study(scenario("abd", { operations: 100 })).run(RUN);
  assert.throws(() => result.overTime("replicaLag"), /exactly one replicated log/);
});

test("the lag includes the wait for execution, as a queue of the replica's commands gives it", async () => {
  // The follower learns of each commit after 1 ms, and executes it in 0.5 ms.
  const executing = {
    commitMessages: "separate",
    rtt: "2 ms",
    rate: 1000,
    machine: "node 2: cpuExecute=0.5 ms",
  };
  const result = await study(scenario("raft", { hardware: "ideal", ...executing })).run({
    ...RUN,
    operations: 3000,
    measure: ["replicaLag", "replicaLag(node=1)"],
  });
  const random = randomStreams(1).stream("arrivals");
  const lagBehind = (service: number): number => {
    let committed = 0;
    let executed = 0;
    let area = 0;
    for (let write = 0; write < 200_000; write++) {
      committed -= Math.log(1 - random.uniform()) / 1000;
      const oldestFrom = Math.max(committed, executed);
      executed = Math.max(committed + 0.001, executed) + service;
      area += ((executed - committed) ** 2 - (oldestFrom - committed) ** 2) / 2;
    }
    return area / executed;
  };
  assertNear(result.record({}, "replicaLag").estimate, lagBehind(0.0005), 0.04);
  assertNear(result.record({}, "replicaLag(node=1)").estimate, lagBehind(0), 0.04);
});

test("a backup's lag includes its disk, and a protocol that does not wait for one says so", async () => {
  const slowDisk = { hardware: "ideal", rate: 200, operations: 500, machine: "node 2: fsync=100 ms" };
  const run = (...given: Parameters<typeof scenario>) => study(scenario(...given)).run({ ...RUN, measure });
  const backup = await run("primary-backup", { mode: "asynchronous", ...slowDisk });
  // A write waits for the fsync in progress, and then for its own. So the oldest one is 100 to 200 ms old.
  assertNear(lagIn(backup)[0], 0.15 - 1 / 200, 0.03);
  assert.doesNotMatch(String(backup.table()), /own disk/);
  assert.match(String((await run("raft", slowDisk)).table()), /without waiting for its own disk/);
});

test("a lag that grows has no mean, and no formula agrees with it", async () => {
  const cut = (at: string) =>
    scenario("raft", { rate: 200, timeout: "1 s", preVote: true }, [`isolation node=2 at=${at}`]);
  const backup = { mode: "asynchronous", failover: false, payload: "1 kB", rate: 2000 };
  const growing = [
    [cut("0.5s"), 5],
    [cut("0s"), 1],
    [cut("5s"), 5],
    [scenario("primary-backup", { ...backup, rtts: "20 ms", siteBandwidth: "10 Mbit/s" }), 5],
    [
      scenario("primary-backup", {
        ...backup,
        cores: 4,
        serialExecution: true,
        machine: "node 1: cpuExecute=1ms",
      }),
      5,
    ],
  ] as const;
  for (const [i, [system, runs]] of growing.entries()) {
    const subject = study(system).compareWith("replicaLag = 1 s", { tolerance: 1000 });
    const result = await subject.run({ ...RUN, runs, operations: 1000, warmUp: 100, measure });
    assert.deepEqual(lagIn(result), [Number.NaN, Number.NaN], `case ${i}`);
    assert.equal(result.record().verdict, "undecided");
    assert.match(String(result.table()), /grows +.*\n[\s\S]*replica lag has no mean/);
  }
});

test("a replica that keeps up has its lag beside one that does not, and a fault that heals leaves a mean", async () => {
  const cut = (when: string) =>
    scenario("raft", { rate: 200, timeout: "1 s", preVote: true }, [`isolation node=2 ${when}`]);
  const metrics = ["replicaLag(node=1)", "replicaLag(node=2)", "replicaLag(node=2).max"];
  const lagsOf = async (when: string): Promise<number[]> => {
    const result = await study(cut(when)).run({ ...RUN, operations: 1000, warmUp: 100, measure: metrics });
    return result.records({ metrics }).map(({ estimate }) => estimate);
  };
  const [healthy, ...lost] = await lagsOf("at=1s");
  assertNear(healthy, 1 / 200, 0.15);
  assert.deepEqual(lost, [Number.NaN, Number.NaN]);
  assertNear((await lagsOf("at=3s lasts=1s"))[2], 1, 0.1);
});

thorough("no analysis gives a mean to a lag that grows", async () => {
  // The link carries about 1,170 writes per second.
  const link = { rtts: "20 ms", siteBandwidth: "10 Mbit/s", payload: "1 kB", rate: 500 };
  const subject = study(scenario("primary-backup", { mode: "asynchronous", failover: false, ...link }));
  const options = { seed: 1, workers: 1, progress: false, measure: "replicaLag" } as const;
  const search = { ...options, over: { rate: [500, 2000] }, grid: 2, refine: 1 } as const;
  const [{ from, to }] = (await subject.sensitivity({ rate: [400, 2000] }, options)).rows;
  assert.deepEqual([from.value === null, to.value], [false, null]);
  const holds = await subject.compareWith("replicaLag = 10 ms").whereItHolds(search);
  assert.deepEqual([holds.rows[0].verdict, holds.rows.at(-1)?.verdict], ["inside", "outside"]);
  assert.match(String(holds.table()), /no mean +differs/);
  const links = { wide: { siteBandwidth: 1e7 }, narrow: { siteBandwidth: 2e6 } };
  assert.match((await subject.difference(links, options)).headline, /grows without bound in narrow/);
  const race = await subject.sweep({ siteBandwidth: [1e7, 1e8] }).crossover(search);
  assert.match(String(race), /siteBandwidth = 100000000 beats .* at 2 of 2/);
});
