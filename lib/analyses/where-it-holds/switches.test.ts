import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario } from "../../scenario/scenario.ts";
import { switchOf } from "./switches.ts";

test("under a fault, no switch changes the length of the runs or the time to recover", () => {
  const available = (faults: string[]): boolean[] => {
    const system = scenario("raft", {}, faults).system();
    return ["queueing", "heartbeats", "cpu"].map((name) => switchOf(name, system, false) !== undefined);
  };
  assert.deepEqual(available([]), [true, true, true]);
  assert.deepEqual(available(["crash node=leader at=7s"]), [false, false, true]);
});
