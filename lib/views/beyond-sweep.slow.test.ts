import assert from "node:assert/strict";
import { test } from "node:test";
import type { Chart } from "../charts/chart.ts";
import { relayTree } from "../derive/protocols.fixture.ts";
import { defineProtocol, formula, scenario, staticSvg, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 200, warmUp: 20 } as const;

const linesIn = (chart: Chart) =>
  (chart.data as { mode: string; x: number[]; y: number[]; line: { dash: string } }[]).filter(
    ({ mode, x }) => mode === "lines" && x.length > 1,
  );

test("a result stays where a condition fails that it does not depend on", async () => {
  const star = formula(
    "Star",
    `S = (nodes - 1) * (payload + 64 B); capacity = bandwidth / S; utilization = rate / capacity; utilization < 1
    commitLatency = rtt; commitLatency.p99 = 3 * rtt; sentBytesPerOperation = S`,
  );
  const result = await study(scenario("multi-paxos", { rtt: "1 ms", payload: "4 kB", transport: "ideal" }))
    .sweep({ nodes: [3, 5] })
    .compareWith(star, { tolerance: 0.2 })
    .run({ ...RUN, operations: 500, measure: ["capacity", "sentBytesPerOperation"] });
  const along = { x: "nodes", along: [3, 5, 37, 101, 1025], xScale: "log" } as const;
  const chart = result.plot({ ...along, y: "capacity" });
  assert.deepEqual(linesIn(chart).at(-1)?.y.slice(1).map(Math.round), [854, 308, 30]);
  assert.match(staticSvg(chart), />1,?0(00|25)</);
  assert.match(staticSvg(chart), /Dotted lines: not checked/);
  const bytes = { ...along, y: "sentBytesPerOperation", yUnit: "B" };
  assert.equal(linesIn(result.plot(bytes)).at(-1)?.y.at(-1), 1024 * 4064);
  assert.equal(
    linesIn(result.plot({ ...bytes, models: false, curves: { star } }))
      .at(-1)
      ?.y.at(-1),
    1024 * 4064,
  );
  assert.ok(linesIn(result.plot({ ...along, y: "commitLatency" })).some(({ y }) => y.at(-1) === null));

  assert.equal(result.agrees(), false);
  assert.match(
    String(result),
    /Star differs on commitLatency\.p99 at 2 of 2 points \(the largest error is \d+%\), which no column shows/,
  );
  assert.doesNotMatch(String(result.table({ measures: ["commitLatency.p99"] })), /p99 at 2 of 2/);
  assert.match(result.table({ verbose: true }).latex(), /\\rho &= /);
});

test("a derived formula gives each role's load, and traced requests confirm it at 1,000 nodes", async () => {
  const measure = [
    "commitLatency",
    "utilization(role=*)",
    "sentBytesPerOperation(role=leaf)",
    "receivedMessagesPerOperation(node=0)",
  ];
  const result = await study(
    scenario(relayTree, { rtt: "1 ms", payload: "4 kB", rate: 50, arrivals: "deterministic" }),
  )
    .sweep({ nodes: [7, 19] })
    .compareWith("derived", { tolerance: 0.03 })
    .run({ ...RUN, measure });
  assert.ok(result.agrees(), String(result));
  assert.deepEqual(result.closedForms[0].missing, []);
  assert.match(result.closedForms[0].text, /^utilization\(role=relay\) = rate \* D_relay$/m);
  assert.match(result.closedForms[0].text, /^receivedMessagesPerOperation\(node=0\) = relays \+ 1$/m);
  for (const y of ["commitLatency", "utilization(role=relay)"]) {
    const svg = staticSvg(result.plot({ x: "nodes", y, along: [7, 19, 100, 1000] }));
    assert.deepEqual([/Thin lines/.test(svg), /Dotted/.test(svg)], [true, false], y);
  }
  const relay = linesIn(
    result.plot({ x: "nodes", y: "utilization(role=relay)", along: [19, 1000], yUnit: "%" }),
  ).at(-1);
  near(Number(relay?.y.at(-1)), (100 * 50 * 332 * (4064 + 3 * 90)) / 125e6, 0.01);
});

test("traced requests contradict a formula where the protocol changes beyond its probes", async () => {
  const star = defineProtocol({
    name: "test-changing-star",
    entry: "leader",
    answers: "none",
    boot: () => ({}),
    bytes: (_: { kind: "copy" }) => 1000,
    request(_node, write, context) {
      for (let round = 0; round < (context.nodes > 200 ? 2 : 1); round++) context.broadcast({ kind: "copy" });
      context.reply(write, write.id);
    },
    messages: { copy() {} },
  });
  const result = await study(scenario(star, { rate: 10 }))
    .sweep({ nodes: [3, 5] })
    .compareWith("derived")
    .run({ ...RUN, measure: "utilization" });
  const chart = result.plot({ x: "nodes", along: [3, 5, 20, 80, 300] });
  assert.deepEqual(
    linesIn(chart)
      .slice(-2)
      .map(({ x }) => x),
    [
      [5, 20, 80],
      [80, 300],
    ],
  );
  assert.match(staticSvg(chart), /Traced requests contradict/);
});

test("traced requests confirm no latency whose wait matters, but they confirm the load there", async () => {
  const result = await study(scenario(relayTree, { payload: "4 kB", rate: 1000 }))
    .sweep({ nodes: [7, 10] })
    .compareWith("derived")
    .run({ ...RUN, measure: ["commitLatency", "utilization"] });
  const lastLine = (y: string) => linesIn(result.plot({ x: "nodes", y, along: [7, 10, 13, 76] })).at(-1);
  // The busiest link is 14% busy with 13 nodes, and 83% with 76.
  assert.deepEqual(lastLine("commitLatency")?.x, [13, 76]);
  assert.deepEqual(lastLine("utilization")?.x, [10, 13, 76]);
});
