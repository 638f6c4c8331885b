/** Compares simulated wide-area Mencius with several proposers against the delayed-commit model. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { RandomStream } from "../../../../lib/core/random/random.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { menciusWanCommit } from "../../../../lib/models/consensus/wan/mencius-wan-commit.ts";
import { mencius } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";
import { drawRegions } from "./random-regions.fixture.ts";

after(closeWorkers);

/** Draws random regions, some of which propose at a total rate of 2 to 600 per second. */
function drawProposers(random: RandomStream) {
  const { network, clients } = drawRegions(random, 3, 4, 5, 7);
  return {
    system: mencius({ network }),
    workload: workload.poisson(2 * 300 ** random.uniform(), { clients }),
  };
}

test("the delayed-commit model is within 8% (median 2.5%) on 8 random maps", async () => {
  const random = new RandomStream(1, 2, 3, 4);
  const errors: number[] = [];
  for (let seed = 12; seed < 20; seed++) {
    random.restart(seed);
    const result = await study(drawProposers(random))
      .compareWith(menciusWanCommit, { tolerance: 0.08, map: { commitLatency: "commitLatency" } })
      .run({ seed, precision: 0.02, maxRuns: 20, operations: 3000, progress: false });
    const [{ verdict, error }] = result.rows[0].comparisons;
    assert.equal(verdict, "agrees", `map ${seed}: error ${error}`);
    errors.push(Math.abs(Number(error)));
  }
  errors.sort((a, b) => a - b);
  assert.ok(errors[4] < 0.025, `median error ${errors[4]}`);
});
