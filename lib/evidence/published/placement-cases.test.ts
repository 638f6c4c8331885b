/** Tests the building blocks of the placement and dispatch reproductions against enumeration and M/M/1. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { throwBalls } from "./balls-bins-fluid.ts";
import type { ReproduceContext } from "./case.ts";
import { ringLoads } from "./chord-load.ts";
import { drawnCopysets } from "./copysets.ts";
import { jumpShares } from "./jump-hash-uniformity.ts";
import { overprovision } from "./maglev-imbalance.ts";
import { rrVsRandom } from "./rr-vs-random.ts";
import { controlledInterval, simulateChoices } from "./supermarket-simulation.ts";
import { tailAtScaleFanout } from "./tail-at-scale-fanout.ts";

const context: ReproduceContext = {
  seed: 1,
  effort: 1,
  workers: 1,
  signal: new AbortController().signal,
  progress: () => {},
};

test("jump hash: exact bucket fractions match an enumeration of all small random sequences", () => {
  const steps = 32;
  const buckets = 4;
  const counts = new Array<number>(buckets).fill(0);
  // A key jumps at most buckets − 1 times, so four random numbers from 1 to `steps` cover every path.
  for (let a = 1; a <= steps; a++)
    for (let b = 1; b <= steps; b++)
      for (let c = 1; c <= steps; c++)
        for (let d = 1; d <= steps; d++) {
          const xs = [a, b, c, d];
          let bucket = 0;
          let next = 0;
          for (let i = 0; next < buckets; i++) {
            bucket = next;
            next = Math.floor((bucket + 1) * (steps / xs[i]));
          }
          counts[bucket]++;
        }
  const shares = jumpShares(buckets, steps);
  counts.forEach((count, i) => {
    assert.ok(Math.abs(count / steps ** 4 - shares[i]) < 1e-12, `bucket ${i}`);
  });
  assert.ok(Math.abs(jumpShares(1000).reduce((sum, share) => sum + share, 0) - 1) < 1e-12);
});

slow("supermarket: one choice is M/M/1, and the control variate halves the interval for two choices", () => {
  const runs = (choices: number, lambda: number) =>
    Array.from({ length: 12 }, (_, replication) =>
      simulateChoices({
        servers: 20,
        choices,
        lambda,
        distinct: true,
        events: 100_000,
        seed: 1,
        replication,
      }),
    );
  const one = controlledInterval(runs(1, 0.5));
  assert.ok(Math.abs(one.mean - 2) < 2 * one.halfWidth, `${one.mean} ± ${one.halfWidth}`);
  const paired = runs(2, 0.7);
  const plain = replicationInterval(paired.map(({ time }) => time));
  assert.ok(controlledInterval(paired).halfWidth < plain.halfWidth / 2);
  // With two servers, distinct choices always find the shorter queue. With replacement, half of the arrivals
  // see only one.
  const two = (distinct: boolean): number =>
    simulateChoices({
      servers: 2,
      choices: 2,
      lambda: 0.6,
      distinct,
      events: 200_000,
      seed: 1,
      replication: 0,
    }).time;
  assert.ok(two(true) < two(false) && two(false) < 2.5);
  const exactLine = [1, 2, 3, 4].map((i) => ({ time: 5 + 2 * (i / 10), busy: 1 + i / 10 }));
  const line = controlledInterval(exactLine);
  assert.ok(Math.abs(line.mean - 5) < 1e-12 && line.halfWidth < 1e-6);
});

test("ball counts and ring loads add up, and overprovisioning matches a hand calculation", () => {
  const shares = throwBalls(100_000, 4, 1, 0);
  assert.ok(Math.abs(shares.reduce((sum, share, load) => sum + load * share, 0) - 1) < 1e-3);
  assert.ok(shares[0] < throwBalls(100_000, 1, 1, 0)[0] / 2);
  const loads = ringLoads(100, 5000, 1, 3);
  assert.equal(
    loads.reduce((a, b) => a + b, 0),
    5000,
  );
  assert.ok(loads.every((load, i) => i === 0 || load >= loads[i - 1]));
  assert.equal(
    overprovision(10, 5, (slot) => Math.min(4, Math.floor(slot / 2.5))),
    0.5,
  );
});

test("round robin and fan-out: every row agrees with its formula", async () => {
  for (const reproduction of [rrVsRandom, tailAtScaleFanout]) {
    const cases = await reproduction.run(context);
    assert.ok(cases.length >= 5);
    for (const { verdict, case: name, measure } of cases)
      assert.equal(verdict, "agrees", `${name}: ${measure}`);
  }
});

slow("copysets: the effective helper counts match the note on recovery time", () => {
  for (const [least, helpers, copysets] of [
    [2, 2, 13],
    [14, 14.9, 145],
    [20, 19.5, 235],
  ]) {
    const streams = randomStreams(5).child(least);
    const draws = Array.from({ length: 40 }, (_, i) =>
      drawnCopysets(39, least, streams.child(i).stream("sets")),
    );
    const mean = (of: (draw: (typeof draws)[number]) => number): number =>
      draws.reduce((sum, draw) => sum + of(draw), 0) / draws.length;
    assert.ok(Math.abs(mean((draw) => draw.equalHelpers) - helpers) < 0.4);
    assert.ok(Math.abs(mean((draw) => draw.copysets) - copysets) < 8);
  }
});
