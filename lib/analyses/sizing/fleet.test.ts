import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { demanding, deployment, lan, stub } from "../../measure/diagnosis/runs.fixture.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { slow } from "../../slow.fixture.ts";
import type { Candidates } from "./candidates.ts";
import type { SizingProblem } from "./decide.ts";
import { cheapestFleet, deploymentNotes, isFleet, remembering } from "./fleet.ts";
import { type Failure, NO_FAILURE, type Scenario } from "./scenarios.ts";
import { byRule, crashOf, problem, type Rule, source } from "./sizing.fixture.ts";
import type { Trial } from "./trials.ts";

const sizes = (name: string, length = 9): Candidates => ({
  name,
  values: Array.from({ length }, (_, i) => i + 1),
  isOrdered: true,
});
const TRAITS: Partial<AnyProtocol> = { role: (node, { web }) => (node < Number(web) ? "web" : "db") };

function shop(traits: Partial<AnyProtocol> = {}, more: Partial<SystemSpec> = {}) {
  const { protocol } = stub({ ...TRAITS, ...traits });
  return source((_, { web, db }) => ({
    protocol,
    settings: { web, db },
    network: lan(Number(web) + Number(db)),
    ...more,
  }));
}

async function solve(
  rule: (web: number, db: number, scenario: Scenario) => ReturnType<Rule>,
  more: Partial<SizingProblem> = {},
  most = 9,
) {
  const log: Trial[] = [];
  const best = await cheapestFleet(
    problem({ from: shop(), ...more }),
    [sizes("web", most), sizes("db", most)],
    byRule((_, scenario, { web, db }) => rule(Number(web), Number(db), scenario), log),
  );
  return { best, tried: log.map(({ point }) => `${point.web},${point.db}`) };
}

test("a fleet is several numeric replica counts", () => {
  const web = sizes("web.replicas");
  const db = sizes("db.servers");
  assert.deepEqual(
    [[web, db], [web], [web, sizes("db.workers")], [web, { ...db, isOrdered: false }]].map(isFleet),
    [true, false, false, false],
  );
});

test("a trial is remembered by its candidate and scenario", async () => {
  const log: Trial[] = [];
  const once = remembering(byRule(() => true, log));
  for (const servers of [1, 2, 1])
    for (const scenario of [NO_FAILURE, crashOf(0)]) await once({ servers }, scenario);
  assert.deepEqual(log.length, 4);
});

test("the result has the lowest price, or the fewest machines if there are no prices", async () => {
  const rule = (web: number, db: number) => web * db >= 16;
  assert.deepEqual((await solve(rule)).best, { web: 4, db: 4 });
  assert.deepEqual(
    (await solve(rule, { from: shop({}, { prices: { machineHour: 1, roleHour: { db: 4 } } }) })).best,
    { web: 8, db: 2 },
  );
  assert.deepEqual((await solve((web, db) => web === 9 && db >= 1)).best, { web: 9, db: 1 });
});

test("the result passes every scenario, within the ranges", async () => {
  const { best } = await solve((web, db, { down }) => (down.length > 0 ? web >= 9 : db >= 3), {
    failures: [() => [crashOf(0)]],
  });
  assert.deepEqual(best, { web: 9, db: 3 });
});

test("if the largest combination fails, nothing else is tried", async () => {
  assert.deepEqual(await solve(() => false), { best: { web: 9, db: 9 }, tried: ["9,9"] });
});

test("combinations that are overloaded in any scenario are not tried", async () => {
  const from = shop({
    demands: ({ web }, { down }) => [{ resource: "pool", utilization: (4 + down.length) / Number(web) }],
  });
  assert.deepEqual((await solve(() => true, { from, failures: [() => [crashOf(0)]] })).tried, [
    "9,9",
    "9,9",
    "6,9",
    "9,1",
    "6,1",
    "6,1",
  ]);
});

test("a conclusive miss rules out larger candidates with the same survivors, unless there is a deadline", async () => {
  const triesTwo = async (doubt: number, within: number | null = null) => {
    const failure: Failure = ({ settings }) => [
      { ...crashOf(0), down: settings.web === 2 ? [0] : [], within },
    ];
    return (
      await solve((web) => ({ isMet: web >= 3, doubt }), { failures: [failure], confidence: 0.75 })
    ).tried.includes("2,9");
  };
  assert.deepEqual(
    [await triesTwo(0.125), await triesTwo(0.126), await triesTwo(0, 30)],
    [false, true, true],
  );
});

test("a miss does not rule out a candidate that is smaller in another service", async () => {
  // One replica of each service survives in every candidate. The miss at 1,9 must not rule out 9,1.
  const failure: Failure = ({ settings: { web }, network }) => [
    { ...crashOf(0), down: [...network.placement.keys()].filter((node) => node !== 0 && node !== web) },
  ];
  const { tried } = await solve((web) => ({ isMet: web >= 2, doubt: 0 }), { failures: [failure] });
  assert.ok(tried.includes("1,9") && tried.includes("9,1"), tried.join(" "));
});

slow("the search gives up after 200 combinations", async () => {
  // 171 combinations have fewer than 20 machines, and 210 have fewer than 22.
  const { best } = await solve((web, db) => web + db >= 20, {}, 30);
  assert.deepEqual(Number(best.web) + Number(best.db), 20);
  await assert.rejects(
    solve((web, db) => web + db >= 22, {}, 30),
    /200 cheapest combinations with web >= 1, db >= 1/,
  );
});

test("a deployment's notes list obstacles only on a miss, and its placement only with failures", () => {
  const notesOf = (demands: number[], failures: Scenario[], isMet = false) => {
    const system = stub({
      demands: () => demands.map((utilization) => ({ resource: "pool", utilization })),
      deployment: deployment({ outages: () => ["db"] }),
    });
    return deploymentNotes(system, workload.poisson(1), [NO_FAILURE, ...failures], isMet).join(" ");
  };
  assert.deepEqual(notesOf([2, 2], [crashOf(1)], true), "Replicas by zone: a: node 3.");
  assert.deepEqual(notesOf([0.99], []), "");
  assert.match(notesOf([1], []), /^Give these services more replicas/);
  assert.match(notesOf([2, 1, 0.99], []), /^Over capacity: the pool \(200%\), the pool \(100%\)\. Give/);
  assert.match(
    notesOf([], [crashOf(1)]),
    /^While node 1 is down, db has no replica left\. Give .* Replicas by zone/,
  );
  assert.deepEqual(deploymentNotes(demanding(2), workload.poisson(1), [NO_FAILURE], false), []);
});
