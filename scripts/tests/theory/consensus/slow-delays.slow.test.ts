/** Compares the commit models with the simulation on links whose delays vary slowly. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { leaderCommitLatency } from "../../../../lib/models/consensus/leader-commit-latency.ts";
import { zabCommitLatency } from "../../../../lib/models/consensus/zab-commit-latency.ts";
import { raft, zab } from "../../../../lib/protocols/builders.ts";
import { study } from "../../../../lib/study/study.ts";

const network = networks.lan({ nodes: 3, rtt: 0.05, jitter: 0.3, jitterPeriod: 0.2 });

for (const [system, model] of [
  [raft({ network }), leaderCommitLatency],
  [zab({ network }), zabCommitLatency],
] as const)
  test(`${model.id} is within 10% if delays vary slowly, although many messages are in flight`, async () => {
    const { rows } = await study({ system, workload: workload.poisson(1000) })
      .compareWith(model, { tolerance: 0.1, map: { commitLatency: "commitLatency" } })
      .run({ seed: 1, workers: 1, progress: false, maxRuns: 5, operations: 10_000 });
    assert.equal(rows[0].comparisons[0].verdict, "agrees");
  });
