import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { multiPaxos } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "./run.ts";

test("a colocated request with a random CPU cost gives the same run with and without an event slot", () => {
  const system = multiPaxos({
    network: networks.lan({ nodes: 3, rtt: 0.05 }),
    cpu: cpu({ receive: exponential(10e-6), request: exponential(40e-6) }),
    disk: disk.fsync(0.001),
  });
  // Tracing sends every request through a slot. About 400 operations are in flight, so the tables must grow.
  const [direct, traced] = [false, true].map((attribution) =>
    simulateRun(protocolNamed("multi-paxos"), system, workload.poisson(8000), {
      seed: 3,
      operations: 600,
      history: "keep",
      attribution,
    }),
  );
  assert.ok(direct.operations.inProgress > 256, `${direct.operations.inProgress} in flight`);
  assert.deepEqual(direct.history, traced.history);
  assert.deepEqual(direct.load, traced.load);
});
