import assert from "node:assert/strict";
import { test } from "node:test";
import { timeOrderViolation } from "../../checkers/time-order.ts";
import { fault } from "../../core/spec/faults.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { commitWait } from "../builders.ts";
import { protocolNamed } from "../index.ts";

type Given = Omit<Parameters<typeof commitWait>[0], "network">;

/** Runs with 1 ms links, clients at the leader, and no drift, so the clock uncertainty is ±1 ms. */
function run(nodes: number, given: Given = {}, keys = 1): RunResult {
  const system = commitWait({ network: networks.lan({ nodes, oneWay: ms(1) }), maxDrift: 0, ...given });
  const load = workload.poisson(200, { clients: "node 0", keys });
  return simulateRun(protocolNamed("commit-wait"), system, load, {
    seed: 1,
    operations: 2000,
    history: "keep",
  });
}

const latencies = ({ history }: RunResult): number[] =>
  history.map(({ invoked, completed }) => completed - invoked);

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) < 1e-6, `${value} is not ${expected}`);

slow(
  "a commit takes the longer of twice the uncertainty and the log write, or only the log write without the wait",
  () => {
    for (const [fsync, wait, expected] of [
      [0, true, 2],
      [1.5, true, 2],
      [3, true, 3],
      [1.5, false, 1.5],
    ] as const) {
      const { own, ...rest } = run(2, { disk: disk.fsync(ms(fsync)), wait });
      // Use the minimum, because concurrent writes queue behind each other.
      near(Math.min(...latencies({ own, ...rest })), ms(expected));
      if (fsync === 0) near(own.commitWait, ms(2));
    }
    for (const latency of latencies(run(4))) near(latency, ms(2));
  },
);

slow(
  "timestamps follow real-time order across two groups with skewed clocks, unless a clock exceeds maxDrift",
  () => {
    const apart = (drift: number): Given => ({
      groups: 2,
      faults: [fault.clock({ node: 0, at: 0, drift }), fault.clock({ node: 1, at: 0, drift: -drift })],
    });
    assert.equal(timeOrderViolation(run(3, { ...apart(1e-3), maxDrift: 1e-3 }, 2).history), null);
    assert.match(
      timeOrderViolation(run(3, apart(1e-3), 2).history) ?? "",
      /^operation \d+ has timestamp [\d.]+, but an operation with an equal or later timestamp ended before it began$/,
    );
  },
);

test("a node count that does not match the groups is rejected", () => {
  assert.throws(() => run(6, { groups: 2 }), {
    name: "DomainError",
    message: "commit-wait: the nodes besides the time server must be 4 (groups 2 × replicas 2), got 5",
  });
});
