import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../../../lib/index.ts";
import { EXACT_QUEUES, pool } from "./queues.fixture.ts";

const SEEDS = 200;
/** Two standard deviations of the difference between two counts that each cover with a probability of 94%. */
const NOISE = 2 * Math.sqrt(2 * SEEDS * 0.94 * 0.06);

async function covered(
  definition: Parameters<typeof study>[0],
  metric: string,
  exact: number,
): Promise<number> {
  let count = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { low, high } = (await study(definition).run({ seed, workers: 1, progress: false })).record(
      {},
      metric,
    );
    count += Number(low <= exact && exact <= high);
  }
  return count;
}

test("the intervals of queues of processes cover as often as those of station", async (context) => {
  const station = scenario("station", {
    servers: 4,
    rate: 300,
    serviceTime: "exponential(mean=10 ms)",
    hardware: "ideal",
  });
  const usual = await covered(station, "responseTime", EXACT_QUEUES.servers.exact);
  for (const [name, { settings, metric, exact }] of Object.entries(EXACT_QUEUES)) {
    const count = await covered(scenario(pool, settings), metric, exact);
    context.diagnostic(`${name}: ${count} of ${SEEDS}, station: ${usual}`);
    assert.ok(count >= usual - NOISE, `${name}: ${count} against ${usual}`);
  }
});
