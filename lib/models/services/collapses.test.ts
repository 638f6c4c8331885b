/** Checks the restart, autoscaling, and rollout models against step-by-step queue calculations. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { restartHerd } from "./restart-herd.ts";
import { rolloutLimit } from "./rollout-limit.ts";
import { scalingDelay } from "./scaling-delay.ts";

const between = (min: number, max: number) => fc.double({ min, max, noNaN: true });

/** Returns whether a FIFO queue that starts full of abandoned attempts ever replies to a client in time. */
function comesBack(clients: number, timeout: number, pause: number): boolean {
  // Each service takes one time unit. The clients' attempts are evenly spaced over the retry period.
  const period = timeout + pause;
  let freeAt = 20 * period;
  for (let attempt = 0; attempt < 400 * clients; attempt++) {
    const sent = (attempt * period) / clients;
    freeAt = Math.max(freeAt, sent) + 1;
    if (freeAt - sent <= timeout) return true;
  }
  return false;
}

test("a service full of abandoned attempts recovers below the threshold but not above it", async () => {
  await fc.assert(
    fc.property(between(20, 60), between(0, 60), (timeout, pause) => {
      const { threshold } = restartHerd({ clients: 1, capacity: 1, timeout, pause });
      assert.equal(comesBack(0.9 * threshold, timeout, pause), true);
      assert.equal(comesBack(1.01 * threshold, timeout, pause), false);
    }),
    { numRuns: cases(200), seed: 3 },
  );
});

test("the computed safe backoff brings the retry storm's load to exactly 1", () => {
  const herd = { clients: 500, capacity: 20, timeout: 2 };
  const { safePause, stormLoad } = restartHerd(herd);
  assert.deepEqual([safePause, stormLoad], [23, 12.5]);
  assert.equal(restartHerd({ ...herd, pause: safePause }).stormLoad, 1);
  // With few clients, no backoff is needed.
  assert.equal(restartHerd({ ...herd, clients: 30 }).safePause, 0);
});

test("Kubernetes and machine startup delays add up to five minutes (Cluster Autoscaler FAQ)", () => {
  const { scalingDelay: delay } = scalingDelay({ scaleDelay: 10 + 5 + 210, arrivalRate: 2, capacity: 1 });
  assert.equal(delay, 300);
});

test("the backlog and the longest wait match a time-stepped queue", async () => {
  await fc.assert(
    fc.property(between(10, 100), between(1.01, 3), between(1, 200), (capacity, rise, start) => {
      const arrivalRate = rise * capacity;
      const law = scalingDelay({ arrivalRate, capacity, scaleDelay: start, timeout: 7 });
      const steps = 1000;
      let waiting = 0;
      for (let i = 0; i < steps; i++) waiting += ((arrivalRate - capacity) * law.scalingDelay) / steps;
      assert.ok(Math.abs(waiting / law.backlog - 1) < 1e-9);
      assert.ok(Math.abs(law.longestWait - waiting / capacity) < 1e-9 * law.longestWait);
      // With a delay of `latestDelay`, the last request waits exactly as long as the timeout.
      const last = scalingDelay({ arrivalRate, capacity, metricAge: law.latestDelay, scaleInterval: 0 });
      assert.ok(Math.abs(last.longestWait - 7) < 1e-9);
    }),
    { numRuns: cases(200), seed: 4 },
  );
});

test("a rollout causes overload exactly when the total server speed drops below the load", async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 200 }),
      between(0.05, 0.99),
      between(1.1, 50),
      (servers, load, slowdown) => {
        const { changed } = rolloutLimit({ servers, load, slowdown });
        for (let slow = 0; slow <= servers; slow++) {
          const speed = servers - slow + slow / slowdown;
          if (Math.abs(slow - changed) > 1e-6) assert.equal(speed < load * servers, slow > changed);
        }
      },
    ),
    { numRuns: cases(200), seed: 5 },
  );
});

test("a rollout needs no pauses if the fleet can carry the load with the slow version everywhere", () => {
  assert.equal(rolloutLimit({ servers: 20, load: 0.3, slowdown: 2 }).leastStep, 0);
});
