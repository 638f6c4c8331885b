import assert from "node:assert/strict";
import { test } from "node:test";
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

slow("without an operator, only a throughput is a minimum", () => {
  assert.deepEqual(read({ throughput: 5, clientLatency: "2 s" }), "throughput >= 5/s, clientLatency <= 2 s");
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
