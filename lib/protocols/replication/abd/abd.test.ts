/** The atomic register: rounds and messages counted by hand, what it rests on, and the anomaly of reads that do not write back. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { linearizable } from "../../../checkers/linearizable.ts";
import { fault } from "../../../core/faults.ts";
import { cpu, disk } from "../../../core/machines.ts";
import { networks } from "../../../core/networks.ts";
import { ms, us } from "../../../core/units.ts";
import { workload } from "../../../core/workloads.ts";
import { models } from "../../../models/index.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { abd } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof abd>[0], "network">;

/** One operation at a time at node 0, links of 5 ms, writes of 1 ms. */
function run(given: Given, { nodes = 5, reads = 0, operations = 20, keys = 1 } = {}): RunResult {
  const system = abd({ network: networks.lan({ nodes, oneWay: ms(5) }), disk: disk.fsync(ms(1)), ...given });
  const load = workload.deterministic(10, { clients: "node 0", reads, keys, timeout: 30 });
  return simulateRun(protocolNamed("abd"), system, load, { seed: 1, operations, history: "keep" });
}

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) < 1e-9, `${value} is not ${expected}`);

const latencies = ({ history }: RunResult, kind: "read" | "write"): number[] =>
  history.filter((row) => row.kind === kind).map(({ invoked, completed }) => completed - invoked);

test("a write takes two round trips and one write to the disk; a read as many, or one where all agree", () => {
  for (const latency of latencies(run({}), "write")) near(latency, 4 * 0.005 + 0.001);
  // The value is there already: nothing is written for it a second time.
  const reads = (writeBack: "always" | "if needed" | "off") =>
    latencies(run({ writeBack }, { reads: 0.5, operations: 60 }), "read").slice(5);
  for (const latency of reads("always")) near(latency, 4 * 0.005);
  for (const latency of reads("if needed")) near(latency, 2 * 0.005);
  for (const latency of reads("off")) near(latency, 2 * 0.005);
});

test("4 N messages an operation, those to itself left out (Lynch and Shvartsman 1997, §3)", () => {
  for (const nodes of [3, 5, 7]) {
    const { messages, operations } = run({}, { nodes, reads: 0.5, operations: 200 });
    // The run ends with the last answer: a minority's are on their way by then.
    const each = messages.sent / operations.issued;
    assert.ok(Math.abs(each / (4 * (nodes - 1)) - 1) < 0.02, `${nodes} nodes: ${each}`);
  }
});

test("who holds no data asks all who do, and a minority that is down is not missed", () => {
  const faults = [
    fault.crash({ node: 3, at: 0.05, lasts: 60 }),
    fault.crash({ node: 4, at: 0.05, lasts: 60 }),
  ];
  for (const latency of latencies(run({ faults }), "write")) near(latency, 4 * 0.005 + 0.001);
  const { messages } = simulateRun(
    protocolNamed("abd"),
    abd({ network: networks.lan({ nodes: 4, oneWay: ms(5) }), replicas: 3 }),
    workload.deterministic(10, { clients: "node 3" }),
    { seed: 1, operations: 1 },
  );
  // The second answer is enough.
  const { askTag, tag, put, stored } = messages.byKind;
  assert.deepEqual([askTag, tag, put, stored], [3, 3, 3, 2]);
});

/** Many clients that write and read one key at once; what node 0 writes reaches node 1 long before the others. */
function contended(writeBack: "always" | "if needed" | "off", seed: number): RunResult {
  const links = [2, 3, 4].map((to) => [0, to] as const);
  const system = abd({
    network: networks.lan({ nodes: 5, rtt: ms(10), jitter: 0.5 }),
    faults: [fault.delay({ links, extra: ms(50) })],
    writeBack,
  });
  const clients = Array.from({ length: 5 }, (_, node) => `node ${node}`);
  const load = workload.poisson(300, { reads: 0.8, keys: 1, clients });
  return simulateRun(protocolNamed("abd"), system, load, { seed, operations: 300, history: "keep" });
}

test("reads that write back are atomic; those that do not go back, and only while a write is open", () => {
  const anomalies = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    for (const writeBack of ["always", "if needed"] as const)
      assert.equal(linearizable(contended(writeBack, seed).history).verdict, "linearizable");
    const { witness } = linearizable(contended("off", seed).history);
    if (witness !== undefined) anomalies.add(witness.anomaly);
  }
  assert.ok(anomalies.delete("new-old inversion"));
  // Back and forth while the write is open looks as if it was done twice. Nothing that had ended is missed: it is regular.
  anomalies.delete("double apply");
  assert.deepEqual([...anomalies], []);
});

test("a read writes back where replicas disagree, and no more often", () => {
  const { own } = contended("if needed", 1);
  assert.ok(own.writeBackShare > 0.1 && own.writeBackShare < 0.9, `${own.writeBackShare}`);
  assert.equal(contended("always", 1).own.writeBackShare, 1);
  assert.equal(contended("off", 1).own.writeBackShare, 0);
});

test("the formula by hand: both rounds with what processors take", () => {
  const oneWay = Array.from({ length: 3 }, () => [ms(5), ms(5), ms(5)]);
  const clients = [{ replica: 0, share: 1, roundTrip: null }];
  const given = { oneWay, clients, arrivalRate: 1e-9, cpuReceive: us(10), cpuSend: us(20) };
  // In, the first question, there in and out, the answer in, the first value, there in and out, in, the answer.
  const steps = 10 + 20 + 10 + 20 + 10 + 20 + 10 + 20 + 10 + 20;
  near(models.abdCommitLatency(given).commitLatency, 0.02 + steps / 1e6);
  near(models.abdCommitLatency({ ...given, reads: 1, writeBack: "off" }).commitLatency, 0.01 + 90 / 1e6);
  const system = abd({
    network: networks.lan({ nodes: 3, oneWay: ms(5) }),
    cpu: cpu({ receive: us(10), send: us(20) }),
  });
  const load = workload.deterministic(10, { clients: "node 0" });
  const { history } = simulateRun(protocolNamed("abd"), system, load, {
    seed: 1,
    operations: 3,
    history: "keep",
  });
  for (const { invoked, completed } of history) near(completed - invoked, 0.02 + steps / 1e6);
});

test("what cannot be is refused", () => {
  const refused = (act: () => unknown, name: string, message: string): void =>
    assert.throws(act, { name, message });
  refused(() => run({ replicas: 6 }), "DomainError", "abd: replicas must be <= nodes 5, got 6");
  refused(
    () =>
      simulateRun(
        protocolNamed("abd"),
        abd({ network: networks.lan({ nodes: 3, oneWay: ms(5) }) }),
        workload.deterministic(10, { clients: "node 0", retry: ms(100) }),
        { seed: 1 },
      ),
    "UsageError",
    "simulate abd: workload must not have retry with writes, got one: a retried write may be written twice",
  );
});
