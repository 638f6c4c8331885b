/** Tests studies of many M/M/1 queues, each of which has a mean latency of 1 ms / (1 − ρ). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineProtocol, scenario, study } from "../../index.ts";

const QUIET = { workers: 1, progress: false } as const;
const IDEAL = { hardware: "ideal", rtt: 0 } as const;

const alone = defineProtocol({
  name: "each-alone",
  entry: "any",
  answers: "none",
  boot: () => ({}),
  request: (_node, operation, context) => context.reply(operation, -1),
  messages: {},
});

const api = { replicas: 200, workers: 1, steps: [{ work: "exponential(mean=1 ms)" }] };
const SYSTEMS = {
  "the replicas of a service": scenario("services", {
    ...IDEAL,
    services: JSON.stringify({ api }),
    balancing: "random",
    rate: 160_000,
  }),
  "the nodes of a user's protocol": scenario(alone, {
    rtt: 0,
    bandwidth: "none",
    nodes: 200,
    clients: "every node",
    cpuReceive: "exponential(mean=1 ms)",
    cpuSend: 0,
    rate: 160_000,
  }),
};

for (const [name, system] of Object.entries(SYSTEMS))
  test(`${name} reach their steady state, although 200 of them take long to fill`, async () => {
    const [{ state, reason, measures }] = (await study(system).run({ ...QUIET, seed: 1 })).rows;
    assert.equal(state, "steady", String(reason));
    assert.ok(Math.abs(Number(measures.clientLatency?.mean) / 0.005 - 1) < 0.03);
  });

test("runs of a fixed length that end before the queues are full do not refute the exact model", async () => {
  const pool = scenario("balancer", {
    ...IDEAL,
    servers: 200,
    policy: "random",
    serviceTime: "1 ms",
    rate: 160_000,
  });
  const [row] = (await study(pool).run({ ...QUIET, seed: 7, runs: 5, operations: 5000 })).rows;
  assert.ok(Number(row.measures.clientLatency?.high) < 0.0045);
  assert.match(row.warnings.find(({ code }) => code === "too-short")?.message ?? "", /parallel queues/);
  assert.ok(row.comparisons.every(({ verdict }) => verdict !== "differs"));
});
