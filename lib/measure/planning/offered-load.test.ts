import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { offeredLoad, unsampledDemands, unsampledUse } from "./offered-load.ts";

function demandsOf(settings: Record<string, string | number>): ReturnType<typeof unsampledDemands> {
  const subject = study(scenario("raft", { rtt: "10 ms", rate: 60, ...settings }));
  return unsampledDemands(subject.systemAt({}), subject.workloadAt({}));
}

test("a pipeline of one slot is busy for a round trip per write, and an unlimited one never", () => {
  const [pipeline] = demandsOf({ pipeline: 1 });
  near(unsampledUse(pipeline, 60, null), 0.6, 0.02);
  assert.equal(unsampledUse(pipeline, 600, null), 1);
  assert.deepEqual(demandsOf({}), []);
});

test("a load has the rate at each node, its hottest key, and the nodes that stay down", () => {
  const subject = study(scenario("epaxos", { nodes: 3, rate: 60, keys: 4 }));
  const system = { ...subject.systemAt({}), faults: [fault.crash({ node: 2, at: 1 })] };
  const clients = [
    { at: "node 0", share: 0.25 },
    { at: "node 1", share: 0.75 },
  ];
  const workload = { ...subject.workloadAt({}), clients };
  const load = offeredLoad(system, workload);
  assert.deepEqual([load?.rates, load?.hottestKey, load?.down], [[15, 45, 0], 0.25, []]);
  assert.deepEqual(offeredLoad(system, workload, "end")?.down, [2]);
});
