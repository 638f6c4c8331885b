/** Tests that locks and pipeline slots are reported as resources. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { lockService, multiPaxos, mutex, raft } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { demandsOf, provenOverload } from "./demand.ts";

const network = networks.lan({ nodes: 5, rtt: 0.01 });

async function assertBottleneck(
  system: SystemSpec,
  load: WorkloadSpec,
  resource: string,
  busy: number,
): Promise<string | null> {
  const options = { seed: 1, workers: 1, progress: false, maxRuns: 5, operations: 200 } as const;
  const { rows } = await study({ system, workload: load }).run({
    ...options,
    warmUp: { rule: "fixed", operations: 20 },
  });
  const { bottleneck } = rows[0];
  assert.equal(bottleneck?.resource, resource);
  assert.ok(Math.abs(Number(bottleneck?.utilization?.mean) - busy) < 0.02, JSON.stringify(bottleneck));
  return rows[0].reason;
}

slow("a pipeline is busy for one round trip per batch, in open and closed loops", async () => {
  await assertBottleneck(
    raft({ network, pipeline: 1 }),
    workload.deterministic(8),
    "leader's pipeline",
    0.08,
  );
  await assertBottleneck(multiPaxos({ network, pipeline: 2 }), workload.closed(10), "leader's pipeline", 1);
});

slow("a lock is busy while it is acquired and held, also when it is overloaded", async () => {
  const load = (rate: number): WorkloadSpec =>
    workload.deterministic(rate, { clients: ["node 3", "node 2"] });
  // Each entry takes a round trip and the hold time.
  await assertBottleneck(mutex({ network, hold: 0.01 }), load(20), "lock", 0.4);
  const instant = networks.lan({ nodes: 6, rtt: 1e-5 });
  // A holder writes 1 ms after it has checked its lease.
  await assertBottleneck(lockService({ network: instant, hold: 0.02 }), load(20), "lock", 0.42);
  await assertBottleneck(mutex({ network: instant, hold: 0.02 }), load(60), "lock", 1);
});

slow("a lock that is held briefly is saturated by its handovers", async () => {
  // With one server on the client's node, a visit takes 2 + 1 ms and one round trip to the resource.
  const system = lockService({ network, replicas: 1, hold: 0.002 });
  await assertBottleneck(system, workload.deterministic(40), "lock", 0.52);
  await assertBottleneck(system, workload.closed(20), "lock", 1);
  await assertBottleneck(system, workload.closed(2, { keys: 1000 }), "busiest lock holder", 1);
  const reason = await assertBottleneck(system, workload.poisson(200), "lock", 1);
  assert.match(String(reason), /the bottleneck is the lock/);
});

test("a lock is also busy while its holder's client has timed out", () => {
  const system = lockService({ network: networks.lan({ nodes: 6, rtt: 1e-5 }), hold: 0.02 });
  // Every visit takes 21 ms, so no client waits for its end.
  const late = workload.deterministic(20, { timeout: 0.01 });
  const { load } = simulateRun(protocolNamed("lock-service"), system, late, { seed: 1, operations: 200 });
  assert.ok(Math.abs((load?.serial?.system ?? 0) - 0.42) < 0.01, `${load?.serial?.system}`);
});

slow("a lock's utilization matches a queue that drops the requests that time out while they wait", () => {
  const rate = 35;
  const service = 0.02153;
  const timeout = 0.04;
  const random = randomStreams(1).stream("arrivals");
  let now = 0;
  let free = 0;
  let busy = 0;
  for (let i = 0; i < 100_000; i++) {
    now -= Math.log(1 - random.uniform()) / rate;
    if (free - now > timeout) continue;
    free = Math.max(free, now) + service;
    busy += service;
  }
  const system = lockService({ network: networks.lan({ nodes: 3, rtt: 5e-4 }), hold: 0.02 });
  const options = { seed: 1, operations: 4000, history: "off" } as const;
  const { load } = simulateRun(
    protocolNamed("lock-service"),
    system,
    workload.poisson(rate, { timeout }),
    options,
  );
  assert.ok(
    Math.abs((load?.serial?.system ?? 0) - busy / now) < 0.02,
    `${load?.serial?.system}, not ${busy / now}`,
  );
});

test("a pipeline's capacity follows from the nearest quorum, the disk, the slots, and the batches", () => {
  const star = networks.star({ rtts: [0.1, 0.004, 0.008, 0.2] });
  const system = raft({ network: star, disk: disk.fsync(0.002), pipeline: 2, batchMax: 5 });
  const [{ utilization }] = demandsOf(system, workload.poisson(1000, { reads: 0.5 }));
  assert.ok(Math.abs(utilization - 0.5) < 1e-12);
  assert.equal(provenOverload(system, workload.poisson(1000))?.resource, "leader's pipeline");
  const jittery = networks.lan({ nodes: 5, rtt: 0.01, jitter: 0.5 });
  assert.equal(provenOverload(raft({ network: jittery, pipeline: 1 }), workload.poisson(101)), null);
  assert.deepEqual(demandsOf(raft({ network }), workload.poisson(1e6)), []);
});
