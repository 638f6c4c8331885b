/**
 * Quick comparisons of models with simulations. The long-running `*-theory` tests cover many more systems.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exponential } from "../../../lib/core/distributions.ts";
import { cpu, disk } from "../../../lib/core/spec/machines.ts";
import type { SystemSpec, WorkloadSpec } from "../../../lib/core/spec/system.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import { ms, us } from "../../../lib/core/units.ts";
import { network } from "../../../lib/input/rtt/matrix.ts";
import { modelIndex, modelNamed } from "../../../lib/models/index.ts";
import { epaxos, raft, zab } from "../../../lib/protocols/builders.ts";
import { protocolIndex, protocolNamed } from "../../../lib/protocols/index.ts";
import { systemBuilder } from "../../../lib/protocols/system.ts";
import { closeWorkers } from "../../../lib/runs/threads.ts";
import { study } from "../../../lib/study/study.ts";

after(closeWorkers);

test("each model accepts the protocols that it declares, and rejects others with a reason", () => {
  const net = network.lan({ nodes: 5, rtt: ms(1) });
  const machine = { network: net, cpu: cpu({ receive: us(10) }) } as never;
  const systems = [...protocolIndex.values()].map((one) => systemBuilder(one));
  const load = workload.poisson(1);
  // Non-default settings and workloads that some models require.
  const asked: Readonly<Record<string, readonly [settings: object, load: WorkloadSpec]>> = {
    quorumStaleness: [{ replicas: 3 }, workload.poisson(1, { clients: "node 4" })],
    chainThroughput: [{ queryTime: "1 ms", updateTime: "1 ms" }, load],
    rumourResidue: [{ removal: "coin" }, load],
    logCommitLatency: [{}, workload.poisson(1, { clients: "node 3" })],
    stationLatency: [{ network: network.lan({ nodes: 1, rtt: 0 }) }, load],
    stationTail: [{ network: network.lan({ nodes: 1, rtt: 0 }) }, load],
    closedMva: [
      { network: network.lan({ nodes: 1, rtt: 0 }), cpu: cpu({ receive: exponential(0.001) }) },
      workload.closed(2),
    ],
    naturalBatchLatency: [{ batchMax: 8 }, load],
    jobTime: [{}, workload.closed(1)],
    paxosDecisionLatency: [{}, workload.closed(1, { clients: "node 0" })],
    transactionLatency: [
      {},
      {
        ...workload.poisson(1, { keys: 100, clients: [0, 1, 2, 3, 4].map((node) => `node ${node}`) }),
        semantics: "transaction",
        transactionSize: 4,
      },
    ],
    certifiedRounds: [{ noDelay: true }, load],
  };
  for (const model of modelIndex.values()) {
    const { id, reads, fromSystem } = model;
    assert.equal(reads === undefined, fromSystem === undefined, id);
    if (reads === undefined) continue;
    for (const name of reads) protocolNamed(name);
    for (const build of systems) {
      let system: SystemSpec;
      try {
        system = build({ ...(machine as object), ...asked[id]?.[0] } as never);
      } catch {
        continue; // No model covers a protocol that needs more settings.
      }
      if (reads.includes(system.protocol))
        assert.ok(model.evaluate(fromSystem?.(system, asked[id]?.[1] ?? load) ?? {}).stable, id);
      else
        assert.throws(() => fromSystem?.(system, load), {
          name: "DomainError",
          message: new RegExp(`: protocol must be .*${reads[0]}.*, got "${system.protocol}"$`),
        });
    }
  }
  // Every log replication protocol has a model.
  for (const name of [
    "raft",
    "multi-paxos",
    "flexible-paxos",
    "epaxos",
    "zab",
    "mencius",
    "fast-paxos",
    "pig-paxos",
  ])
    assert.ok(
      [...modelIndex.values()].some(({ reads }) => reads?.includes(name)),
      name,
    );
});

/**
 * Shared by three kinds of protocol: single-leader, single-leader with requests at any server, and
 * leaderless.
 */
const system = {
  network: network.lan({ nodes: 5, rtt: ms(10), jitter: 0.1 }),
  cpu: cpu({ receive: us(50), send: us(10) }),
  disk: disk.fsync(exponential(0.002)),
};
const kinds = [
  ["leaderCommitLatency", raft(system)],
  ["zabCommitLatency", zab(system)],
  ["leaderlessCommitLatency", epaxos(system)],
] as const;

for (const [name, of] of kinds)
  test(`${name} is within 5% of the simulation`, async () => {
    const load = workload.poisson(500, { keys: 1_000_000, clients: ["node 0"] });
    const result = await study({ title: name, system: of, workload: load })
      .compareWith(modelNamed(name), { tolerance: 0.05, map: { commitLatency: "commitLatency" } })
      .run({ seed: 1, precision: 0.02, operations: 2000, workers: 1, progress: false });
    const [{ verdict, error }] = result.rows[0].comparisons;
    assert.equal(verdict, "agrees", `error ${error}`);
  });
