import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../index.ts";
import { slow } from "../slow.fixture.ts";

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

slow("derive gives a formula for a store that was built for few keys", async () => {
  const { rows } = await study(scenario("sharded-store")).perRequest({ progress: false });
  assert.ok(rows.some(({ formula }) => formula !== null));
});
