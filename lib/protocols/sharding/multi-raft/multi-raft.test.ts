import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms, us } from "../../../core/units.ts";
import { campaign } from "../../../fuzzing/campaign.ts";
import { multiRaftThroughput } from "../../../models/sharding/multi-raft-throughput.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { multiRaft } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import { mutantNamed } from "../../mutants.ts";

type Given = Omit<Parameters<typeof multiRaft>[0], "network">;
const protocol = protocolNamed("multi-raft");

/** Runs with clients at every node and keys spread evenly over the groups. */
function run(nodes: number, given: Given, { rate = 2000, keys = 240, operations = 4000 } = {}) {
  const system = multiRaft({ network: networks.lan({ nodes, rtt: ms(1) }), ...given });
  const clients = Array.from({ length: nodes }, (_, node) => `node ${node}`);
  const load = workload.poisson(rate, { clients, keys });
  return {
    system,
    load,
    result: simulateRun(protocol, system, load, { seed: 1, operations, history: "keep" }),
  };
}

test("an operation takes one round trip in its group, plus another if the leader is on a different node", () => {
  const { result } = run(3, { disk: disk.fsync(ms(1)) }, { rate: 10, keys: 3, operations: 200 });
  const times = result.history.map(({ invoked, completed }) => Math.round(1e6 * (completed - invoked)));
  assert.deepEqual(
    [...new Set(times)].sort((a, b) => a - b),
    [2000, 3000],
  );
});

slow("an operation costs two messages per follower, plus two if it has to be forwarded to the leader", () => {
  for (const [nodes, groups, replicas] of [
    [3, 3, 3],
    [5, 10, 3],
    [4, 8, 1],
  ]) {
    const { messages, operations } = run(nodes, { groups, replicas }).result;
    const { askGroup, append = 0, appended = 0 } = messages.byKind;
    // The last requests are still in flight.
    assert.ok(Math.abs(operations.issued - askGroup) < 10, `${askGroup}`);
    const sentOn = (messages.sent - append - appended) / operations.ok;
    assert.ok(Math.abs(sentOn / (2 * (1 - 1 / nodes)) - 1) < 0.05, `${sentOn} in ${groups} groups`);
    assert.ok(Math.abs((append + appended) / operations.ok - 2 * (replicas - 1)) < 0.1, `${append}`);
  }
});

/**
 * Chosen before the first run. The model counts only request messages, and ignores heartbeats and sampling
 * noise.
 */
const TOLERANCE = 0.05;

slow(
  `the busiest CPU's utilization is within ${100 * TOLERANCE}% of the model for any number of groups`,
  () => {
    for (const [nodes, groups] of [
      [3, 1],
      [3, 2],
      [3, 3],
      [3, 8],
      [5, 1],
      [5, 12],
    ]) {
      const machines = { cpu: cpu({ receive: us(10), send: us(10) }) };
      const { system, load, result } = run(
        nodes,
        { groups, ...machines },
        { rate: 5000, operations: 20_000 },
      );
      const inputs = multiRaftThroughput.fromSystem?.(system, load);
      const { cpuUtilisation } = multiRaftThroughput(inputs as never);
      const busiest = Math.max(...result.utilisation.cpu);
      assert.ok(
        Math.abs(busiest / cpuUtilisation - 1) < TOLERANCE,
        `${nodes}, ${groups}: ${busiest}, ${cpuUtilisation}`,
      );
    }
  },
);

test("a bug in the underlying log is caught", () => {
  const { protocol: broken, settings = {} } = mutantNamed("multi-raft", "G3");
  const { violation } = campaign(broken, { walks: 5000, schedules: 0, stopAtFirst: true, settings }).walks;
  assert.ok(violation !== null);
});

test("groups larger than the system are rejected", () => {
  assert.throws(() => run(3, { replicas: 4 }), {
    name: "DomainError",
    message: "multi-raft: replicas must be <= nodes 3, got 4",
  });
});
