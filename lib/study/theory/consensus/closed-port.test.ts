/** A put is answered when its quorum is complete; the other copies leave meanwhile, and the next put waits for them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../core/networks.ts";
import { workload } from "../../../core/workloads.ts";
import { models } from "../../../models/index.ts";
import { raft } from "../../../protocols/builders.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";

test("one client at a port of 50 Mbit/s, 100 kB to four followers of whom two decide: 15.3 puts a second, not 11.9", () => {
  const [payload, rtt] = [102_400, 0.02];
  const network = networks.lan({ nodes: 5, rtt, egress: "50 Mbit/s" });
  const load = workload.closed(1, { payload });
  const run = simulateRun(protocolNamed("raft"), raft({ network }), load, { seed: 1, operations: 500 });
  const copy = (8 * (payload + 64)) / 50e6;
  const loop = models.closedLoop({
    clients: 1,
    serviceTime: 4 * copy,
    afterAnswer: 2 * copy,
    thinkTime: rtt,
  });
  assert.ok(Math.abs(run.throughput / 15.25 - 1) < 0.01, `${run.throughput}`);
  assert.ok(Math.abs(loop.throughput / run.throughput - 1) < 0.01, `${loop.throughput}`);
  const wholly = models.closedLoop({ clients: 1, serviceTime: 4 * copy, thinkTime: rtt });
  assert.ok(Math.abs(wholly.throughput - 11.7) < 0.1, `${wholly.throughput}`);
  // Over a long link the client comes back after the port has done.
  const far = models.closedLoop({ clients: 1, serviceTime: 4 * copy, afterAnswer: 2 * copy, thinkTime: 0.2 });
  assert.ok(Math.abs(far.throughput - 1 / (0.2 + 2 * copy)) < 1e-9);
  assert.ok(Math.abs(far.responseTime - 2 * copy) < 1e-12);
});
