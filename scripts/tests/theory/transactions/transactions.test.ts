/** Tests that studies of transactional stores count the anomalies that weak isolation levels allow. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { percolator, transactionStore } from "../../../../lib/protocols/builders.ts";
import { study } from "../../../../lib/study/study.ts";

const network = networks.lan({ nodes: 3, rtt: ms(1) });
const load = workload.poisson(1000, {
  transactionSize: 4,
  keys: 20,
  reads: 0.7,
  clients: ["node 0", "node 1", "node 2"],
});
const RUN = {
  seed: 1,
  maxRuns: 5,
  operations: 300,
  progress: false,
  workers: 1,
  warmUp: { rule: "fixed", operations: 100 },
} as const;

test("the anomaly rate is zero under serializability and positive under weaker isolation", async () => {
  const shareOf = async (system: Parameters<typeof study>[0]["system"]): Promise<number> => {
    const { rows } = await study({ system, workload: load }).run(RUN);
    return rows[0].measures.anomalyShare?.mean ?? Number.NaN;
  };
  assert.equal(await shareOf(transactionStore({ network })), 0);
  const dirty = await shareOf(transactionStore({ network, isolation: "read-uncommitted" }));
  const snapshots = await shareOf(percolator({ network }));
  assert.ok(dirty > 0.001 && dirty < 0.5, `${dirty}`);
  assert.ok(snapshots > 0.001 && snapshots < 0.5, `${snapshots}`);
});
