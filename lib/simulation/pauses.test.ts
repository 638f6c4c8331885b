/** Tests that a paused process does no work and then resumes where it stopped. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../core/spec/faults.ts";
import { cpu } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { workload } from "../core/spec/workloads.ts";
import { balancer, station } from "../protocols/builders.ts";
import { protocolNamed } from "../protocols/index.ts";
import { slow } from "../slow.fixture.ts";
import { type RunResult, simulateRun } from "./timed/run.ts";

const network = networks.lan({ nodes: 1, rtt: 0 });

function run(system: SystemSpec, rate: number, operations: number, seed = 1): RunResult {
  const load = workload.deterministic(rate);
  return simulateRun(protocolNamed(system.protocol), system, load, { seed, operations, history: "keep" });
}

/** Returns the sorted completion times of the successful operations. */
function ends(system: SystemSpec, rate: number, operations: number): number[] {
  const { history } = run(system, rate, operations);
  const answered = history.filter(({ outcome }) => outcome === "ok");
  return answered.map(({ completed }) => Number(completed.toFixed(9))).sort((a, b) => a - b);
}

test("a pause delays work in progress on a CPU, multiple cores, a station, and a worker", () => {
  // Requests arrive at 1, 2, and 3 s and take 0.4 s each. The pauses are 1.1–1.3 s and 2.2–3.5 s.
  const faults = [
    fault.pause({ node: 0, at: 1.1, lasts: 0.2 }),
    fault.pause({ node: 0, at: 2.2, lasts: 1.3 }),
  ];
  const receive = { receive: 0.4 } as const;
  assert.deepEqual(ends(station({ network, faults, cpu: cpu(receive) }), 1, 3), [1.6, 3.7, 4.1]);
  assert.deepEqual(
    ends(station({ network, faults, cpu: cpu({ ...receive, cores: 2 }) }), 1, 3),
    [1.6, 3.7, 3.9],
  );
  const served = { serviceTime: 0.4, serviceScv: 0 } as const;
  assert.deepEqual(ends(station({ network, faults, ...served }), 1, 3), [1.6, 3.7, 4.1]);
  assert.deepEqual(ends(station({ network, faults, ...served, servers: 2 }), 1, 3), [1.6, 3.7, 3.9]);
  const servers = networks.lan({ nodes: 2, rtt: 0 });
  const onServer = faults.map((spec) => ({ ...spec, node: 1 }));
  assert.deepEqual(
    ends(balancer({ network: servers, faults: onServer, policy: "random", ...served }), 1, 3),
    [1.6, 3.7, 4.1],
  );
});

test("overlapping pauses count once", () => {
  const overlapping = [
    fault.pause({ node: 0, at: 1.1, lasts: 1 }),
    fault.pause({ node: 0, at: 1.6, lasts: 1 }),
  ];
  assert.deepEqual(
    ends(station({ network, faults: overlapping, cpu: cpu({ receive: 0.4 }) }), 1, 2),
    [2.9, 3.3],
  );
});

test("a node that is paused 90% of the time has a tenth of its capacity", () => {
  const faults = [fault.pause({ node: 0, at: 0.05, lasts: 0.9, every: 1 })];
  const { throughput } = run(station({ network, faults, cpu: cpu({ receive: 0.2 }) }), 1, 500);
  assert.ok(Math.abs(throughput - 0.5) < 0.005, `${throughput}`);
});

slow("with pauses, every queueing discipline completes each job exactly once", () => {
  const faults = [fault.pause({ node: 0, mttf: 2, mttr: 0.5 })];
  for (const discipline of ["fcfs", "sharing", "priority", "preemptive"] as const)
    for (let seed = 1; seed <= 5; seed++) {
      const system = station({ network, faults, serviceTime: 0.2, discipline });
      const load = workload.poisson(3, { reads: 0.5 });
      const { operations } = simulateRun(protocolNamed("station"), system, load, { seed, operations: 300 });
      assert.equal(operations.ok, operations.issued - operations.inProgress);
      assert.ok(operations.ok >= 300);
    }
});
