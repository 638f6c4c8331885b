import assert from "node:assert/strict";
import { test } from "node:test";
import { run, sample } from "../diagnosis/runs.fixture.ts";
import { estimateOwn } from "./estimates.ts";
import type { RunSummary } from "./task.ts";

/** Estimates a metric from runs that each observed a constant value several times, or never. */
function meanOf(name: string, each: readonly number[][], more: Partial<RunSummary> = {}): number | undefined {
  const runs = each.map((values) =>
    run({
      own: { [name]: values[0] ?? Number.NaN },
      ...(values.length > 0 && { observed: { [name]: sample(values) } }),
      ...more,
    }),
  );
  return estimateOwn(runs, [0.5], 0.95)[name]?.mean;
}

test("a site keeps its mean over all requests if some runs have none of them", () => {
  assert.equal(meanOf("clientLatency(Tokyo)", [[], [1, 1, 1], [], [5]]), 2);
  assert.equal(meanOf("clientLatency(Tokyo)", [[], [3], []]), 3);
  assert.equal(meanOf("clientLatency(Tokyo)", [[], []]), undefined);
});

test("another observed metric may be missing from a batch, but not from a whole run", () => {
  assert.equal(meanOf("wait", [[], [1], [3]], { isBatch: true }), 2);
  assert.equal(meanOf("wait", [[], [1], [3]]), undefined);
});
