import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import { popularity } from "../../core/random/key-popularity.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scenario } from "../../scenario/scenario.ts";
import { study } from "../../study/study.ts";
import { offeredLoad } from "../planning/offered-load.ts";
import { demandsOf, floodOf, provenOverload } from "./demand.ts";
import { CLOSED, copies, demanding, PLAIN, SCHEDULED, startsAt, stub, withFaults } from "./runs.fixture.ts";

const split = {
  clients: [
    { at: "node 0", share: 0.25 },
    { at: "node 2", share: 0.75 },
  ],
} as const;
const random = workload.poisson(100);
const even = workload.deterministic(100);

test("the offered load is split among the clients' nodes, and exists only at a constant rate", () => {
  assert.deepEqual(offeredLoad(PLAIN, workload.poisson(100, { ...split, keys: 4, reads: 0.5, payload: 8 })), {
    rate: 100,
    rates: [25, 0, 75],
    reads: 0.5,
    keys: 4,
    hottestKey: 0.25,
    payload: 8,
    down: [],
  });
  for (const load of [NO_CLIENTS, CLOSED.workload, SCHEDULED.workload])
    assert.deepEqual([offeredLoad(PLAIN, load), demandsOf(demanding(2), load)], [null, []]);
});

test("the load on the hottest key follows a skewed popularity", () => {
  const load = workload.poisson(1, { popularity: popularity.zipf(3, 1) });
  near(Number(offeredLoad(PLAIN, load)?.hottestKey), 1 / (1 + 1 / 2 + 1 / 3));
  assert.deepEqual(offeredLoad(PLAIN, load)?.popularity, load.popularity);
  near(
    Number(
      offeredLoad(PLAIN, { ...load, popularity: { kind: "hot", keys: 3, hotKeys: 1, share: 0.8 } })
        ?.hottestKey,
    ),
    0.8,
  );
});

test("a node that crashes for good during a run is down only at its end", () => {
  const first = fault.crash({ node: 0, at: 0 });
  const { system } = withFaults(
    first,
    { ...fault.crash({ node: "each", at: 5 }), nodes: [1] },
    fault.crash({ node: 2, at: 0, lasts: 1 }),
    { ...first, fault: "pause", node: 2 },
  );
  assert.deepEqual(
    [offeredLoad(system, random)?.down, offeredLoad(system, random, "end")?.down],
    [[0], [0, 1]],
  );
});

test("the busiest entry node's CPU pays for the request, the reply, the calls, and the bytes", () => {
  const costs = { receive: 0.001, send: 0.002, perByte: 1e-5, cores: 4 };
  const system = stub(
    { callsPerRequest: () => 3, role: () => "web", leastUtilisation: () => 0.1 },
    { cpu: cpu({ ...costs, request: 0.004, reply: 0.008 }) },
  );
  const load = workload.poisson(40, { ...split, payload: 700 });
  const namesOf = (more: Partial<SystemSpec>) =>
    demandsOf({ ...system, ...more }, load).map(({ resource }) => resource);
  near(demandsOf(system, load)[0].utilization, (30 * (0.004 + 0.008 + 0.009 + 0.007)) / 4);
  near(demandsOf({ ...PLAIN, cpu: cpu(costs) }, load)[0].utilization, (30 * (0.003 + 0.007)) / 4);
  assert.deepEqual(namesOf({ machines: [{ nodes: [0] }] }), ["CPU of node 2 (web)", "busiest server"]);
  assert.deepEqual(namesOf({ machines: [{ nodes: [0] }, { nodes: [2] }] }), ["busiest server"]);
  assert.deepEqual(namesOf(PLAIN), []);
});

test("a busy entry node pays for the reply only if it sends it", () => {
  const costs = cpu({ receive: 0, send: 0, request: 0.004, reply: 0.005 });
  const entryLoad = (protocol: string): number => {
    const system = study(scenario(protocol, { nodes: 3, transport: "ideal" })).systemAt({});
    const load = workload.poisson(100, { clients: [{ at: "node 0", share: 1 }] });
    return demandsOf({ ...system, cpu: costs }, load)[0].utilization;
  };
  near(entryLoad("primary-backup"), 0.9);
  near(entryLoad("chain"), 0.4);
});

test("a demand is constant only if every cost that it includes is constant", () => {
  const isConstant = (step: string, calls: number) =>
    demandsOf(
      stub({ callsPerRequest: () => calls }, { cpu: cpu({ request: 1, reply: 1, [step]: exponential(1) }) }),
      workload.deterministic(0.1),
    )[0].isConstant;
  assert.deepEqual(
    [isConstant("request", 0), isConstant("reply", 0), isConstant("send", 1), isConstant("receive", 1)],
    copies(4, false),
  );
  assert.ok(isConstant("send", 0));
  const system = stub({ leastUtilisation: () => 1 });
  assert.deepEqual(
    [{}, { serviceScv: 1 }].map((settings) => demandsOf({ ...system, settings }, even)[0].isConstant),
    [true, false],
  );
});

test("exactly 100% is an overload, except for constant work from one evenly spaced client", () => {
  const constant = demanding(1 + 1e-12, { isConstant: true });
  startsAt(1, (demand) => provenOverload(demanding(demand), random));
  startsAt(1, (demand) => provenOverload(demanding(demand, { isConstant: true }), even));
  assert.deepEqual(provenOverload(constant, even), null);
  assert.ok(provenOverload(constant, random));
  assert.ok(provenOverload(constant, workload.deterministic(100, split)));
  assert.ok(provenOverload(demanding(1 - 1e-12), even));
  assert.deepEqual(provenOverload(demanding(5, { isBounded: true }), random), null);
});

test("a flood starts at 1000 times the capacity, and hides only usage errors", () => {
  assert.deepEqual(
    [0.5, 999, 1000].map((demand) => floodOf(demanding(demand), random)?.utilization),
    [undefined, undefined, 1000],
  );
  assert.deepEqual(floodOf(PLAIN, { ...random, clients: [{ at: "nowhere", share: 1 }] }), null);
  assert.throws(() => floodOf(stub({ demands: () => assert.fail("broken") }), random), /broken/);
});
