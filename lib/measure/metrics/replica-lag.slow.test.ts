import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolIndex, type StudyResult, scenario, study } from "protolab";
import { sampled } from "../../cases.fixture.ts";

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
    warmUp: 20,
  };
  const system = scenario("primary-backup", { ...settings, heartbeatInterval: "10 s", timeout: "1 min" }, [
    "crash node=1 at=1s lasts=5s",
  ]);
  const [, peak] = lagIn(await study(system).run({ ...RUN, measure }));
  assert.ok(peak > 0.01 && peak < 0.04, String(peak));
});

test("a standby that missed 100 MB and gains 2.5 MB/s catches up in 40 s", async () => {
  const link = { nodes: 2, payload: "100 kB", bandwidth: "100 Mbit/s", rate: 100 };
  const outage = scenario("postgres", { ...link, timeout: "60 s", warmUp: 0, duration: "80 s" }, [
    "crash node=1 at=5s lasts=10s",
  ]);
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

test("a follower whose snapshots take longer than the log keeps never catches up", async () => {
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
    const [plain, lagging] = [await subject.run(RUN), await subject.run({ ...RUN, measure })];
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
