import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, test } from "node:test";
import { liftLimits } from "../runs/lift-limits.ts";
import { closeWorkers } from "../runs/threads.ts";
import { study } from "../study/study.ts";
import { scenario } from "./scenario.ts";

after(closeWorkers);

const serviceAt = (i: number, length: number): object => ({
  steps: [{ work: "1 us" }, ...(i + 1 < length ? [{ call: `s${i + 1}` }] : [])],
});
const chainOf = (length: number): string =>
  JSON.stringify(Object.fromEntries(Array.from({ length }, (_, i) => [`s${i}`, serviceAt(i, length)])));

test("the environment lifts the limits of a command", () => {
  const words = [
    "scripts/protolab.mjs",
    "simulate",
    "services",
    `services=${chainOf(201)}`,
    "rate=1/s",
    "runs=5",
    "operations=5",
    "warmUp=0",
    "--json",
  ];
  const run = (PROTOLAB_LIMITS: string): string =>
    execFileSync(process.execPath, words, {
      env: { ...process.env, PROTOLAB_LIMITS },
      encoding: "utf8",
      stdio: "pipe",
    });
  assert.throws(() => run(""), /chain of calls must have <= 200/);
  assert.ok(JSON.parse(run("off")).measures.clientLatency.mean > 201e-6);
});

test("liftLimits accepts sizes that earlier releases accepted, also on threads that are already running", async () => {
  const designs = Object.fromEntries(Array.from({ length: 2001 }, (_, i) => [`d${i}`, "station"]));
  const run = (length: number) =>
    study(
      scenario("services", { services: chainOf(length), rate: 1, runs: 5, operations: 5, warmUp: 0 }),
    ).run({ seed: 1, workers: 2, progress: false });
  assert.throws(() => scenario(designs), /<= 2000 designs, got 2001; .*liftLimits\(\)/);
  assert.throws(() => study(scenario("gossip", { nodes: 1_000_001 })).systemAt({}), /1000000/);
  await run(2);
  liftLimits();
  assert.equal(study(scenario(designs)).points().length, 2001);
  assert.equal(
    study(scenario("gossip", { nodes: 1_000_001 })).systemAt({}).network.placement.length,
    1_000_001,
  );
  assert.equal((await run(201)).rows[0].state, "steady");
});
