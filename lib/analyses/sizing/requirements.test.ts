import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { slow } from "../../slow.fixture.ts";
import { readRequirements, requirementText, type Targets } from "./requirements.ts";
import { targets } from "./sizing.fixture.ts";

const read = (given: Targets): string =>
  readRequirements("test", given, "raft")
    .map((one) => requirementText(one))
    .join(", ");

test("the operator decides whether a limit is a maximum or a minimum", () => {
  for (const signs of [
    ["<=", "<", "≤"],
    [">=", ">", "≥"],
  ])
    for (const sign of signs) {
      assert.deepEqual(read(`clientLatency.p99 ${sign} 0.1 s`), `clientLatency.p99 ${signs[0]} 100 ms`);
      assert.deepEqual(read({ throughput: `${sign} 5/s` }), `throughput ${signs[0]} 5/s`);
    }
});

test("without an operator, a target follows its metric's direction", () => {
  const limits = { throughput: 5, capacity: "450/s", clientLatency: "2 s", utilization: 0.7 };
  assert.equal(
    read(limits),
    "throughput >= 5/s, capacity >= 450/s, clientLatency <= 2 s, utilization <= 0.7",
  );
  const [hits, wait] = readRequirements("test", { prefixHits: 0.9, firstToken: "1 s" }, "llm-serving");
  assert.deepEqual([hits.isUpper, wait.isUpper, hits.notes, wait.notes], [false, true, undefined, undefined]);
});

test("a metric without a direction needs an operator", () => {
  assert.throws(() => readRequirements("test", { running: 8 }, "llm-serving"), {
    message: "test: meet: running has no direction; begin its limit with <= or >=",
  });
  assert.equal(readRequirements("test", { running: ">= 8" }, "llm-serving")[0].isUpper, false);
});

slow("five servers of 10 ms meet a capacity of 450/s", async () => {
  const pool = study(scenario("station", { serviceTime: "10 ms", rate: 50 }));
  const found = await pool.size(
    { servers: [1, 8] },
    { meet: { capacity: "450/s" }, seed: 1, workers: 1, progress: false },
  );
  assert.deepEqual(found.answer, { servers: 5 });
  assert.doesNotMatch(String(found), /headroom/);
});

test("a limit may be zero unless it is a maximum time, and may never be negative", () => {
  assert.deepEqual(
    targets("failedShare <= 0", "clientLatency >= 0 s").map(({ limit }) => limit),
    [0, 0],
  );
  for (const text of ["clientLatency <= 0 s", "failedShare >= -0.1"])
    assert.throws(() => read(text), /must be >/);
});

test("missing and malformed targets are rejected", () => {
  for (const none of [[], {}, null, undefined])
    assert.throws(() => read(none as Targets), /at least one target/);
  assert.throws(() => read("clientLatency = 1 s"), /must be a target/);
});
