/** Checks that retransmission keeps up with 3% message loss, so that no node falls permanently behind. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";

const LOGS = ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "fast-paxos", "zab", "mencius", "epaxos"];

for (const name of LOGS)
  test(`${name} completes over 99% of requests in time despite message loss`, () => {
    const protocol = protocolNamed(name);
    const system = buildSystem(protocol, {
      network: networks.lan({ nodes: 3, rtt: ms(1), jitter: 0.1 }),
      disk: disk.fsync(ms(0.5)),
      faults: [fault.loss({ probability: 0.03, at: 0, lasts: 100 })],
    });
    const clients = ["node 0", "node 1", "node 2"];
    const load = workload.poisson(1000, { keys: 7, reads: 0.5, clients, timeout: 1 });
    const { operations } = simulateRun(protocol, system, load, { seed: 1, operations: 4000 });
    assert.ok(operations.ok > 0.99 * 4000, `${operations.ok} of 4000`);
  });
