import assert from "node:assert/strict";
import { syncBuiltinESMExports } from "node:module";
import { test } from "node:test";
import v8 from "node:v8";
import { networks } from "../../core/networks.ts";
import { workload } from "../../core/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { expectLongRuns, noting, simulateOneOfMany } from "../../runs/long-runs.ts";
import { simulateRun } from "../../simulation/timed/run.ts";

const run = (long?: { readonly from: number; begins(): number }) =>
  simulateRun(
    protocolNamed("raft"),
    raft({ network: networks.lan({ nodes: 3, rtt: 0.001 }) }),
    workload.poisson(1000),
    {
      seed: 5,
      operations: 3000,
      history: "keep",
      ...(long === undefined ? {} : { long }),
    },
  );

test("a run becomes long once, at the first check after so many events, and gives what it gives anyway", () => {
  const short = run();
  assert.ok(short.events > 10_000, `${short.events} events`);
  for (const piece of [1, 500, 1e9]) {
    let times = 0;
    const begins = (): number => {
      times++;
      return piece;
    };
    assert.deepEqual(run({ from: 5000, begins }), short);
    assert.equal(times, 1);
  }
  run({ from: short.events + 1, begins: () => assert.fail("was not so long") });
});

test("a thread's compiler is given more where runs are expected to be long, once, and they give what they give anyway", () => {
  const flags: string[] = [];
  const honest = v8.setFlagsFromString;
  v8.setFlagsFromString = (flag) => flags.push(flag);
  syncBuiltinESMExports();
  try {
    const given = [
      protocolNamed("raft"),
      raft({ network: networks.lan({ nodes: 3, rtt: 0.001 }) }),
      workload.poisson(1000),
      { seed: 5, operations: 220_000 },
    ] as const;
    const budget = (): string[] =>
      flags.filter((flag) => flag.includes("inlined") && !flag.endsWith("=2500"));
    const alone = simulateRun(...given);
    assert.ok(alone.events > 1e6, `${alone.events} events`);
    assert.deepEqual(simulateOneOfMany(...given), alone);
    expectLongRuns();
    assert.deepEqual(budget(), [], "what the loop takes in is not compiled yet");
    assert.deepEqual(simulateOneOfMany(...given), alone);
    assert.equal(budget().length, 3);
    expectLongRuns();
    assert.deepEqual(simulateOneOfMany(...given), alone);
    assert.equal(budget().length, 3);
    flags.length = 0;
    assert.throws(() =>
      noting(() => {
        throw new Error("a run that fails");
      }),
    );
    assert.deepEqual(flags, ["--no-lazy-feedback-allocation", "--lazy-feedback-allocation"]);
    flags.length = 0;
    noting(() => {
      noting(() => {});
      assert.deepEqual(flags, ["--no-lazy-feedback-allocation"], "the inner one ends nothing");
    });
    assert.equal(flags.length, 2);
  } finally {
    v8.setFlagsFromString = honest;
    syncBuiltinESMExports();
  }
});
