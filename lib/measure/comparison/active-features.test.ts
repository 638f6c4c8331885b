import assert from "node:assert/strict";
import { test } from "node:test";
import { FEATURES } from "../../core/spec/features.ts";
import { type AnyModel, defineModel } from "../../formula/model.ts";
import { modelIndex, models } from "../../models/index.ts";
import { productIndex } from "../../products/index.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { idleSettings } from "../../protocols/idle-settings.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { defaultModels, whyNoModel } from "../../scenario/default-models.ts";
import { type ScenarioSettings, scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { predict } from "./comparison.ts";
import { someOutputs } from "./some-outputs.ts";

type Case = Parameters<typeof predict>[1];

function caseOf(name: string, settings: ScenarioSettings, faults: readonly string[] = []): Case {
  const described = scenario(name, settings, faults);
  return { point: {}, system: described.system(), workload: described.workload() };
}

test("a model covers scans only if it says so", () => {
  const { system, workload } = caseOf("raft", { ycsb: "e" });
  assert.deepEqual(unrepresented({ id: "m" }, system, workload), ["scans"]);
  assert.deepEqual(unrepresented({ id: "m", represents: ["scans"] }, system, workload), []);
  const [scans, reads] = ["e", "c"].map((ycsb) => caseOf("raft", { testbed: "lan", reads: "lease", ycsb }));
  const listsScans = (one: Case): boolean =>
    predict(defaultModels([one])[0], one).notRepresented.includes("scans");
  assert.deepEqual([scans, reads].map(listsScans), [true, false]);
});

slow("a testbed's unused disk removes no model, and gets no warning", () => {
  for (const name of ["station", "balancer", "mutex", "clock-sync", "haproxy", "nginx"]) {
    const one = caseOf(name, { testbed: "lan" });
    assert.ok(
      !unrepresented({ id: "m", ignores: FEATURES }, one.system, one.workload).includes("disk"),
      name,
    );
    assert.deepEqual(
      defaultModels([one]).map(({ model }) => model.id),
      defaultModels([caseOf(name, { testbed: "lan", fsync: "none" })]).map(({ model }) => model.id),
      name,
    );
  }
  assert.ok(defaultModels([caseOf("balancer", { testbed: "zones", policy: "random" })]).length > 0);
  const warnsOfDisk = ({ system, workload }: Case): boolean =>
    idleSettings(system, workload).some(({ name }) => name === "fsync");
  const warned = [...protocolIndex.keys(), ...productIndex.keys()].filter((name) => {
    try {
      return warnsOfDisk(caseOf(name, { testbed: "lan" }));
    } catch {
      // A testbed cannot place the roles of some systems.
      return false;
    }
  });
  assert.deepEqual(warned, []);
  assert.ok(warnsOfDisk(caseOf("balancer", { testbed: "lan", fsync: "1 ms" })));
  const { system, workload } = caseOf("raft", { testbed: "lan" });
  assert.deepEqual(unrepresented({ id: "m", ignores: ["disk"] }, system, workload), ["disk"]);
});

test("a default model that ignores a fault does not apply", () => {
  const healthy = caseOf("multi-paxos", { thrifty: true });
  const crashed = caseOf("multi-paxos", { thrifty: true }, ["crash node=0 at=0s"]);
  const [spec] = defaultModels([healthy]);
  assert.equal(predict(spec, healthy).inapplicable, null);
  assert.deepEqual(defaultModels([crashed]), []);
  assert.equal(whyNoModel(crashed, "commitLatency"), `${spec.model.id} does not model faults`);
});

slow("a search evaluates no output that it does not need", () => {
  let calls = 0;
  const time = { tex: "t", dimension: "time", meaning: "time" } as const;
  const model = defineModel({
    id: "m",
    title: "m",
    cites: [],
    assumes: [],
    inputs: { rate: { tex: "r", dimension: "rate", above: 0, meaning: "rate" }, work: { ...time, tex: "w" } },
    outputs: { mean: time, tail: { ...time, tex: "q" } },
    functions: {
      slow: {
        tex: "s",
        arguments: ["time"],
        result: "time",
        meaning: "s",
        compute: (x: number) => x + 0 * calls++,
      },
    },
    equations: ["mean = work / (1 - rate * work)", "tail = slow(mean)"],
    requires: [],
    stable: ["rate * work < 1"],
  });
  assert.deepEqual(someOutputs(model, { rate: 1, work: 0.5 }, ["mean"]), { mean: 1 });
  assert.equal(someOutputs(model, { rate: 3, work: 0.5 }, ["mean"]), null);
  assert.equal(calls, 0);
  assert.throws(
    () => someOutputs(model, { rate: -1, work: 0.5 }, ["mean"]),
    /rate must be > 0 1\/s, got -1$/,
  );
});

const declaring = (fields: object): AnyModel =>
  defineModel({ ...models.rttPlusFsync, ...fields } as never) as never;

test("a model ignores every active feature that it does not cover, without the details", () => {
  const { system, workload } = caseOf("raft", {
    cores: 2,
    fsync: "1 ms",
    diskBandwidth: "1 Gbit/s",
    transport: "ideal",
  });
  const named = (model: AnyModel): string[] => unrepresented(model, system, workload);
  const links = ["payload size", "egress bandwidth", "ingress bandwidth"];
  assert.deepEqual(named(declaring({ covers: [] })), [...links, "cpu", "disk", "heartbeats"]);
  const model = declaring({ covers: [...links, "headers", "cpu", "disk"] });
  assert.deepEqual(named(model), ["cores", "disk bandwidth", "heartbeats"]);
  assert.deepEqual([model.ignores?.includes("cores"), model.ignores?.includes("cpu")], [true, false]);
  assert.deepEqual(named(declaring({ ignores: ["disk"] })), ["disk"]);
  assert.throws(() => declaring({ covers: ["disks"] }), /unknown feature "disks"/);
});

test("every built-in model that reads a system declares what it covers", () => {
  const silent = [...modelIndex.values()].filter((one) => (one.fromSystem ?? one.ignores) && !one.covers);
  assert.deepEqual(
    silent.map(({ id }) => id),
    [],
  );
});

test("a system without clients has no features of requests", () => {
  const one = caseOf("gossip", {});
  assert.deepEqual(predict(defaultModels([one])[0], one).notRepresented, [
    "egress bandwidth",
    "ingress bandwidth",
    "cpu",
  ]);
});
