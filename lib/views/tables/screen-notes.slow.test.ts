/** A table leads with its answer and its warnings, and keeps its caveats in every printed form. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";

const RUN = { seed: 1, workers: 1, progress: false } as const;
const SHORT = { runs: 5, operations: 600, warmUp: 200 };
const loaded = await study(scenario(["raft", "chain"], { ...SHORT, testbed: "lan", nodes: 3 }))
  .sweep({ load: [0.1] })
  .run(RUN);

test("a healthy sweep has plain headings and three lines of notes, and names its testbed", () => {
  assert.deepEqual(loaded.warnings, []);
  const [rows, notes, ...more] = String(loaded.table()).split("\n\n");
  assert.match(rows.split("\n")[0], /client latency \[ms\] +model \[ms\] +error +verdict .*runs$/);
  assert.deepEqual([notes.split("\n").length, more], [3, []], notes);
  assert.match(
    notes,
    /equal loads are different rates\. chain has 1 more node.*\nSetup: testbed=lan, nodes=3$/,
  );
});

test("the other settings are folded in HTML, and shown with verbose", () => {
  assert.match(loaded.table().html(), /<details>.*bandwidth=10 Gbit\/s.*<\/details>/);
  assert.match(String(loaded.table({ verbose: true })), /bandwidth=10 Gbit\/s/);
});

test("print keeps the rates and the caveats, and spells systems as charts do", () => {
  const table = loaded.table();
  const latex = table.latex().replace(/^%.*$/gm, "");
  for (const text of [latex, table.markdown()])
    for (const part of [/Rate/, /Raft/, /equal loads are different rates/, /Chain has 1 more node/])
      assert.match(text, part);
  assert.match(loaded.table({ intervals: false }).csv(), /\nraft,/);
});

test("warnings come first and stand out, and a column without values has a usual unit", async () => {
  const overloaded = await study(scenario("raft", { ...SHORT, rate: 1e6 })).run(RUN);
  const [rows, warnings] = String(overloaded.table()).split("\n\n");
  assert.match(rows, /commit latency \[ms\]/);
  assert.match(warnings, /^(?:Warning: .*\n?)+$/);
  assert.match(overloaded.table().html(), /<\/table>\n<p class="warning"[^>]*><b>Warning: /);
});

test("a requested latency without a model says so", async () => {
  const result = await study(scenario("sharded-store", { ...SHORT, measure: "clientLatency.p50" })).run(RUN);
  assert.match(String(result.table()), /No model of clientLatency.p50/);
});

test("LaTeX source and advice on models appear only on request", async () => {
  const subject = study(scenario("raft", { ...SHORT, measure: "messagesPerOperation" }));
  const results = [await subject.run(RUN), await subject.compareWith("commitLatency = rtt").run(RUN)];
  for (const [i, pattern] of [/No model of/, /in LaTeX/].entries()) {
    assert.doesNotMatch(String(results[i].table()), pattern);
    assert.match(String(results[i].table({ verbose: true })), pattern);
  }
});

test("CSV has the columns and the digits of the screen, with intervals apart and no heading twice", () => {
  const table = loaded.table();
  const [header, ...rows] = table.csv().trimEnd().split("\r\n");
  const headings = header.split(",");
  assert.equal(new Set(headings).size, headings.length);
  assert.deepEqual(
    headings
      .filter((heading) => !/ (?:±|low|high)$/.test(heading))
      .map((heading) => heading.replace(/ 2$/, "")),
    table.columns.map(({ heading }) => heading),
  );
  for (const [i, cells] of table.cells.entries())
    for (const cell of cells.filter((text) => / ± |agrees|differs/.test(text)))
      assert.ok(rows[i].includes(cell.replace(" ± ", ",")), `${cell} in ${rows[i]}`);
});
