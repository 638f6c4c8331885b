import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";

test("a course over time has a record for each interval, at its middle, or at its end for a queue", async () => {
  const setup = scenario("raft", { nodes: 3, rate: 1000, arrivals: "deterministic" });
  const result = await study(setup).run({
    seed: 1,
    runs: 2,
    operations: 50,
    warmUp: 5,
    workers: 1,
    progress: false,
  });
  const grid = { interval: "10 ms", until: "30 ms" } as const;
  const throughput = result.overTime("throughput", grid);
  assert.deepEqual(
    throughput.map(({ time }) => time),
    [0.005, 0.015, 0.025],
  );
  for (const value of [throughput[2].estimate, throughput[2].low]) near(value, 1000, 1e-6);
  const queues = result.overTime("cpu.waiting", { ...grid, runs: 1 });
  assert.deepEqual(
    [queues.length, queues.slice(0, 3).map(({ time }) => time), queues[0].low],
    [9, [0.01, 0.02, 0.03], Number.NaN],
  );
  assert.equal(result.overTime("commitLatency", { ...grid, by: "run", runs: 2 }).length, 6);
  assert.throws(() => result.overTime("throughput", { ...grid, by: "node" }), /has no label/);
});
