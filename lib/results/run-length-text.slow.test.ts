import assert from "node:assert/strict";
import { test } from "node:test";
import type { SimulateOutcome } from "../analyses/experiments/single-system.ts";
import { defineProtocol } from "../protocols/define-protocol.ts";
import { readSimulateInput } from "../scenario/input.ts";
import { scenario } from "../scenario/scenario.ts";
import { simulateText } from "../scenario/simulation/report.ts";
import { simulateOnce } from "../scenario/simulation/simulate.ts";
import { study } from "../study/study.ts";

test("runs that time no event last as long as their horizon", async () => {
  const idle = defineProtocol({
    name: "idle",
    boot: () => ({}),
    request() {},
    messages: {},
    counts: () => ({}),
    measures: { one: { title: "one", meaning: "a constant", dimension: "one", of: () => 1 } },
  });
  const result = await study(scenario(idle, { clients: "none", horizon: "2 s" })).run({
    seed: 1,
    runs: 5,
    measure: ["one"],
    progress: false,
  });
  assert.match(String(result.table({ verbose: true })).replace(/\s+/g, " "), /each lasting 2 s/);
  const settings = ["clients=none", "horizon=2s", "seed=1", "runs=5", "measure=one"];
  const { input, outcome } = await simulateOnce(readSimulateInput(idle.protocol, settings), {
    workers: 1,
    signal: new AbortController().signal,
    progress: () => {},
  });
  assert.match(simulateText(input, outcome as SimulateOutcome).join("\n"), /each lasting 2 s/);
});
