/** Checks that a run's outcome ignores a first leader that has crashed or is partitioned. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";

const network = networks.lan({ nodes: 3, rtt: 0.001 });
const load = workload.poisson(100, { timeout: 5, retry: 0.3 });

function outcomeOf(name: string, faults: readonly FaultSpec[], operations = 400): RunResult["outcome"] {
  const protocol = protocolNamed(name);
  const system = buildSystem(protocol, { network, faults });
  return simulateRun(protocol, system, load, { seed: 1, operations }).outcome;
}

for (const name of ["raft", "zab", "multi-paxos", "flexible-paxos", "pig-paxos", "fast-paxos"])
  test(`${name}: the reported leader is up and can reach a quorum`, () => {
    const leader = (faults: readonly FaultSpec[]): number => {
      const outcome = outcomeOf(name, faults);
      return Number(outcome.leader ?? outcome.coordinator);
    };
    assert.equal(leader([]), 0);
    assert.ok(leader([fault.crash({ node: 0, at: 1 })]) > 0);
    assert.ok(leader([fault.isolation({ node: 0, at: 1 })]) > 0);
  });

slow("raft: no leader is reported without a majority, and an isolated candidate's term is ignored", () => {
  const alone = outcomeOf("raft", [fault.isolation({ node: 2, at: 0.5 })]);
  assert.deepEqual([alone.leader, alone.term], [0, 1]);
  const dead = [fault.crash({ node: 0, at: 1 }), fault.crash({ node: 1, at: 1 })];
  assert.equal(outcomeOf("raft", dead).leader, -1);
});
