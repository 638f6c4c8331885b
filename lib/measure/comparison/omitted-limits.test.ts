import assert from "node:assert/strict";
import { test } from "node:test";
import { models } from "../../models/index.ts";
import { readSystem } from "../../scenario/systems.ts";
import { omittedLimit } from "./omitted-limits.ts";

function limitOf(
  settings: readonly string[],
  commitLatency: number,
  ignored: string[] = [],
): string | undefined {
  const { system, workload } = readSystem("test", "raft", settings, []);
  const predicted = {
    capacity: Number.NaN,
    throughput: Number.NaN,
    commitLatency,
    clientLatency: Number.NaN,
  };
  return omittedLimit(models.leaderCommitLatency, ignored, system, workload, predicted);
}

/** Four packets hold 4,000 B, and a byte takes 1 µs. Two copies leave before that of the quorum's last follower. */
const LINK = ["nodes=5", "rate=1/s", "framing=50B/1000B", "bandwidth=8Mbit/s"];

function assertThreshold(payload: string, omitted: number): void {
  const limitAt = (factor: number): string | undefined =>
    limitOf([...LINK, `payload=${payload}`], 20 * omitted * factor);
  assert.deepEqual([0.99, 1.01].map(limitAt), ["a mix of values below and above four packets", undefined]);
}

test("with a mean above four packets, the smaller values rule out a model from 5% of the latency", () => {
  // A quarter of the values are below 4,000 B, with a mean of 2,000 B.
  assertThreshold("uniform(min=0B, max=16000B)", 2 * 0.25 * 2000e-6);
});

test("with a mean below four packets, the larger values rule out a model from 5% of the latency", () => {
  assertThreshold("exponential(mean=2000B)", 2 * Math.exp(-2) * 6000e-6);
});

test("a model without batch delay and pipeline does not apply if more requests are in flight than there are slots", () => {
  const settings = ["batchMax=64", "batchDelay=1ms", "pipeline=3", "rate=1000/s"];
  const ignored = ["limited pipeline", "batch delay"];
  assert.equal(limitOf(settings, 0.0031, ignored), "batches that wait for a pipeline");
  assert.equal(limitOf(settings, 0.0029, ignored), undefined);
  for (const one of ignored) assert.equal(limitOf(settings, 0.0031, [one]), undefined);
});
