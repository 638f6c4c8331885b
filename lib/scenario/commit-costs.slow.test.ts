/** Tests the costs of commits, execution, and fsyncs in models, derived formulas, and comparisons. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { thorough } from "../cases.fixture.ts";
import { defineProtocol, models, type ScenarioSettings, scenario, study } from "../index.ts";
import { predict } from "../measure/comparison/comparison.ts";
import { fairnessWarnings } from "../measure/diagnosis/fairness.ts";
import { unequalCosts } from "../measure/diagnosis/unequal-costs.ts";
import { unrepresented } from "../protocols/declarations.ts";
import { costly } from "../slow.fixture.ts";
import { defaultModels } from "./default-models.ts";
import { splitDesign } from "./designs.ts";
import { readSystem } from "./systems.ts";

const RUN = {
  seed: 1,
  workers: 1,
  runs: 5,
  operations: 600,
  warmUp: { rule: "fixed", operations: 100 },
} as const;

function caseOf(text: string): ReturnType<typeof readSystem> & { name: string; point: object } {
  const { system: name = "", settings } = splitDesign(text);
  return { ...readSystem("x", name, settings), name, point: {} };
}

/** Returns the outputs of the first default model that applies. */
function predicted(text: string): Readonly<Record<string, number>> {
  const one = { ...caseOf(text), point: {} };
  const all = defaultModels([one]).map((spec) => predict(spec, one).outputs);
  return all.find((outputs) => outputs !== null) ?? {};
}

test("the models count each cost as by hand", () => {
  const micros = (text: string): number =>
    Math.round(1e6 * predicted(`${text} rate=1/s transport=ideal clients=leader`).cpuUtilisation);
  for (const name of ["raft", "multi-paxos", "flexible-paxos", "zab", "epaxos", "mencius"]) {
    // A request, a reply, and two or three messages per follower take 5 us each.
    assert.equal(micros(`${name} commitMessages=separate cpuExecute=7us`), 47, name);
    if (name !== "mencius")
      assert.equal(micros(`${name} commitMessages=piggybacked cpuExecute=7us`), 37, name);
    const [brief, full] = ["separate", "with-value"].map((kind) =>
      micros(`${name} commitMessages=${kind} payload=1000B cpuPerByte=1e-8s/B`),
    );
    assert.equal(full - brief, 20, name);
    const { diskUtilisation } = predicted(
      `${name} fsync=1ms groupCommit=false syncCommit=true rate=200/s clients=leader`,
    );
    assert.ok(Math.abs(diskUtilisation - 0.4) < 1e-9, name);
  }
});

costly("the models agree with the simulation under these costs", async () => {
  const costs: ScenarioSettings[] = [
    { commitMessages: "with-value", cpuExecute: "100 us", payload: "10 kB", rate: 1500 },
    { fsync: "1 ms", groupCommit: false, syncCommit: true, rtt: "10 ms", rate: 150 },
  ];
  for (const settings of costs) {
    // Idle Mencius servers learn of each other's skips from heartbeats, and then execute in bursts.
    const names = ["raft", "multi-paxos", "zab", "epaxos", ...("cpuExecute" in settings ? [] : ["mencius"])];
    const logs = scenario(names, { ...settings, keys: 1e6 });
    const result = await study(logs).run(RUN);
    assert.ok(result.agrees(), String(result.table()));
  }
});

test("the models of relays, chains, backups, and fast rounds count these costs too", async () => {
  const micros = (text: string): number => Math.round(1e6 * predicted(`${text} rate=1/s`).cpuUtilisation);
  const names = ["pig-paxos", "chain", "craq", "primary-backup", "fast-paxos"];
  for (const name of names) assert.equal(micros(`${name} cpuExecute=7us`) - micros(name), 7, name);
  assert.equal(micros("pig-paxos nodes=5 commitMessages=separate") - micros("pig-paxos nodes=5"), 4 * 5);
  const { diskUtilisation } = predicted("pig-paxos fsync=1ms groupCommit=false syncCommit=true rate=200/s");
  assert.ok(Math.abs(diskUtilisation - 0.4) < 1e-9);
  const result = await study(
    scenario(names, { cpuExecute: "200 us", rate: 500, clients: "near leader" }),
  ).run(RUN);
  assert.ok(result.agrees(), String(result.table()));
});

