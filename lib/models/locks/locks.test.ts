/** Checks the lock models against published message counts and brute-force calculations. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lognormal } from "../../core/distributions.ts";
import { slow } from "../../slow.fixture.ts";
import { models } from "../index.ts";

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) <= 1e-9 * Math.abs(expected), `${value} is not ${expected}`);

const given = { oneWay: 1, hold: 10, arrivalRate: 1e-6 } as const;

test("messages per entry are 3(N - 1) for Lamport, 2(N - 1) for Ricart-Agrawala, and 3(K - 1) for Maekawa", () => {
  const of = (algorithm: "lamport" | "ricart-agrawala" | "maekawa", nodes: number): number =>
    models.mutualExclusion({ algorithm, nodes, ...given }).messagesPerEntry;
  assert.deepEqual([of("lamport", 10), of("ricart-agrawala", 10)], [27, 18]);
  assert.deepEqual([of("maekawa", 13), of("maekawa", 31)], [9, 15]);
  assert.equal(of("ricart-agrawala", 1), 0);
});

/** Returns the mean distance over all pairs of nodes, by walking up to their lowest common ancestor. */
function distanceByPairs(nodes: number, branches: number): number {
  const ancestors = (node: number): number[] =>
    node === 0 ? [0] : [node, ...ancestors(Math.floor((node - 1) / branches))];
  let sum = 0;
  for (let a = 0; a < nodes; a++)
    for (let b = 0; b < nodes; b++) {
      const up = ancestors(a);
      const other = ancestors(b);
      const meeting = up.findIndex((node) => other.includes(node));
      sum += meeting + other.indexOf(up[meeting]);
    }
  return sum / nodes ** 2;
}

test("Raymond's request and token each travel the mean distance in the tree", () => {
  for (const [nodes, branches] of [
    [1, 2],
    [7, 1],
    [13, 2],
    [31, 2],
    [20, 19],
  ]) {
    const raymond = models.mutualExclusion({ algorithm: "raymond", nodes, branches, ...given });
    near(raymond.messagesPerEntry, 2 * distanceByPairs(nodes, branches));
  }
});

test("a single node sends no messages and behaves as an M/D/1 queue", () => {
  const algorithms = [
    "central",
    "lamport",
    "ricart-agrawala",
    "maekawa",
    "suzuki-kasami",
    "raymond",
  ] as const;
  for (const algorithm of [...algorithms, "token-ring"] as const) {
    const load = { oneWay: 1, hold: 10, arrivalRate: 0.05 };
    const alone = models.mutualExclusion({ algorithm, nodes: 1, ...load });
    near(alone.commitLatency, models.md1({ arrivalRate: 0.05, serviceTime: 10 }).responseTime);
    assert.deepEqual(
      [alone.messagesPerEntry, alone.messagesUnderLoad, alone.synchronisationDelay],
      [0, 0, 0],
    );
  }
});

test("a lock that is requested at its maximum throughput has no steady state", () => {
  const { throughputMax } = models.mutualExclusion({ algorithm: "lamport", nodes: 5, ...given });
  near(throughputMax, 1 / 11);
  const busy = { algorithm: "lamport", nodes: 5, ...given, arrivalRate: throughputMax } as const;
  assert.equal(models.mutualExclusion.evaluate(busy).stable, false);
});

test("a lease is safe under worst-case drift, and the outage is its mean remaining time at a crash", () => {
  // With the holder's clock slow and the server's fast, both see the lease end at the same true time.
  const lease = 12;
  const drift = 0.05;
  const { trusted } = models.leaseTimes({ lease, drift });
  near(trusted / (1 - drift), lease / (1 + drift));
  const renewEvery = 4;
  const crashes = 1000;
  let left = 0;
  for (let i = 0; i < crashes; i++) left += (lease - ((i + 0.5) / crashes) * renewEvery) / crashes;
  const { outage, longestOutage } = models.leaseTimes({ lease, renewEvery, lockDelay: 60 });
  near(outage, left + 60);
  near(longestOutage, 72);
  assert.throws(
    () => models.leaseTimes({ lease: 1, renewEvery: 2 }),
    /leaseTimes: renewEvery 2 s? ?must be <= lease 1/,
  );
});

slow("outages beyond a grace period match constant, exponential, and numerically integrated cases", () => {
  const outageRate = 1e-4;
  near(models.outageGrace({ outage: 10, outageRate, grace: 6 }).feltUnavailability, 4e-4);
  near(models.outageGrace({ outage: 10, outageRate, grace: 12 }).feltUnavailability, 0);
  // An exponential outage is memoryless, so its remainder has the same mean.
  const memoryless = models.outageGrace({ outage: "exponential(mean=20 s)", outageRate, grace: 45 });
  near(memoryless.feltUnavailability, memoryless.feltRate * 20);
  near(memoryless.feltShare, Math.exp(-45 / 20));
  const outage = lognormal({ p50: 10, p99: 100 });
  const steps = 200_000;
  const grace = 30;
  let beyond = 0;
  for (let i = 0; i < steps; i++) beyond += Math.max(0, outage.quantile((i + 0.5) / steps) - grace) / steps;
  const felt = models.outageGrace({ outage, outageRate, grace }).feltUnavailability / outageRate;
  assert.ok(Math.abs(felt / beyond - 1) < 1e-3, `${felt}, by quantiles ${beyond}`);
});
