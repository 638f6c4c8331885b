import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { mayFillOthers } from "./model-answer.ts";

test("a model's load may not be the highest if a disk or a pipeline can fill", () => {
  const mayFill = (settings: Record<string, string | number | boolean>, load = 0.5): boolean => {
    const one = study(scenario("raft", { rtt: "10 ms", ...settings }));
    return mayFillOthers({ system: one.systemAt({}), workload: one.workloadAt({}), point: {} }, 60, load);
  };
  const fsync = "1 ms";
  assert.deepEqual([mayFill({}), mayFill({ fsync })], [false, false]);
  assert.deepEqual(
    [mayFill({ fsync, groupCommit: false }), mayFill({ fsync, diskBandwidth: "1 Gbit/s" })],
    [true, true],
  );
  // One slot is busy for 60 round trips of 10 ms per second.
  assert.deepEqual([mayFill({ pipeline: 1 }, 0.55), mayFill({ pipeline: 1 }, 0.65)], [true, false]);
});
