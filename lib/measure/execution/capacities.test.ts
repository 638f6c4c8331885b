import assert from "node:assert/strict";
import { test } from "node:test";
import type { Saturation } from "../capacity/saturation.ts";
import { loadAt } from "./capacities.ts";

const found = (more: Partial<Saturation>): Saturation => ({ capacity: 10_000.4, ...more }) as Saturation;

test("a load has the capacity to four digits, and keeps the search's doubts", () => {
  assert.deepEqual(loadAt(found({}), 0.5), { fraction: 0.5, capacity: 10_000 });
  assert.equal(loadAt(found({ doubt: "drifts" }), 0.5).doubt, "drifts");
});

test("over 1,000 requests in flight follow from Little's law, at a rate of at most the capacity", () => {
  const inFlight = (fraction: number): number | undefined =>
    loadAt(found({ latency: 0.2 }), fraction).inFlight;
  assert.deepEqual([0.5, 0.501, 2].map(inFlight), [undefined, 1002, 2000]);
});
