import assert from "node:assert/strict";
import { test } from "node:test";
import { SHARED_KEYS, SHARED_SETTINGS, sharedKeysWhere } from "../../core/settings/shared-settings.ts";
import { canonicalJson } from "../../core/spec/system.ts";
import { type Dimension, SI_UNIT } from "../../core/units.ts";
import { type RunOptions, readRunOptions } from "../../measure/planning/options.ts";
import { defineProtocol } from "../../protocols/define-protocol.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { type ScenarioSettings, scenario } from "../scenario.ts";
import { readAxes } from "../sweep-plan.ts";
import { readSystem } from "../systems.ts";
import { readRunSettings } from "./run-settings.ts";

/** A value of each dimension, as a number and as a text in another unit. */
const SAMPLES: Readonly<Record<Exclude<Dimension, "one">, readonly [number, string]>> = {
  time: [0.125, "125 ms"],
  size: [4096, "4 KiB"],
  bandwidth: [8e6, "1 MB/s"],
  rate: [2000, "2 kHz"],
  timePerByte: [0.125, "125 ms/B"],
};

/** The further settings without which a setting is refused. */
const NEEDS: Readonly<Record<string, ScenarioSettings>> = {
  within: { testbed: "zones", nodes: 4 },
  siteBandwidth: { testbed: "zones" },
  tcpWindow: { transport: "tcp" },
  tcpAckBytes: { transport: "tcp" },
  diskBandwidth: { fsync: "1 ms" },
  on: { arrivals: "on-off" },
  off: { arrivals: "on-off" },
  every: { schedule: "0 s=1/s,0.1 s=2/s" },
  think: { users: 2 },
  horizon: { clients: "none" },
};

slow("every quantity is a number or a text with a unit in code, and needs a unit in the shell", () => {
  const builtWith = (settings: ScenarioSettings): string => {
    const { system, workload, presets } = scenario("raft", settings);
    return canonicalJson([system(), workload(), presets?.at([{}], 1).run]);
  };
  for (const key of sharedKeysWhere(({ dimension = "one" }) => dimension !== "one")) {
    const dimension = SHARED_SETTINGS[key].dimension as keyof typeof SAMPLES;
    const [number, text] = SAMPLES[dimension];
    const needs = NEEDS[key] ?? {};
    assert.equal(builtWith({ ...needs, [key]: number }), builtWith({ ...needs, [key]: text }), key);
    assert.notEqual(builtWith({ ...needs, [key]: number }), builtWith(needs), key);
    const words = Object.entries({ ...needs, [key]: number }).map((pair) => pair.join("="));
    assert.throws(
      () => readSystem("x", "raft", words),
      new RegExp(`${key} needs a unit`),
      SI_UNIT[dimension],
    );
  }
});

test("a run setting means the same in the shell and as an option of run", () => {
  for (const stated of [
    { runs: 7, warmUp: 300, operations: 2000 },
    { runs: 6, warmUp: "mser-5", operations: "2k" },
    { precision: "2%", measure: "throughput,commitLatency.p99", by: "site,kind" },
    { horizon: "5 s", precision: 0.1 },
  ]) {
    const texts = Object.fromEntries(Object.entries(stated).map(([key, value]) => [key, String(value)]));
    assert.deepEqual(
      readRunOptions({ seed: 1, ...stated } as RunOptions),
      readRunOptions({ seed: 1, ...readRunSettings("x", texts) }),
    );
  }
  assert.throws(
    () => readRunOptions({ seed: 1, runs: 0 }),
    /runs must be an integer >= 1 and <= 1000000, got 0$/,
  );
  assert.throws(
    () => readRunOptions({ seed: 1, runs: 5, precision: 0.1 }),
    /precision has no effect with runs$/,
  );
  assert.throws(() => readRunOptions({ seed: 1, runs: 5, maxRuns: 9 }), /maxRuns has no effect with runs$/);
  assert.throws(() => readRunOptions({ seed: 1, warmUp: -1 }), /warmUp must be an integer >= 0/);
});

slow("the options runs and warmUp override a scenario's, and appear in its command", async () => {
  const described = scenario("raft", { runs: 9, warmUp: 50, operations: 100 });
  const result = await study(described).run({ seed: 1, runs: 6, warmUp: 30, progress: false });
  assert.deepEqual([result.rows[0].replications, result.rows[0].warmUp], [6, 30]);
  assert.equal(result.toCommand(), "npx protolab simulate raft runs=6 warmUp=30 operations=100 seed=1");
});

test("the table names only its own settings as alternatives, and reserves no further name", () => {
  for (const key of SHARED_KEYS)
    for (const other of SHARED_SETTINGS[key].replaces ?? [])
      assert.ok(other in SHARED_SETTINGS, `${key}: ${other}`);
  assert.equal(sharedKeysWhere((row) => !row.shadowable).length, 56, "a new setting must be shadowable");
});

test("a swept jitterPeriod is in seconds, like any other time", () => {
  const points = (values: readonly (number | string)[]): unknown =>
    study(scenario("raft", { jitter: 0.3 }))
      .sweep({ jitterPeriod: values, rtt: ["10 ms"] })
      .points();
  assert.deepEqual(points(["10 ms"]), [{ jitterPeriod: 0.01, rtt: 0.01 }]);
  assert.deepEqual(points([0.01]), [{ jitterPeriod: 0.01, rtt: 0.01 }]);
  const axis = (jitterPeriod: string): unknown =>
    readAxes("x", { systems: ["raft"], settings: {}, faults: [] }, { jitterPeriod }).jitterPeriod;
  assert.deepEqual(
    [axis("1ms,2ms"), axis("1ms:2ms:1ms")],
    [
      [0.001, 0.002],
      [0.001, 0.002],
    ],
  );
});

slow(
  "a plain number that is unlikely in SI units gets a warning, and a text with its unit does not",
  async () => {
    const warned = async (settings: ScenarioSettings): Promise<string[]> => {
      const { warnings } = await study(scenario("raft", { rate: 1, ...settings })).run({
        seed: 1,
        runs: 5,
        operations: 20,
        warmUp: 0,
      });
      return warnings.flatMap(({ code, message }) => (code === "unitless" ? message : []));
    };
    assert.deepEqual(await warned({ rtt: 10 }), [
      'rtt: 10 means 10 s, because plain numbers are in SI units; write "10 ms", or "10 s" to confirm it',
    ]);
    assert.deepEqual(await warned({ rtt: "10 s", fsync: 0.01, bandwidth: 1e6 }), []);
  },
);

test("a protocol's own setting may be named every, like the period of a schedule", () => {
  const parameters = {
    every: { dimension: "one", integer: true, min: 1, default: 10, meaning: "writes" },
  } as const;
  const protocol = defineProtocol({
    name: "test-every",
    entry: "leader",
    answers: "none",
    parameters,
    boot: () => ({}),
    bytes: (_: { readonly kind: "mark" }) => 64,
    request: (_node, write, context) => context.reply(write, write.id),
    messages: { mark() {} },
  });
  assert.equal(study(scenario(protocol, { every: 3 })).systemAt({}).settings.every, 3);
});
