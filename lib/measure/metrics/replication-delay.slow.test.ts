import assert from "node:assert/strict";
import { test } from "node:test";
import { mean } from "simple-statistics";
import { sized } from "../../cases.fixture.ts";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";

const RUN = { seed: 1, runs: 5, workers: 1, progress: false } as const;
const DELAY = { ...RUN, measure: "replicationDelay" } as const;
const ASYNC = { mode: "asynchronous", failover: false, operations: 300 } as const;

test("a write takes one way to its standby at every rate, also if a run is shorter than that", async () => {
  const result = await study(
    scenario("postgres", { rtt: "100 ms", fsync: "none", operations: 300, warmUp: 10 }),
  )
    .sweep({ rate: [1, 100, 15_000] })
    .compareWith("replicationDelay = rtt / 2", { tolerance: 0.01 })
    .run(RUN);
  assert.deepEqual(
    result.rows.map(({ comparisons }) => comparisons[0].verdict),
    ["agrees", "agrees", "agrees"],
  );
});

test("each replica has its own delay, in rows, samples, a CDF, and over time", async () => {
  const rtts = "20ms,100ms";
  const measure = [
    "replicationDelay",
    "replicationDelay.p90",
    "replicationDelay(node=1)",
    "replicationDelay(node=0)",
  ];
  const result = await study(scenario("primary-backup", { ...ASYNC, rtts, rate: 100 })).run({
    ...RUN,
    measure,
  });
  const [{ measures }] = result.rows;
  near(Number(measures.replicationDelay?.mean), 0.03, 0.01);
  near(Number(measures.replicationDelay?.quantiles.p90.mean), 0.05, 0.01);
  near(Number(measures["replicationDelay(node=1)"]?.mean), 0.01, 0.01);
  assert.match(String(result.table()), /delay of node 0 has no value, because no write reached/);
  const values = result.samples("replicationDelay").map(({ value }) => value);
  near(values.length, 2 * 5 * 300, 0.02);
  near(mean(values), Number(measures.replicationDelay?.mean));
  assert.match(String(result.cdfPlot().layout.xaxis?.title?.text), /replication delay/i);
  for (const { estimate } of result.overTime("replicationDelay(node=2)", { interval: 1 }))
    near(estimate, 0.05, 0.01);
});

test("a Raft follower learns of a commit from the next write or heartbeat", async () => {
  const system = scenario("raft", { rate: 10, heartbeatInterval: "50 ms", rtt: "0.1 ms", operations: 1000 });
  const [{ measures }] = (await study(system).run(DELAY)).rows;
  near(Number(measures.replicationDelay?.mean), (1 - Math.exp(-10 * 0.05)) / 10, 0.03);
});

test("the delay includes a replica's queue of commands", async () => {
  const backup = { nodes: 2, rtt: 0, cores: 4, serialExecution: true, machine: "node 1: cpuExecute=1ms" };
  const system = scenario("primary-backup", { ...ASYNC, ...backup, rate: 500, operations: 4000 });
  const [{ measures }] = (await study(system).run(DELAY)).rows;
  // An M/D/1 queue at a utilization of 50%.
  near(Number(measures.replicationDelay?.mean), 0.0015, 0.05);
});

test("measuring the delay changes no other metric", async () => {
  for (const runs of [1, 5]) {
    const faults = runs === 1 ? [] : ["crash node=1 at=1s lasts=2s"];
    const subject = study(scenario("raft", { rate: 200, operations: 1000, timeout: "1 s" }, faults));
    const [plain] = (await subject.run({ ...RUN, runs, measure: "commitLatency" })).rows;
    const [watched] = (await subject.run({ ...RUN, runs, measure: ["commitLatency", "replicationDelay"] }))
      .rows;
    const { replicationDelay, ...others } = watched.measures;
    assert.ok(replicationDelay);
    assert.deepEqual([others, watched.kept?.digests], [plain.measures, plain.kept?.digests]);
  }
});

test("a delay that grows has no mean, and no formula agrees with it", async () => {
  const link = { rtts: "20 ms", siteBandwidth: "10 Mbit/s", payload: "1 kB", operations: 2000 };
  const overloaded = study(scenario("primary-backup", { ...ASYNC, ...link })).sweep({
    rate: sized([2000], [2000, 50_000]),
  });
  const cutOff = study(
    scenario("raft", { rate: 100, operations: 500, timeout: "1 s" }, ["partition groups=0,1|2 at=3s"]),
  );
  for (const subject of [overloaded, cutOff]) {
    const { rows } = await subject.compareWith("replicationDelay = 1 s", { tolerance: 100 }).run(RUN);
    for (const { measures, comparisons } of rows) {
      assert.equal(measures.replicationDelay, null);
      assert.notEqual(comparisons[0].verdict, "agrees");
    }
  }
});

