/** A latency is of answered requests: what had no answer is shown next to it, and no formula agrees with the few that had one. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/faults.ts";
import { networks } from "../../core/networks.ts";
import type { SystemSpec } from "../../core/system.ts";
import { workload } from "../../core/workloads.ts";
import { models } from "../../models/index.ts";
import { abd, atomicCommit, raft, zab } from "../../protocols/builders.ts";
import type { ComparableModel } from "../estimation/comparison.ts";
import type { StudyResult } from "../results/result.ts";
import { study } from "../study.ts";

const network = networks.lan({ nodes: 3, rtt: 0.001 });
/** After 2 s of 10 s: four of five requests find nobody who can answer. */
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
      minReplications: 5,
      maxReplications: 5,
      workers: 1,
      warmUp: { rule: "fixed", operations: 0 },
      quantiles: [0.5],
    })) as unknown as StudyResult;
}

test("nodes that are away for good: four fifths unanswered, next to the latency, and nothing agrees", async () => {
  const { leaderCommitLatency, abdCommitLatency, zabCommitLatency, atomicCommitLatency } = models;
  const cases: [string, SystemSpec, ComparableModel][] = [
    ["raft, crashes", raft({ network, faults: CRASHES }), leaderCommitLatency],
    ["raft, partition", raft({ network, faults: PARTITION }), leaderCommitLatency],
    ["abd, partition", abd({ network, faults: PARTITION }), abdCommitLatency],
    // These refuse instead of keeping silent.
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
    assert.match(result.table().toString(), /commit latency \[\w+\] +(no answer|refused) \[%\]/, name);
    assert.match(result.comparison().toString(), /(no answer|refused) \[%\]/, name);
  }
});

test("a fault that leaves all requests answered changes nothing", async () => {
  const result = await resultOf(raft({ network, faults: [fault.crash({ node: 2, at: 2 })] }));
  const [row] = result.rows;
  assert.deepEqual([row.state, row.unanswered, row.refused], ["steady", 0, 0]);
  assert.equal(row.comparisons[0].verdict, "agrees");
  assert.doesNotMatch(result.table().toString(), /no answer|refused|answered/);
});

test("aborts in good health are answers: the formula for what commits still agrees", async () => {
  const result = await resultOf(
    atomicCommit({ network, noVotes: 0.2 }),
    "node 0",
    models.atomicCommitLatency,
  );
  const [row] = result.rows;
  assert.equal(row.state, "steady");
  assert.ok(row.refused > 1000 && row.unanswered === 0);
  assert.notEqual(row.comparisons[0].error, null);
  assert.match(result.table().toString(), /refused \[%\]/);
});

test("a chart says itself which share of the requests its latencies are of", async () => {
  const result = await study({
    system: raft({ network, faults: CRASHES }),
    workload: (p) => workload.poisson(p.rate, { timeout: "200 ms" }),
  })
    .sweep({ rate: [50, 100] })
    .run({
      seed: 1,
      operations: 500,
      minReplications: 5,
      maxReplications: 5,
      workers: 1,
      warmUp: { rule: "fixed", operations: 0 },
    });
  const text = JSON.stringify(result.plot({ x: "rate", title: false, note: false }));
  assert.match(text.replaceAll("<br>", " "), /latencies describe only the successful requests/);
  assert.match(text, /(79|8\d)(\.\d+)?% got no reply/);
  // No request without an answer meets a target.
  const [knee] = result.knee({ mean: "1 s" });
  assert.equal(knee.simulated.meets, null);
});
