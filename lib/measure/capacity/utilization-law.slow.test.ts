import assert from "node:assert/strict";
import { test } from "node:test";
import { sampled } from "../../cases.fixture.ts";
import { scenario, study } from "../../index.ts";
import { interval } from "../diagnosis/runs.fixture.ts";
import { saturationOf } from "../execution/capacities.ts";
import { utilizationWarnings } from "./utilization-law.ts";

const described = (name: string, settings: Record<string, string | number>) =>
  study(scenario(name, { load: 0.5, ...settings }));

test("across regions, the law gives the capacity of the leader's CPU, or of a TCP window", () => {
  // Five nodes: a request, a reply, four appends, and four acknowledgments take 5 us each.
  const { load } = described("raft", { testbed: "regions", nodes: 5 }).workloadAt({});
  assert.ok(load?.isByLaw && Math.abs(load.capacity / 20_000 - 1) < 0.01, JSON.stringify(load));
  const three = described("raft", { testbed: "regions", nodes: 3 });
  assert.equal(saturationOf(three.systemAt({}), three.workloadAt({}), true).limit?.name, "TCP window");
});

for (const name of sampled(["raft", "multi-paxos", "flexible-paxos", "zab", "epaxos"], 3))
  test(`the law agrees with the search within 2% for ${name}`, () => {
    const one = described(name, { testbed: "lan", rtt: "5 ms", nodes: 5 });
    const workload = one.workloadAt({});
    const { capacity, isByLaw } = saturationOf(one.systemAt({}), workload);
    assert.ok(workload.load?.isByLaw && !isByLaw);
    assert.ok(
      Math.abs(workload.load.capacity / capacity - 1) < 0.02,
      `${workload.load.capacity}, ${capacity}`,
    );
  });

test("a batch, a window, a stall, or a contended key calls for the search", () => {
  for (const [name, settings] of [
    ["raft", { batchMax: 4 }],
    ["raft", { pipeline: 1 }],
    ["raft", { stalls: "10 ms every 1 s" }],
    ["epaxos", { testbed: "lan", keys: 100 }],
    ["mencius", { testbed: "lan" }],
  ] as const)
    assert.equal(described(name, settings).workloadAt({}).load?.isByLaw, undefined, JSON.stringify(settings));
});

test("a point warns if its utilization contradicts the law", () => {
  const workload = described("raft", { load: 0.8 }).workloadAt({});
  const codesAt = (utilization: number) =>
    utilizationWarnings(workload, interval(utilization)).map(({ code }) => code);
  assert.deepEqual([0.75, 0.77, 0.83, 0.85].map(codesAt), [["inexact-load"], [], [], ["inexact-load"]]);
});

test("a follower that falls behind sets the capacity, although the quorum runs ahead", () => {
  // It receives an append and sends an acknowledgment for each request.
  for (const receive of [200, 40]) {
    const { load } = described("raft", { machine: `node 2: cpuReceive=${receive}us` }).workloadAt({});
    assert.ok(Math.abs(Number(load?.capacity) * (receive + 5) * 1e-6 - 1) < 0.02, JSON.stringify(load));
  }
});
