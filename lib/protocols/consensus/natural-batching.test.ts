/**
 * Tests natural batching: even with no `batchDelay`, requests that arrive while the leader is busy share a
 * batch.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../core/distributions.ts";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";

const network = networks.lan({ nodes: 3, rtt: 0.001 });
const processor = cpu({ receive: 1e-5, send: 1e-5 });

function run(name: string, settings: object, rate: number, more: object = {}): RunResult {
  const protocol = protocolNamed(name);
  const system = buildSystem(protocol, { network, cpu: processor, ...settings });
  return simulateRun(protocol, system, workload.poisson(rate), { seed: 1, operations: 10_000, ...more });
}

const meanLatency = (name: string, settings: object, rate: number): number => {
  let sum = 0;
  const completion = (_commit: number, client: number): void => {
    sum += client;
  };
  run(name, settings, rate, { completion });
  return sum / 10_000;
};

for (const name of ["raft", "multi-paxos"]) {
  slow(`${name}: batching sustains 20,000/s, above the unbatched limit of 16,667/s`, () => {
    // Unbatched, an operation costs the leader six messages at 10 µs each: a request, two sends, two acks,
    // and a reply.
    assert.ok(run(name, {}, 20_000).throughput < 17_000);
    const batched = run(name, { batchMax: 100 }, 20_000);
    assert.ok(Math.abs(batched.throughput / 20_000 - 1) < 0.03, `${batched.throughput}`);
    assert.ok(meanLatency(name, { batchMax: 100 }, 20_000) < 0.0015);
  });

  slow(`${name}: batching adds no latency when the leader is idle`, () => {
    const [one, many] = [1, 100].map((batchMax) => meanLatency(name, { batchMax }, 10));
    assert.ok(Math.abs(many / one - 1) < 1e-3, `${one} ${many}`);
  });
}

test("raft: a batch takes a single disk write", () => {
  const storage = { disk: disk.fsync(deterministic(0)) };
  const [one, many] = [1, 100].map((batchMax) => run("raft", { batchMax, ...storage }, 15_000));
  assert.ok(many.diskWrites < 0.9 * one.diskWrites, `${many.diskWrites} of ${one.diskWrites}`);
});
