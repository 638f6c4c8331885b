/** The main job at its smallest: a formula, a sweep, a verdict, and an exported figure. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { formula, scenario, study } from "../../../lib/index.ts";

test("a sweep confirms a formula only where it holds, and exports a figure with both", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "protolab-first-sweep-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const result = await study(scenario("raft", { hardware: "ideal", fsync: "1 ms", rate: 10 }))
    .sweep({ rtt: ["1 ms", "40 ms"] })
    .compareWith(formula("One round trip", "commitLatency = rtt"))
    .run({ seed: 1, workers: 1, runs: 5, operations: 50, warmUp: 10, progress: false });
  // The formula lacks the followers' fsync.
  assert.deepEqual(
    result.records().map(({ estimate, verdict }) => `${Math.round(1000 * estimate)} ms ${verdict}`),
    ["2 ms differs", "41 ms agrees"],
  );
  await result.export(folder, { formats: ["svg"], figures: { latency: result.plot() } });
  const svg = readFileSync(join(folder, "figures", "latency.svg"), "utf8");
  for (const text of [/commit latency \[ms\]/, /Solid: simulation\. Dashed: model/, /up to 100% off/])
    assert.match(svg, text);
});
