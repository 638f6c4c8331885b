/**
 * Tests mutual exclusion's message counts and delays against the model, its safety, and Maekawa's quorums.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../../cases.fixture.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { models } from "../../../models/index.ts";
import { type RunResult, type SimulateOptions, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { mutex } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import { quorumOf } from "./quorums.ts";
import { ALGORITHMS, type Settings } from "./state.ts";

type Algorithm = Settings["algorithm"];

const ONE_WAY = ms(1);
const HOLD = ms(5);
const everybody = (nodes: number) => Array.from({ length: nodes }, (_, node) => `node ${node}`);

function run(
  algorithm: Algorithm,
  nodes: number,
  load: Parameters<typeof simulateRun>[2],
  options: Partial<SimulateOptions> = {},
): RunResult {
  const system = mutex({ network: networks.lan({ nodes, oneWay: ONE_WAY }), hold: HOLD, algorithm });
  return simulateRun(protocolNamed("mutex"), system, load, { seed: 1, operations: 500, ...options });
}

const near = (value: number, expected: number, relative: number, what: string): void =>
  assert.ok(Math.abs(value - expected) <= relative * expected, `${what}: ${value} is not ${expected}`);

test("an uncontended entry takes two delays plus the hold time, and each paper's number of messages", () => {
  const messages = { central: 3, lamport: 36, "ricart-agrawala": 24, maekawa: 9, "suzuki-kasami": 13 };
  for (const [algorithm, sent] of Object.entries(messages)) {
    const load = workload.deterministic(1, { clients: "node 5" });
    const alone = run(algorithm as Algorithm, 13, load, { operations: 1, history: "keep" });
    assert.equal(alone.messages.sent, sent, algorithm);
    const [{ invoked, completed }] = alone.history;
    near(completed - invoked, 2 * ONE_WAY + HOLD, 1e-9, algorithm);
  }
  // Node 5 is two hops below the root. The request travels up and the token travels down.
  const tree = run("raymond", 13, workload.deterministic(1, { clients: "node 5" }), { operations: 1 });
  assert.equal(tree.messages.sent, 4);
});

slow("every algorithm matches the model at low load and at saturation", () => {
  for (const nodes of few([7, 13]))
    for (const algorithm of ALGORITHMS) {
      const clients = everybody(nodes);
      const arrivalRate = 0.5;
      const law = models.mutualExclusion({ algorithm, nodes, oneWay: ONE_WAY, hold: HOLD, arrivalRate });
      const { own } = run(algorithm, nodes, workload.poisson(arrivalRate, { clients }), { operations: 1000 });
      const what = `${algorithm}, ${nodes} nodes`;
      // Requesters are random and their costs differ, so allow five standard errors.
      near(own.messagesPerEntry, law.messagesPerEntry, 0.1, what);
      near(own.timeToEnter + HOLD, law.commitLatency, 0.06, what);
      const busy = run(algorithm, nodes, workload.closed(nodes, { clients }), { warmUp: 10 * nodes }).own;
      near(busy.messagesPerEntry, law.messagesUnderLoad, 0.005, what);
      // Skip Maekawa. The exiting node can be in the next node's quorum, which saves one of the two delays.
      if (algorithm !== "maekawa") near(busy.synchronisationDelay, law.synchronisationDelay, 0.005, what);
    }
});

slow("at 50% utilization, latency matches a queue whose service time includes the handover", () => {
  for (const algorithm of ["central", "lamport", "ricart-agrawala", "suzuki-kasami"] as const) {
    const load = workload.poisson(0.5 / (HOLD + ONE_WAY), { clients: everybody(31) });
    const system = mutex({ network: networks.lan({ nodes: 31, oneWay: ONE_WAY }), hold: HOLD, algorithm });
    const inputs = models.mutualExclusion.fromSystem?.(system, load);
    assert.ok(inputs !== undefined);
    const latencies: number[] = [];
    run(algorithm, 31, load, { operations: 4000, completion: (latency) => latencies.push(latency) });
    const mean = latencies.reduce((sum, latency) => sum + latency, 0) / latencies.length;
    near(mean, models.mutualExclusion(inputs).commitLatency, 0.05, algorithm);
  }
});

slow("critical sections never overlap, even when messages are reordered", () => {
  for (const algorithm of ALGORITHMS)
    for (let seed = 1; seed <= 5; seed++) {
      const network = networks.lan({ nodes: 7, rtt: ms(2), jitter: 0.8, order: "datagram" });
      const system = mutex({ network, hold: HOLD, algorithm });
      const load = workload.poisson(120, { clients: everybody(7) });
      const { history } = simulateRun(protocolNamed("mutex"), system, load, {
        seed,
        operations: 200,
        history: "keep",
      });
      const left = history.map(({ completed }) => completed).sort((a, b) => a - b);
      for (let i = 1; i < left.length && Number.isFinite(left[i]); i++)
        assert.ok(left[i] - left[i - 1] >= HOLD * (1 - 1e-9), `${algorithm}, seed ${seed}: ${left[i]}`);
    }
});

test("timed-out requests are skipped, so the next client is served immediately", () => {
  const crowd = Array.from({ length: 100 }, () => 0);
  const load = workload.replay([...crowd, 10 * HOLD], { clients: "node 0", timeout: 3.5 * HOLD });
  const { history } = run("central", 3, load, { operations: 101, history: "keep" });
  const served = history.filter(({ outcome }) => outcome === "ok");
  assert.equal(served.length, 4);
  const last = served[3];
  near(last.completed - last.invoked, HOLD, 1e-9, "latency of the last request");
});

slow("quorums intersect pairwise, include their own node, and are minimal for projective planes", () => {
  for (let nodes = 1; nodes <= 80; nodes++) {
    const quorums = Array.from({ length: nodes }, (_, node) => quorumOf(node, nodes));
    for (const a of quorums) {
      assert.equal(new Set(a).size, a.length);
      for (const b of quorums) assert.ok(a.some((node) => b.includes(node)));
    }
    assert.ok(quorums[0].length <= 2 * Math.ceil(Math.sqrt(nodes)));
    assert.ok(quorums.every((quorum, node) => quorum.includes(node)));
  }
  assert.deepEqual(
    [3, 7, 13, 21, 31].map((nodes) => quorumOf(0, nodes).length),
    [2, 3, 4, 5, 6],
  );
});

test("a token ring with zero latency is rejected unless it has a single node", () => {
  const ring = (nodes: number, oneWay: number) =>
    mutex({ network: networks.lan({ nodes, oneWay }), algorithm: "token-ring" });
  assert.throws(() => ring(3, 0), {
    name: "DomainError",
    message:
      "mutex: network latency must be > 0 with the token-ring algorithm, got links with a latency of 0 s",
  });
  const { operations } = simulateRun(protocolNamed("mutex"), ring(1, 0), workload.poisson(10), { seed: 1 });
  assert.ok(operations.ok >= 1000);
});