test("with serialExecution, more cores do not execute more commands", async () => {
  const settings = { cores: 4, cpuExecute: "100 us", users: 64, measure: "throughput" };
  const designs = { parallel: "raft", serial: "raft serialExecution=true" };
  const { rows } = await study(scenario(designs, settings)).run({ ...RUN, operations: 3000, warmUp: 1000 });
  const [parallel, serial] = rows.map(({ measures }) => Number(measures.throughput?.mean));
  assert.ok(parallel > 20_000 && Math.abs(serial / 10_000 - 1) < 0.02, `${parallel}, ${serial}`);
  assert.equal(rows[1].bottleneck?.resource.includes("state machine"), true);
  const { system, workload } = caseOf("raft cores=4 cpuExecute=100us serialExecution=true load=50%");
  assert.ok(unrepresented(models.routedCommitLatency, system, workload).includes("serial execution"));
  const { load } = study(
    scenario("raft", { cores: 4, cpuExecute: 1e-4, serialExecution: true, load: 0.5 }),
  ).workloadAt({});
  assert.ok(Math.abs(Number(load?.capacity) / 10_000 - 1) < 0.02);
  await assert.rejects(
    async () => study(scenario("raft", { serialExecution: true })).run(RUN),
    /no effect unless/,
  );
});

thorough("derive states no capacity for execution on one of several cores", async () => {
  const serial = scenario("raft", { cores: 4, cpuExecute: "100 us", serialExecution: true });
  const { at, warnings } = await study(serial).derive({ seed: 1, workers: 1 });
  assert.equal(at.capacity, null);
  assert.ok(warnings.some(({ code }) => code === "unknown-capacity"));
});

test("a model that lacks a cost names it", () => {
  const { system, workload } = caseOf("raft cpuExecute=7us fsync=1ms groupCommit=false");
  const ignored = unrepresented(models.leaderCommitLatency, system, workload);
  assert.ok(ignored.includes("cost of execution") && ignored.includes("one fsync per record"));
  for (const text of ["raft commitMessages=separate", "raft syncCommit=true fsync=1ms"]) {
    const one = caseOf(text);
    assert.throws(
      () => models.leaderCommitLatency.fromSystem?.(one.system, one.workload),
      /must be .* for this model/,
    );
  }
});

costly("derive writes the cost of execution and the fsyncs into the capacity", async () => {
  const settings = {
    commitMessages: "separate",
    cpuExecute: "2 ms",
    fsync: "1 ms",
    groupCommit: false,
    syncCommit: true,
    transport: "ideal",
    rate: 50,
  };
  const { model } = await study(scenario("multi-paxos", settings)).derive({ seed: 1, workers: 1 });
  const capacityWith = (more: string): number => {
    const { system, workload } = caseOf(
      `multi-paxos commitMessages=separate groupCommit=false syncCommit=true transport=ideal rate=1/s ${more}`,
    );
    assert.deepEqual(unrepresented(model, system, workload), []);
    return Math.round(model(model.fromSystem?.(system, workload) as never).capacity);
  };
  assert.equal(capacityWith("cpuExecute=960us fsync=0.1ms"), 1000);
  assert.equal(capacityWith("cpuExecute=10us fsync=2ms"), 250);
});

