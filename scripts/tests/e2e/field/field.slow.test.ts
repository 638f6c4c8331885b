/**
 * Public simulators, redone as processes from their descriptions. A number must lie in the confidence interval, or within
 * 5% of the estimate. The reference values come from running the originals, or from calculation.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sized } from "../../../../lib/cases.fixture.ts";
import { shareInterval, study } from "../../../../lib/index.ts";
import { costly } from "../../../../lib/slow.fixture.ts";
import { backoff } from "./backoff.fixture.ts";
import { collapse } from "./collapse.fixture.ts";
import { disciplines } from "./disciplines.fixture.ts";
import { retries } from "./retries.fixture.ts";
import { throttling } from "./throttling.fixture.ts";

const SEEDED = { seed: 1, workers: 1 };

function holds(
  { estimate, low, high }: { estimate: number; low: number; high: number },
  stated: number,
): void {
  const isNear = Math.abs(estimate / stated - 1) <= 0.05;
  assert.ok(isNear || (low <= stated && stated <= high), `${estimate} (${low} to ${high}) for ${stated}`);
}

costly("backoff: writes and time to finish", async () => {
  const stated = { limit: [1851, 62.9], equal: [811, 6.61], full: [795, 4.96], none: [2425, 2.04] };
  const result = await study(backoff)
    .sweep({ policy: Object.keys(stated) })
    .run({ ...SEEDED, runs: 50 });
  for (const [policy, [writes, finish]] of Object.entries(stated)) {
    holds(result.record({ policy }, "writes"), writes);
    holds(result.record({ policy }, "finish"), finish);
  }
});

test("retries: success and load of three retries, and the bound of a token bucket", async () => {
  const result = await study(retries)
    .sweep({ policy: ["three", "bucket", "breaker"], failures: [0.5] })
    .run({ ...SEEDED, warmUp: 10_000 });
  holds(result.record({ policy: "three" }, "success"), 1 - 0.5 ** 4);
  holds(result.record({ policy: "three" }, "amplification"), (1 - 0.5 ** 4) / 0.5);
  holds(result.record({ policy: "breaker" }, "amplification"), 1);
  const { low, high } = result.record({ policy: "bucket" }, "amplification");
  assert.ok(low <= 1.1005 && high >= 1.09, `${low} to ${high}`);
});

test("disciplines: one mean for the three blind orders, and their ranking in the tail", async () => {
  const orders = ["nudge", "fifo", "random", "lifo"];
  const result = await study(disciplines)
    .sweep({ order: orders })
    .run({ ...SEEDED, runs: 5, operations: sized(4e4, 2e5), commonRandomNumbers: true });
  for (const order of orders.slice(1)) holds(result.record({ order }), 93.7);
  const tails = result.records({ metrics: "response.p99" }).map(({ estimate }) => estimate);
  assert.deepEqual(
    tails,
    [...tails].sort((a, b) => a - b),
  );
});

test("collapse: successes per second from 75 to 80 s", async () => {
  const result = await study(collapse)
    .sweep({ backoff: [0, 20] })
    .run({ ...SEEDED, runs: sized(5, 10) });
  const [plain, jittered] = result
    .overTime("successes", { interval: 5, runs: sized(10, 20) })
    .filter(({ time }) => time === 77.5);
  // Without backoff, a run serves either 40/s or nothing. The stated 15.6/s means that 4 of its 10 runs recovered.
  const { low, high } = shareInterval([1, 1, 1, 1, 0, 0, 0, 0, 0, 0], Array(10).fill(1));
  assert.ok(plain.high > 40 * low && plain.low < 40 * high && plain.high < jittered.low);
  holds(jittered, 39.5);
});

test("throttling: the ranking of the retry rates", async () => {
  const result = await study(throttling)
    .sweep({ policy: ["backoff", "gradual", "proportional", "remaining"] })
    .run(SEEDED);
  const records = result.records({ metrics: "retried" });
  for (const [i, { high }] of records.slice(1).entries()) assert.ok(high < records[i].low);
});
