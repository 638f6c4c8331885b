/** Tests which model a result's claims are about. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../index.ts";

const RUN = { seed: 1, runs: 5, operations: 100, warmUp: 10, workers: 1, progress: false } as const;
const raft = study(scenario("raft", { rtt: "2 ms" })).sweep({ nodes: [3, 5] });
const plain = await raft.run(RUN);

test("a formula gets the same claims before and after the run", async () => {
  const formulas = [
    ["commitLatency = 10 * rtt", {}, false, 0.9],
    ["throughput = rate / 10", {}, false, 9],
    ["commitLatency = rtt", { where: { nodes: 3 } }, false, Number.NaN],
    ["commitLatency = rtt", {}, true, 0],
  ] as const;
  for (const [text, options, agrees, error] of formulas)
    for (const result of [await raft.compareWith(text, options).run(RUN), plain.compareWith(text, options)]) {
      assert.equal(result.agrees(), agrees, text);
      assert.equal(result.differs(), error > 0, text);
      const found = result.largestError();
      assert.ok(
        Number.isNaN(error) ? Number.isNaN(found) : Math.abs(found - error) < 0.05 + error / 5,
        `${text}: ${found}`,
      );
    }
});

test("records and charts take the user's formula, and the default model on request", () => {
  const result = plain.compareWith("commitLatency = 10 * rtt");
  assert.equal(result.record({ nodes: 3 }).prediction, 0.02);
  assert.doesNotMatch(JSON.stringify(result.comparisonPlot()), /agrees/);
  assert.ok(result.agrees({ model: plain.study.compared[0].model }));
});
