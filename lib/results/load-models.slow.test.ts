import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../index.ts";
import { withLoadModels } from "./load-models.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 400 } as const;
const LINK = { payload: 8000, bandwidth: "200 Mbit/s", rate: 300 };
const raft = study(scenario("raft", LINK)).sweep({ nodes: [5] });
/** Four copies of the payload and a header of 64 B leave the leader for each write. */
const LOAD = (4 * 8064 * 8 * 300) / 200e6;

test("the default table shows the load beside its prediction, which has no verdict of its own", async () => {
  const result = await raft.run(RUN);
  const [headings, cells] = [result.table().columns.map(({ heading }) => heading), result.table().cells[0]];
  const at = headings.indexOf("utilization [%]");
  assert.equal(headings[at + 1], "model [%]");
  assert.equal(cells[at + 1], (100 * LOAD).toFixed(1));
  assert.ok(Math.abs(Number.parseFloat(cells[at]) / (100 * LOAD) - 1) < 0.1, cells[at]);
  assert.match(String(result.table()), /The busiest resource is the outgoing link of node 0/);
  const ofLoad = ({ measure }: { readonly measure: string }): boolean => measure === "utilization";
  assert.ok(!result.rows[0].comparisons.some(ofLoad));
  const judged = withLoadModels(result).rows[0].comparisons.filter(ofLoad);
  assert.deepEqual(
    judged.map(({ prediction }) => prediction?.toFixed(6)),
    [LOAD.toFixed(6)],
  );
});

test("the table leaves the load out if other metrics were requested, or if it would be too wide", async () => {
  const wide = study(scenario("raft", { rate: 300 })).sweep({
    ...{ nodes: [5], payload: [8000], bandwidth: ["200 Mbit/s"] },
    ...{ heartbeatInterval: ["50 ms"], cpuReceive: ["5 us"] },
  });
  for (const result of [await raft.run({ ...RUN, measure: "commitLatency" }), await wide.run(RUN)])
    assert.ok(
      !result
        .table()
        .columns.map(({ heading }) => heading)
        .includes("utilization [%]"),
    );
});

test("a model whose utilization means its lock does not predict the load", async () => {
  const result = await study(scenario("lock-service"))
    .sweep({ rate: [10] })
    .run(RUN);
  assert.equal(withLoadModels(result), result);
});
