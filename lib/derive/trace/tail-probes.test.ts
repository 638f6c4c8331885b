import assert from "node:assert/strict";
import { test } from "node:test";
import { average } from "../../core/math/sum.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { LOCAL, scripted } from "../behaviors.fixture.ts";
import { clientsAt, screenedFor, subjectFor } from "../structures.fixture.ts";
import {
  controlledQuantile,
  quantilesOf,
  requestsForTail,
  TAIL_JOB,
  type TailSample,
} from "./tail-probes.ts";

const SERVICE = 30e-6;
const EXPECTED = { idleLatency: SERVICE, capacity: 1 / SERVICE, fullRate: 1 / SERVICE, messages: 0 };

/** Probes at a utilization of 25%. That takes 800 / 0.75² requests, which are 1423. */
const sampleOf = (subject = subjectFor(LOCAL), highest = 0.5): TailSample | null =>
  TAIL_JOB.run(screenedFor(subject), subject.at, 0.25 / SERVICE, EXPECTED, 0, highest);

test("the percentile, the latency, the utilization, and the messages each can decide a probe's length", () => {
  const requests = (changes: object, p = 0.5) =>
    requestsForTail({ ...EXPECTED, fullRate: 100, ...changes }, 50, p);
  assert.deepEqual(
    [requests({}), requests({}, 1 - 2 ** -8), requests({ idleLatency: 4 }), requests({ messages: 999 })],
    [3200, 30 * 256, 4000, 250],
  );
  assert.deepEqual([requests({ messages: 24_999 }), requests({ messages: 25_000 })], [60, null]);
});

test("a quantile is corrected by the slope times the ideal queue's error, unless the slope is negative", () => {
  const corrected = (latencies: number[]) => controlledQuantile(latencies, [0, 2, 4], 0.5, 0.5);
  assert.deepEqual([corrected([10, 16, 22]), corrected([22, 16, 10])], [16 - 3 * 1.5, 16]);
});

test("the latencies of an M/D/1 queue are its ideal waits and a service time, which give its exact percentiles", () => {
  const sample = sampleOf() as TailSample;
  assert.deepEqual([sample.latencies.length, sample.clientLatencies.length], [1423, 1423]);
  for (const [i, wait] of sample.waits.entries()) near(sample.latencies[i], wait + SERVICE, 1e-6);
  near(sample.utilization, 0.25);
  near(average(sample.waits), SERVICE / 6, 0.2);
  // Below one service time, P(W ≤ t) = (1 − ρ) exp(λt).
  near(quantilesOf(sample)(0.9, false), SERVICE * (1 + 4 * Math.log(0.9 / 0.75)), 1e-4);
});

test("a tenth more requests come before the measured ones and after them", () => {
  let sent = 0;
  const counting = scripted((position) => {
    sent = position;
    return {};
  });
  sampleOf(subjectFor(counting));
  assert.equal(sent, 1423 + 2 * 143);
});

test("locations are drawn at random, and only the client's percentiles include their round trips", () => {
  const sample = sampleOf(subjectFor(LOCAL, clientsAt("leader", "lan"))) as TailSample;
  const isRemote = sample.clientLatencies.map((latency) => latency > 2e-3);
  near(average(isRemote.map(Number)), 0.5, 0.1);
  near(average(isRemote.map((one, i) => Number(one === isRemote[i + 1]))), 0.5, 0.1);
  assert.deepEqual(
    [false, true].map((isAtClient) => quantilesOf(sample)(0.9, isAtClient) > 2e-3),
    [false, true],
  );
});

test("there is no sample if a request fails, or if the probe would be too long", () => {
  assert.equal(sampleOf(subjectFor(scripted((i) => ({ isDropped: i === 500 })))), null);
  assert.equal(sampleOf(undefined, 0.99999), null);
});
