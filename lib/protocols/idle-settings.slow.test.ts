import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateDay } from "../analyses/day/simulate-day.ts";
import { thorough } from "../cases.fixture.ts";
import { popularity } from "../core/random/key-popularity.ts";
import { cpu, disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import type { SystemSpec, WorkloadSpec } from "../core/spec/system.ts";
import { workload } from "../core/spec/workloads.ts";
import { products } from "../products/system.ts";
import { simulateRun } from "../simulation/timed/run.ts";
import { study } from "../study/study.ts";
import { defineProtocol } from "./define-protocol.ts";
import { idleSettings } from "./idle-settings.ts";
import { protocolNamed } from "./index.ts";
import { buildSystem } from "./system.ts";

const lan = (nodes: number) => networks.lan({ nodes, rtt: "1 ms" });
const LOAD = workload.poisson(100);
const BRIEF = {
  seed: 1,
  workers: 1,
  progress: false,
  operations: 100,
  minRuns: 5,
  maxRuns: 5,
  warmUp: { rule: "fixed", operations: 20 },
} as const;

const build = (name: string, given: object = {}, nodes = 5): SystemSpec =>
  buildSystem(protocolNamed(name), { network: lan(nodes), ...given });

const messagesOf = (system: SystemSpec, load: WorkloadSpec = LOAD): string[] =>
  idleSettings(system, load).map(({ message }) => message);

async function warningsOf(system: SystemSpec, load: WorkloadSpec): Promise<string[]> {
  const { rows } = await study({ system, workload: load }).run(BRIEF);
  return rows[0].warnings.filter(({ kind }) => kind === "no-effect").map(({ message }) => message);
}

test("a result warns that a single key reaches only one of twelve partitions", async () => {
  const system = build("log", { partitions: 12, consumers: 3 }, 6);
  assert.deepEqual(await warningsOf(system, LOAD), [
    "log: requests go to 1 of 12 partitions, because the workload has only 1 key; set keys",
    "log: requests go to 1 of 3 consumers, because the workload has only 1 key; set keys",
  ]);
  assert.deepEqual(messagesOf(system, workload.poisson(100, { keys: 10_000 })), []);
});

test("a failure-handling setting is reported as idle only after runs have ruled out saturation", async () => {
  const system = build("log", { rebalance: "cooperative" });
  assert.deepEqual(messagesOf(system), []);
  assert.deepEqual(await warningsOf(system, LOAD), [
    "log: rebalance has no effect unless a fault is injected",
  ]);
});

test("a setting is compared with its derived default", () => {
  assert.deepEqual(messagesOf(build("raft", { clockDriftBound: 0.2 })), [
    "raft: clockDriftBound has no effect unless reads=lease",
  ]);
  assert.deepEqual(messagesOf(build("raft", { clockDriftBound: 0.1 })), []);
  assert.deepEqual(messagesOf(build("quorum-store", { read: 3 })), []);
  const system = build("quorum-store", { read: 1 });
  const expected = ["quorum-store: read has no effect unless the workload has reads (readShare)"];
  assert.deepEqual(messagesOf(system), expected);
  assert.deepEqual(messagesOf(JSON.parse(JSON.stringify(system))), expected);
  assert.deepEqual(messagesOf(JSON.parse(JSON.stringify(build("quorum-store")))), []);
});

test("a setting that derive resets still gets a warning", () => {
  assert.deepEqual(messagesOf({ ...build("failure-detector", { threshold: 12 }) }), [
    "failure-detector: threshold has no effect unless detector=phi-accrual",
  ]);
});

test("a closed-loop role's reads count, although it has no weight in the mix of roles", () => {
  const load = workload.roles({ writers: LOAD, readers: workload.closed(2, { reads: 1 }) });
  assert.deepEqual(messagesOf(build("quorum-store", { read: 1 }), load), []);
});

test("machine settings and payloads that a protocol ignores get a warning", () => {
  assert.deepEqual(messagesOf(build("services", { cpu: cpu({ receive: "5 us", cores: 2 }) })), [
    "services: cores applies only to sending and receiving messages, because no service has a CPU limit; set SERVICE.cores",
  ]);
  assert.deepEqual(messagesOf(build("raft", { cpu: cpu({ cores: 8 }) })), [
    "raft: more cores give no speedup, because messages cost no CPU time",
  ]);
  assert.match(
    messagesOf(build("balancer", { disk: disk.fsync("1 ms") }))[0],
    /^balancer: fsync has no effect/,
  );
  const large = workload.poisson(100, { payload: "1 MB" });
  assert.match(messagesOf(build("services"), large)[0], /^services: payload has no effect/);
});

test("a product warns only about settings that the user gave, using the product's own names", () => {
  assert.deepEqual(messagesOf(products.etcd({ network: lan(1) })), []);
  assert.deepEqual(messagesOf(products.haproxy({ network: lan(3) })), []);
  assert.deepEqual(messagesOf(products.etcd({ network: lan(3), clockDriftBound: 0.2 })), [
    "etcd: clockDriftBound has no effect unless reads=lease",
  ]);
  assert.deepEqual(messagesOf(products.postgres({ network: lan(3), synchronous_commit: "remote_apply" })), [
    "postgres: synchronous_commit has no effect unless a standby is named (synchronous_standby_names)",
  ]);
  const local = { synchronous_commit: "local", synchronous_standby_names: "ANY 2 (*)" };
  assert.deepEqual(messagesOf(products.postgres({ network: lan(3), ...local })), [
    "postgres: synchronous_standby_names has no effect unless synchronous_commit is on, remote_write, or remote_apply",
  ]);
});

test("scanTime and sync_interval have an effect in the library", () => {
  const seconds = (system: SystemSpec, load: WorkloadSpec): number =>
    simulateRun(protocolNamed(system.protocol), system, load, {
      seed: 1,
      operations: 20,
      history: "keep",
    }).history.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0);
  const scans = workload.poisson(100, {
    reads: 1,
    popularity: popularity.scan(popularity.uniform(8), { longest: 4 }),
  });
  const scanning = build("sharded-store", { scanTime: "1 ms" });
  assert.ok(seconds(scanning, scans) > seconds(build("sharded-store"), scans));
  assert.deepEqual(messagesOf(scanning, scans), []);
  const machines = { network: lan(3), disk: disk.fsync("5 ms") };
  const syncing = products.nats({ ...machines, sync_interval: "always" });
  assert.ok(seconds(syncing, LOAD) > seconds(products.nats(machines), LOAD));
  assert.deepEqual(messagesOf(syncing), []);
});

