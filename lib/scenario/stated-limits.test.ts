import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../index.ts";
import { costly, slow } from "../slow.fixture.ts";

test("a refused rate names the setting to use", () => {
  const advice = {
    "causal-messages": /set messageRate$/,
    "failure-detector": /set heartbeatInterval$/,
    paxos: /set users instead$/,
  };
  for (const [name, pattern] of Object.entries(advice))
    assert.throws(() => study(scenario(name, { rate: 1 })).workloadAt({}), { message: pattern });
});

slow(
  "with extendTimeouts=false, a round fails if its block takes longer than the stated timeout",
  async () => {
    const blocks = {
      nodes: 4,
      payload: "17 kB",
      users: 259,
      operations: 259,
      warmUp: 0,
      bandwidth: "10 Mbit/s",
      transport: "ideal",
      clients: "leader",
    };
    const result = await study(
      scenario("tendermint", { ...blocks, proposeTimeout: "3 s", measure: "lostRoundShare" }),
    )
      .sweep({ extendTimeouts: [true, false] })
      .run({ seed: 1, runs: 5, workers: 1, progress: false });
    const [extended, fixed] = result.records().map(({ estimate }) => estimate);
    assert.deepEqual([extended, fixed.toFixed(2)], [0, "0.69"]);
    assert.match(String(result.table()), /as with extendTimeouts=false/);
  },
);

costly("derive gives a formula for a store that was built for few keys", async () => {
  const { rows } = await study(scenario("sharded-store")).perRequest({ progress: false });
  assert.ok(rows.some(({ formula }) => formula !== null));
});

test("a result warns if the clients at a node would fill the link that they bypass", async () => {
  const loadOf = async (name: string, settings: object): Promise<number> => {
    const requests = { payload: "50 kB", rate: 2000, arrivals: "deterministic", transport: "ideal" };
    const options = { seed: 1, runs: 2, operations: 400, warmUp: 0, workers: 1, progress: false, warn() {} };
    const { warnings } = await study(scenario(name, { ...requests, ...settings })).run(options);
    return warnings.find(({ code }) => code === "bypassed-link")?.fraction ?? 0;
  };
  // The replies to reads, and the writes that stay at a node, are each 800 Mbit/s.
  const bandwidth = "400 Mbit/s";
  const reads = await loadOf("zookeeper", { bandwidth, readShare: 1, clients: "leader" });
  const writes = await loadOf("crdt", { bandwidth, clients: "node 0" });
  for (const load of [reads, writes]) assert.ok(Math.abs(load / 2 - 1) < 0.03, String([reads, writes]));
  assert.equal(await loadOf("zookeeper", { bandwidth: "1 Gbit/s", readShare: 1, clients: "leader" }), 0);
  // The CPU spends 33 µs on a read, and the link would need 400 µs.
  const full = await loadOf("zookeeper", {
    bandwidth: "1 Gbit/s",
    readShare: 1,
    clients: "leader",
    measure: "capacity",
  });
  assert.ok(Math.abs(full / (400 / 33) - 1) < 0.05, String(full));
  assert.equal(await loadOf("zookeeper", { bandwidth, readShare: 1, testbed: "lan" }), 0);
});
