/** A protocol's default run length applies only to the kind of run that it was meant for. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type DistributionSpec, meanOf } from "../core/distributions.ts";
import { protocolNamed } from "../protocols/index.ts";
import { readSimulateInput } from "./input.ts";

const read = (name: string, ...settings: string[]) => readSimulateInput(protocolNamed(name), settings);

test("a default horizon is dropped when there are clients", () => {
  for (const name of ["block-store", "proof-of-work", "proof-of-stake", "swim", "failure-detector"]) {
    assert.ok((read(name).horizon ?? 0) > 0, name);
    const { horizon, used } = read(name, "clients=node 1", "rate=1/s");
    assert.deepEqual([horizon, used.some(({ key }) => key === "horizon")], [null, false], name);
  }
  // An explicit horizon must be passed on, so that the study can reject it.
  assert.equal(read("block-store", "clients=node 1", "horizon=5s").horizon, 5);
});

test("a default number of operations is dropped when there are no clients", () => {
  assert.equal(read("job-scheduler").operations, 500);
  assert.equal(read("job-scheduler", "clients=none", "horizon=5s").operations, null);
});

test("sizes that earlier releases could simulate are accepted", () => {
  assert.equal(read("multi-paxos", "nodes=2049").system.network.placement.length, 2049);
  assert.equal(read("raft", "nodes=30000").system.network.placement.length, 30_000);
  assert.equal(read("gossip", "nodes=2000", "fanout=1024").system.settings.fanout, 1024);
});

test("a sharded store's default key space follows the keys and the servers", () => {
  const sizes = (...settings: string[]): unknown[] => {
    const { system, workload } = read("sharded-store", ...settings);
    return [workload.keys, system.settings.keySpace, system.settings.slots];
  };
  assert.deepEqual(sizes(), [1e6, 1e6, 64]);
  assert.deepEqual(sizes("keys=4"), [4, 8, 64]);
  assert.deepEqual(sizes("servers=2", "keys=1000"), [1000, 1000, 64]);
  assert.deepEqual(sizes("servers=32", "keys=1"), [1, 32, 64]);
  assert.deepEqual(sizes("keySpace=200"), [200, 200, 64]);
  assert.deepEqual(sizes("servers=100", "placement=ring", "keys=500"), [500, 500, 100]);
  assert.deepEqual(sizes("keys=100", "keySpace=200"), [100, 200, 64]);
});

test("an empirical distribution can be written as text, in any dimension", () => {
  const { workload } = read("raft", "payload=empirical(1 KiB, 3 KiB)");
  assert.deepEqual(workload.payload, { distribution: "empirical", values: [1024, 3072] });
  for (const text of [
    "empirical(1 ms, 2 ms, 6 ms)",
    "empirical([1ms, 2ms, 6ms])",
    "empirical([ms(1), ms(2), ms(6)])",
  ])
    assert.ok(
      Math.abs(meanOf(read("raft", `fsync=${text}`).system.disk?.fsync as DistributionSpec) - 0.003) < 1e-12,
    );
  assert.throws(
    () => read("raft", "fsync=empirical(1 ms"),
    /must be written as empirical\(1 ms, 2 ms, 2.5 ms\)/,
  );
});
