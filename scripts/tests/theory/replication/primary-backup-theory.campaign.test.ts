/**
 * Compares simulated primary-backup replication with its model in each mode, with clients at the primary and
 * at a backup.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exponential } from "../../../../lib/core/distributions.ts";
import { cpu, disk } from "../../../../lib/core/spec/machines.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms, us } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { primaryBackup } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";

after(closeWorkers);

/** Fixed in advance, and the same as for the other message-flow models. */
const TOLERANCE = 0.05;
const MODES = ["asynchronous", "semi-synchronous", "synchronous"] as const;

test(`latency is within ${100 * TOLERANCE}% of the model in every replication mode`, async () => {
  const result = await study({
    title: "primary and backups",
    system: (p: { mode: (typeof MODES)[number]; asked: number }) =>
      primaryBackup({
        network: network.star({ rtts: [ms(6), ms(24), ms(12), ms(18)], jitter: 0.1 }),
        cpu: cpu({ receive: us(50), send: us(10) }),
        disk: disk.fsync(exponential(0.002)),
        mode: p.mode,
      }),
    workload: (p) => workload.poisson(200, { clients: `node ${p.asked}` }),
  })
    .sweep({ mode: [...MODES], asked: [0, 2] })
    .compareWith(models.primaryBackupLatency, {
      tolerance: TOLERANCE,
      map: { commitLatency: "commitLatency" },
    })
    .run({ seed: 1, operations: 2000, precision: 0.02, workers: 1, progress: false });
  assert.equal(result.rows.length, 6);
  for (const { point, comparisons } of result.rows)
    assert.equal(comparisons[0].verdict, "agrees", `${JSON.stringify(point)}: error ${comparisons[0].error}`);
});
