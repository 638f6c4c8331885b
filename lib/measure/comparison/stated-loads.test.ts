import assert from "node:assert/strict";
import { test } from "node:test";
import type { CompareSpec } from "./comparison.ts";
import { loadsIn } from "./stated-loads.ts";

/** Returns a user's model with outputs of the given dimensions, which is judged on some metrics. */
function specOf(dimensions: Record<string, string>, judged: string[] = [], loads?: string[]): CompareSpec {
  const outputs = Object.fromEntries(
    Object.entries(dimensions).map(([name, dimension]) => [name, { dimension }]),
  );
  const map = judged.map((measure) => ({ reference: { measure, statistic: "mean" } }));
  return { model: { id: "own", outputs, loads }, map } as unknown as CompareSpec;
}

test("an output with a load's name states that load, unless it is judged or has another unit", () => {
  const values = { utilization: 0.5 };
  assert.deepEqual(loadsIn(specOf({ utilization: "one" }), values), values);
  assert.equal(loadsIn(specOf({ utilization: "one" }, ["utilization"]), values), undefined);
  assert.equal(loadsIn(specOf({ utilization: "time" }), values), undefined);
  assert.equal(loadsIn(specOf({ utilization: "one" }), { utilization: Number.NaN }), undefined);
});

test("bytes per second are converted to bits", () => {
  assert.deepEqual(loadsIn(specOf({ sentDataRate: "B/s" }), { sentDataRate: 3 }), { sentDataRate: 24 });
  assert.deepEqual(loadsIn(specOf({ sentDataRate: "bit/s" }), { sentDataRate: 3 }), { sentDataRate: 3 });
});

test("the utilization is the highest of a model's declared loads", () => {
  const spec = specOf({ cpu: "one", link: "one", utilization: "one" }, [], ["cpu", "link"]);
  assert.deepEqual(loadsIn(spec, { cpu: 0.25, link: 0.75, utilization: 0.5 }), { utilization: 0.75 });
});
