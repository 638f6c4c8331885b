/** Tests simulated and predicted capacity limits, and their summaries. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { station } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { capacityText } from "./capacity-text.ts";

const network = networks.lan({ nodes: 1, rtt: 0 });
const RATE = 900;
const SERVICE = 0.01;

/** Returns the fewest servers that meet a target, by linear search. */
function needed(limit: number): number {
  for (let servers = 10; ; servers++)
    if (models.mmc({ arrivalRate: RATE, serviceTime: SERVICE, servers }).responseTime <= limit)
      return servers;
}

slow("the minimum number of servers is an integer between the swept values", async () => {
  const limit = 0.0108;
  const result = await study({
    system: (p) => station({ network, serviceTime: SERVICE, servers: p.servers }),
    workload: workload.poisson(RATE),
  })
    .sweep({ servers: [8, 10, 12, 14, 17] })
    .compareWith(models.mmc, {
      tolerance: 0.1,
      map: { commitLatency: "responseTime" },
      inputs: (p) => ({ arrivalRate: RATE, serviceTime: SERVICE, servers: p.servers }),
    })
    .run({ seed: 3, operations: 20_000, minRuns: 5, maxRuns: 8, workers: 1 });
  const [knee] = result.capacity({ mean: limit, along: "servers" });
  const least = needed(limit);
  assert.ok(least === 12 || least === 13, `${least}`);
  assert.equal(knee.side, "from");
  assert.equal(knee.modelled[0].value, least);
  const { meets, misses, value } = knee.simulated;
  assert.ok(meets !== null && misses !== null && value !== null && misses < least && meets >= least);
  assert.ok(Number.isInteger(value) && Math.abs(value - least) <= 1, `${value}`);
  assert.match(
    knee.text,
    new RegExp(
      `^servers: about ${value} or more, certainly between ${misses + 1} and ${meets}; model ${least}$`,
    ),
  );
  const table = result.capacity({ mean: limit, along: "servers" }).toString();
  assert.match(table, /servers: met from +estimate +missed up to +mmc/);
  // No number of servers can meet a target below the service time.
  const [never] = result.capacity({ mean: 0.001, along: "servers" });
  assert.deepEqual(
    [never.simulated.meets, never.simulated.note],
    [null, "the highest value of servers does not meet the target"],
  );
  assert.equal(never.modelled[0].note, "the highest value of servers does not meet the target");
});

slow("the maximum rate is bracketed and summarized", async () => {
  const result = await study({
    system: station({ network, serviceTime: SERVICE }),
    workload: (p) => workload.poisson(p.rate),
  })
    .sweep({ rate: [20, 50, 80] })
    .run({ seed: 3, operations: 5000, minRuns: 5, maxRuns: 5, workers: 1 });
  const [knee] = result.capacity({ mean: 0.03 });
  assert.deepEqual([knee.side, knee.simulated.meets, knee.simulated.misses], ["up to", 50, 80]);
  assert.match(result.capacity({ mean: 0.03 }).toString(), /rate: met up to +estimate +missed from/);
  // M/M/1: 10 ms / (1 - 10 ms · rate) is 30 ms at 66.7/s.
  assert.match(knee.text, /^rate \[1\/s\]: about 6\d(\.\d)?, certainly between 50 and 80$/);
});

slow("a target that only intermediate values meet has two limits", async () => {
  const result = await study({
    // The service time is lowest at a batch size of 5.
    system: (p) => station({ network, serviceTime: (1 + (p.batch - 5) ** 2) / 1000, serviceScv: 0 }),
    workload: workload.deterministic(1),
  })
    .sweep({ batch: [1, 3, 4, 6, 9] })
    .run({ seed: 3, operations: 50, minRuns: 5, maxRuns: 5, quantiles: [0.5], workers: 1 });
  const knees = result.capacity({ mean: 0.003, along: "batch" });
  assert.deepEqual(
    knees.map(({ side, simulated: { meets, misses } }) => [side, meets, misses]),
    [
      ["from", 4, 3],
      ["up to", 6, 9],
    ],
  );
});

test("the summary shows whichever of the estimate and the bounds are known", () => {
  const text = (
    side: "from" | "up to",
    [meets, misses, value]: readonly (number | null)[],
    isWhole = false,
  ): string => {
    const simulated = { meets, misses, value, note: null };
    const found = { point: {}, parameter: "x", target: "", side, simulated, modelled: [] };
    return capacityText(found, "one", isWhole);
  };
  assert.equal(text("up to", [214, 336, 268.7]), "x: about 269, certainly between 214 and 336");
  assert.equal(text("up to", [900, 1200, null]), "x: between 900 and 1200");
  assert.equal(text("up to", [null, 100, null]), "x: less than 100");
  assert.equal(text("up to", [500, null, null]), "x: 500, perhaps more");
  assert.equal(text("from", [11, 10, 11], true), "x: 11 or more");
  assert.equal(text("from", [14, 10, 12], true), "x: about 12 or more, certainly between 11 and 14");
  assert.equal(text("from", [12, null, 11], true), "x: about 11 or more, certainly met from 12");
  assert.equal(text("from", [null, 16, null], true), "x: more than 16");
  assert.equal(text("from", [null, null, null]), "x: undecided at the values tried");
});
