import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../../cases.fixture.ts";
import { predict } from "../../derive/causal/sampling.ts";
import { derivedInputs } from "../../derive/print/derived-inputs.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import type { PlaceOptions } from "../../study/place-study.ts";
import { study } from "../../study/study.ts";

const rttMatrix = "ibm-cloud-regions-2026";
const place = (name: string, settings: ScenarioSettings, options: PlaceOptions = {}) =>
  study(scenario(name, { rttMatrix, nodes: 3, rate: 100, ...settings })).place({
    top: 1,
    progress: false,
    ...options,
  });

test("Raft in five regions waits for its second-nearest follower", () => {
  const raft = study(
    scenario("raft", { rttMatrix, place: "Frankfurt=1,London=1,Madrid=1,Dallas=1,Tokyo=1", rate: 10 }),
  );
  const { commitPath } = derivedInputs(raft.systemAt({}), raft.workloadAt({}), {
    protocol: "raft",
    inputs: ["commitPath"],
  });
  assert.ok(Math.abs(commitPath - 0.029) < 2e-4, String(commitPath));
});

test("a write to five random disks takes 12.3 ms", () => {
  const store = study(
    scenario("quorum-store", { nodes: 5, write: 5, rtt: "1 ms", fsync: "exponential(mean=5 ms)", rate: 1 }),
  );
  assert.ok(Math.abs(predict(store.systemAt({}), store.workloadAt({})).commit.mean - 0.0123) < 1e-4);
});

test("a placement obeys weights and constraints, and holds after a regional failure", async () => {
  const result = await place(
    "raft",
    { clients: "Tokyo=4,London=1" },
    { survive: "1 region", require: "Tokyo", exclude: ["Osaka"], minRegions: 3 },
  );
  const [{ placement, leader, sites, failure, exhaustive }] = result.rows;
  assert.deepEqual(
    [leader, placement.includes("Osaka"), exhaustive, result.warnings],
    ["Tokyo", false, true, []],
  );
  assert.equal(failure?.sites.length, 3);
  for (const { p99 } of [...sites, ...(failure?.sites ?? [])]) assert.ok(Math.abs(p99.error ?? 1) < 0.01);
  assert.match(
    result.toCommand(),
    /place raft .* --survive "1 region" --require Tokyo --exclude Osaka --min-regions 3$/,
  );
});

test("nodes share a region only as far as a quorum survives", async () => {
  const settings = {
    rttMatrix: "azure-regions-2026",
    sites: "UK South,East US,West Europe,Japan East",
    nodes: 5,
    within: "1 ms",
    clients: "UK South",
  };
  const regions = async (options: PlaceOptions): Promise<number> =>
    new Set((await place("raft", settings, { minRegions: 1, ...options })).rows[0].placement).size;
  assert.deepEqual([await regions({}), await regions({ survive: "1 region" })], [1, 3]);
});

test("the result leads with a miss that conflicts cause", async () => {
  const { headline } = await place("epaxos", { clients: "Tokyo,London,Dallas", keys: 1, rate: 20 });
  assert.match(headline, /^Warning: epaxos: the formula is \d+% too low/);
});

test("impossible searches are rejected", async () => {
  const cases: [ScenarioSettings, PlaceOptions, RegExp][] = [
    [{}, { require: "Tokio" }, /unknown site "Tokio"/],
    [{}, { require: "Tokyo", exclude: "Tokyo" }, /both required and excluded/],
    [{}, { minRegions: 2 }, /within must be set/],
    [{}, { survive: "2 regions" }, /must be "1 region"/],
    [{ place: "Tokyo=1" }, {}, /place must not be set/],
    [{ clients: "Tokyo=0" }, {}, /weights of clients/],
    [{ batchMax: 8, batchDelay: "1 ms" }, {}, /wait for a timer/],
  ];
  for (const [settings, options, message] of cases)
    await assert.rejects(place("raft", settings, options), message);
});

thorough("a slow node leaves the capacity unknown, instead of giving that of healthy nodes", async () => {
  const settings = { cpuReceive: "0 us", cpuSend: "10 us", payload: "16 B", rate: 1000 };
  const slowed = scenario("raft", settings, ["slow-node node=0 factor=10 at=0s"]);
  const result = await study(slowed).derive({ progress: false });
  assert.deepEqual([result.at.capacity, result.at.utilization], [null, null]);
  assert.match(String(result), /the capacity is unknown/);
  assert.doesNotMatch(String(result), /limits it|closed-loop/);
  assert.ok(result.warnings.some(({ message }) => message.includes("faults in W and the capacity")));
});
