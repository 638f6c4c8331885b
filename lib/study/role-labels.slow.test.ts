/** Roles keep their own metrics, formulas, and figures, whatever their names and their order. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { viewOf } from "../charts/svg/view.ts";
import { type Chart, defineProtocol, formula, type Operation, scenario, study } from "../index.ts";
import { near } from "../models/queueing/checks.fixture.ts";

type Message = { kind: "work"; operation: Operation } | { kind: "done"; operation: Operation };

/** A front end passes each request to a second node, which computes for `work`. */
const tiers = (front: string, back: string) =>
  defineProtocol({
    name: "tiers",
    entry: "leader",
    answers: "none",
    parameters: {
      work: { dimension: "time", min: 0, default: 1e-4, meaning: "CPU time of the second tier" },
    },
    role: (node) => (node === 0 ? front : back),
    boot: () => ({}),
    bytes: (_message: Message) => 64,
    request: (_node, operation, context) => context.send(1, { kind: "work", operation }),
    messages: {
      work(_node, { operation }, from, context) {
        context.compute(context.settings.work);
        context.send(from, { kind: "done", operation });
      },
      done: (_node, { operation }, _from, context) => context.reply(operation, operation.id),
    },
  });

const RUN = {
  seed: 1,
  workers: 1,
  progress: false,
  runs: 2,
  operations: 200,
  warmUp: 20,
  warn() {},
} as const;
const measure = ["commitLatency", "utilization(role=*)"];
const STEADY = { arrivals: "deterministic", rate: 1000 };

/** Returns the simulated values on one axis of a figure. */
const marksOf = (chart: Chart, axis: string): number[] =>
  viewOf(chart)
    .traces.filter(({ yaxis, mode }) => yaxis === axis && mode.includes("markers"))
    .flatMap(({ y }) => y.map((value) => Math.round(Number(value))));

test("each role gets its own derived formula, whose text can be read again", async () => {
  for (const roles of [
    ["前端", "存储"],
    ["cache (EU) #1", "cache EU 1"],
  ]) {
    const sweep = study(scenario(tiers(roles[0], roles[1]), { work: "100 us" })).sweep({
      rate: [1000, 2000],
    });
    const { rows, closedForms } = await sweep.compareWith("derived").run({ ...RUN, measure });
    const metrics = roles.map((role) => `utilization(role=${role})`);
    const predicted = metrics.map(
      (metric) => rows[0].comparisons.find((one) => one.measure === metric)?.prediction,
    );
    near(Number(predicted[0]), 0.02, 0.01);
    near(Number(predicted[1]), 0.11, 0.01);
    for (const metric of metrics) assert.ok(formula(closedForms[0].text).text.includes(`${metric} =`));
    assert.match(closedForms[0].latex, /\\rho\^\{\\text\{(?:存储|cache \(EU\) \\#1)\}\}/);
  }
});

test("a figure shows the busiest role, and the busiest node if the roles take turns", async () => {
  const subject = study(scenario(tiers("front", "back"), STEADY));
  const busyBack = subject.sweep({ work: ["100 us", "300 us"] });
  const result = await busyBack.run({ ...RUN, measure });
  assert.deepEqual(marksOf(result.overview().figure, "y2"), [11, 31]);
  assert.match(String(result.loadPlot().layout.yaxis2?.title?.text).replaceAll("<br>", " "), /busiest back/);
  const alone = await busyBack.run({ ...RUN, measure: "utilization(role=*)" });
  assert.deepEqual(marksOf(alone.overview().figure, "y"), [11, 31]);
  const turns = await subject.sweep({ work: ["0 us", "300 us"] }).run({ ...RUN, measure });
  assert.deepEqual(marksOf(turns.loadPlot(), "y2"), [2, 31]);
});
