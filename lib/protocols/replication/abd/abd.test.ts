/**
 * Tests ABD against hand-computed latencies and message counts, and shows the anomaly that appears without
 * write-back.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { linearizable } from "../../../checkers/linearizability/linearizable.ts";
import { fault } from "../../../core/spec/faults.ts";
import { cpu, disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms, us } from "../../../core/units.ts";
import { models } from "../../../models/index.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { abd } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";

type Given = Omit<Parameters<typeof abd>[0], "network">;

/** Runs one operation at a time from node 0, with 5 ms links and 1 ms disk writes. */
function run(given: Given, { nodes = 5, reads = 0, operations = 20, keys = 1 } = {}): RunResult {
  const system = abd({ network: networks.lan({ nodes, oneWay: ms(5) }), disk: disk.fsync(ms(1)), ...given });
  const load = workload.deterministic(10, { clients: "node 0", reads, keys, timeout: 30 });
  return simulateRun(protocolNamed("abd"), system, load, { seed: 1, operations, history: "keep" });
}

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) < 1e-9, `${value} is not ${expected}`);

const latencies = ({ history }: RunResult, kind: "read" | "write"): number[] =>
  history.filter((row) => row.kind === kind).map(({ invoked, completed }) => completed - invoked);

test("a write takes two round trips and one disk write; a read takes two round trips, or one without write-back", () => {
  for (const latency of latencies(run({}), "write")) near(latency, 4 * 0.005 + 0.001);
  // Replicas already have the value, so a write-back needs no disk write.
  const reads = (writeBack: "always" | "if needed" | "off") =>
    latencies(run({ writeBack }, { reads: 0.5, operations: 60 }), "read").slice(5);
  for (const latency of reads("always")) near(latency, 4 * 0.005);
  for (const latency of reads("if needed")) near(latency, 2 * 0.005);
  for (const latency of reads("off")) near(latency, 2 * 0.005);
});

test("an operation costs 4(N − 1) network messages (Lynch and Shvartsman 1997, §3)", () => {
  for (const nodes of [3, 5, 7]) {
    const { messages, operations } = run({}, { nodes, reads: 0.5, operations: 200 });
    // The run ends at the last client reply, while a minority's acknowledgments are still in flight.
    const each = messages.sent / operations.issued;
    assert.ok(Math.abs(each / (4 * (nodes - 1)) - 1) < 0.02, `${nodes} nodes: ${each}`);
  }
});

test("a failed minority adds no latency, and a non-replica coordinator contacts every replica", () => {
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
  // Two acknowledgments complete the write, so the run ends before the third arrives.
  const { askTag, tag, put, stored } = messages.byKind;
  assert.deepEqual([askTag, tag, put, stored], [3, 3, 3, 2]);
});

/** Runs many clients on one key. Node 0's messages reach node 1 long before they reach the other nodes. */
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

slow("reads are atomic with write-back, and only regular without it", () => {
  const anomalies = new Set<string>();
  for (let seed = 1; seed <= 20; seed++) {
    for (const writeBack of ["always", "if needed"] as const)
      assert.equal(linearizable(contended(writeBack, seed).history).verdict, "linearizable");
    const { witness } = linearizable(contended("off", seed).history);
    if (witness !== undefined) anomalies.add(witness.anomaly);
  }
  assert.ok(anomalies.delete("new-old inversion"));
  // A value that flips back and forth during a write also looks like a double apply. Both anomalies are
  // allowed in a regular register, because no completed write is missed.
  anomalies.delete("double apply");
  assert.deepEqual([...anomalies], []);
});

test('with "if needed", only some contended reads write back', () => {
  const { own } = contended("if needed", 1);
  assert.ok(own.writeBackShare > 0.1 && own.writeBackShare < 0.9, `${own.writeBackShare}`);
  assert.equal(contended("always", 1).own.writeBackShare, 1);
  assert.equal(contended("off", 1).own.writeBackShare, 0);
});

test("the latency model and the simulation match a hand calculation that includes CPU time", () => {
  const oneWay = Array.from({ length: 3 }, () => [ms(5), ms(5), ms(5)]);
  const clients = [{ replica: 0, share: 1, roundTrip: null }];
  const given = { oneWay, clients, arrivalRate: 1e-9, cpuReceive: us(10), cpuSend: us(20) };
  // CPU times in µs along the critical path: five receives of 10 and five sends of 20.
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

test("invalid settings and write retries are rejected", () => {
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
    "simulate abd: workload must not set retry if it has writes, because this protocol could apply a retried write twice",
  );
});
