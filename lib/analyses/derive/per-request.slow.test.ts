import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";

/** Checks the formulas and the simulation against counts made by hand, within 3%. */
async function expectWork(system: string, settings: ScenarioSettings, expected: Record<string, number>) {
  const result = await study(scenario(system, settings)).perRequest({ progress: false });
  for (const [name, value] of Object.entries(expected)) {
    const row = result.rows.find(({ role, quantity }) => `${role} ${quantity}` === name);
    for (const found of [row?.predicted, row?.simulated.mean])
      assert.ok(Math.abs(Number(found) / value - 1) < 0.03, `${name}: ${found} for ${value}`);
  }
  return result;
}

test("Raft's leader sends a copy to each follower", async () => {
  const result = await expectWork(
    "raft",
    { nodes: 5, fsync: "0.1 ms" },
    {
      "leader messages sent": 5,
      "leader bytes sent": 4 * 1088,
      "leader bytes received": 1088 + 4 * 64,
      "follower bytes received": 1088,
      "follower disk writes": 1,
      "system capacity": 20000,
    },
  );
  assert.match(String(result.table()), /\(n − 1\)\(s \+ h\)/);
  assert.match(result.toCommand(), /derive raft .*--per-request$/);
});

thorough("a leaderless protocol on a testbed spreads its work over the nodes", async () => {
  await expectWork(
    "epaxos",
    { testbed: "lan" },
    { "node messages sent": 7 / 3, "system capacity": 3 / 70e-6 },
  );
});

test("the capacity of a lock gets no formula from its messages", async () => {
  const { rows, warnings } = await expectWork("mutex", {}, {});
  assert.equal(rows.at(-1)?.predicted, null);
  assert.match(warnings[0].message, /a lock/);
});
