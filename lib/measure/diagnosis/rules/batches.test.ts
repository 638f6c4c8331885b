import assert from "node:assert/strict";
import { test } from "node:test";
import { readSystem } from "../../../scenario/systems.ts";
import { findings, message } from "../rules.fixture.ts";
import { CLOSED, run, runs, startsAt } from "../runs.fixture.ts";
import type { Runs } from "../state.ts";
import { areCorrelated, fewRuns, shortBatches } from "./batches.ts";
import * as overload from "./overload.ts";
import { drift } from "./settling.ts";

const growthOverBatches = message(overload.growingLatency);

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
  startsAt(0.014, (slope) => growthOverBatches(batched((part) => 1 + slope * 1.25 * part)));
  assert.equal(growthOverBatches(batched((part) => 1 + part, CLOSED)), null);
});

test("a drift leaves a run unsettled, and a correlation calls for longer runs if it matters", () => {
  startsAt(0.05, (step) => message(drift)(batched((part) => (part < 40 ? 1 + step : 1 - step))));
  const matters = (size: number): boolean => findings(shortBatches)(batched(wave(0.95, size))).length > 0;
  assert.deepEqual([0.1, 0.001].map(matters), [true, false]);
});

test("batches get a warning only in systems whose coverage is unknown", () => {
  const warns = (name: string, isBatched: boolean, ...settings: string[]): boolean => {
    const { system, workload } = readSystem("x", name, settings);
    const given = isBatched ? batched(() => 1, { system, workload }) : runs({}, { system, workload });
    return findings(fewRuns)(given).length > 0;
  };
  assert.deepEqual(
    [
      warns("dynamo-store", true, "nodes=2", "replicas=2"),
      warns("dynamo-store", false),
      warns("raft", true),
      warns("dynamo-store", true, "nodes=1", "replicas=1", "read=1", "write=1"),
    ],
    [true, false, false, false],
  );
});
