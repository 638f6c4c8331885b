import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { asProduct, lan, PLAIN, stub } from "../../measure/diagnosis/runs.fixture.ts";
import { NO_FAILURE } from "./scenarios.ts";
import { crashOf } from "./sizing.fixture.ts";
import { rateOf, recoveryTime, stage } from "./staging.ts";

const LOAD = workload.poisson(100);
const led = stub({ entry: "leader" });
const unchecked = { ...PLAIN, settings: { checkInterval: 0 } };
const twoSites = networks.fromMatrix({
  sites: ["a", "b"],
  rtt: [
    [0, 0.01],
    [0.01, 0],
  ],
  place: { a: 2, b: 3 },
});
const addedFor = (system: SystemSpec, down: number[], more: Partial<WorkloadSpec> = {}) =>
  stage(crashOf(...down), system, { ...LOAD, ...more }, 0.3).added;
const clientsAt = (...sites: string[]) => ({
  clients: sites.map((at) => ({ at, share: 1 / sites.length })),
  timeout: 8,
});

test("without a crash, only the load changes", () => {
  assert.deepEqual(stage({ ...NO_FAILURE, load: 2 }, unchecked, LOAD, 1), {
    system: unchecked,
    workload: workload.poisson(200),
    measureFrom: 0,
    added: [],
  });
});

test("crashes are added to the existing faults at time 0, and need no help without clients", () => {
  const loss = fault.loss({ probability: 0.1 });
  for (const load of [LOAD, NO_CLIENTS]) {
    const { system, added, measureFrom } = stage(crashOf(2), { ...unchecked, faults: [loss] }, load, 0);
    assert.deepEqual(
      [system.faults, added.length, measureFrom],
      [[loss, fault.crash({ node: 2, at: 0 })], load === LOAD ? 2 : 0, 0],
    );
  }
});

test("added health checks are at least 100 requests, 10 requests per node, and 4 round trips apart", () => {
  const intervalOf = (system: SystemSpec) =>
    stage(crashOf(1), system, workload.poisson(50), 0).system.settings.checkInterval;
  assert.deepEqual(
    [lan(3), lan(30), lan(3, 2)].map((network) => intervalOf({ ...unchecked, network })),
    [2, 6, 8],
  );
  assert.deepEqual(
    [
      PLAIN,
      { ...PLAIN, settings: { checkInterval: 7 } },
      asProduct(unchecked, { preset: ["checkInterval"] }),
    ].map(intervalOf),
    [undefined, 7, 0],
  );
});

test("with a deadline, the crash comes after the warm-up and in the worst phase of the timers", () => {
  const staged = (system: SystemSpec) =>
    stage({ ...crashOf(1), within: 30 }, system, workload.poisson(80), 0);
  // The warm-up lasts 12.5 s.
  const crash = fault.crash({ node: 1, at: 12.5 });
  assert.deepEqual(
    [staged(PLAIN).system.faults, staged(PLAIN).measureFrom],
    [[{ ...crash, when: { ...crash.when, phase: "worst" } }], 42.5],
  );
});

test("an added timeout is ten times the longest target, stay, or round trip, and at least 1 s", () => {
  const timeoutOf = (system: SystemSpec, limit = 0.01, load = LOAD) =>
    stage(crashOf(1), system, load, limit).workload.timeout;
  assert.deepEqual(
    [
      timeoutOf(PLAIN),
      timeoutOf(PLAIN, 2),
      timeoutOf(stub({ stay: () => 3 })),
      timeoutOf({ ...PLAIN, network: lan(3, 4) }),
    ],
    [1, 20, 30, 40],
  );
  assert.deepEqual(timeoutOf(PLAIN, 2, { ...LOAD, timeout: 5 }), 5);
});

test("a leader's clients retry if they have no timeout or the leader is down", () => {
  const { workload: load, measureFrom } = stage(crashOf(1), led, LOAD, 0.3);
  assert.deepEqual([load.retry, load.timeout, measureFrom], [3, 6, 9]);
  assert.deepEqual(addedFor(led, [0], { timeout: 4 }), ["client retries after 2 s"]);
  assert.deepEqual([addedFor(led, [1], { timeout: 4 }), addedFor(led, [0], { retry: 5 })], [[], []]);
});

test("writes are not retried if the protocol forbids it", () => {
  const once = stub({ entry: "leader", noWriteRetry: true });
  assert.deepEqual(addedFor(once, [0], { reads: 0.9 }), ["a client timeout of 3 s"]);
  assert.deepEqual(addedFor(once, [0], { reads: 1 }), [
    "client retries after 3 s",
    "a client timeout of 6 s",
  ]);
});

test("clients on a crashed node move to a live one with the same role, preferably in the same site", () => {
  const system = stub({ role: (node) => (node === 3 ? "db" : "web") }, { network: twoSites });
  assert.deepEqual(
    stage(crashOf(2), system, { ...LOAD, ...clientsAt("node 2", "node 1") }, 0).workload.clients,
    clientsAt("node 4", "node 1").clients,
  );
  assert.deepEqual(addedFor(system, [2, 4], clientsAt("node 2")), ["clients moved from node 2 to node 0"]);
  assert.deepEqual(addedFor(system, [0], clientsAt("node 0")), ["clients moved from node 0 to node 1"]);
  assert.deepEqual(addedFor(system, [3], clientsAt("node 3")), []);
});

test("remote clients of a crashed node retry if another node can serve them", () => {
  const system = { ...PLAIN, network: twoSites };
  assert.deepEqual(addedFor(system, [0, 1], clientsAt("a", "node 1")), ["client retries after 3 s"]);
  assert.deepEqual(
    [addedFor(system, [4], clientsAt("a")), addedFor(system, [0, 1, 2, 3, 4], clientsAt("a"))],
    [[], []],
  );
});

test("recovery takes detection plus adaptation, or three retries, and at most 15 minutes", () => {
  const system = stub({ noticesCrash: () => 4, adapts: { seconds: () => 7, to: () => ({}) } });
  assert.deepEqual(
    [1, 5, 400].map((retry) => recoveryTime(system, { ...LOAD, retry })),
    [11, 15, 900],
  );
});

test("detection defaults to one and a half times the longest finite time setting", () => {
  const time = { dimension: "time", meaning: "" } as const;
  const parameters = { short: time, long: time, never: time, count: { ...time, dimension: "one" } } as const;
  assert.deepEqual(
    recoveryTime(
      stub({ parameters }, { settings: { short: 1, long: 4, never: Number.POSITIVE_INFINITY, count: 50 } }),
      LOAD,
    ),
    6,
  );
});

test("each closed-loop client counts as one request per second", () => {
  assert.deepEqual(
    [
      rateOf(LOAD),
      rateOf(workload.closed(7)),
      rateOf({ ...LOAD, arrivals: { process: "mixed", rate: 20, clients: 7 } }),
    ],
    [100, 7, 27],
  );
});
