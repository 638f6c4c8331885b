/** A service recovers from a fault only below the load that its failure mode can sustain, or with a mitigation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runOnce, scenario } from "../index.ts";

function recovers(settings: object, fault: string, metric: string, operations: number): boolean {
  const service = scenario("services", () => ({ hardware: "ideal", rtt: 0, ...settings }), [fault]);
  const { own } = runOnce(service, { seed: 1, operations, history: "off", moments: [metric] });
  return Number.isFinite(own[metric]);
}

test("a slowed store exhausts a connection pool if the rate times its service time exceeds the pool", () => {
  const withPool = (pool: number, rate: number): boolean => {
    const web = { workers: 10_000, steps: [{ call: "store", pool }] };
    const settings = {
      services: { web, store: { workers: 100, steps: [{ work: "5 ms" }] } },
      rate,
      timeout: 2,
    };
    return recovers(settings, "slow-node node=2 factor=2 at=10s", "recoveredAfterSlowNode", 60 * rate);
  };
  assert.deepEqual([withPool(4, 350), withPool(4, 450), withPool(8, 450)], [true, false, true]);
});

test("a dead optional dependency takes all workers if its timeout is too long", () => {
  const withTimeout = (timeout: string): boolean => {
    const web = { workers: 32, steps: [{ work: "10 ms" }, { call: "reviews", timeout, optional: true }] };
    const services = { web, reviews: { workers: 1000, steps: [{ work: "10 ms" }] } };
    const fault = "slow-node node=2 factor=1000 at=10s";
    return recovers({ services, rate: 400, timeout: 2 }, fault, "recoveredAfterSlowNode", 24_000);
  };
  // 400 requests per second need 28 and 44 workers.
  assert.deepEqual(["60 ms", "100 ms"].map(withTimeout), [true, false]);
});

test("a cold cache refills above the database's capacity only if its queue is bounded", () => {
  const withQueue = (queue?: number): boolean => {
    const steps = [{ cache: { entries: 10_000 } }, { call: "database", timeout: "200 ms" }];
    const services = { shop: { workers: 10_000, steps }, database: { steps: [{ work: "10 ms" }], queue } };
    const settings = { services, schedule: "0s=50/s,60s=50/s,61s=200/s", keys: 1000, timeout: 2 };
    return recovers(settings, "crash node=1 at=90s lasts=10ms", "recoveredAfterCrash", 40_000);
  };
  assert.deepEqual([withQueue(), withQueue(10)], [false, true]);
});

test("exponential backoff disperses a thundering herd", () => {
  const withBackoff = (backoff: string): boolean => {
    const members = { workers: 1000, steps: [{ call: "directory", timeout: "1 s", retries: 60, backoff }] };
    const services = { members, directory: { steps: [{ work: "10 ms" }] } };
    const settings = { services, users: 300, think: "exponential(mean=4 s)" };
    return recovers(settings, "pause node=2 at=20s lasts=10s", "recoveredAfterPause", 7200);
  };
  assert.deepEqual(["0 s", "1 s"].map(withBackoff), [false, true]);
});
