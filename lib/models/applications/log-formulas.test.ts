/** Checks the replicated-log models against special cases and an independent calculation. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { consumerCatchUp } from "./consumer-catch-up.ts";
import { logCommitLatency } from "./log-commit-latency.ts";

const near = (found: number, truth: number, tolerance = 1e-9): void =>
  assert.ok(Math.abs(found - truth) <= tolerance * Math.abs(truth), `${found}: ${truth}`);

test("latency is the round trips without linger, adds half the linger at high rates, and less if batches fill", () => {
  const trips = { leaderTrip: 0.001, followerTrips: [0.002, 0.005] };
  near(logCommitLatency({ arrivalRate: 1e-9, ...trips }).commitLatency, 0.006);
  near(logCommitLatency({ arrivalRate: 1e5, linger: 0.01, ...trips }).gathering, 0.005, 2e-3);
  // At a low rate, each request is alone in its batch and waits for the full linger time.
  near(logCommitLatency({ arrivalRate: 1e-6, linger: 0.01, ...trips }).gathering, 0.01, 1e-6);
  const full = logCommitLatency({ arrivalRate: 1000, linger: 100, batchLimit: 9, ...trips });
  near(full.batch, 9);
  near(full.gathering, 8 / 2000);
});

test("a batch holds the first request plus those that arrive within the linger time, up to the limit", () => {
  const rate = 700;
  const linger = 0.01;
  const limit = 12;
  // Sum over the Poisson probabilities of k arrivals.
  let batch = 0;
  let chance = Math.exp(-rate * linger);
  let sum = 0;
  for (let k = 0; k < limit - 1; k++) {
    batch += (1 + k) * chance;
    sum += chance;
    chance *= (rate * linger) / (k + 1);
  }
  batch += limit * (1 - sum);
  near(
    logCommitLatency({ arrivalRate: rate, linger, batchLimit: limit, leaderTrip: 0, followerTrips: [0] })
      .batch,
    batch,
  );
});

test("spare capacity drains the backlog, and consumers beyond the partition count do not help", () => {
  const given = { arrivalRate: 1500, pause: 60, workTime: 0.001, partitions: 2 };
  assert.equal(consumerCatchUp({ ...given, consumers: 2 }).catchUpTime, 180);
  assert.equal(consumerCatchUp({ ...given, consumers: 5 }).catchUpTime, 180);
  assert.equal(consumerCatchUp({ ...given, consumers: 5 }).backlog, 90_000);
  assert.equal(consumerCatchUp.evaluate({ ...given, consumers: 1 }).stable, false);
});

test("the consumer with the most partitions determines the catch-up time", () => {
  const given = { arrivalRate: 1800, pause: 10, workTime: 0.002, consumers: 4 };
  // With five partitions, one consumer receives 720 records per second and can process 500.
  const isStable = (partitions: number): boolean => consumerCatchUp.evaluate({ ...given, partitions }).stable;
  assert.deepEqual([4, 5, 6, 7, 8].map(isStable), [true, false, false, false, true]);
  near(consumerCatchUp({ ...given, arrivalRate: 1000, partitions: 5 }).catchUpTime, 4000 / (500 - 400));
});

test("a producer cannot send more than its window of full batches per round trip", () => {
  const given = { batchLimit: 2, leaderTrip: 0.05, followerTrips: [0.05] };
  const isStable = (arrivalRate: number): boolean =>
    logCommitLatency.evaluate({ ...given, arrivalRate }).stable;
  assert.deepEqual([99, 101].map(isStable), [true, false]);
});

test("an acknowledgment does not wait for a single consumer's copy, which leaves before the next batch arrives", () => {
  const busy = { arrivalRate: 7900, linger: 0.005, batchLimit: 16, recordTime: 8.2e-5 };
  const latency = (copies: number): number =>
    logCommitLatency({ ...busy, leaderTrip: 5e-4, followerTrips: [0], copies }).commitLatency;
  assert.equal(latency(1), latency(0));
});
