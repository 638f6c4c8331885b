/**
 * Tests short initial runs: the coverage of their confidence intervals, and the fallback to full-length runs.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { station } from "../../protocols/builders.ts";
import { closeWorkers } from "../../runs/threads.ts";
import { costly } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import type { RunOptions } from "../planning/options.ts";

after(closeWorkers);

/** An M/D/1 queue with a service time of 1 ms. */
const queue = study({
  system: station({ network: network.lan({ nodes: 1, rtt: 0 }), cpu: cpu({ receive: ms(1) }) }),
  workload: (p: { readonly load: number }) => workload.poisson(1000 * p.load),
});
const BRIEF: Omit<RunOptions, "seed"> = { minOperations: 500, histories: false, workers: 1, progress: false };

thorough(
  "short runs suffice at light load, and their confidence intervals cover the Pollaczek–Khinchine mean",
  async () => {
    const loads = [0.1, 0.3];
    const SEEDS = 60;
    const covered = loads.map(() => 0);
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { rows } = await queue.sweep({ load: loads }).run({ ...BRIEF, seed });
      for (const [i, { point, measures, operations, precisionReached }] of rows.entries()) {
        const truth = 0.001 * (1 + point.load / 2 / (1 - point.load));
        const { low, high } = measures.clientLatency ?? assert.fail(`seed ${seed}`);
        if (low <= truth && truth <= high) covered[i]++;
        assert.ok(precisionReached && (operations === 500 || point.load > 0.1));
      }
    }
    // At 95% coverage, 57 of 60 are expected, and fewer than 52 has a probability of about 1%.
    for (const count of covered) assert.ok(count >= 52, `${covered} of ${SEEDS}`);
  },
);

costly(
  "heavy load, overload, and quantiles fall back to full-length runs with unchanged results",
  async () => {
    const sweep = queue.sweep({ load: [0.8, 0.95, 1.3] });
    const plain = await sweep.run({ ...BRIEF, minOperations: 5000, seed: 3 });
    const brief = await sweep.run({ ...BRIEF, seed: 3 });
    assert.deepEqual(
      brief.rows.map(({ state }) => state),
      ["steady", "steady", "unstable"],
    );
    assert.equal(JSON.stringify(brief.rows), JSON.stringify(plain.rows));
    const p99 = await queue.sweep({ load: [0.1] }).run({ ...BRIEF, seed: 3, measure: "clientLatency.p99" });
    assert.equal(p99.rows[0].operations, 5000);
  },
);

test("rejects a minOperations greater than the full run length", async () => {
  await assert.rejects(queue.sweep({ load: [0.1] }).run({ ...BRIEF, seed: 1, operations: 400 }), {
    message: "study: minOperations must be an integer >= 100 and <= 400, got 500",
  });
});
