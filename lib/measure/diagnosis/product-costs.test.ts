/** Tests how charts show the assumptions in a product's costs. */
import assert from "node:assert/strict";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { products } from "../../products/system.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";

slow("a sweep chart mentions the missing stalls in its caption instead of a banner", async () => {
  const result = await study({
    system: products.etcd({ network: networks.lan({ nodes: 3, rtt: 0.001 }) }),
    workload: (p: { rate: number }) => workload.poisson(p.rate),
  })
    .sweep({ rate: [100, 200] })
    .run({ seed: 1, operations: 200, maxRuns: 5, workers: 1 });
  assert.match(String(result.table({ measures: ["commitLatency.p50"] })), /treat the p99 as a lower bound/);
  const chart = JSON.stringify(result.plot({ x: "rate", y: "commitLatency.p50" }));
  assert.doesNotMatch(chart, /treat the p99/);
  assert.match(chart, /No stalls are simulated/);
  assert.doesNotMatch(JSON.stringify(result.plot({ x: "rate", y: "commitLatency" })), /No stalls/);
});
