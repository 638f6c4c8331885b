import assert from "node:assert/strict";
import { syncBuiltinESMExports } from "node:module";
import { test } from "node:test";
import v8 from "node:v8";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { raft } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { expectLongRuns, simulateOneOfMany, withEagerFeedback } from "../../runs/long-runs.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { costly } from "../../slow.fixture.ts";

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

test("a run switches to long mode once, after the event threshold, without changing its result", () => {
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
  run({ from: short.events + 1, begins: () => assert.fail("the run ended before the threshold") });
});

costly("V8's inlining budget is raised once for long runs, without changing their results", () => {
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
      flags.filter((flag) => flag.includes("inlined") && !/=(150|920)$/.test(flag));
    const alone = simulateRun(...given);
    assert.ok(alone.events > 1e6, `${alone.events} events`);
    assert.deepEqual(simulateOneOfMany(...given), alone);
    expectLongRuns();
    assert.deepEqual(budget(), [], "the budget is not raised until a run starts");
    assert.deepEqual(simulateOneOfMany(...given), alone);
    assert.equal(budget().length, 3);
    expectLongRuns();
    assert.deepEqual(simulateOneOfMany(...given), alone);
    assert.equal(budget().length, 3);
    flags.length = 0;
    assert.throws(() =>
      withEagerFeedback(() => {
        throw new Error("a run that fails");
      }),
    );
    assert.deepEqual(flags, ["--no-lazy-feedback-allocation", "--lazy-feedback-allocation"]);
    flags.length = 0;
    withEagerFeedback(() => {
      withEagerFeedback(() => {});
      assert.deepEqual(flags, ["--no-lazy-feedback-allocation"], "a nested call does not restore the flag");
    });
    assert.equal(flags.length, 2);
  } finally {
    v8.setFlagsFromString = honest;
    syncBuiltinESMExports();
  }
});
