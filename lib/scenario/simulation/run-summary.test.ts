import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { scenario } from "../scenario.ts";
import { runOnce } from "./run-once.ts";

test("a run displays one row per node, and keeps its fields", () => {
  const run = runOnce(scenario("raft", { nodes: 5 }), { seed: 1, operations: 50 });
  const text = inspect(run);
  const cpu = [...text.matchAll(/^ *\d +([\d.]+) /gm)].map(([, percent]) => Number(percent) / 100);
  assert.equal(cpu.length, 5);
  for (const [node, shown] of cpu.entries())
    assert.ok(Math.abs(shown / run.utilisation.cpu[node] - 1) < 1e-3);
  assert.match(text, /50 of 50 requests succeeded/);
  assert.equal(structuredClone(run).history.length, 50);
});

test("a run displays its mean latency, and tells requests in flight from failures", () => {
  const far = scenario("raft", { rtt: "10 ms", hardware: "ideal" });
  const run = runOnce(far, { seed: 1, operations: 200, warmUp: 20 });
  const { issued, ok } = run.operations;
  assert.match(
    inspect(run),
    new RegExp(`${ok} of ${issued} requests succeeded, and ${issued - ok} had not ended`),
  );
  assert.match(inspect(run), /mean client latency of 200 measured requests: 10 ms/);
});
