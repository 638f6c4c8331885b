/** Compares simulated replicated registers (ABD, chain replication, and CRAQ) with their models. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exponential } from "../../../../lib/core/distributions.ts";
import { cpu, disk } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms, us } from "../../../../lib/core/units.ts";
import type { AnyModel } from "../../../../lib/formula/model.ts";
import { models } from "../../../../lib/models/index.ts";
import { abd, chain, craq } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

/** Fixed in advance, for loads up to 50% utilization of the busiest CPU. */
const TOLERANCE = 0.03;

const everywhere = (nodes: number): string[] => Array.from({ length: nodes }, (_, i) => `node ${i}`);
const machines = { cpu: cpu({ receive: us(20), send: us(10) }) };

async function assertAgrees(model: unknown, system: SystemSpec, load: WorkloadSpec): Promise<void> {
  const result = await study({ title: "registers", system, workload: load })
    .compareWith(model as AnyModel, { tolerance: TOLERANCE, map: { commitLatency: "commitLatency" } })
    .run({ seed: 1, operations: 4000, precision: 0.01, workers: 1, progress: false });
  const [{ verdict, error }] = result.rows[0].comparisons;
  assert.equal(verdict, "agrees", `error ${error}`);
}

test(`ABD latency is within ${100 * TOLERANCE}% of the model, with and without disks and optional write-back`, async () => {
  const lan = networks.lan({ nodes: 5, rtt: ms(2), jitter: 0.3, order: "datagram" });
  const load = (rate: number, reads: number) =>
    workload.poisson(rate, { reads, keys: 1_000_000, clients: everywhere(5) });
  await assertAgrees(models.abdCommitLatency, abd({ network: lan, ...machines }), load(5000, 0.5));
  await assertAgrees(
    models.abdCommitLatency,
    abd({ network: lan, ...machines, disk: disk.fsync(exponential(0.001)), writeBack: "if needed" }),
    load(1000, 0.5),
  );
});

test(`chain replication and CRAQ latencies are within ${100 * TOLERANCE}% of the models, with clients at any node`, async () => {
  const network = networks.lan({ nodes: 5, rtt: ms(2), jitter: 0.1 });
  const load = (rate: number) =>
    workload.poisson(rate, { reads: 0.5, keys: 1_000_000, clients: everywhere(4) });
  const disks = { disk: disk.fsync(exponential(0.0005)) };
  await assertAgrees(models.chainCommitLatency, chain({ network, ...machines }), load(5000));
  await assertAgrees(
    models.chainCommitLatency,
    chain({ network, ...machines, ...disks, replicas: 3 }),
    load(500),
  );
  await assertAgrees(
    models.craqCommitLatency,
    craq({ network, ...machines, replicas: 3, chains: 4 }),
    load(8000),
  );
});