const delayed = defineProtocol({
  name: "delayed-reads",
  parameters: { readDelay: { dimension: "time", min: 0, default: 0, meaning: "delay of a read" } },
  conditions: {
    readDelay: [{ unless: "there are reads", holds: (setup) => setup.workload.reads > 0, rejects: true }],
  },
  boot: () => ({}),
  request: (_, operation, context) => context.reply(operation, operation.id),
  answers: "none",
  messages: {},
});

test("a study rejects a setting that must not be idle, unless some point needs it", async () => {
  const system = delayed({ network: lan(1), readDelay: "1 ms" });
  await assert.rejects(study({ system, workload: LOAD }).run(BRIEF), {
    message: "delayed-reads: readDelay has no effect unless there are reads; remove the setting",
  });
  const { rows } = await study<{ reads: number }>({
    system,
    workload: ({ reads }) => workload.poisson(100, { reads }),
  })
    .sweep({ reads: [0, 0.5] })
    .run(BRIEF);
  assert.deepEqual(
    rows.map(({ warnings }) => warnings.filter(({ kind }) => kind === "no-effect").length),
    [1, 0],
  );
});

test("defineProtocol rejects malformed conditions", () => {
  const definition = { name: "malformed", boot: () => ({}), request: () => {}, messages: {} };
  assert.throws(() => defineProtocol({ ...definition, conditions: { delay: [] } as never }), /delay/);
  assert.throws(
    () => defineProtocol({ ...definition, conditions: { cores: [{ unless: "never" }] } as never }),
    /^DomainError: malformed: conditions.cores must be a list of \{ unless, holds \} or \{ shortfall \}/,
  );
});

thorough("sizing warns about a failure-handling setting only if no scenario includes a failure", async () => {
  const pool = study<{ servers: number }>({
    system: ({ servers }) => build("balancer", { checkInterval: "2 s", checkFall: 1 }, servers + 1),
    workload: LOAD,
  });
  const idleWith = async (survive: readonly string[]): Promise<string[]> => {
    const options = { meet: "clientLatency <= 1 s", survive, seed: 1, workers: 1, progress: false };
    const { warnings } = await pool.size({ servers: [3, 3] }, options);
    return warnings.filter(({ kind }) => kind === "no-effect").map(({ message }) => message);
  };
  assert.deepEqual(await idleWith([]), ["balancer: checkFall has no effect unless a fault is injected"]);
  assert.deepEqual(await idleWith(["1 server"]), []);
});

test("simulateDay warns about idle settings", async () => {
  const points = [
    { at: 0, rate: 0.001 },
    { at: "12 h", rate: 0.003 },
  ];
  const { warnings } = await simulateDay({
    system: build("balancer", { reconnects: 2 }, 3),
    workload: workload.schedule(points, { every: "24 h" }),
    seed: 1,
    workers: 1,
    progress: false,
  });
  assert.match(warnings.at(-1)?.message ?? "", /^balancer: reconnects has no effect/);
});
