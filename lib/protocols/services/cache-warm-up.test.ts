/** Checks the default cache warm-up against closed forms and against the hit rates of simulated runs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type PopularitySpec, popularity } from "../../core/random/key-popularity.ts";
import type { ServicesInput, StepInput } from "../../core/services/description.ts";
import { workload } from "../../core/spec/workloads.ts";
import { defaultLengths } from "../../measure/planning/run-lengths.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { services } from "./describe-services.ts";

const cache = (entries: number): StepInput => ({ cache: { entries } });

const warmUpOf = (graph: ServicesInput, keys: PopularitySpec): number =>
  defaultLengths(services(graph), workload.poisson(1000, { popularity: keys })).warmUp;

function near(actual: number, expected: number, tolerance: number): void {
  assert.ok(Math.abs(actual / expected - 1) <= tolerance, `got ${actual}, expected ${expected}`);
}

slow("with skewed keys, measurement starts at the hit rate of Che's approximation", () => {
  const graph = { web: { steps: [cache(5000)] } };
  const keys = popularity.zipf(100_000, 1.3);
  const options = { seed: 1, warmUp: warmUpOf(graph, keys), operations: 20_000, history: "off" } as const;
  const load = workload.poisson(1000, { popularity: keys });
  const { own } = simulateRun(protocolNamed("services"), services(graph), load, options);
  near(own.cacheHitShare, 0.942, 0.004);
});

// With n equally popular keys, the miss rate of an empty cache after t lookups is exp(−t/n). The warm-up ends when it is
// 1% above the steady miss rate, or at 0.5%.
const lookupsUntil = (missRate: number, keys: number): number => -keys * Math.log(missRate);

test("a cache that holds the hot set is warm only once cold keys have filled the rest", () => {
  const keys = popularity.hot(100_100, { hotKeys: 100, share: 0.95 });
  near(warmUpOf({ web: { steps: [cache(50_100)] } }, keys), lookupsUntil(0.505, 100_000) / 0.05, 0.01);
});

test("a cache behind another cache fills from that cache's misses", () => {
  const graph = { web: { steps: [cache(9000), { call: "api" }] }, api: { steps: [cache(5000)] } };
  const expected = lookupsUntil(0.101, 10_000) + lookupsUntil(0.505, 10_000) / 0.1;
  near(warmUpOf(graph, popularity.uniform(10_000)), expected, 0.01);
});

test("replicated caches each load every key, and sharded caches load each key once", () => {
  const graph = (byKey: boolean): ServicesInput => ({
    web: { steps: [{ call: "api", byKey }] },
    api: { servers: 4, steps: [cache(10_000)] },
  });
  const keys = popularity.uniform(10_000);
  near(warmUpOf(graph(false), keys), 4 * lookupsUntil(0.005, 10_000), 0.01);
  near(warmUpOf(graph(true), keys), lookupsUntil(0.005, 10_000), 0.01);
});

test("a cache that no request reaches in the steady state adds no warm-up", () => {
  const keys = popularity.uniform(10_000);
  const alone = warmUpOf({ web: { steps: [cache(10_000)] } }, keys);
  assert.equal(warmUpOf({ web: { steps: [cache(10_000), cache(100)] } }, keys), alone);
});

test("a run covers one move of a shifting hot spot", () => {
  const hot = popularity.hot(100_000, { hotKeys: 1000, share: 1 });
  const load = workload.poisson(1000, {
    popularity: popularity.shifting(hot, { every: 60, unit: "seconds", step: 1000 }),
  });
  const lengths = defaultLengths(services({ web: { steps: [cache(1000)] } }), load);
  assert.deepEqual([lengths.warmUp, lengths.operations], [60_000, 60_000]);
});
