/** Tests that a slow node multiplies each kind of CPU time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { type CpuOptions, cpu } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { raft } from "../../../protocols/builders.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import type { Machines } from "../../../protocols/system.ts";
import { slow } from "../../../slow.fixture.ts";
import { simulateRun } from "../run.ts";

/** Returns the throughput of Raft with a leader that is `factor` times slower and whose CPU is saturated. */
function throughput(machines: Omit<Machines, "network">, factor: number): number {
  const system = raft({
    network: networks.lan({ nodes: 3, rtt: "1 us" }),
    faults: [fault.slowNode({ node: 0, factor, at: 0 })],
    ...machines,
  });
  const load = workload.closed(16, { payload: 1000 });
  return simulateRun(protocolNamed("raft"), system, load, { seed: 1, warmUp: 500, operations: 2000 })
    .throughput;
}

function near(actual: number, expected: number): void {
  assert.ok(Math.abs(actual / expected - 1) < 0.02, `${actual}, expected ${expected}`);
}

test("a leader that is ten times slower takes 300 us instead of 30 us for two appends and a reply", () => {
  near(throughput({ cpu: cpu({ send: "10 us" }) }, 10), 1 / 300e-6);
});

const COSTS: Readonly<Record<string, CpuOptions>> = {
  receives: { receive: "10 us" },
  requests: { request: "30 us" },
  sends: { send: "10 us", reply: 0 },
  replies: { reply: "30 us" },
  bytes: { perByte: 1e-8 },
};

for (const [name, options] of Object.entries(COSTS))
  slow(`a slow node multiplies the time for ${name}, also on a machine of its own`, () => {
    const expected = throughput({ cpu: cpu(options) }, 1) / 10;
    near(throughput({ cpu: cpu(options) }, 10), expected);
    near(throughput({ machines: { "node 0": { cpu: cpu(options) } } }, 10), expected);
  });
