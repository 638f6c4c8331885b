/** Tests that a progress report's fraction, remaining time, and text agree with each other. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import type { PointPlan } from "../planning/plan.ts";
import { ProgressMeter, progressText } from "./progress.ts";

const PLAN = { index: 0, key: "{}", protocol: "raft", nodes: 3, operations: 5000, warmUp: 1000 } as PointPlan;

test("a study is at 100% only when its points are finished, and then has no time left", () => {
  const meter = new ProgressMeter([PLAN], 5, { measure: "commitLatency", statistic: "mean" });
  meter.finished(PLAN, 6000, 5);
  assert.equal(meter.report().fraction, 0.2, "five short trial runs are a fifth of the work");
  assert.match(progressText(meter.report(), "raft"), / left$/);
  meter.finished(PLAN, 30_000, 5);
  assert.equal(meter.report().fraction, 0.99);
  meter.ended(PLAN, 10);
  assert.equal(meter.report().fraction, 1);
  assert.match(progressText(meter.report(), "raft"), /^raft: 1 of 1 points, \S+ operations\/s$/);
});

test("runs that were made ahead count with the time that they took", () => {
  const meter = new ProgressMeter([PLAN], 5, { measure: "commitLatency", statistic: "mean" }, 600);
  meter.finished(PLAN, 6000, 1);
  assert.equal(Math.round(meter.report().rate), 10);
});

slow("a point is written with its units", async () => {
  let text = "";
  await study(scenario("raft"))
    .sweep({ bandwidth: ["100 Mbit/s"], rate: [100] })
    .run({
      seed: 1,
      workers: 1,
      operations: 100,
      warmUp: { rule: "fixed", operations: 20 },
      onProgress: (report) => {
        text = progressText(report, "raft");
      },
    });
  assert.match(text, /; bandwidth 100 Mbit\/s, rate 100\/s: commit latency ±/);
});
