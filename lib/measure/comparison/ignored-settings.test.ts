import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancedLatency } from "../../models/balancing/balanced-latency.ts";
import { balancer } from "../../protocols/builders.ts";
import { slow } from "../../slow.fixture.ts";
import { study } from "../../study/study.ts";
import { balancerTheory } from "./balancer-theory.ts";
import { predict } from "./comparison.ts";
import { readCompare } from "./read-compare.ts";

const QUICK = { seed: 1, workers: 1, progress: false } as const;
const network = (servers: number) => networks.lan({ nodes: servers + 1, rtt: 0 });
const SETTINGS = { policy: "idle-queue", serviceTime: "10 ms", workers: 2 } as const;
const FAST = { ...SETTINGS, fastServers: 1, fastSpeed: 4 } as const;

slow("a comparison lists the changed settings that its model never reads", async () => {
  const result = await study({
    system: ({ fast }) => balancer({ network: network(3), ...(fast > 0 ? FAST : SETTINGS) }),
    workload: workload.poisson(100),
  })
    .sweep({ fast: [0, 1] })
    .compareWith(balancedLatency, { tolerance: 0.1 })
    .run({ ...QUICK, operations: 300, maxRuns: 5 });
  assert.deepEqual(
    result.rows.map(({ predictions }) => predictions[0].ignoredSettings),
    [undefined, ["fastServers", "fastSpeed"]],
  );
  assert.match(String(result.table({ verbose: true })), /ignores fastServers, fastSpeed/);
});

slow("sizing lists the ignored settings with the model's estimate", async () => {
  const { formula } = await study({
    system: ({ servers }) => balancer({ network: network(servers), ...FAST }),
    workload: workload.poisson(100),
  }).size({ servers: [2, 3] }, { ...QUICK, meet: ["clientLatency <= 100 ms"] });
  assert.deepEqual(formula?.ignores, ["fastServers", "fastSpeed"]);
});

test("faults count as ignored, but a setting that a model reads during evaluation does not", () => {
  const faults = [fault.slowNode({ node: 1, factor: 2, at: 0 })];
  const system = balancer({ network: network(3), policy: "random", faults });
  const plan = { point: {}, system, workload: workload.poisson(100) };
  assert.deepEqual(predict(readCompare(balancerTheory, { tolerance: 0.1 }), plan).ignoredSettings, [
    "faults",
  ]);
});
