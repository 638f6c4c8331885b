/**
 * Compares simulated anti-entropy with its model: the convergence time after a partition, and the repair
 * traffic.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../../../lib/cases.fixture.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms, perSecond } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { crdt, dynamoStore } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { study } from "../../../../lib/study/study.ts";

/** Tolerance for all comparisons in this file, fixed in advance. */
const TOLERANCE = 0.1;
const interval = 0.1;
const sides: Readonly<Record<string, readonly number[][]>> = {
  "1 | 1": [[0], [1]],
  "2 | 3": [
    [0, 1],
    [2, 3, 4],
  ],
};
const sizeOf = (parted: string): number => sides[parted].flat().length;
const lan = (nodes: number) => network.lan({ nodes, rtt: ms(0.01) });

function storeOf(store: string, nodes: number, more: object = {}) {
  const given = { network: lan(nodes), ...more };
  if (store === "crdt") return crdt({ ...given, gossip: interval });
  return dynamoStore({ ...given, replicas: nodes, read: 1, write: 1, antiEntropy: interval });
}

test("convergence time matches the Markov model for push and push-pull exchanges", async () => {
  const { rows } = await study({
    system: ({ parted, store }: { parted: string; store: string }) =>
      storeOf(store, sizeOf(parted), {
        faults: [fault.partition({ groups: sides[parted], at: 1, lasts: 30 })],
      }),
    // One write every 2 s. The last is 1 s before the partition heals, so each side has converged by then.
    workload: ({ parted }) => {
      const clients = Array.from({ length: sizeOf(parted) }, (_, node) => `node ${node}`);
      return workload.deterministic(perSecond(0.5), { clients, timeout: 0.9 });
    },
  })
    .sweep({ parted: few(Object.keys(sides)), store: ["crdt", "dynamo-store"] })
    .compareWith(models.antiEntropyRepair, {
      tolerance: TOLERANCE,
      map: { replicasAgreeAfterPartitionEnd: "agreedAfter" },
      inputs: ({ parted, store }) => ({
        replicas: sizeOf(parted),
        here: sides[parted][0].length,
        interval,
        answered: store === "crdt" ? 0 : 1,
      }),
    })
    .run({
      seed: 1,
      operations: 18,
      warmUp: { rule: "fixed", operations: 0 },
      workers: 1,
      progress: false,
      maxRuns: 150,
      precision: 0.08,
      measure: "replicasAgreeAfterPartitionEnd",
    });
  assert.ok(rows.length >= 2);
  for (const { key, comparisons } of rows) {
    const [{ verdict, error, prediction }] = comparisons;
    assert.ok(error !== null, `${key}: nothing was measured`);
    assert.notEqual(verdict, "differs", `${key}: formula ${prediction}, simulation off by ${error}`);
  }
});

test("anti-entropy traffic is one message with all keys per replica per interval", () => {
  const replicas = 3;
  const keys = 20;
  const payload = 100;
  const load = workload.poisson(200, { reads: 0.5, keys, payload, clients: ["node 0", "node 1", "node 2"] });
  const traffic = (store: string, measure: string): number =>
    simulateRun(protocolNamed(store), storeOf(store, replicas), load, {
      seed: 1,
      warmUp: 1000,
      operations: 4000,
    }).own[measure];
  const formula = (keyBytes: number): number =>
    models.antiEntropyRepair({ replicas, here: 1, interval, keys, keyBytes }).traffic;
  // A CRDT register sends its key, a three-entry version vector, its tag, and its value. The store sends a
  // key and a version.
  for (const [measured, predicted] of [
    [traffic("crdt", "gossipTraffic"), formula(8 * (1 + 3 + 4) + payload)],
    [traffic("dynamo-store", "repairTraffic"), formula(16)],
  ])
    assert.ok(Math.abs(measured / predicted - 1) < TOLERANCE, `simulation ${measured}, formula ${predicted}`);
});
