/**
 * Tests a closed loop on a slow link. A write commits once it has a quorum, but the remaining copies still
 * occupy the link and delay the next write.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { models } from "../../../../lib/models/index.ts";
import { raft } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";

test("one client that writes 100 kB to four followers over 50 Mbit/s gets 15.3 writes per second, not 11.7", () => {
  const payload = 102_400;
  const rtt = 0.02;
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
  // With a long round trip, the link is idle again before the next write arrives.
  const far = models.closedLoop({ clients: 1, serviceTime: 4 * copy, afterAnswer: 2 * copy, thinkTime: 0.2 });
  assert.ok(Math.abs(far.throughput - 1 / (0.2 + 2 * copy)) < 1e-9);
  assert.ok(Math.abs(far.responseTime - 2 * copy) < 1e-12);
});
