import assert from "node:assert/strict";
import { test } from "node:test";
import { mean } from "simple-statistics";
import { sized } from "../cases.fixture.ts";
import { formula, scenario, study, type TextTable } from "../index.ts";
import { withLoadModels } from "./load-models.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 400 } as const;
const LINK = { clients: "leader", payload: 8000, bandwidth: "200 Mbit/s", transport: "ideal", rate: 300 };
const raft = study(scenario("raft", LINK)).sweep({ nodes: [5] });
/** Four copies of the payload and a header of 64 B leave the leader for each write. */
const LOAD = (4 * 8064 * 8 * 300) / 200e6;

test("the default table shows the load beside its prediction, which has no verdict of its own", async () => {
  const result = await raft.run(RUN);
  const headings = result.table().columns.map(({ heading }) => heading);
  const cells = result.table().cells[0];
  const at = headings.indexOf("utilization [%]");
  assert.equal(headings[at + 1], "model [%]");
  assert.equal(cells[at + 1], (100 * LOAD).toFixed(1));
  assert.ok(Math.abs(Number.parseFloat(cells[at]) / (100 * LOAD) - 1) < 0.1, cells[at]);
  assert.match(
    String(result.table({ verbose: true })),
    /The busiest resource is the outgoing link of node 0/,
  );
  const ofLoad = ({ measure }: { readonly measure: string }): boolean => measure === "utilization";
  assert.ok(!result.rows[0].comparisons.some(ofLoad));
  const judged = withLoadModels(result, ["utilization"]).rows[0].comparisons.filter(ofLoad);
  assert.deepEqual(
    judged.map(({ prediction }) => prediction?.toFixed(6)),
    [LOAD.toFixed(6)],
  );
});

test("the table leaves the load out if other metrics were requested, but not because it is wide", async () => {
  const wide = study(scenario("raft", { rate: 300 })).sweep({
    nodes: [5],
    payload: [8000],
    bandwidth: ["200 Mbit/s"],
    heartbeatInterval: ["50 ms"],
    cpuReceive: ["5 us"],
  });
  const results = [await raft.run({ ...RUN, measure: "commitLatency" }), await wide.run(RUN)];
  assert.deepEqual(
    results.map((result) => result.table().columns.some(({ heading }) => heading === "utilization [%]")),
    [false, true],
  );
});

test("the model of a lock predicts its load", async () => {
  const result = await study(scenario("lock-service"))
    .sweep({ rate: [10] })
    .run(RUN);
  const [{ comparisons }] = withLoadModels(result, ["utilization"]).rows;
  const load = comparisons.find(({ measure }) => measure === "utilization");
  assert.ok(Math.abs(Number(load?.error)) < 0.15, String(load?.error));
});

/** Its load is three times too high. */
const TRIPLED = "utilization = 3 * rate * (nodes - 1) * payload / bandwidth";
const LATENCY = "commitLatency = rtt + 2 * payload / bandwidth";
const MISS =
  /^Mine misses utilization at 1 of 1 points \(largest error [-−]6\d\.\d%\), but was not judged on it/m;

function cellAfter(table: TextTable, heading: string): string {
  return table.cells[0][table.columns.findIndex((column) => column.heading === heading) + 1];
}

test("a formula's load is shown, drawn, and called a miss, but changes no verdict", async () => {
  const plain = await raft.compareWith(LATENCY, { name: "Mine", tolerance: 10 }).run(RUN);
  const used = `${TRIPLED}; commitLatency = rtt + 2 * payload / bandwidth + 0 * utilization * rtt`;
  const early = await raft
    .compareWith(formula("Mine", `${TRIPLED}; ${LATENCY}`), { tolerance: 0.5 })
    .run(RUN);
  const late = (await raft.run(RUN)).compareWith(used, { name: "Mine", tolerance: 0.5 });
  for (const result of [early, late]) {
    assert.equal(cellAfter(result.table(), "utilization [%]"), "115");
    assert.match(String(result.table()), MISS);
    assert.ok(result.agrees());
    assert.match(JSON.stringify(result.loadPlot({ x: "nodes" }).data), /115\.(2|1999)/);
    assert.doesNotMatch(String(result.table({ measures: ["utilization"] })), /not judged/);
  }
  assert.deepEqual(early.rows[0].measures, plain.rows[0].measures);
});

test("a formula's traffic is measured, in its own unit and for one node", async () => {
  const traffic = "sentDataRate(node=0) = rate * (nodes - 1) * payload; dataRate = rate * payload";
  const result = await raft.compareWith(`${traffic}; ${LATENCY}`, { name: "Mine" }).run(RUN);
  assert.equal(cellAfter(result.table(), "sentDataRate(node=0) [Mbit/s]"), "76.8");
  assert.deepEqual(String(result.table()).match(/Mine misses \S+/g), ["Mine misses dataRate"]);
  const late = (await raft.run(RUN)).compareWith(`${traffic}; ${LATENCY}`, { name: "Mine" });
  assert.match(String(late.table()), /Mine was not judged on dataRate, which the runs did not measure/);
  const alone = await raft.compareWith("sentDataRate(node=0) = rate * (nodes - 1) * payload").run(RUN);
  assert.deepEqual(
    alone.rows[0].comparisons.map(({ measure }) => measure),
    ["sentDataRate(node=0)"],
  );
});

test("a value that only shares the name of a load is no prediction of it", async () => {
  const result = await raft
    .compareWith(`utilization = payload / bandwidth; replicaLag = nodes; ${LATENCY}`)
    .run(RUN);
  assert.equal(result.rows[0].predictions[0].loads, undefined);
  const pool = study(scenario("station")).compareWith("replicaLag = 1 ms; responseTime = 2 * replicaLag");
  assert.doesNotMatch(String((await pool.run(RUN)).table()), /misses/);
});

test("a formula of the load alone has its verdict in the table, also if it is added after the run", async () => {
  const table = (await raft.run(RUN)).compareWith("utilization = rate * cpuSend").table();
  assert.match(String(table), / 0\.15 .* differs/);
});

test("the interval of the utilization covers that of hundreds of equal servers", async () => {
  for (const [servers, load] of [
    [100, 0.8],
    [300, 0.5],
  ]) {
    const settings = {
      servers,
      policy: "random",
      serviceTime: "10 ms",
      rate: 100 * load * servers,
      hardware: "ideal",
    };
    const covered: number[] = [];
    for (let seed = 1; seed <= sized(3, 40); seed++) {
      const { rows } = await study(scenario("balancer", settings)).run({ ...RUN, seed, operations: 5000 });
      const { low = 1, high = 0 } = rows[0].measures.utilization ?? {};
      covered.push(Number(low <= load && load <= high));
    }
    assert.ok(mean(covered) >= 0.85, `${servers} servers: ${covered}`);
  }
});
