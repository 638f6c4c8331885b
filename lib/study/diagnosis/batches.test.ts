import assert from "node:assert/strict";
import { test } from "node:test";
import { readSystem } from "../../scenario/systems.ts";
import { areCorrelated, growthOverBatches, unsettledBatches } from "./batches.ts";
import { CLOSED, run, runs, startsAt } from "./runs.fixture.ts";
import { setupWarnings } from "./setup.ts";
import type { Runs } from "./state.ts";

/** Builds a run of 10,000 requests at 100/s, given the latency of each of its 80 parts. */
function batched(latencyOf: (part: number) => number, more: Partial<Runs> = {}): Runs {
  const batches = Array.from({ length: 10 }, (_, batch) => {
    const trend = Array.from({ length: 8 }, (_, i) => latencyOf(8 * batch + i));
    return run({ trend, values: trend });
  });
  return runs({}, { summaries: batches, wholes: [{ ...run(), batches }], ...more });
}

/** A cosine whose neighboring values have a given correlation. */
const wave = (correlation: number, size: number) => (part: number) =>
  1 + size * Math.cos(Math.acos(correlation) * part);

test("batches are correlated if neighboring eighths of them are", () => {
  assert.deepEqual(
    [-1, 0.4, 0.6].map((correlation) => areCorrelated(batched(wave(correlation, 0.1)))),
    [false, false, true],
  );
  assert.equal(areCorrelated(batched((part) => 1 + 1e-16 * part)), false);
  assert.equal(areCorrelated(runs()), false);
});

test("overloaded runs that each answer only their first requests have no neighbors to correlate", () => {
  const wholes = [1, 2].flatMap((latency) => batched((part) => (part === 0 ? latency : 0)).wholes ?? []);
  assert.equal(areCorrelated(runs({}, { wholes })), false);
});

test("two neighbors in each run are enough to find a correlation", () => {
  const wholes = [1, 2].flatMap((latency) => batched((part) => (part < 2 ? latency : 0)).wholes ?? []);
  assert.equal(areCorrelated(runs({}, { wholes })), true);
});

test("latency that grows over the batches is an overload, except in a closed loop", () => {
  // The parts are 1.25 s apart.
  startsAt(0.07, (slope) => growthOverBatches(batched((part) => 1 + slope * 1.25 * part)));
  assert.equal(growthOverBatches(batched((part) => 1 + part, CLOSED)), null);
});

test("a drift leaves a run unsettled, and a correlation does if longer runs can follow and it matters", () => {
  startsAt(0.05, (step) => unsettledBatches(batched((part) => (part < 40 ? 1 - step : 1 + step))));
  const stateAt = (size: number, canLengthen: boolean) =>
    unsettledBatches(batched(wave(0.95, size), { canLengthen }))?.state;
  assert.deepEqual(
    [stateAt(0.1, true), stateAt(0.1, false), stateAt(0.001, true)],
    ["unsettled", undefined, undefined],
  );
});

test("a first batch far from the others still belongs to the warm-up", () => {
  const withSpike = (at: number) => (size: number) =>
    unsettledBatches(batched((part) => (part === at ? 1 + 8 * size : 1)));
  startsAt(0.05, withSpike(0));
  assert.equal(withSpike(40)(1), null);
});

test("batches get a warning only in systems whose coverage is unknown", () => {
  const warns = (name: string, isBatched: boolean, ...settings: string[]): boolean => {
    const { system, workload } = readSystem("x", name, settings);
    const given = isBatched ? batched(() => 1, { system, workload }) : runs({}, { system, workload });
    return setupWarnings(given).some(({ code }) => code === "few-runs");
  };
  assert.deepEqual(
    [
      warns("dynamo-store", true),
      warns("dynamo-store", false),
      warns("raft", true),
      warns("dynamo-store", true, "nodes=1", "replicas=1", "read=1", "write=1"),
    ],
    [true, false, false, false],
  );
});
