import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { criticalValue } from "../../statistics/critical-value.ts";
import { study } from "../../study/study.ts";

test("runs that stop at a precision give a wider confidence interval than the same runs in a fixed number", async () => {
  const queue = study(scenario("station", { serviceTime: "1 ms", rate: 600 }));
  const options = { seed: 1, operations: 2000, workers: 1, progress: false };
  const [stopped] = (await queue.run(options)).rows;
  const runs = stopped.replications;
  assert.ok(runs > 9, `${runs} runs`);
  const [fixed] = (await queue.run({ ...options, runs })).rows;
  const [wide, plain] = [stopped, fixed].map(({ measures }) => measures.commitLatency ?? assert.fail());
  assert.deepEqual([wide.mean, wide.level], [plain.mean, 0.95]);
  const expected = criticalValue(0.95, (runs - 1) / 2) / criticalValue(0.95, runs - 1);
  assert.equal((wide.halfWidth / plain.halfWidth).toFixed(6), expected.toFixed(6));
  assert.ok(stopped.precisionReached && wide.halfWidth <= 0.05 * wide.mean);
});
