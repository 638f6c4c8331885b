/** Tests how a user's protocol gets its sliders and its model. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineModel } from "../../formula/model.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { formula } from "../../scenario/formula.ts";
import { slow } from "../../slow.fixture.ts";
import { exploredNotebook } from "./explored-notebook.ts";
import { addOwnSystem } from "./own-system.ts";
import { Explored, ratesUpTo } from "./study.ts";
import { readState } from "./table.ts";

const echo = defineProtocol({
  name: "echo",
  parameters: { work: { dimension: "time", min: 0, default: 0.002, meaning: "CPU time per request" } },
  boot: () => ({}),
  request(_node, operation, context) {
    context.compute(context.settings.work);
    context.reply(operation, operation.id);
  },
  messages: {},
});

const queueWith = (work: string) =>
  defineModel({
    id: "echoLatency",
    title: "M/D/1",
    cites: ["Pollaczek-Khinchine formula"],
    assumes: ["Poisson arrivals"],
    inputs: {
      rate: { tex: "r", dimension: "rate", meaning: "request rate" },
      [work]: { tex: "w", dimension: "time", meaning: "service time" },
    },
    outputs: { latency: { tex: "L", dimension: "time", meaning: "mean latency" } },
    equations: [`latency = ${work} + rate * ${work} * ${work} / (2 * (1 - rate * ${work}))`],
    stable: [`rate * ${work} < 1`],
  });
const add = (exports: Readonly<Record<string, unknown>>) =>
  addOwnSystem({ path: "echo.ts", name: "echo", exports }, ".");

slow("the exported model follows the sliders that its inputs are named after", () => {
  add({ echo, queue: queueWith("work") });
  const state = readState("system=echo&work=4ms");
  const explored = new Explored(state);
  assert.ok(Math.abs(explored.limit() / 250 - 1) < 0.005);
  assert.ok(Math.abs((explored.predict(125).latency ?? 0) - 0.006) < 1e-12);
  const code = JSON.stringify(exploredNotebook(state, [100]).cells);
  assert.match(code, /import { echo as protocol, queue as model } from ..\.\/echo\.ts/);
  assert.match(code, /inputs: \({ rate }\) => \({ rate, work }\)/);
});

test("without a model, the rates grow from the scenario's default", () => {
  assert.equal(add({ echo }).system.model, null);
  assert.deepEqual(new Explored(readState("system=echo")).steps().slice(0, 4), [100, 300, 1000, 2000]);
});

test("a model that cannot be plotted is rejected with the reason", () => {
  assert.throws(
    () => add({ echo, queue: queueWith("effort") }),
    /^UsageError: echo\.ts: input effort of model echoLatency must have a default or be named like a setting \(rate, .*work\)/,
  );
  assert.throws(
    () => add({ echo, a: queueWith("work"), b: queueWith("work") }),
    /must export one latency model.*got a, b/,
  );
  assert.throws(
    () => add({ echo, model: formula("k = ? us; commitLatency = rtt + k") }),
    /^UsageError: echo\.ts: Explore cannot fit k of model fitted; /,
  );
});

test("a notebook's parameters reach the simulation even if no slider was moved, and its rates differ", () => {
  add({ echo, queue: queueWith("work") });
  const code = exploredNotebook(readState("system=echo"), [100])
    .cells.map(({ source }) => source)
    .join("\n");
  assert.match(code, /scenario\(protocol, {\s+transport: "tcp",\s+work,/);
  assert.deepEqual(ratesUpTo(122_000).slice(-2), [100_000, 110_000]);
});
