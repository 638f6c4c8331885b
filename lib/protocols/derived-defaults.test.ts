/** Tests that defaults which follow the hardware also follow the machines of single nodes and roles. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { workload } from "../core/spec/workloads.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { protocolNamed } from "./index.ts";
import { buildSystem, type Machines } from "./system.ts";

const network = networks.lan({ nodes: 3, rtt: 0.002 });
const fast = { disk: disk.fsync(0.02) };
const slow = { disk: disk.fsync(0.2) };

function rpcTimeout(given: Omit<Machines, "network">, name = "two-phase-commit"): unknown {
  return buildSystem(protocolNamed(name), { network, ...given }).settings["rpcTimeout"];
}

test("a default timeout allows for five round trips and ten writes on the slowest disk", () => {
  assert.equal(rpcTimeout(slow), 2.01);
  assert.equal(rpcTimeout({ machines: { "node 2": slow } }), 2.01);
  assert.equal(rpcTimeout({ ...fast, machines: { "node 2": slow } }), 2.01);
  assert.equal(rpcTimeout({ ...slow, machines: { "node 2": fast } }), 2.01);
  assert.equal(rpcTimeout({ machines: { participant: slow } }, "atomic-commit"), 2.01);
});

test("a shared disk that no node uses does not lengthen a timeout", () => {
  const machines = { "node 0": fast, "node 1": fast, "node 2": fast };
  assert.equal(rpcTimeout({ ...slow, machines }), rpcTimeout(fast));
});

test("timeouts are extended for the CPU time per byte of a node's own machine", () => {
  const raft = protocolNamed("raft");
  const own = { cpu: cpu({ perByte: 1e-7 }) };
  const postponed = (given: Omit<Machines, "network">): number =>
    simulateRun(raft, buildSystem(raft, { network, ...given }), workload.closed(1, { payload: 4e6 }), {
      seed: 1,
      operations: 5,
      maxSeconds: 60,
    }).postponedTimeouts;
  assert.ok(postponed(own) > 0);
  assert.equal(postponed({ machines: { "node 0": own, "node 1": own, "node 2": own } }), postponed(own));
});
