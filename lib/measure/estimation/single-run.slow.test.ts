/** Tests that a run's summary matches the simulation exactly, and that its history is checked. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { multiPaxos } from "../../protocols/builders.ts";
import { protocolIndex, protocolNamed } from "../../protocols/index.ts";
import { mutantNamed } from "../../protocols/mutants.ts";
import { buildSystem } from "../../protocols/system.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { OK } from "../../simulation/timed/history.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { LatencyHistogram } from "../../statistics/histogram.ts";
import { Moments } from "../../statistics/moments.ts";
import { runSeed } from "./single-run.ts";
import type { RunSummary, StudyTask } from "./task.ts";

const PLAIN = {
  kind: "measure",
  point: "",
  first: 0,
  warmUp: 0,
  attribution: false,
  histories: true,
  maxEvents: 1e9,
  maxSeconds: null,
} as const;

test("commit and client latencies are recorded separately once they first differ", () => {
  const system = multiPaxos({ network: networks.lan({ nodes: 3, rtt: ms(2), jitter: 0.3 }) });
  const beside = workload.poisson(200, { clients: ["leader"] });
  const mixed = workload.poisson(200, {
    clients: [
      { at: "leader", share: 0.99 },
      { at: "node 1", share: 0.01 },
    ],
  });
  const differing: number[] = [];
  for (const load of [beside, mixed, workload.poisson(200, { clients: ["node 1"] })]) {
    const told = { commitLatency: [] as number[], clientLatency: [] as number[] };
    const seed = 3;
    const warmUp = 20;
    const operations = 1000;
    simulateRun(protocolNamed("multi-paxos"), system, load, {
      seed,
      warmUp,
      operations,
      completion(commit, client, _isRead, outcome) {
        if (outcome !== OK) return;
        told.commitLatency.push(commit);
        told.clientLatency.push(client);
      },
    });
    const outcome = runSeed({ ...PLAIN, system, workload: load, seeds: [seed], warmUp, operations }, seed);
    assert.ok(outcome.is === "done");
    const { latencies } = outcome.value as RunSummary;
    for (const name of ["commitLatency", "clientLatency"] as const) {
      assert.deepEqual(latencies[name].moments, Moments.of(told[name]).toJSON());
      assert.deepEqual(latencies[name].histogram, LatencyHistogram.of(told[name]).toJSON());
    }
    differing.push(told.clientLatency.filter((client, i) => client !== told.commitLatency[i]).length);
  }
  assert.equal(differing[0], 0);
  assert.ok(differing[1] > 0 && differing[1] < 50 && differing[2] === 1000, `${differing}`);
});

test("a run that allows stale reads is checked for session guarantees and fails on a violation", () => {
  const zab = protocolNamed("zab");
  const judged = (protocol: AnyProtocol): string[] => {
    (protocolIndex as Map<string, AnyProtocol>).set("zab", protocol);
    const system = buildSystem(protocol, {
      network: networks.lan({ nodes: 3, rtt: ms(40), jitter: 0.3 }),
      disk: disk.fsync(ms(1)),
      reads: "local",
      faults: [fault.crash({ node: "each", mttf: 2, mttr: 0.3 })],
    });
    // Clients fail over to another server when theirs is down.
    const load = workload.poisson(100, { keys: 2, reads: 0.6, clients: ["node 1"], retry: 0.1, timeout: 3 });
    return [0, 1, 2, 3].map((seed) => {
      const task: StudyTask = { ...PLAIN, system, workload: load, seeds: [seed], operations: 3000 };
      const outcome = runSeed(task, seed);
      return outcome.is === "error" ? outcome.message : outcome.is;
    });
  };
  try {
    assert.deepEqual(judged(zab), ["done", "done", "done", "done"]);
    for (const message of judged(mutantNamed("zab", "Z17").protocol))
      assert.match(
        message,
        /^zab: history must satisfy the session guarantees, got key [01]: (read your|monotonic) \w+ violated/,
      );
  } finally {
    (protocolIndex as Map<string, AnyProtocol>).set("zab", zab);
  }
});

test("a run that promises linearizability fails on a stale read", () => {
  const raft = protocolNamed("raft");
  const judged = (protocol: AnyProtocol): string[] => {
    (protocolIndex as Map<string, AnyProtocol>).set("raft", protocol);
    const system = buildSystem(protocol, {
      network: networks.lan({ nodes: 3, rtt: ms(10) }),
      reads: "readIndex",
      // The isolated former leader keeps serving its colocated clients.
      faults: [fault.isolation({ node: 0, at: 1, lasts: 2 })],
    });
    const load = workload.poisson(200, {
      keys: 1,
      reads: 0.7,
      clients: ["node 0", "node 1"],
      retry: 0.1,
      timeout: 3,
    });
    return [0, 1].map((seed) => {
      const outcome = runSeed({ ...PLAIN, system, workload: load, seeds: [seed], operations: 1000 }, seed);
      return outcome.is === "error" ? outcome.message : outcome.is;
    });
  };
  try {
    assert.deepEqual(judged(raft), ["done", "done"]);
    for (const message of judged(mutantNamed("raft", "R27").protocol))
      assert.match(message, /^raft: history must be linearizable, got key 0: /);
  } finally {
    (protocolIndex as Map<string, AnyProtocol>).set("raft", raft);
  }
});
