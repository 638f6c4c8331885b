/**
 * Times to reach a protocol's conditions can be swept, compared, and exported like latencies, without any
 * clients.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { gossip, raft } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

after(closeWorkers);

const systemOf = (nodes: number) =>
  gossip({ network: networks.lan({ nodes, rtt: ms(1) }), fanout: 2, aligned: true });
const spreading = study({ system: ({ nodes }) => systemOf(nodes) }).sweep({ nodes: [2, 50] });
const quiet = { seed: 3, precision: 0.2, progress: false } as const;

slow(
  "a study without a workload measures the protocol's conditions, regardless of the number of workers",
  async () => {
    const one = await spreading.run({ ...quiet, workers: 1 });
    const two = await spreading.run({ ...quiet, workers: 2 });
    assert.deepEqual(one.rows, two.rows);
    const [pair, many] = one.rows;
    // The first node contacts the second in the first round, which takes half a round trip.
    assert.ok(Math.abs((pair.measures.untilAllKnow?.mean ?? 0) - 1.0005) < 1e-9);
    assert.ok((many.measures.untilAllKnow?.mean ?? 0) > (many.measures.untilHalfKnow?.mean ?? 0));
    for (const { state, operations, warmUp, measures, precisionReached } of one.rows) {
      assert.deepEqual([state, operations, warmUp, precisionReached], ["steady", 0, 0, true]);
      assert.deepEqual(
        [measures.commitLatency, measures.throughput, measures.messagesPerOperation],
        [null, null, null],
      );
    }
    assert.match(String(one.table({ verbose: true })), /time until all know .* runs without clients/s);
  },
);

test("the time to reach a condition can be compared with a model and exported", async () => {
  const model = {
    id: "one-round",
    title: "one round",
    outputs: { rounds: { dimension: "time", tex: "t", meaning: "time" } },
    evaluate: ({ nodes }: { nodes: number }) => ({ stable: true, outputs: { rounds: nodes / 2 } }),
  } as const;
  const result = await spreading
    .compareWith(model as never, { tolerance: 0.01, map: { untilAllKnow: "rounds" }, inputs: (p) => p })
    .run({ ...quiet, workers: 1 });
  assert.deepEqual(
    result.rows.map((row) => row.comparisons[0].verdict),
    ["agrees", "differs"],
  );
  const folder = mkdtempSync(join(tmpdir(), "moments-"));
  try {
    await result.export(folder, { formats: ["csv", "html"], warn: () => {} });
    assert.match(readFileSync(join(folder, "rows.csv"), "utf8"), /untilAllKnow/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("with clients, reaching a condition is recorded and does not end the run", () => {
  const run = simulateRun(protocolNamed("gossip"), systemOf(50), workload.poisson(10), {
    seed: 1,
    operations: 500,
  });
  assert.ok(run.own.untilAllKnow > 3 && run.own.untilAllKnow < 10);
  assert.ok(run.seconds > 40);
  assert.equal(run.operations.ok, 500);
});

test("a protocol without conditions needs a workload, and operations is rejected without one", async () => {
  const group = raft({ network: networks.lan({ nodes: 3, rtt: ms(1) }) });
  await assert.rejects(study({ system: group }).run(quiet), {
    message:
      "study: raft needs a workload or a horizon, because it has no recovery condition that would end a run",
  });
  await assert.rejects(spreading.run({ ...quiet, operations: 100 }), {
    message: "study: the operations option has no effect without a workload; remove it",
  });
});
