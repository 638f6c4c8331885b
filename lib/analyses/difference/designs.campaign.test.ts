import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { mmc } from "../../models/queueing/mmc.ts";
import { balancer, station } from "../../protocols/builders.ts";
import { compareDesigns } from "./designs.ts";

test("confidence intervals of differences cover the exact M/M/c and M/M/1 values", async () => {
  const servers = 4;
  const serviceTime = 0.01;
  const arrivalRate = 300;
  const designs = {
    "one queue": station({ network: networks.lan({ nodes: 1, rtt: 0 }), servers, serviceTime }),
    "at random": balancer({
      network: networks.lan({ nodes: servers + 1, rtt: 0 }),
      policy: "random",
      serviceTime,
    }),
  };
  const shared = mmc({ arrivalRate, serviceTime, servers });
  const single = mm1({ arrivalRate: arrivalRate / servers, serviceTime });
  const truth = {
    clientLatency: single.responseTime - shared.responseTime,
    "clientLatency.p99": single.responseTimeQuantile - shared.responseTimeQuantile,
  };
  const seeds = 100;
  const covered = { clientLatency: 0, "clientLatency.p99": 0 };
  const reductions = { clientLatency: 0, "clientLatency.p99": 0 };
  for (let seed = 0; seed < seeds; seed++)
    for (const measure of ["clientLatency", "clientLatency.p99"] as const) {
      const { differences } = await compareDesigns(designs, {
        seed,
        measure,
        workload: workload.poisson(arrivalRate),
        operations: 4000,
        progress: false,
      });
      const { difference } = differences[0];
      if (difference === null) continue;
      if (difference.low <= truth[measure] && truth[measure] <= difference.high) covered[measure]++;
      reductions[measure] += difference.varianceReduction / seeds;
    }
  console.log(covered, reductions);
  // The bound is three standard deviations below 95% of 100.
  for (const [measure, count] of Object.entries(covered)) assert.ok(count >= 88, `${measure}: ${count}`);
});
