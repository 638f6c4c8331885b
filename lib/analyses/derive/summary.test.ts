import assert from "node:assert/strict";
import { test } from "node:test";
import type { CheckedPoint } from "../../derive/waits/validation.ts";
import { capacities, points } from "./derivation.fixture.ts";
import { percent, validationOf } from "./summary.ts";

const latency = (...groups: CheckedPoint[][]) => validationOf({ latency: groups.flat(), capacity: [] });
const capacity = (...errors: number[]) =>
  validationOf({ latency: points(1, 0), capacity: capacities(...errors) });

test("the latency fits if 90% of the points are within the tolerance", () => {
  const { fits, within, total, text } = latency(points(9, 0), points(1, 0.1, { nodes: 9, utilization: 0.8 }));
  assert.deepEqual([fits, within, total], [true, 9, 10]);
  assert.match(
    text,
    /^The latency is within 5% at 9 of 10 unseen points, up to 9 nodes and 80% utilization\. .* from 50 B to 90 B\. At worst/,
  );
  const failed = latency(points(8, 0), points(1, 0.1));
  assert.equal(failed.fits, false);
  assert.match(failed.text, /^No compact formula fits everywhere: .* only 8 of 9/);
});

test("the capacity fits with at most one miss, of at most 6%", () => {
  assert.deepEqual(
    [[0], [0, -0.06], [0, -0.061], [0, 0.061], [0, 0.04, 0.04], []].map(
      (errors) => capacity(...errors).capacity.fits,
    ),
    [true, true, false, false, false, false],
  );
  assert.match(capacity(0).text, /50 B\. The capacity is within 3% at 1 of 1 unseen points\.$/);
  assert.match(capacity(0, 0.04, -0.2).text, /1 of 3 unseen points, and off by up to 20%/);
  assert.match(capacity().text, /capacity was not checked/);
});

test("the worst miss is the largest in either direction, and a failed point is worse than any", () => {
  const worst = (error: number | null) =>
    latency(points(1, 0.2), points(1, error, { nodes: 7 }), points(1, -0.1)).text;
  assert.match(worst(-0.3), /30% faster \(7 nodes/);
  assert.match(worst(1), /100% slower/);
  assert.match(worst(1.1), /2.1 times as slow/);
  assert.match(worst(null), /At 7 nodes and 20% utilization, most simulated requests failed/);
});

test("the fitted wait is blamed only if every point fits without load", () => {
  const text = (...errors: (number | null)[]) =>
    latency(...errors.map((idleError) => points(1, 1, { idleError }))).text;
  assert.match(text(0.05, -0.05), /fits 2 of them, so the misses come from the fitted wait/);
  assert.match(text(0, -0.051, 0.051, null), /Without load, it fits 1 of them\./);
  assert.doesNotMatch(text(null), /Without load/);
});

test("a failed model names the largest range of at least seven points in which it fits", () => {
  const busy = points(3, 1, { utilization: 0.41 });
  assert.match(
    latency(points(7, 0), points(2, 0, { utilization: 0.4 }), busy).text,
    /9 of the 9 points up to 40% utilization/,
  );
  assert.match(latency(points(7, 0), points(3, 1, { nodes: 6 })).text, /7 of the 7 points up to 5 nodes/);
  assert.match(latency(points(6, 0), busy).text, /does not fit in any wide range/);
});

test("a small fraction is not rounded to zero", () => {
  assert.deepEqual([0, 0.0049, 0.005, 0.124].map(percent), ["0%", "under 1%", "1%", "12%"]);
});
