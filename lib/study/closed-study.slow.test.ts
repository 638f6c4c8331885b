import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { thorough } from "../cases.fixture.ts";
import { formula, loadResult, scenario, study } from "../index.ts";
import type { StudyRow } from "../results/row.ts";
import { costly } from "../slow.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 1000 } as const;
const LINKS = { hardware: "ideal", clients: "leader", transport: "ideal", rtt: "2 ms", payload: "12.5 kB" };

const raft = study(scenario("raft", LINKS)).sweep({
  nodes: [3, 5],
  bandwidth: ["100 Mbit/s", "1 Gbit/s"],
  rate: [50, 150],
});
const derived = raft.compareWith("derived").run(RUN);

const predictions = (rows: readonly StudyRow[], metric: string): number[] =>
  rows.map(({ comparisons }) => Number(comparisons.find(({ measure }) => measure === metric)?.prediction));

function assertNear(found: readonly number[], wanted: readonly number[], tolerance: number): void {
  assert.equal(found.length, wanted.length);
  for (const [i, value] of wanted.entries())
    assert.ok(Math.abs(found[i] / value - 1) <= tolerance, `${found[i]} is not ${value}`);
}

costly("Raft's closed forms are those of its leader's link, in the swept settings", async () => {
  const { rows, closedForms } = await derived;
  assert.equal(closedForms.length, 1);
  const [{ text, metrics, symbols }] = closedForms;
  assert.deepEqual(metrics, ["utilization", "capacity", "commitLatency"]);
  const ranges = Object.fromEntries(symbols.map(({ name, range }) => [name, range]));
  assert.deepEqual(
    [ranges["nodes"], ranges["bandwidth"], ranges["rate"]],
    ["3 to 5", "100 Mbit/s to 1 Gbit/s", "50/s to 150/s"],
  );
  assert.doesNotMatch(text, /cpu|fsync/);
  const copies = rows.map(({ point }) => ((point.nodes - 1) * 1e5) / Number(point.bandwidth));
  const loads = rows.map(({ point }, i) => point.rate * copies[i]);
  assertNear(predictions(rows, "utilization"), loads, 0.01);
  // The leader's link is an M/D/1 queue, and a majority has the entry once half of the copies have left.
  const latencies = copies.map((time, i) => 0.002 + time / 2 + (loads[i] * time) / (2 * (1 - loads[i])));
  assertNear(predictions(rows, "commitLatency"), latencies, 0.03);
  assert.ok(rows.every(({ comparisons }) => comparisons.every(({ verdict }) => verdict !== "differs")));
  assert.match(String(closedForms), /not fitted to this sweep/);
});

test("the printed text, typed into formula, gives the same predictions", async () => {
  const { rows, closedForms } = await derived;
  const measure = ["commitLatency", "utilization"];
  const typed = await raft.compareWith(formula(closedForms[0].text)).run({ ...RUN, operations: 50, measure });
  for (const metric of measure) assertNear(predictions(typed.rows, metric), predictions(rows, metric), 1e-12);
});

test("the formulas depend neither on the sweep's seed nor on its runs", async () => {
  const other = await raft.compareWith("derived").run({ ...RUN, seed: 2, operations: 50 });
  assert.equal(other.closedForms[0].text, (await derived).closedForms[0].text);
});

test("an export has the equations, and a loaded result shows the same", async (t) => {
  const result = await derived;
  const folder = mkdtempSync(join(tmpdir(), "closed-"));
  t.after(() => rmSync(folder, { recursive: true }));
  await result.export(folder, { formats: ["json", "tex", "html"] });
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  assert.ok(read("equations.tex").includes(result.closedForms[0].latex));
  assert.match(read("equations.tex"), /nodes=3 to 5/);
  assert.match(read("report.html"), /Closed forms of raft[\s\S]*<math/);
  assert.equal(String((await loadResult(folder)).closedForms), String(result.closedForms));
});