test("a cost without an effect is rejected, and a user's protocol can pay for execution", async () => {
  const run = (system: Parameters<typeof scenario>[0], settings: ScenarioSettings) =>
    (async () => study(scenario(system, settings)).run(RUN))();
  await assert.rejects(
    run("abd", { cpuExecute: "1 us" }),
    /cpuExecute has no effect unless the protocol executes/,
  );
  await assert.rejects(run("raft", { groupCommit: false }), /groupCommit has no effect without fsync/);
  await assert.rejects(
    run("raft", { syncCommit: true }),
    /syncCommit has no effect unless the nodes have a disk/,
  );
  await assert.rejects(
    run("raft", { fsync: "1 ms", groupCommit: "no" as "true" }),
    /groupCommit must be true or false/,
  );
  const own = defineProtocol({
    name: "executes-twice",
    answers: "none",
    executes: true,
    boot: () => ({}),
    request(_node, operation, context) {
      context.execute(2);
      context.reply(operation, operation.id);
    },
    messages: {},
  });
  const { rows } = await run(own, { hardware: "ideal", cpuExecute: "1 ms", users: 1 });
  assert.ok(Math.abs(Number(rows[0].measures.throughput?.mean) - 500) < 1);
});

costly("unequal costs give one warning, and only if they decide a ranking under this load", async () => {
  const lan = "testbed=lan fsync=none payload=16B cpuRequest=2us cpuReply=2us";
  const warned = (shared: string, ...designs: string[]): string[] =>
    fairnessWarnings([designs.map((design) => caseOf(`${design} ${shared}`))]).map(({ message }) => message);
  const rivals = ["multi-paxos thrifty=true", "epaxos thrifty=true", "mencius"];
  const [warning, ...more] = warned(`${lan} users=120`, ...rivals);
  assert.match(warning, /differ in commitMessages, which favors multi-paxos against epaxos;/);
  assert.deepEqual(more, []);
  assert.deepEqual(warned(`${lan} users=120 commitMessages=separate`, ...rivals), []);
  assert.deepEqual(warned(`${lan} rate=100/s`, ...rivals), []);
  // One user leaves both systems far from their capacities, which the utilization law must still rank.
  const idle = rivals.map((name) => ({
    ...readSystem("x", name.split(" ")[0], [...name.split(" ").slice(1), ...lan.split(" "), "users=1"]),
    name,
  }));
  assert.match(unequalCosts(idle, true).join(), /^commitMessages, which favors multi-paxos/);
  // Raft is slower than EPaxos even with free commits.
  assert.deepEqual(warned("testbed=lan users=120", "raft", "epaxos"), []);
  // A slow follower limits both systems, whatever their leaders pay.
  const lagging = ["raft", "zab"].map((name) => ({
    ...readSystem("x", name, ["machine=node 2: cpuReceive=200us", "users=64"]),
    name,
  }));
  assert.deepEqual(unequalCosts(lagging, true), []);
  const disks = "testbed=lan users=120 commitMessages=separate syncCommit=true";
  assert.match(warned(disks, "raft", "epaxos groupCommit=false")[0], /groupCommit, which favors raft/);
  assert.match(warned(disks, "raft", "epaxos cpuExecute=40us")[0], /cpuExecute, which favors raft/);
  const capacities = await study(scenario(["raft", "zab"], { measure: "capacity" })).run({
    seed: 1,
    workers: 1,
  });
  assert.ok(capacities.warnings.some(({ code }) => code === "unequal-costs"));
});

test("a comparison with conflicts names the variant of EPaxos", async () => {
  const table = async (settings: ScenarioSettings): Promise<string> =>
    String(
      (
        await study(scenario(["raft", "epaxos"], { testbed: "regions", rate: 20, ...settings })).run({
          ...RUN,
          operations: 60,
        })
      ).table(),
    );
  assert.match(await table({ conflictRate: 0.5 }), /preset=paper selects/);
  assert.doesNotMatch(await table({ conflictRate: 0.5, preset: "paper" }), /preset=paper selects/);
  assert.doesNotMatch(await table({}), /preset=paper selects/);
});
