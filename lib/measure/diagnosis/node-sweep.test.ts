import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { sweepFairness } from "./fairness.ts";

function warningsOf(name: string, settings: ScenarioSettings, sizes: readonly number[]): Warning[] {
  const described = scenario(name, settings);
  return sweepFairness(
    sizes.map((nodes) => {
      const system = described.system({ nodes });
      return { point: { nodes }, protocol: system.protocol, system, workload: described.workload({ nodes }) };
    }),
  );
}

const textOf = (...given: Parameters<typeof warningsOf>): string =>
  warningsOf(...given)
    .map(({ code, message }) => `${code}: ${message}`)
    .join("\n");

test("local reads enter at every node, so they need no warning", () => {
  for (const readShare of [1, 0.99])
    assert.equal(textOf("zookeeper", { readShare, users: 64 }, [3, 5, 7]), "");
  assert.equal(textOf("zookeeper", { readShare: 1, users: 64, testbed: "lan" }, [3, 7]), "");
});

test("nodes that get no requests are named, with the number of copies", () => {
  assert.match(
    textOf("kafka", { testbed: "zones", "num.partitions": 1, "replication.factor": 1 }, [3, 6]),
    /^unused-nodes: .*kafka uses 1 node with nodes=6, no more than with nodes=3, and it keeps one copy of each value; check .*partitions=1/,
  );
  assert.equal(textOf("kafka", { testbed: "zones", "num.partitions": 12, keys: 1000 }, [3, 6]), "");
});

test("added nodes that only run clients do not count as servers", () => {
  for (const sizes of [
    [3, 6],
    [4, 8],
  ])
    assert.match(textOf("log", {}, sizes), /^unused-nodes: .*log uses 3 nodes .*brokers=3/);
});

slow("a scenario's nodes exclude the master, so no sweep is warned about it", () => {
  for (const settings of [{}, { testbed: "lan" }])
    for (const name of ["chain", "spanner"]) assert.equal(textOf(name, settings, [4, 6]), "", name);
});

slow("clients that come with the added nodes are named, if they are far away", () => {
  assert.match(textOf("raft", { testbed: "regions" }, [5, 6, 7]), /^moved-clients: .*\(Sydney, Toronto\).*$/);
  const clients = "Washington DC,Frankfurt,Tokyo,Dallas,London";
  assert.equal(textOf("raft", { testbed: "regions", clients }, [5, 7]), "");
});

slow("an ordinary sweep of nodes gets no warning", () => {
  for (const name of ["raft", "multi-paxos", "zab", "etcd", "pbft", "balancer", "postgres"])
    for (const settings of [{}, { testbed: "lan" }, { testbed: "zones" }, { users: 16 }])
      assert.equal(textOf(name, settings, [4, 7]), "", `${name} ${JSON.stringify(settings)}`);
});

test("a setting other than nodes gets the same checks if it adds nodes", () => {
  const described = scenario("sharded-store", { keys: 1 });
  const cases = [2, 6].map((servers) => {
    const system = described.system({ servers });
    return {
      point: { servers },
      protocol: system.protocol,
      system,
      workload: described.workload({ servers }),
    };
  });
  assert.match(sweepFairness(cases)[0].message, /with servers=6, no more than with servers=2/);
});

slow("a leaderless system's default clients and keys need no warning", () => {
  assert.equal(textOf("epaxos", { users: 64 }, [3, 5]), "");
});
