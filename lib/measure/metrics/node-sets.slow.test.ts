import assert from "node:assert/strict";
import { test } from "node:test";
import { relayTree } from "../../derive/protocols.fixture.ts";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";

const RUN = { seed: 1, workers: 1, progress: false, runs: 5, operations: 300, warmUp: 50 } as const;
const EVEN = { rtt: "1 ms", payload: "4 kB", transport: "ideal", rate: 1000, arrivals: "deterministic" };
/** The time that one copy of a write takes on a link. */
const COPY = 4064 / 125e6;

test("each role has the load of its busiest node, also in the batches of one run", async () => {
  const measure = [
    "utilization(role=*)",
    "utilization(node=3)",
    "sentBytesPerOperation(role=relay)",
    "utilization",
  ];
  for (const runs of [5, 1]) {
    // The first relay has 4 leaves, and the others have 3.
    const result = await study(scenario(relayTree, { ...EVEN, nodes: 14 })).run({
      ...RUN,
      runs,
      measure,
      operations: 3000 / runs,
    });
    const of = (name: string): number => result.record({}, name).estimate;
    near(of("utilization(role=leader)"), 1000 * 3 * COPY, 0.01);
    near(of("utilization(role=relay)"), 1000 * 4 * COPY, 0.02);
    near(of("utilization(role=relay)"), of("utilization"), 1e-9);
    near(of("utilization(role=leaf)"), 1000 * COPY, 0.01);
    near(of("utilization(node=3)"), 1000 * 3 * COPY, 0.02);
    near(of("sentBytesPerOperation(role=relay)"), 4 * 4064 + 64, 0.01);
  }
});

test("a protocol without roles has a leader and followers, and each role gets a line", async () => {
  const result = await study(scenario([relayTree, "raft"], EVEN))
    .sweep({ nodes: [7, 13] })
    .run({ ...RUN, measure: "utilization(role=*)" });
  near(result.record({ system: "raft", nodes: 7 }, "utilization(role=leader)").estimate, 6000 * COPY, 0.02);
  const lines = (result.loadPlot({ by: "role" }).data as { name?: string; y: number[] }[]).filter(
    ({ name, y }) => name?.endsWith("simulated") && y.length === 2 && y[0] > 0,
  );
  const copies = lines.map(
    ({ name, y }) => `${name?.split(/\W/)[0]} ${y.map((one) => Math.round(one / 1e5 / COPY))}`,
  );
  assert.deepEqual(
    [...new Set(copies)],
    ["leader 3,3", "relay 1,3", "leaf 1,1", "leader 6,12", "follower 1,1"],
  );
});

test("unknown roles and nodes are rejected, and so is a chart of roles that were not measured", async () => {
  const one = study(scenario("raft", EVEN));
  for (const [measure, message] of [
    ["utilization(role=relay)", /unknown role "relay" \(known: leader, follower\)/],
    ["utilization(node=9)", /must name a node of the system/],
    ["dataRate(role=leader)", /unknown metric.*take \(role=…\) or \(node=…\)/],
  ] as const)
    await assert.rejects(one.run({ ...RUN, measure }), message);
  const plain = await one.run(RUN);
  assert.throws(() => plain.loadPlot({ by: "role" }), /add "utilization\(role=\*\)" to the option measure/);
});
