import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../core/random/random.ts";
import { slow } from "../slow.fixture.ts";
import { replicationInterval } from "./interval.ts";
import { intervalImage } from "./interval-image.ts";

test("a monotonic function maps the ends, and one with a pole, a turn, or a gap gives no interval", () => {
  const a = { low: 2, high: 4 };
  const b = { low: -1, high: 2 };
  assert.deepEqual(
    intervalImage(([x]) => 8 / x, [a]),
    { low: 2, high: 4 },
  );
  assert.deepEqual(
    intervalImage(([x, y]) => x * y, [a, b]),
    { low: -4, high: 8 },
  );
  assert.deepEqual(
    intervalImage(() => 3, []),
    { low: 3, high: 3 },
  );
  for (const of of [(y: number) => 1 / (y - 0.123), (y: number) => y * y, Math.sqrt])
    assert.equal(
      intervalImage(([x, y]) => x + of(y), [a, b]),
      undefined,
    );
});

slow("the interval of a ratio covers at least 93% at any correlation", () => {
  const random = randomStreams(1).stream("ratio");
  for (const correlation of [-1, 0, 1]) {
    const covered = Array.from({ length: 500 }, () => {
      const noise = Array.from({ length: 5 }, () => random.normal());
      const other = noise.map((one) => 20 + (correlation * one || random.normal()));
      const image = intervalImage(
        ([x, y]) => x / y,
        [noise.map((one) => 10 + one), other].map((runs) => replicationInterval(runs)),
      );
      return image && image.low <= 0.5 && 0.5 <= image.high;
    });
    assert.ok(covered.filter(Boolean).length >= 465, `${correlation}: ${covered.filter(Boolean).length}`);
  }
});
