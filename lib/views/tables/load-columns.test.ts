import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import type { ResultData } from "../../results/result-data.ts";
import { loadColumns, unjudgedNotes } from "./load-columns.ts";

/** Sweeps a lone node that spends 100 µs on a request, beside a user's model of its utilization. */
function sweptWith(utilization: string): Promise<ResultData> {
  const settings = {
    nodes: 1,
    cpuReceive: "50 us",
    cpuSend: "50 us",
    arrivals: "deterministic",
  };
  return study(scenario("raft", settings))
    .sweep({ rate: [1000, 2000] })
    .compareWith(`utilization = ${utilization}; commitLatency = 100 us + 0 s * utilization`)
    .run({ seed: 1, runs: 2, operations: 100, warmUp: 10, workers: 1, progress: false });
}

test("a model's load stands beside the simulated one, unless another column shows that", async () => {
  const result = await sweptWith("rate * 100 us");
  const columns = loadColumns(result, result.rows, []);
  assert.deepEqual(
    columns.map(({ heading }) => heading),
    ["utilization [%]", "model [%]"],
  );
  for (const { cells } of columns) assert.deepEqual(cells.map(Number.parseFloat), [10, 20]);
  assert.deepEqual(loadColumns(result, result.rows, [{ measure: "utilization", statistic: "mean" }]), []);
  assert.deepEqual(unjudgedNotes(result), []);
});

test("a load that a model misses without a verdict gets a note with the largest error", async () => {
  // The simulated 10% are two thirds below the model's 30%.
  const notes = unjudgedNotes(await sweptWith("0.3"));
  assert.equal(notes.length, 1);
  assert.match(notes[0].text, /misses utilization at 2 of 2 points \(largest error -66\.7%\)/);
});