test("points of another structure get their own formulas, and each is judged only on its own", async () => {
  const { rows, closedForms } = await study(
    scenario("primary-backup", { ...LINKS, bandwidth: "1 Gbit/s", rate: 50 }),
  )
    .sweep({ mode: ["synchronous", "asynchronous"], rtt: ["2 ms", "20 ms"] })
    .compareWith("derived")
    .run(RUN);
  assert.deepEqual(
    closedForms.map(({ text }) => text.includes("rtt")),
    [true, false],
  );
  const judges = rows.map(({ comparisons }) => [
    ...new Set(comparisons.filter(({ verdict }) => verdict !== null).map(({ model }) => model)),
  ]);
  assert.deepEqual(
    judges,
    [0, 0, 1, 1].map((i) => [closedForms[i].model]),
  );
});

test("a sweep in which every point is overloaded keeps the terms of the idle latency", async () => {
  const { closedForms } = await study(scenario("raft", { ...LINKS, bandwidth: "100 Mbit/s" }))
    .sweep({ rate: [600, 700] })
    .compareWith("derived")
    .run({ ...RUN, operations: 200 });
  assert.match(closedForms[0].text, /commitLatency = rtt \+/);
});

test("a path that overstates the idle latency at a swept point is dropped", async () => {
  const { rows } = await study(scenario("raft", { rate: 50, fsync: "2 ms" }))
    .sweep({ rtt: ["0.2 ms", "20 ms"] })
    .compareWith("derived")
    .run({ ...RUN, operations: 200 });
  assertNear(predictions(rows, "commitLatency"), [0.0023, 0.0221], 0.08);
});

test("a sweep that includes only reads has formulas for its writes too", async () => {
  const { rows } = await study(
    scenario("chain", { nodes: 3, clients: "leader", rate: 50, measure: "commitLatency" }),
  )
    .sweep({ readShare: [0, 0.5, 1] })
    .compareWith("derived")
    .run({ ...RUN, operations: 200 });
  const simulated = rows.map(({ measures }) => Number(measures.commitLatency?.mean));
  assertNear(predictions(rows, "commitLatency"), simulated, 0.1);
});

thorough("servers with random service times are counted whole", async () => {
  for (const servers of [1, 10]) {
    const { closedForms } = await study(scenario("station", { serviceTime: "1 ms", servers }))
      .sweep({ rate: [300 * servers, 950 * servers] })
      .compareWith("derived")
      .run({ ...RUN, operations: 100 });
    assert.match(
      closedForms[0].text,
      new RegExp(`capacity = ${servers} / serviceTime|m = ${servers}\\ncapacity = m / serviceTime`),
    );
  }
});

test("a pool of servers is a load, although no CPU or link is busy", async () => {
  const { rows } = await study(scenario("station", { serviceTime: "1 ms" }))
    .sweep({ rate: [200, 600] })
    .compareWith("derived")
    .run(RUN);
  assertNear(predictions(rows, "utilization"), [0.2, 0.6], 0.03);
});

test("a plain sweep derives nothing", async () => {
  assert.equal((await raft.run({ ...RUN, operations: 50 })).closedForms.length, 0);
});

test("at low rates, the load formula has the heartbeats that no append replaces", async () => {
  const quiet = study(scenario("raft", { nodes: 5 })).sweep({ rate: [4, 20, 100] });
  const { rows, closedForms } = await quiet.compareWith("derived").run({ ...RUN, operations: 200 });
  assert.match(closedForms[0].text, /idleCpu \* f_idle/);
  // A write takes the leader 50 µs, and a round of heartbeats 40 µs. One follows each 50 ms without a write.
  const loads = rows.map(({ point: { rate } }) => rate * (50e-6 + 40e-6 / Math.expm1(rate * 0.05)));
  assertNear(predictions(rows, "utilization"), loads, 0.02);
});