test("a write that is still missing counts with its age, and makes the value a lower bound", async () => {
  const far = scenario("primary-backup", { ...ASYNC, rtt: "100 s", rate: 1, operations: 2, warmUp: 0 });
  const result = await study(far).compareWith("replicationDelay = 10 s", { tolerance: 1 }).run(RUN);
  const [{ measures, comparisons, warnings }] = result.rows;
  // The runs go on for 10 s, and the writes need 50 s.
  near(Number(measures.replicationDelay?.mean), 10, 0.2);
  assert.deepEqual(
    [comparisons[0].verdict, warnings.map(({ code }) => code)],
    ["undecided", ["lower-bound"]],
  );
});

test("a crash at time 0 is like one a nanosecond later", async () => {
  for (const lasts of ["", " lasts=1s"]) {
    const [atOnce, later] = await Promise.all(
      ["0s", "1ns"].map(async (at) => {
        // By default, only the later crash would end the warm-up.
        const system = scenario("raft", { rate: 100, operations: 500, warmUp: 1000, timeout: "2 s" }, [
          `crash node=2 at=${at}${lasts}`,
        ]);
        const measure = ["replicationDelay", "replicaLag", "dataRate"];
        const { rows } = await study(system).run({ ...RUN, measure });
        return measure.map((name) => Number(rows[0].measures[name]?.mean));
      }),
    );
    for (const [i, value] of atOnce.entries()) near(value, later[i], 0.05);
  }
});

const STANDBY = {
  mode: "asynchronous",
  rtt: "10 ms",
  rate: 100,
  duration: "20 s",
  warmUp: 0,
  timeout: "1 s",
};

test("an outage shows in its interval wherever it lies in a run", async () => {
  const system = scenario("primary-backup", STANDBY, ["partition groups=0,1|2 at=12.5s lasts=1.5s"]);
  const result = await study(system).run({ ...RUN, measure: "replicaLag" });
  near(result.overTime("replicaLag", { interval: 4 })[3].estimate, 1.5 ** 2 / 2 / 4, 0.1);
});

test("a step in the delay is no growth, and a backlog that a schedule never drains is one", async () => {
  const step = await study(scenario("primary-backup", STANDBY, ["delay extra=20ms at=12s"])).run(DELAY);
  near(Number(step.rows[0].measures.replicationDelay?.mean), 0.005 + 0.4 * 0.02, 0.05);
  const { rate: _, ...others } = STANDBY;
  const slow = { cores: 4, serialExecution: true, machine: "node 1: cpuExecute=2ms" };
  const rising = { ...others, ...slow, schedule: "0 s=300/s,10 s=300/s,10 s=600/s,20 s=600/s" };
  const { rows } = await study(scenario("primary-backup", rising)).run(DELAY);
  assert.equal(rows[0].measures.replicationDelay, null);
});

test("a lower bound confirms neither a column nor a target", async () => {
  const far = study(
    scenario("primary-backup", { ...ASYNC, rtt: "100 s", rate: 1, operations: 2, warmUp: 0 }),
  );
  const twice = "twice = 2 * replicationDelay";
  const early = await far.withColumn(twice).compareWith("twice = 20 s", { tolerance: 1 }).run(RUN);
  const late = (await far.run(DELAY)).withColumn(twice).compareWith("twice = 20 s", { tolerance: 1 });
  for (const { rows } of [early, late]) assert.equal(rows[0].comparisons.at(-1)?.verdict, "undecided");
  const sized = study(
    scenario("primary-backup", { ...ASYNC, rtt: "1000 s", rate: 10, operations: 10, warmUp: 0 }),
  );
  const { answer } = await sized.size({ nodes: [2, 3] }, { ...RUN, meet: "replicationDelay <= 30 s" });
  assert.equal(answer, null);
});

test("a replica's last delays do not take on the backlog of another", async () => {
  const system = scenario("primary-backup", { ...ASYNC, rate: 1200, machine: "node 2: cpuReceive=1ms" });
  const result = await study(system).run({ ...RUN, measure: "replicationDelay(node=1)" });
  const values = result.samples("replicationDelay(node=1)").map(({ value }) => value);
  assert.ok(Math.max(...values) < 0.001, String(Math.max(...values)));
});
