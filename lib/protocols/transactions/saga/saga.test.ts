import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaignOf } from "../../../fuzzing/campaign.fixture.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { saga } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

const protocol = protocolNamed("saga");

/**
 * Runs sagas from a fourth node on three services. Links take 5 ms, disk writes 1 ms, steps 20 ms, and
 * compensations 30 ms.
 */
function run(failureShare: number, faults: readonly FaultSpec[] = []): RunResult {
  const system = saga({
    network: networks.lan({ nodes: 4, oneWay: ms(5) }),
    disk: disk.fsync(ms(1)),
    services: 3,
    stepTime: ms(20),
    compensationTime: ms(30),
    failureShare,
    faults,
  });
  const load = workload.deterministic(2, { clients: "node 3", reads: 0, timeout: 60 });
  return simulateRun(protocol, system, load, { seed: 1, operations: 60, history: "keep" });
}

const timesOf = ({ history }: RunResult, outcome: string): number[] =>
  [
    ...new Set(
      history
        .filter((one) => one.outcome === outcome)
        .map(({ invoked, completed }) => Math.round(1e3 * (completed - invoked))),
    ),
  ].sort((a, b) => a - b);

test("each step and each compensation takes a round trip, its work time, and a disk write", () => {
  const step = 10 + 20 + 1;
  const undo = 10 + 30 + 1;
  const write = 1;
  assert.deepEqual(timesOf(run(0), "ok"), [3 * step + 2 * write]);
  const some = run(0.4);
  assert.deepEqual(timesOf(some, "ok"), [3 * step + 2 * write]);
  assert.deepEqual(
    timesOf(some, "failed"),
    [1, 2, 3].map((failed) => write + failed * step + (failed - 1) * undo),
  );
});

test("pausing a service delays its step by the length of the pause", () => {
  // For the saga that starts at 1 s, the second service runs its step from 1.037 s to 1.057 s.
  const paused = run(0, [fault.pause({ node: 1, at: 1.047, lasts: 1 })]);
  assert.ok(timesOf(paused, "ok").includes(3 * 31 + 2 + 1000));
});

test("a successful saga takes exactly two messages per step", () => {
  const { messages, operations } = run(0);
  assert.equal(messages.sent, 2 * 3 * operations.ok);
});

slow("short fuzzing runs leave no saga partially applied", () => {
  const { walks, schedules } = campaignOf(protocol, { walks: 500, schedules: 5 });
  assert.deepEqual([walks.violation, schedules.violation], [null, null]);
});
