/** Checks the partition and consistency-cost models against known limits and numerical integration. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { models } from "../index.ts";

const near = (actual: number, expected: number, relative = 1e-9): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * Math.abs(expected),
    `got ${actual}, expected ${expected}`,
  );

test("if one side only reads and the other writes constantly, the mean stale age is half the partition", () => {
  const { staleShare, staleAge, divergedKeys, visibleAfter } = models.partitionStaleness({
    length: 60,
    writesHere: 0,
    writesThere: 1e6,
    repair: 2,
  });
  near(staleShare, 1, 1e-6);
  near(staleAge, 30, 1e-6);
  assert.equal(divergedKeys, 0);
  assert.equal(visibleAfter, 32);
});

/**
 * Computes the stale fraction and age by Simpson's rule, over the read time and the time since the last local
 * write.
 */
function integrated(length: number, here: number, there: number): readonly [share: number, age: number] {
  const simpson = (to: number, of: (x: number) => number): number => {
    const steps = 400;
    let sum = of(0) + of(to);
    for (let i = 1; i < steps; i++) sum += (i % 2 === 1 ? 4 : 2) * of((i * to) / steps);
    return (sum * to) / steps / 3;
  };
  const over = (of: (w: number) => number): number =>
    simpson(
      length,
      (t) => simpson(t, (w) => here * Math.exp(-here * w) * of(w)) + Math.exp(-here * t) * of(t),
    ) / length;
  const share = over((w) => 1 - Math.exp(-there * w));
  return [share, over((w) => w - (1 - Math.exp(-there * w)) / there) / share];
}

slow("staleness matches numerical integration for random rates", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let i = 0; i < 20; i++) {
    const length = 1 + 20 * random.uniform();
    const here = random.uniform();
    const there = 0.01 + random.uniform();
    const { staleShare, staleAge } = models.partitionStaleness({
      length,
      writesHere: here,
      writesThere: there,
    });
    const [share, age] = integrated(length, here, there);
    near(staleShare, share, 1e-6);
    near(staleAge, age, 1e-6);
  }
});

test("staleness stays accurate when writes are rare", () => {
  const { staleShare, staleAge } = models.partitionStaleness({ length: 1, writesHere: 0, writesThere: 1e-6 });
  near(staleShare, 5e-7, 1e-5);
  // With at most one write, at a uniform time before the read, the mean age is a third of the partition.
  near(staleAge, 1 / 3, 1e-3);
});

test("consistency costs one round trip to a quorum, and nothing for a quorum of one", () => {
  const oneWay = [
    [0, "5 ms", "40 ms"],
    ["5 ms", 0, "40 ms"],
    ["40 ms", "40 ms", 0],
  ];
  const at = (replica: number, quorum = 0) =>
    models.consistencyPrice({ oneWay, quorum, clients: [{ replica, share: 1, roundTrip: 0.002 }] });
  near(at(0).price, 0.01);
  near(at(2).price, 0.08);
  near(at(2).clientLatency, 0.082);
  assert.equal(at(2, 1).price, 0);
  assert.throws(() => at(0, 4), /consistencyPrice: quorum 4 must be <= size\(oneWay\) 3/);
});

test("unavailability is zero with no partition or with no clients on the minority side", () => {
  const of = (partedShare: number, minorityShare: number): number =>
    models.partitionUnavailability({ partedShare, minorityShare }).unavailability;
  assert.deepEqual([of(0, 0.5), of(0.5, 0), of(0.5, 0.5), of(1, 1)], [0, 0, 0.25, 1]);
});
