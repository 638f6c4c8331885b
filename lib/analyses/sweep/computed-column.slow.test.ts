import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { dataTable, loadResult, overlay, scenario, study } from "../../index.ts";

const result = await study(scenario("raft"))
  .sweep({ nodes: [3, 5, 7], rate: [100, 5000] })
  .run({ seed: 1, runs: 5, operations: 200, workers: 1, progress: false });
const tablesIn = (latex: string): number => latex.split("\\toprule").length - 1;

test("a computed and a derived column each give one LaTeX table", () => {
  const computed = result.withColumn("perNode = commitLatency / nodes");
  const derived = result.records().map((one) => ({ ...one, slowdown: one.estimate / 5e-4 }));
  assert.deepEqual([computed.table().latex(), dataTable(derived).latex()].map(tablesIn), [1, 1]);
  assert.match(computed.table().latex(), /^[^%].*Computed as perNode/m);
  assert.match(JSON.stringify(computed.plot()), /Computed as perNode/);
});

test("a point without a valid interval shows none, also in files and after loading", async (context) => {
  const { estimate, high } = result.record({ nodes: 3, rate: 5000 });
  const computed = result.withColumn(`pole = 1 us / (commitLatency - ${(estimate + high) / 2} s)`);
  const folder = mkdtempSync(join(tmpdir(), "column-"));
  context.after(() => rmSync(folder, { recursive: true }));
  await computed.export(folder);
  for (const one of [computed, loadResult(folder)]) {
    assert.ok(Number.isNaN(one.record({ nodes: 3, rate: 5000 }).low));
    for (const text of [String(one.table()), one.table().latex(), JSON.stringify(one.plot())]) {
      assert.match(text.replaceAll("<br>", " "), /no valid confidence interval at 1 of 6/);
      assert.doesNotMatch(text, /NaN/);
    }
    assert.doesNotMatch(String(one.record({ nodes: 3, rate: 5000 })), /NaN|±/);
  }
  assert.doesNotMatch(readFileSync(join(folder, "numbers.tex"), "utf8"), /NaN/);
});

test("a column in two steps equals the one in one step, whatever the unit in between", () => {
  const at = { nodes: 3, rate: 100 };
  const first = result.withColumn("power = throughput / commitLatency");
  const two = first.withColumn("back = power * commitLatency").record(at);
  const one = result.record(at, "throughput");
  assert.deepEqual(
    [first.record(at).unit, two.unit, two.estimate.toPrecision(9)],
    ["1/s^2", one.unit, one.estimate.toPrecision(9)],
  );
  assert.equal(first.largestError(), result.largestError());
});

test("results whose columns have one name and different units cannot be overlaid", () => {
  const [a, b] = ["x = commitLatency / rtt", "x = commitLatency - rtt"].map((text) =>
    result.withColumn(text),
  );
  assert.throws(() => overlay({ a, b }).plot(), /column x must have one unit/);
});
