import assert from "node:assert/strict";
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { services } from "./describe-services.ts";

/**
 * Returns the fraction of messages lost when 200 per second go round robin to the mail servers (nodes 2 and
 * 3) for 20 s.
 */
function lostWith(faults: FaultSpec[], work = "5 ms"): number {
  const graph = {
    web: { workers: 8, steps: [{ work: "1 ms" }, { queue: "mail" }] },
    mail: { servers: 2, workers: 1, steps: [{ work }] },
  };
  const system = services(graph, { network: networks.lan({ nodes: 4, rtt: "100 ms" }), faults });
  const load = workload.deterministic(200, { timeout: 5 });
  const options = { seed: 1, operations: 4000, warmUp: 0 };
  return simulateRun(protocolNamed("services"), system, load, options).own["lostMessageShare"];
}

slow("messages in flight, in a queue, or at a paused server are not lost", () => {
  assert.equal(lostWith([]), 0);
  assert.equal(lostWith([], "50 ms"), 0);
  assert.equal(lostWith([fault.pause({ node: 2, at: 10, lasts: 100 })]), 0);
});

slow("messages to a crashed server are lost, and so is its queue", () => {
  const near = (lost: number, expected: number): void =>
    assert.ok(Math.abs(lost - expected) < 0.02, `${lost}`);
  near(lostWith([fault.crash({ node: 2, at: 0 })]), 0.5);
  near(lostWith([fault.crash({ node: 2, at: 5, lasts: 10 })]), 0.25);
  // At 20 per second, the server has processed 200 of its 2,000 messages when it crashes permanently.
  near(lostWith([fault.crash({ node: 2, at: 10 })], "50 ms"), 0.45);
});
