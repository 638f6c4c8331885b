import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, simulation, study } from "../index.ts";

const QUIET = { seed: 1, workers: 1, progress: false, operations: 500, precision: 0.5 } as const;
const DESIGNS = { slow: { service: "2 ms" }, fast: { service: "1 ms" } };

const local = simulation("local", { rate: "100/s", service: "1 ms" }, (sim) => {
  const server = sim.resource("server", 1);
  sim.arrivals(function* () {
    yield* server.use(sim.settings.service);
  });
});

test("difference and sensitivity name a simulation's response time, and keep its key", async () => {
  const difference = await study(local).difference(DESIGNS, QUIET);
  const sensitivity = await study(local).sensitivity({ service: "±20%" }, QUIET);
  for (const result of [difference, sensitivity])
    for (const text of [String(result), String(result.table()), JSON.stringify(result.plot().layout)]) {
      assert.match(text, /response time|responseTime/);
      assert.doesNotMatch(text, /client ?latency/i);
    }
  assert.equal(difference.differences[0].measure, "clientLatency");
  assert.equal(sensitivity.effects[0].measure, "clientLatency");
});

test("difference and sensitivity say response time only where it is the client latency", async () => {
  const cases = [
    [scenario("station", { rate: "100/s" }), "serviceTime", /response ?time/i],
    // The tail commits a write before the client hears of it.
    [scenario("chain", { nodes: 3, rate: "100/s" }), "rtt", /client ?latency/i],
    [scenario("raft", { nodes: 3, rate: "100/s", clients: "LAN" }), "rtt", /client ?latency/i],
  ] as const;
  for (const [system, setting, name] of cases) {
    const designs = { slow: { [setting]: "2 ms" }, fast: { [setting]: "1 ms" } };
    assert.match((await study(system).difference(designs, QUIET)).headline, name);
    assert.match(String(await study(system).sensitivity({ rate: "±20%" }, QUIET)), name);
  }
});
