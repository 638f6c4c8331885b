import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";

const raft = protocolNamed("raft");

test("a busy leader sends no heartbeat, not even after its first period", () => {
  const [often, never] = [0.05, 10].map((heartbeatInterval) => {
    const system = buildSystem(raft, { network: networks.lan({ nodes: 3, rtt: 0.001 }), heartbeatInterval });
    const options = { seed: 1, warmUp: 0, operations: 20 };
    return simulateRun(raft, system, workload.deterministic(100), options).messages.byKind["append"];
  });
  assert.equal(often, never);
});
