/** The `where` option ties a model to some points of a study. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { mm1 } from "../../models/queueing/mm1.ts";
import { AS_FAST, QUICK, twoServers, withFastModel } from "../../results/two-systems.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { readSelector } from "./point-selector.ts";

slow("points outside where get no prediction and no verdict", async () => {
  const { rows } = await withFastModel.resweep({ rate: [200] }).run(QUICK);
  const [fast, slow] = rows.map(({ comparisons }) => comparisons[0]);
  assert.ok(Math.abs((fast.prediction ?? 0) - 1 / 800) < 1e-12);
  assert.deepEqual([slow.prediction, slow.error, slow.verdict], [null, null, null]);
});

test("a selector takes values, lists, quantities, or a predicate", () => {
  const points = [4096, 8192, 100].map((payload) => ({ payload }));
  const chosen = (selector: Parameters<typeof readSelector<{ payload: number }>>[1]): boolean[] =>
    points.map(readSelector("where", selector, () => "size"));
  assert.deepEqual(chosen({ payload: "4 KiB" }), [true, false, false]);
  assert.deepEqual(chosen({ payload: [100, "8 KiB"] }), [false, true, true]);
  assert.deepEqual(
    chosen((p) => p.payload > 100),
    [true, true, false],
  );
});

test("a misspelled where is rejected before any run", async () => {
  const run = (where: unknown) =>
    twoServers.compareWith(mm1, { ...AS_FAST, where: where as never }).run(QUICK);
  await assert.rejects(run({ sever: "Fast" }), /where: unknown swept parameter "sever".*did you mean server/);
  await assert.rejects(run({ server: "fast" }), /at least one point, got 0 of 6: the where option of mm1/);
  assert.throws(() => run("Fast"), /where must be a function or values/);
});
