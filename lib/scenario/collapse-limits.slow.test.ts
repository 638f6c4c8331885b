/** Tests that simulated services recover below a predicted tipping point, and stay down above it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "./scenario.ts";
import { runOnce } from "./simulation/run-once.ts";

function recovers(
  settings: object,
  faults: string[],
  operations: number,
  metric = "recoveredAfterSlowNode",
): boolean {
  const service = scenario("services", () => ({ hardware: "ideal", rtt: 0, ...settings }), faults);
  return Number.isFinite(
    runOnce(service, { seed: 1, operations, history: "off", moments: [metric] }).own[metric],
  );
}

const balancer = { system: "balancer", policy: "least-connections", retries: 1 };

test("a slow optional dependency exhausts the caller's threads, unless its timeout is short enough", () => {
  // 400 requests per second hold 28 of the 32 threads with the short timeout, and need 44 with the long one.
  const outcomes = ["60 ms", "100 ms"].map((timeout) => {
    const web = { workers: 32, steps: [{ work: "10 ms" }, { call: "reviews", timeout, optional: true }] };
    const services = { web, reviews: { workers: 1000, steps: [{ work: "10 ms" }] } };
    return recovers({ services, rate: 400, timeout: 2 }, ["slow-node node=2 factor=1000 at=10s"], 24_000);
  });
  assert.deepEqual(outcomes, [true, false]);
});

test("a hot key keeps its shard in a retry storm, although the store is mostly idle", () => {
  // The hot shard gets 37% of the calls, twice each, and serves 200 per second. The limit is 270 per second.
  const web = { workers: 10_000, steps: [{ call: "store", byKey: true, timeout: "200 ms", retries: 1 }] };
  const services = { web, store: { servers: 10, steps: [{ work: "5 ms" }] } };
  const settings = { services, keys: 1000, popularity: "hot:0.3", timeout: 2 };
  const outcomes = [240, 300].map((rate) =>
    recovers({ ...settings, rate }, ["pause role=store at=20s lasts=1s"], 100 * rate, "recoveredAfterPause"),
  );
  assert.deepEqual(outcomes, [true, false]);
});

test("an autoscaler ends an overload only if its servers start before clients time out", () => {
  const pool = { ...balancer, servers: 18, serviceTime: 0.1, tryTimeout: 10, rate: 70 };
  const autoscaler = { autoscaler: "kubernetes", scaleTarget: 0.7, scaleFrom: 10 };
  const outcomes = [10, 180].map((scaleDelay) =>
    recovers({ ...pool, ...autoscaler, scaleDelay }, ["slow-node role=server factor=1.57 at=120s"], 42_000),
  );
  assert.deepEqual(outcomes, [true, false]);
});

test("an overload outlasts the rollback of a slow version that reached too many servers", () => {
  // Ten slow servers overload the pool. The rollback comes after 60 s.
  const pool = { ...balancer, servers: 20, serviceTime: 0.05, tryTimeout: 1, rate: 240 };
  const outcomes = [8, 4].map((step) => {
    const rollout = Array.from(
      { length: 60 / step },
      (_, i) => `slow-node node=${i + 1} factor=5 at=${30 + i * step}s lasts=${60 - i * step}s`,
    );
    return recovers(pool, rollout, 48_000);
  });
  assert.deepEqual(outcomes, [true, false]);
});
