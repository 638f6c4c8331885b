import assert from "node:assert/strict";
import { test } from "node:test";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { protocolNamed } from "../../index.ts";
import { buildSystem } from "../../system.ts";

const raft = protocolNamed("raft");

/** Runs 600 writes per second with one batch in flight. A round takes 5 ms, of which the fsync is 1 ms. */
function run(settings: object = {}) {
  const network = networks.lan({ nodes: 3, rtt: 0.004 });
  const given = { network, disk: disk.fsync(0.001, { groupCommit: false }), batchMax: 32, pipeline: 1 };
  const system = buildSystem(raft, { ...given, ...settings });
  return simulateRun(raft, system, workload.poisson(600), { seed: 1, warmUp: 50, operations: 600 });
}

test("the leader syncs a batch once, as its followers do", () => {
  const [leader, follower] = run().utilisation.disk;
  near(leader, 0.195, 0.05);
  near(leader, follower, 0.02);
});

test("a backlog leaves in batches of at most batchMax, each with one write", () => {
  const { utilisation, operations } = run({ batchMax: 4 });
  near(utilisation.disk[0], utilisation.disk[1], 0.02);
  assert.ok(operations.ok >= 650);
});

test("a leader that is a quorum by itself does not wait for a pipeline", () => {
  near(run({ members: 1 }).utilisation.disk[0], 0.6, 0.15);
});
