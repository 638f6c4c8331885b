/** Derived formulas for percentiles. Expected values come from the arithmetic beside them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formula, scenario, study } from "../index.ts";

const P99 = "commitLatency.p99";
const RUN = { seed: 3, workers: 1, progress: false, runs: 5, operations: 3000, measure: P99 } as const;

const derived = (settings: Record<string, string>, axes: Record<string, number[]>, options: object = {}) =>
  study(scenario("multi-paxos", { clients: "leader", transport: "ideal", ...settings }))
    .sweep(axes)
    .compareWith("derived")
    .run({ ...RUN, ...options });

type Result = Awaited<ReturnType<typeof derived>>;

const comparisonsOf = ({ rows }: Result, metric = P99) =>
  rows.flatMap(({ comparisons }) => comparisons.filter(({ measure }) => measure === metric));

function assertNear(found: number | null, wanted: number, tolerance: number): void {
  assert.ok(Math.abs(Number(found) / wanted - 1) <= tolerance, `${found} is not ${wanted}`);
}

test("the p99 behind a link is the idle latency plus the quantile of the M/D/1 wait", async () => {
  const settings = { payload: "32 kB", rtt: "2 ms" };
  const result = await derived(settings, { nodes: [5], rate: [200, 500] });
  const [{ text, model, latex, fitted }] = result.closedForms;
  assert.match(text, /^W_p99 = D_link \* waitInServices\(utilization, 0\.99\)$/m);
  assert.match(latex, /T[^&]*p99[^&]* &= T_\{\\mathrm\{idle\}\}/);
  assert.deepEqual(fitted, {});
  const found = comparisonsOf(result);
  assert.deepEqual(
    found.map((one) => one.model),
    [model, model],
  );
  // A copy takes 0.256 ms. Two are on the path, and four make a load of 20% and 51%. Erlang's distribution then has its
  // p99 at 1.459 and 3.454 service times.
  assertNear(found[0].prediction, 0.002 + 0.000512 + 1.459 * 0.001024, 0.02);
  assertNear(found[1].prediction, 0.002 + 0.000512 + 3.454 * 0.001024, 0.02);
  for (const { error } of found) assert.ok(Math.abs(Number(error)) < 0.1, `${error}`);

  const larger = await study(
    scenario("multi-paxos", { transport: "ideal", ...settings, nodes: 11, rate: 150 }),
  )
    .compareWith(formula("Printed", text))
    .run(RUN);
  assert.ok(Math.abs(Number(comparisonsOf(larger)[0].error)) < 0.1);
});

test("the slowest writes wait for the whole of another fsync, and the median ones for half of one", async () => {
  const measure = ["commitLatency.p50", P99];
  const result = await derived({ fsync: "4 ms", rtt: "1 ms" }, { rate: [1000, 2000] }, { measure });
  for (const { prediction } of comparisonsOf(result)) assertNear(prediction, 0.001 + 2 * 0.004, 0.02);
  for (const { prediction } of comparisonsOf(result, measure[0]))
    assertNear(prediction, 0.001 + 1.5 * 0.004, 0.02);
  assert.deepEqual(result.closedForms[0].metrics.slice(-2), measure);
});

test("a percentile without a formula keeps its default model, and the result says why", async () => {
  const result = await derived({ payload: "32 kB", arrivals: "deterministic" }, { rate: [200] });
  const [{ missing, metrics, model }] = result.closedForms;
  assert.ok(
    missing.includes(
      `No short formula gives ${P99}: the waits' quantiles are known only for Poisson arrivals.`,
    ),
  );
  assert.match(String(result.closedForms), /gives only the mean of commitLatency/);
  assert.ok(metrics.includes("commitLatency") && !metrics.includes(P99));
  assert.deepEqual(
    comparisonsOf(result).map((one) => one.model === model),
    [false],
  );
});
