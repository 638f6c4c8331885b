import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolIndex } from "../protocols/index.ts";
import { upgradeScope } from "./derived-model.ts";
import { formerSetting, presentMetric, presentSetting } from "./renamed-keys.ts";

test("every renamed setting leads to one that its protocol has, and back", () => {
  const renamed = [...protocolIndex.values()].flatMap(({ name, parameters }) =>
    Object.keys(parameters)
      .filter((key) => formerSetting(name, key) !== key)
      .map((key) => presentSetting(name, formerSetting(name, key)) === key),
  );
  assert.deepEqual(renamed, new Array(19).fill(true));
});

test("a user's own setting or metric keeps a name that a shipped protocol gave up", () => {
  assert.deepEqual(
    [presentSetting("mine", "memory"), presentMetric(["mine"], "untilConsumed")],
    ["memory", "untilConsumed"],
  );
  assert.deepEqual(
    ["untilConsumed.p99.9", "untilConsumedTwice", "leaderStandsNeverAfterCrash"].map((key) =>
      presentMetric(["log"], key),
    ),
    ["endToEndLatency.p99.9", "untilConsumedTwice", "leaderElectedNeverAfterCrash"],
  );
});

test("a derived model's inputs and conditions get the present names", () => {
  assert.deepEqual(
    upgradeScope({ protocol: "llm-serving", inputs: ["nodes", "mostRunning"], fixed: { memory: 9 } }, []),
    { protocol: "llm-serving", inputs: ["nodes", "maxBatchSize"], fixed: { kvCacheTokens: 9 } },
  );
});
