import assert from "node:assert/strict";
import { test } from "node:test";
import { COMMIT, OPTIONS, STATION } from "./search.fixture.ts";
import { checkOptions, readFineness, settingsOf, withSimulator } from "./simulator.ts";

test("a search uses 99% intervals and common random numbers, and histories only if the metric needs them", () => {
  const one = settingsOf("test", OPTIONS, COMMIT, 10);
  assert.deepEqual(
    [one.level, one.minReplications, one.maxReplications, one.operations],
    [0.99, 10, 100, 500],
  );
  assert.deepEqual([one.commonRandomNumbers, one.controlVariate, one.histories], [true, true, false]);
  assert.equal(settingsOf("test", { ...OPTIONS, maxRuns: 7 }, COMMIT, 10).minReplications, 7);
  assert.equal(settingsOf("test", OPTIONS, { ...COMMIT, measure: "staleReads" }, 10).histories, true);
});

test("the grid, the precision, and the seed are validated", () => {
  const fineness = (given: object) => readFineness("test", { ...OPTIONS, ...given }, { grid: 2, refine: 1 });
  assert.deepEqual(fineness({}), { grid: 2, refine: 1 });
  assert.deepEqual(fineness({ grid: 1024 }), { grid: 1024, refine: 1 });
  for (const given of [{ grid: 1 }, { grid: 1025 }, { grid: 2.5 }, { refine: 0 }])
    assert.throws(() => fineness(given), /must be/);
  for (const precision of [0, 1])
    assert.throws(() => checkOptions("test", { ...OPTIONS, precision }, []), /precision must be/);
  assert.throws(() => checkOptions("test", { over: "rate" } as never, []), /seed is missing/);
  for (const given of [null, 3])
    assert.throws(() => checkOptions("test", given as never, []), /needs options/);
});

test("the work adds up, and the expected total stays ahead of it", async () => {
  const reports: string[] = [];
  const operations = await withSimulator(
    {
      where: "test",
      from: STATION,
      points: [{}, { rate: 200 }],
      settings: settingsOf("test", OPTIONS, COMMIT, 5),
      options: { onProgress: ({ done, total }) => reports.push(`${done}/${total}`) },
    },
    async (on) => {
      on.context.finished(on.plan({}), 700, 5);
      on.context.finished(on.plan({}), 200, 36);
      return on.operations();
    },
  );
  assert.deepEqual([operations, reports], [900, ["5/30", "41/50"]]);
});
