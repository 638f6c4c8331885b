import assert from "node:assert/strict";
import { test } from "node:test";
import { run } from "../diagnosis/runs.fixture.ts";
import { latencyValues } from "./run-values.ts";

test("a mean latency weights each run by its requests", () => {
  const runs = [run({ values: [1] }), run({ values: [2, 2, 2] })];
  // The four requests average 7/4. The runs deviate by −3/4 and 1/4, with relative weights of 1/2 and 3/2.
  assert.deepEqual(latencyValues(runs, "clientLatency"), [7 / 4 - 3 / 8, 7 / 4 + 3 / 8]);
});
