import assert from "node:assert/strict";
import { test } from "node:test";
import { counted, defineProtocol, scenario, simulation, study } from "../../index.ts";

const ONE_THREAD = { seed: 1, workers: 1 };

test("a level, a count, and a percentile over time have their values by hand", async () => {
  const ramp = simulation("ramp", { duration: "4 s" }, function* (sim) {
    for (let tick = 0; ; tick++) {
      for (const side of [1, 2]) sim.level("depth", side * tick, { side });
      sim.count("events", tick);
      sim.record("tick", tick);
      yield* sim.sleep(0.5);
    }
  });
  const result = await study(ramp).run({ ...ONE_THREAD, runs: 5 });
  const series = (metric: string, by?: string): number[] =>
    result.overTime(metric, { interval: "2 s", ...(by && { by }) }).map(({ estimate }) => estimate);
  assert.deepEqual(
    result.overTime("depth", { interval: 2 }).map(({ time }) => time),
    [1, 3],
  );
  assert.deepEqual(series("depth"), [2.25, 8.25]);
  assert.deepEqual(series("depth", "side"), [1.5, 5.5, 3, 11]);
  assert.deepEqual(series("events"), [3, 11]);
  assert.deepEqual(series("tick.p75"), [2, 6]);
  assert.equal(result.plot({ x: "time", y: "depth", series: "side" }).layout.xaxis?.title?.text, "time [s]");
  assert.throws(() => series("depth", "client"), /unknown label of depth "client"/);
  assert.deepEqual(
    result.warnings.map(({ code }) => code),
    ["growing-quantity", "growing-quantity", "drift"],
  );
});

test("the intervals of an infinite-server queue's filling cover its closed form", async () => {
  const filling = simulation("filling", { rate: "50/s", duration: "4 s", warmUp: 0 }, (sim) => {
    const servers = sim.resource("servers", Number.POSITIVE_INFINITY);
    sim.arrivals(function* () {
      sim.level("busy", servers.busy + 1);
      yield* servers.use("exponential(mean=1 s)");
      sim.level("busy", servers.busy);
    });
  });
  const rows = (await study(filling).run({ ...ONE_THREAD, runs: 5 })).overTime("busy", {
    interval: 0.1,
    runs: 200,
  });
  assert.equal(rows.length, 40);
  for (const { time, estimate, low, high } of rows)
    assert.ok(Math.abs(estimate - 50 * (1 - Math.exp(-time))) < high - low, `${estimate} at ${time} s`);
});

test("rounds are counted without a unit, and a run that has ended keeps its last level", async () => {
  const doubling = simulation("doubling", { nodes: 8 }, function* (sim) {
    for (let informed = 1; informed < sim.settings.nodes; informed *= 2) {
      sim.level("informed", informed);
      yield* sim.nextRound();
      sim.level("informed", 2 * informed);
    }
    return { rounds: sim.now };
  });
  const result = await study(doubling)
    .sweep({ nodes: [4, 8] })
    .run({ ...ONE_THREAD, measure: "rounds" });
  assert.deepEqual(
    result.records().map(({ estimate, unit }) => [estimate, unit]),
    [
      [2, "1"],
      [3, "1"],
    ],
  );
  const rows = result.overTime("informed");
  assert.deepEqual(
    rows.map(({ round, estimate }) => `${round}:${estimate}`).join(" "),
    "0:1 1:2 2:4 3:4 0:1 1:2 2:4 3:8",
  );
});

test("a shipped system has each node's utilization and queue over time", async () => {
  const slowed = scenario("station", { nodes: 1, rate: 500, cpuReceive: "1 ms", duration: "8 s" }, [
    "slow-node node=0 factor=4 at=4s lasts=2s",
  ]);
  const result = await study(slowed).run({ ...ONE_THREAD, runs: 5 });
  const at = (metric: string, time: number): number =>
    result.overTime(metric, { interval: 2 }).find((row) => row.time === time && row.node === 0)?.estimate ??
    Number.NaN;
  assert.ok(Math.abs(at("cpu.utilization", 1) - 0.5) < 0.03);
  assert.ok(at("cpu.utilization", 5) > 0.98);
  // For 2 s, 500 requests arrive per second, and 250 are served.
  assert.ok(Math.abs(at("cpu.waiting", 6) - 500) < 50);
});

test("every series of a node's resources can be plotted, with the values of its rows", async () => {
  const result = await study(scenario("raft", { fsync: "1 ms", groupCommit: false })).run({
    ...ONE_THREAD,
    runs: 5,
    operations: 100,
    warmUp: 10,
  });
  for (const resource of ["cpu", "egress", "ingress", "disk"])
    for (const y of [`${resource}.utilization`, `${resource}.waiting`]) {
      const rows = result.overTime(y, { runs: 1 }).filter((row) => Reflect.get(row, "node") === 0);
      const options = { x: "time", y, runs: 1, ...(rows[0].unit === "s" && { yUnit: "s" }) } as const;
      const traces = result.plot(options).data as { y?: unknown[] }[];
      const values = JSON.stringify(rows.map(({ estimate }) => estimate));
      assert.ok(rows.length > 10 && traces.some((trace) => JSON.stringify(trace.y) === values), y);
    }
});

test("a user's protocol has its own metrics and its throughput over time", async () => {
  const late = defineProtocol({
    name: "late",
    answers: "none",
    messages: {},
    boot: () => ({ all: 0, late: 0 }),
    counts: (node) => ({ ...node }),
    measures: {
      lateShare: { dimension: "one", title: "late", meaning: "late", of: counted.part("late", "all") },
    },
    request(node, operation, context) {
      node.all++;
      node.late += Number(context.localTime() >= 2);
      context.reply(operation, 0);
    },
  });
  const result = await study(
    scenario(late, { nodes: 1, rate: 100, arrivals: "deterministic", duration: 4 }),
  ).run({ ...ONE_THREAD, runs: 5 });
  const [shares, rates] = ["lateShare", "throughput"].map((metric) =>
    result.overTime(metric, { interval: 1 }).map(({ estimate }) => estimate),
  );
  assert.deepEqual(
    shares.map((share) => Number(share.toFixed(1))),
    [0, 0, 1, 1],
  );
  for (const rate of rates) assert.ok(Math.abs(rate - 100) <= 1.01);
});
