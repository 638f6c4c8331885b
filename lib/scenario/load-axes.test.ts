import assert from "node:assert/strict";
import { test } from "node:test";
import type { WorkloadSpec } from "../core/spec/system.ts";
import { protocolNamed } from "../protocols/index.ts";
import type { AnyProtocol } from "../simulation/protocol.ts";
import { readSimulateInput } from "./input.ts";
import { readAxes } from "./sweep-plan.ts";
import { readSystem } from "./systems.ts";

const loadOf = (text: string, system = "epaxos"): WorkloadSpec =>
  readSystem("x", system, text.split(" ")).workload;

test("the numeric settings give the same workloads as their textual forms", () => {
  assert.deepEqual(loadOf("users=8 think=1ms"), loadOf("arrivals=closed:8 think=1ms"));
  assert.deepEqual(loadOf("users=8 arrivals=closed"), loadOf("arrivals=closed:8"));
  assert.deepEqual(loadOf("conflictRate=2%"), loadOf("keys=1000000 popularity=hot:0.02"));
  assert.deepEqual(loadOf("conflictRate=0 keys=50"), loadOf("keys=50 popularity=hot:0"));
  assert.deepEqual(loadOf("zipfExponent=0.7"), loadOf("keys=1000000 popularity=zipf:0.7"));
});

test("defaults that follow the number of keys see the implied number", () => {
  assert.equal(readSystem("x", "sharded-store", ["zipfExponent=1"]).system.settings.keySpace, 1e6);
});

test("contradictory settings are rejected", () => {
  for (const [text, message] of [
    ["users=8 rate=5/s", /rate has no effect with closed arrivals/],
    ["users=8 arrivals=closed:4", /arrivals has no effect with users/],
    ["users=8 schedule=0h=1/s,1h=2/s", /users has no effect with schedule/],
    ["conflictRate=0.1 popularity=zipf", /popularity has no effect with conflictRate/],
    ["conflictRate=0.1 zipfExponent=1", /zipfExponent has no effect with conflictRate/],
    ["conflictRate=0.1 keys=1", /conflictRate has no effect with keys=1/],
    ["conflictRate=2", /conflictRate must be .*<= 1, got 2/],
  ] as const)
    assert.throws(() => loadOf(text), message);
});

test("they are swept as numbers", () => {
  const over = { users: "log(1,10,3)", conflictRate: "0%,2%" };
  assert.deepEqual(readAxes("x", { systems: ["raft"], settings: {}, faults: [] }, over), {
    users: [1, 3, 10],
    conflictRate: [0, 0.02],
  });
});

test("a protocol's own setting keeps its meaning", () => {
  const raft = protocolNamed("raft");
  const own = { dimension: "one", default: 0, meaning: "own" } as const;
  const protocol: AnyProtocol = {
    ...raft,
    parameters: { ...raft.parameters, users: own, conflictRate: own },
  };
  const { system, workload } = readSimulateInput(protocol, ["users=2.5", "conflictRate=7"]);
  assert.deepEqual([system.settings.users, system.settings.conflictRate], [2.5, 7]);
  assert.deepEqual(workload, readSimulateInput(raft, []).workload);
});

test("a stated rate replaces a protocol's default number of users", () => {
  const protocol: AnyProtocol = { ...protocolNamed("raft"), defaults: { users: 4 } };
  assert.equal(readSimulateInput(protocol, []).workload.arrivals.process, "closed");
  assert.equal(readSimulateInput(protocol, ["rate=5/s"]).workload.arrivals.process, "poisson");
});
