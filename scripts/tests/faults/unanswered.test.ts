/**
 * Latencies cover only successful requests. Results must show the lost fraction, and no model may agree if it
 * is large.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../lib/core/spec/faults.ts";
import { networks } from "../../../lib/core/spec/networks.ts";
import type { SystemSpec } from "../../../lib/core/spec/system.ts";
import { workload } from "../../../lib/core/spec/workloads.ts";
import type { ComparableModel } from "../../../lib/measure/comparison/comparison.ts";
import { models } from "../../../lib/models/index.ts";
import { abd, atomicCommit, raft, zab } from "../../../lib/protocols/builders.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { study } from "../../../lib/study/study.ts";
import type { StudyResult } from "../../../lib/study/study-result.ts";

const network = networks.lan({ nodes: 3, rtt: 0.001 });
/** The faults start 2 s into a 10 s run, so 80% of the requests cannot be served. */
const CRASHES = [1, 2].map((node) => fault.crash({ node, at: 2 }));
const PARTITION = [fault.partition({ groups: [[0], [1, 2]], at: 2 })];

async function resultOf(
  system: SystemSpec,
  at = "leader",
  model: ComparableModel = models.leaderCommitLatency,
): Promise<StudyResult> {
  const load = workload.poisson(100, { timeout: "200 ms", clients: [at] });
  return (await study({ system, workload: load })
    .compareWith(model, { tolerance: 0.5 })
    .run({
      seed: 1,
      operations: 1000,
      minRuns: 5,
      maxRuns: 5,
      workers: 1,
      warmUp: { rule: "fixed", operations: 0 },
      quantiles: [0.5],
    })) as unknown as StudyResult;
}

slow(
  "permanent loss of a quorum shows 80% lost requests next to the latency, and no model agrees",
  async () => {
    const { leaderCommitLatency, abdCommitLatency, zabCommitLatency, atomicCommitLatency } = models;
    const cases: [string, SystemSpec, ComparableModel][] = [
      ["raft, crashes", raft({ network, faults: CRASHES }), leaderCommitLatency],
      ["raft, partition", raft({ network, faults: PARTITION }), leaderCommitLatency],
      ["abd, partition", abd({ network, faults: PARTITION }), abdCommitLatency],
      // These protocols reject requests instead of letting them time out.
      ["zab, partition", zab({ network, faults: PARTITION }), zabCommitLatency],
      ["atomic-commit, crashes", atomicCommit({ network, faults: CRASHES }), atomicCommitLatency],
    ];
    for (const [name, system, model] of cases) {
      const result = await resultOf(system, "node 0", model);
      const [row] = result.rows;
      const { requests, answers, refused, unanswered } = row;
      assert.equal(requests, 5000, name);
      assert.equal(answers + refused + unanswered, requests, name);
      assert.equal(answers, row.ended.ok, name);
      const share = (refused + unanswered) / requests;
      assert.ok(Math.abs(share - 0.8) < 0.02, `${name}: ${share}`);
      assert.equal(row.state, "partly answered", name);
      assert.equal(row.comparisons[0].verdict, "differs", name);
      assert.ok(row.measures.commitLatency !== null, name);
      const { low, high } = row.measures[unanswered > refused ? "unansweredShare" : "failedShare"] ?? {};
      assert.ok((low ?? 1) < 0.81 && (high ?? 0) > 0.77, `${name}: ${low} to ${high}`);
      assert.match(result.table().toString(), /commit latency \[\w+\] +(no reply|rejected) \[%\]/, name);
      assert.match(result.comparison().toString(), /(no reply|rejected) \[%\]/, name);
    }
  },
);

slow("a fault that loses no requests adds no columns or notes about losses", async () => {
  const result = await resultOf(raft({ network, faults: [fault.crash({ node: 2, at: 2 })] }));
  const [row] = result.rows;
  assert.deepEqual([row.state, row.unanswered, row.refused], ["steady", 0, 0]);
  assert.equal(row.comparisons[0].verdict, "agrees");
  assert.doesNotMatch(result.table().toString(), /no reply|rejected|answered|successful/);
});

slow("aborts in a healthy system count as normal replies, so the model is still compared", async () => {
  const result = await resultOf(
    atomicCommit({ network, noVotes: 0.2 }),
    "node 0",
    models.atomicCommitLatency,
  );
  const [row] = result.rows;
  assert.equal(row.state, "steady");
  assert.ok(row.refused > 1000 && row.unanswered === 0);
  assert.notEqual(row.comparisons[0].error, null);
  assert.match(result.table().toString(), /rejected \[%\]/);
});

test("a chart states the fraction of requests that its latencies exclude", async () => {
  const result = await study({
    system: raft({ network, faults: CRASHES }),
    workload: (p) => workload.poisson(p.rate, { timeout: "200 ms" }),
  })
    .sweep({ rate: [50, 100] })
    .run({
      seed: 1,
      operations: 500,
      minRuns: 5,
      maxRuns: 5,
      workers: 1,
      warmUp: { rule: "fixed", operations: 0 },
    });
  const text = JSON.stringify(result.plot({ x: "rate", title: false, note: false }));
  assert.match(
    text.replaceAll("<br>", " "),
    /% of the requests were rejected or got no reply, and latencies leave them out/,
  );
  assert.match(text, /(79|8\d)(\.\d+)?% got no reply/);
  // A lost request cannot meet a latency target.
  const [knee] = result.capacity({ mean: "1 s" });
  assert.equal(knee.simulated.meets, null);
});
