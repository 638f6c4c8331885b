/** Checks the field's known rankings with only a testbed, the swept setting, and the workload stated. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { costly } from "../slow.fixture.ts";
import type { Interval } from "../statistics/interval.ts";
import { withoutModels } from "../study/study.fixture.ts";
import { study } from "../study/study.ts";
import { type ScenarioSettings, scenario } from "./scenario.ts";

const RUN = { seed: 1, workers: 1, progress: false };
const LENGTH = { runs: 5, operations: 1500, warmUp: 750 };

/** Asserts that a metric rises from each design to the next, with confidence intervals that do not overlap. */
async function assertRises(
  measure: "throughput" | "clientLatency",
  designs: readonly string[],
  settings: ScenarioSettings,
): Promise<void> {
  const named = Object.fromEntries(designs.map((text) => [text, text]));
  const { rows, warnings } = await withoutModels(
    study(scenario(named, { ...settings, ...LENGTH, measure })),
  ).run(RUN);
  assert.deepEqual(
    warnings.filter(({ kind }) => kind === "assumption"),
    [],
  );
  const values = rows.map(({ measures }) => measures[measure] as Interval);
  for (let i = 1; i < values.length; i++)
    assert.ok(
      values[i - 1].high < values[i].low,
      `${designs.join()}: ${values.map(({ mean }) => mean).join()}`,
    );
}

costly("leaderless protocols sustain more conflict-free load than a single leader", async () => {
  for (const other of ["epaxos", "mencius"])
    await assertRises("throughput", ["raft", other], { testbed: "lan", nodes: 5, users: 256 });
});

costly("EPaxos wins across regions at a low conflict rate, and loses at a high one", async () => {
  const regions = { testbed: "regions", nodes: 5, rate: 100 };
  await assertRises("clientLatency", ["epaxos", "raft"], { ...regions, conflictRate: 0.02 });
  await assertRises("clientLatency", ["raft", "epaxos"], { ...regions, conflictRate: 0.5 });
});

test("a chain is slower than Raft for small writes, and sustains more large ones", async () => {
  await assertRises("clientLatency", ["raft", "chain"], { testbed: "lan", rate: 100 });
  await assertRises("throughput", ["raft", "chain"], { testbed: "lan", users: 32, payload: "1 MB" });
});

test("sharding scales", async () => {
  const sizes = [3, 6, 12].map((nodes) => `multi-raft nodes=${nodes}`);
  await assertRises("throughput", sizes, { testbed: "lan", users: 300 });
});

test("a leader crash shows in the tail", async () => {
  const tail = async (...faults: string[]): Promise<number> => {
    const result = await study(
      scenario("raft", { testbed: "lan", rate: 500, retry: 0.1, ...LENGTH }, faults),
    ).run(RUN);
    return Number(result.rows[0].measures[result.mainMeasure.measure]?.quantiles?.p99?.mean);
  };
  assert.ok((await tail()) < 0.005);
  assert.ok((await tail("crash node=leader at=2.5s")) > 0.1);
});
