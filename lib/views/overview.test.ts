import assert from "node:assert/strict";
import { test } from "node:test";
import { RICH_DISPLAY } from "../charts/display-symbols.ts";
import { withTypesetFormulas } from "../charts/export/typeset.ts";
import { formula, scenario, study } from "../index.ts";
import { slow } from "../slow.fixture.ts";

const RUN = { seed: 1, runs: 5, operations: 100, warmUp: 20, workers: 1, progress: false };
const LINKS = {
  hardware: "ideal",
  clients: "leader",
  transport: "ideal",
  rtt: "2 ms",
  bandwidth: "100 Mbit/s",
  payload: "12.5 kB",
};
const raft = study(scenario("raft", { ...LINKS, arrivals: "deterministic" })).sweep({ rate: [100, 200] });

// A write takes 3 ms, and keeps the leader's link busy for 2 ms.
const twice = formula(
  "Twice",
  "commitLatency = 6 ms\nutilization = rate * (nodes - 1) * payload / bandwidth",
);
const result = await raft.compareWith(twice).run(RUN);

test("an overview says how far the latency and the load are off, and names the busiest resource", () => {
  const [latency, load, busiest, ...more] = result.overview().findings;
  assert.match(latency, /^Mean commit latency: Twice differs at 2 of 2 points; its largest error is 50%/);
  assert.match(load, /^Load: Twice agrees at 2 of 2 points/);
  assert.deepEqual([busiest, more], ["The busiest resource is the outgoing link of node 0.", []]);
});

test("a cell shows the figure and the typeset formula", () => {
  const view = result.overview() as unknown as { [RICH_DISPLAY](): Record<string, string> };
  const html = withTypesetFormulas(view[RICH_DISPLAY]()["text/html"]);
  assert.match(html, /<img alt="[^"]*latency and utilization.*Twice differs.*class="katex/s);
  assert.match(String(view), /Twice:\n {2}commitLatency = 6 ms/);
});

test("a utilization is in percent, on the screen and in CSV", () => {
  const table = result.table({ measures: ["utilization"] });
  assert.match(String(table), /utilization \[%\].*\n.*\n +100 +20\.\d+ ± /);
  assert.match(table.csv(), /utilization \[%\].*\n100,20\./s);
  assert.match(String(result.record({ rate: 100 }, "utilization")), /^20(\.\d+)?%$/);
  assert.match(table.html(), /white-space:nowrap">20\.\d+ ± /);
});

test("the findings cover the points that the figure shows", () => {
  assert.match(result.overview({ at: { rate: [100] }, x: "rate" }).findings[0], /differs at 1 of 1 point;/);
});

slow("a finding says that the points at which a formula differs are overloaded", async () => {
  const swept = raft.sweep({ nodes: [3, 21] }).compareWith("commitLatency = 3 ms");
  const [latency] = (await swept.run(RUN)).overview().findings;
  assert.match(
    latency,
    /differs at 2 of 4 points, which are overloaded; its largest error in a steady state/,
  );
});

slow("a capacity is shown without the load of the runs below it", async () => {
  const swept = study(scenario("raft")).sweep({ nodes: [3, 5] });
  const { figure, findings } = (await swept.run({ ...RUN, runs: 2, measure: "capacity" })).overview();
  assert.doesNotMatch(JSON.stringify(figure.layout), /utilization/);
  assert.deepEqual(
    findings.map((line) => line.split(":")[0]),
    ["Capacity"],
  );
});
