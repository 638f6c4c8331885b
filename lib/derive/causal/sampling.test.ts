import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential } from "../../core/distributions.ts";
import type { SystemSpec } from "../../core/spec/system.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { atRate, constant } from "../structures.fixture.ts";
import type { Graph } from "./graph.ts";
import {
  crashOf,
  localGraph,
  onLine,
  quorumGraph,
  repliesGraph,
  Sketch,
  sentFrom,
  slowdownOf,
} from "./graphs.fixture.ts";
import { hasRandomDelays, predict } from "./sampling.ts";

const LINE = onLine();
/** Both followers are one second from the leader. */
const PAIR = onLine([0, 1, 1]);
const RANDOM = exponential(1).spec;
const withCpu = (cpu: Partial<SystemSpec["cpu"]>, system = LINE) => ({
  ...system,
  cpu: { ...system.cpu, ...cpu },
});
const withNetwork = (network: Partial<SystemSpec["network"]>, system = LINE) => ({
  ...system,
  network: { ...system.network, ...network },
});

/** Returns the mean latency at the node and at the client. */
function means(system: SystemSpec, graph: Graph, workload = sentFrom()): number[] {
  const { commit, client } = predict(system, workload, () => [graph], 10);
  return [commit.mean, client.mean].map((mean) => Number(mean.toFixed(9)));
}

test("a quorum ends with its k-th round trip, and a remote client adds its own", () => {
  assert.deepEqual(
    [1, 2, 3].map((needed) => means(LINE, quorumGraph(4, needed)).join()),
    ["2,2", "6,6", "14,14"],
  );
  assert.deepEqual(means(LINE, quorumGraph(4, 1), sentFrom({ c: 1 })), [2, 8]);
});

test("a CPU sends one message after another", () => {
  const system = withCpu({ send: constant(0.25), receive: constant(0.125) });
  // Three handlers each receive and send. The second copy also waits for the first.
  assert.equal(means(system, quorumGraph(3, 1))[0], 2 + 3 * 0.375);
  assert.equal(means(system, quorumGraph(3, 2))[0], 6 + 3 * 0.375 + 0.25);
});

test("messages that arrive together are received in turn by one core, and at once by two", () => {
  assert.deepEqual(
    [1, 2].map((cores) => means(withCpu({ receive: constant(0.25), cores }, PAIR), quorumGraph(3, 2))[0]),
    [3, 2.75],
  );
});

test("copies and the reply queue on the sender's link", () => {
  const system = withNetwork({ egress: 8 }, PAIR);
  assert.deepEqual(
    [1, 2].map((needed) => means(system, quorumGraph(3, needed, 5))[0]),
    [5 + 2, 10 + 2],
  );
  const sketch = new Sketch();
  sketch.add(0, "send", 0, 1, 5);
  const graph = sketch.replying(0);
  for (const reads of [0, 1])
    assert.deepEqual(means(system, graph, { ...sentFrom({ b: 1 }), payload: constant(3), reads }), [
      0,
      2 + 3 + 5,
    ]);
});

test("a slow disk stretches both the fsync and the transfer, and work takes its own time", () => {
  const system = { ...LINE, disk: { fsync: constant(2), bandwidth: 8 } };
  assert.equal(means(system, localGraph("disk", 3))[0], 5);
  assert.equal(means({ ...system, faults: [slowdownOf("slow disk", 0, 4)] }, localGraph("disk", 3))[0], 20);
  assert.equal(means(system, localGraph("work", 3))[0], 3);
});

test("records that wait for a busy disk share one write, unless group commit is off", () => {
  const sketch = new Sketch();
  const writes = [1, 2, 3].map(() => sketch.add(0, "disk"));
  const graph = sketch.replying(sketch.quorum(3, writes));
  assert.deepEqual(
    [true, false].map(
      (groupCommit) =>
        means({ ...LINE, disk: { fsync: constant(2), bandwidth: null, groupCommit } }, graph)[0],
    ),
    [4, 6],
  );
});

test("software delays each message between nodes, and each request before its commit latency starts", () => {
  const system = withCpu({ delay: constant(0.5), requestDelay: constant(4), readDelay: constant(8) });
  assert.deepEqual(means(system, quorumGraph(2, 1)), [3, 7]);
  assert.deepEqual(means(system, quorumGraph(2, 1), { ...sentFrom(), reads: 1 }), [3, 11]);
});

test("a quorum skips a crashed node, and all statistics are infinite if it cannot", () => {
  const system = { ...LINE, faults: [crashOf(1)] };
  assert.equal(means(system, quorumGraph(3, 1))[0], 6);
  assert.deepEqual(predict(system, sentFrom(), () => [quorumGraph(3, 2)], 10).client, {
    mean: Infinity,
    p50: Infinity,
    p99: Infinity,
  });
});

test("a client that needs several replies waits for the k-th, while the commit latency ends with the entry node's", () => {
  assert.deepEqual(
    [1, 2, 3].map((needed) => means(LINE, repliesGraph(needed)).join()),
    ["0,0", "0,2", "0,6"],
  );
});

test("each graph has its exact weight in the mean and the percentiles, however rare it is", () => {
  const summary = (...shares: number[]) =>
    predict(LINE, sentFrom(), () => shares.map((share, i) => localGraph("work", i + 1, share)), 20).commit;
  const low = summary(0.51, 0.482, 0.008);
  const high = summary(0.49, 0.498, 0.012);
  assert.deepEqual([low.p50, low.p99, high.p50, high.p99], [1, 2, 2, 3]);
  near(low.mean, 0.51 + 2 * 0.482 + 3 * 0.008);
});

test("client groups and kinds of request are weighted by their fractions", () => {
  const workload = { ...sentFrom({ b: 0.75, d: 0.25 }), reads: 0.25 };
  const { client, of } = predict(
    LINE,
    workload,
    (_, kind) => [localGraph("work", kind === "read" ? 4 : 8)],
    20,
  );
  near(of([0]).mean, 2 + 7);
  near(of([1]).mean, 14 + 7);
  near(client.mean, 0.75 * 9 + 0.25 * 21);
});

test("Poisson requests queue at a disk as in M/D/1, at the rate of those that write", () => {
  const system = { ...LINE, disk: { fsync: constant(1), bandwidth: null, groupCommit: false } };
  const graphs = [localGraph("work", 0, 0.25), localGraph("disk", 0, 0.25), localGraph("work", 0, 0.5)];
  // At a utilization of 50%, a write waits for half of a service time.
  near(predict(system, { ...sentFrom(), ...atRate(2) }, () => graphs, 6000).commit.mean, 0.25 * 1.5, 0.1);
});

test("a message waits for earlier ones on a stream, but not as a datagram", () => {
  const mean = (order: "stream" | "datagram") => {
    const system = withNetwork({ oneWay: [[RANDOM]], order }, onLine([0, 0], [0]));
    return predict(system, { ...sentFrom(), ...atRate(20) }, () => [quorumGraph(2, 1)], 2000).commit.mean;
  };
  near(mean("datagram"), 2, 0.05);
  // The first hop alone takes about ln(20) + 0.58 seconds.
  assert.ok(mean("stream") > 4.5, "in-order delivery must add to both hops");
});

test("delays are random if any link, software delay, or fsync is", () => {
  const systems = [
    LINE,
    withNetwork({ oneWay: [[RANDOM]] }),
    withCpu({ delay: RANDOM }),
    { ...LINE, disk: { fsync: RANDOM, bandwidth: null } },
  ];
  assert.deepEqual(systems.map(hasRandomDelays), [false, true, true, true]);
});
