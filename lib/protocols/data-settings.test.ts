import assert from "node:assert/strict";
import { test } from "node:test";
import { drawFrom } from "../core/settings/data-settings.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { readSimulateInput } from "../scenario/input.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { slow } from "../slow.fixture.ts";
import { study } from "../study/study.ts";
import { defineProtocol } from "./define-protocol.ts";

const network = networks.lan({ nodes: 1, rtt: 0 });
const silent = { boot: () => ({}), request: () => {}, messages: {} };
const shop = defineProtocol({
  ...silent,
  name: "shop",
  answers: "none",
  parameters: {
    steps: {
      kind: "table",
      fields: {
        work: { kind: "distribution", dimension: "time", meaning: "time of the step" },
        call: { kind: "text", meaning: "service that is called" },
        times: { dimension: "one", integer: true, min: 1, default: 1, meaning: "how often" },
      },
      default: [{ work: "1 ms" }, { call: "catalogue" }],
      meaning: "what a request does",
    },
    pauses: {
      kind: "list",
      of: { dimension: "time", min: 0, meaning: "pause" },
      default: [],
      meaning: "pauses",
    },
  },
  boot: () => ({ waiting: [] as { id: number }[] }),
  request(node, operation, context) {
    const { steps, pauses } = context.settings;
    const work = steps.reduce(
      (sum, step) => sum + (step.work ? step.times * drawFrom(step.work, context.random) : 0),
      0,
    );
    node.waiting.push(operation);
    context.setTimer(
      "done",
      pauses.reduce((sum, pause) => sum + pause, work),
    );
  },
  timers: { done: (node, context) => context.reply(node.waiting.shift() as never, 0) },
});

slow(
  "table and list settings reach the handlers with defaults, quantities, and distributions resolved",
  async () => {
    assert.deepEqual(shop({ network }).settings["steps"], [
      { work: { distribution: "deterministic", value: 0.001 }, times: 1 },
      { call: "catalogue", times: 1 },
    ]);
    const plans = { short: [{ work: "2 ms" }], long: [{ work: "2 ms", times: 3 }, { call: "stock" }] };
    const load = study({
      system: (p: { plan: string }) =>
        shop({ network, steps: plans[p.plan as "short"], pauses: ["1 ms", 0.5] }),
      workload: workload.closed(1),
    }).sweep({ plan: ["short", "long"] });
    const { rows } = await load.run({ seed: 1, operations: 5, progress: false });
    const means = rows.map(({ measures }) => Number(measures.commitLatency?.mean.toFixed(9)));
    assert.deepEqual(means, [0.503, 0.507]);
  },
);

test("errors name the path within a setting", () => {
  const build = (given: object) => () => shop({ network, ...given });
  assert.throws(build({ steps: [{}, { call: 5 }] }), {
    message: "shop: steps[1].call must be a string, got 5",
  });
  assert.throws(build({ steps: [{ cal: "x" }] }), {
    message: /^shop: unknown field of steps\[0\] "cal" \(.*call/,
  });
  assert.throws(build({ steps: [{ times: 0 }] }), {
    message: "shop: steps[0].times must be an integer >= 1, got 0",
  });
  assert.throws(build({ pauses: [-1] }), { message: "shop: pauses[0] must be >= 0 s, got -1" });
  assert.throws(build({ pauses: 3 }), { message: "shop: pauses must be a list, got 3" });
  const define = defineProtocol as (definition: unknown) => unknown;
  const wrong = { kind: "list", of: { dimension: "tim", meaning: "" }, meaning: "" };
  assert.throws(() => define({ ...silent, name: "x", parameters: { wrong } }), {
    message: /^x: unknown dimension of parameters\.wrong\.of "tim"/,
  });
});

test("the command line reads table and list settings as JSON and displays them as text", () => {
  const input = readSimulateInput(shop.protocol, [
    'steps=[{"work":"2 ms"},{"call":"stock"}]',
    "seed=1",
    "nodes=1",
  ]);
  const shown = input.used.find(({ key }) => key === "steps");
  assert.equal(shown?.text, "work 2 ms, times 1; call stock, times 1");
  const run = simulateRun(shop.protocol, input.system, workload.closed(1), { seed: 1, operations: 3 });
  assert.equal(run.operations.ok, 3);
  assert.throws(() => readSimulateInput(shop.protocol, ["steps=none.json"]), {
    message: "none.json: cannot be read (ENOENT: no such file or directory)",
  });
});
