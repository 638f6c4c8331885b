/** Tests that a comparison with measurements shows the range of single simulated runs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { QUICK, twoServers } from "./two-systems.fixture.ts";

test("tables and charts show the range of single runs where there is a measurement", async () => {
  const plain = await twoServers.run(QUICK);
  const result = plain.withMeasurements([{ server: "Fast", rate: 100, "commitLatency.p99": 0.005 }]);
  const { runRanges, measures } = result.rows[0];
  const [low, high] = runRanges?.["commitLatency.p99"] ?? [0, 0];
  // The p99 of this M/M/1 queue is ln(100) / 900 s.
  assert.ok(low < 0.00512 && 0.00512 < high && high < 2 * low, `${low} to ${high}`);
  const pooled = measures.commitLatency?.quantiles["p99"].mean ?? 0;
  assert.ok(low < pooled && pooled < high);
  assert.match(String(result.table()), /single runs: the range of 5 simulated runs of 600 requests/);
  const bars = (of: typeof result): unknown[] =>
    of
      .plot({ x: "rate", y: "commitLatency.p99" })
      .data.flatMap((trace) =>
        trace.name?.includes("single runs") && (trace as { showlegend?: boolean }).showlegend === false
          ? [(trace as { y: number[] }).y]
          : [],
      );
  assert.deepEqual(bars(result), [[low / 1e-3, high / 1e-3]]);
  assert.deepEqual([bars(plain), String(plain.table()).includes("single runs")], [[], false]);
});
