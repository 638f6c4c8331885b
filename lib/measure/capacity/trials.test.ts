import assert from "node:assert/strict";
import { test } from "node:test";
import { protocolNamed } from "../../protocols/index.ts";
import { readSystem } from "../../scenario/systems.ts";
import { runSaturated } from "./saturated-run.ts";
import { attempt, closedLoop, openLoop } from "./trials.ts";

const { system, workload } = readSystem("x", "station", ["serviceTime=1 ms"]);
const subject = { protocol: protocolNamed("station"), system, workload };

test("users think only if they must pause, and then offer four times the best throughput", () => {
  const thinkOf = (more: object): unknown =>
    Reflect.get(closedLoop({ ...subject, ...more }, 8, 100).workload.arrivals, "think");
  assert.deepEqual(thinkOf({}), { distribution: "deterministic", value: 0 });
  assert.deepEqual(thinkOf({ pauses: true }), { distribution: "exponential", mean: 0.02 });
});

test("an open run warms up for a third of its length, and may take half as long again", () => {
  const { warmUp, maxSeconds } = openLoop(subject, 100, 3000, closedLoop(subject, 2, 0));
  assert.deepEqual([warmUp, maxSeconds], [1000, 60]);
});

test("the search uses seed 0, so that its repeats from seed 1 are independent of it", () => {
  const run = closedLoop(subject, 2, 0);
  const expected = runSaturated(subject.protocol, system, run, 0);
  assert.equal(attempt(subject, run)?.throughput, expected.throughput);
  assert.equal(attempt(subject, run, expected)?.throughput, expected.throughput);
});
