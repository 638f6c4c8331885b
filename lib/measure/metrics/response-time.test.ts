/**
 * For protocols that commit nothing, `commitLatency` is displayed as response time, but keeps its name in
 * data.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { cpu } from "../../core/spec/machines.ts";
import { workload } from "../../core/spec/workloads.ts";
import { network } from "../../input/rtt/matrix.ts";
import { models } from "../../models/index.ts";
import { raft, station } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { metricTitle } from "./metrics.ts";

const queue = station({
  network: network.lan({ nodes: 1, rtt: 0 }),
  cpu: cpu({ receive: exponential("1 ms") }),
});
const RUN = { seed: 7, minRuns: 5, maxRuns: 5, progress: false, workers: 1 } as const;

slow(
  "a queue's latency is called response time in tables, charts, and targets, and accepts either name",
  async () => {
    const result = await study({ system: queue, workload: (p) => workload.poisson(p.rate) })
      .sweep({ rate: [200, 400] })
      .compareWith(models.mm1, {
        tolerance: 0.2,
        map: { responseTime: "responseTime" },
        inputs: ({ rate }) => ({ arrivalRate: rate, serviceTime: "1 ms" }),
      })
      .run({ ...RUN, measure: "responseTime" });
    assert.match(String(result.table()), /response time \[ms\]/);
    assert.match(String(result.comparison()), / {2}responseTime {2}/);
    for (const y of ["responseTime", "commitLatency"]) {
      const { layout } = result.plot({ x: "rate", y });
      assert.equal(layout.yaxis?.title?.text, "mean response time [ms]");
      assert.match((layout.title as { text: string }).text, /^Mean response time by rate$/);
    }
    // The axis title names the statistic unless the legend does.
    for (const [quantiles, title] of [
      [["p99"], "p99 response time [ms]"],
      [["p50"], "median response time [ms]"],
      [["p50", "p99"], "response time [ms]"],
    ] as const)
      assert.equal(result.plot({ x: "rate", quantiles }).layout.yaxis?.title?.text, title);
    const predicted = result.comparisonPlot({ measure: "responseTime" }).layout;
    assert.equal(predicted.xaxis?.title?.text, "error in response time [%]");
    assert.equal(result.capacity({ p99: "1 s" })[0].target, "p99 of responseTime <= 1 s");
    const shown = [result.table(), result.comparison(), result.capacity({ p99: "1 s" })].join("\n");
    assert.doesNotMatch(shown, /commit/i);
    // The data keeps the name `commitLatency`.
    assert.ok(result.rows[0].measures.commitLatency !== null);
    assert.equal(result.rows[0].comparisons[0].measure, "commitLatency");
  },
);

slow("a replicated log's latency is called commit latency", async () => {
  const system = raft({ network: network.lan({ nodes: 3, rtt: "10 ms" }) });
  const result = await study({ system, workload: workload.poisson(100) }).run({ ...RUN, operations: 500 });
  assert.match(String(result.table()), /commit latency \[ms\]/);
});

test("the utilization title mentions a leader only if the protocol has one", () => {
  const titles = ["raft", "balancer", "station"].map((name) => metricTitle("cpuUtilisation", [name]));
  assert.deepEqual(titles, [
    "CPU utilization of the leader",
    "CPU utilization of the load balancer",
    "CPU utilization of the first node",
  ]);
});
