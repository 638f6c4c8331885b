/**
 * Checks that every model returns a plausible, finite result or a clear error at the corners of its domain.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../core/random/random.ts";
import { costly } from "../slow.fixture.ts";
import { corner, wrongAt } from "./corners.fixture.ts";
import { modelIndex, models } from "./index.ts";

/** Models that are about 100 times slower than the others. */
const SLOW = /^(chainCommitLatency|craqCommitLatency|electionTime|failureDetectorQuality|timeToDataLoss)$/;

costly("at its corner cases, every model returns a valid result or a clear error", () => {
  const wrong: string[] = [];
  for (const model of modelIndex.values()) {
    // Seed by model ID, so that adding a model does not change the cases of the others.
    const stream = randomStreams(1).stream(model.id);
    for (let i = 0; i < (SLOW.test(model.id) ? 1 : 12); i++) {
      const found = wrongAt(model, corner(model, stream));
      if (found !== null) wrong.push(found);
    }
  }
  assert.deepEqual(wrong, []);
});

test("impossible inputs are rejected with errors that name them", () => {
  const refused = (call: () => unknown, message: string): void =>
    assert.throws(call, { name: "DomainError", message });
  refused(
    () => models.clockUncertainty({ roundTrip: 0.001, leastDelay: 0.01 }),
    "clockUncertainty: 2 * leastDelay 0.02 must be <= roundTrip 0.001",
  );
  refused(
    () => models.drainTime({ operations: 10, nodes: 2, nodeRate: 1, imbalance: 5 }),
    "drainTime: imbalance 5 must be <= nodes 2",
  );
  refused(
    () => models.rumourResidue({ interest: 1, susceptible: 0.1 }),
    `rumourResidue: susceptible 0.1 must be >= residue ${models.rumourResidue({ interest: 1 }).residue}`,
  );
  refused(
    () => models.antiEntropyRepair({ replicas: 3, here: 3, interval: 1 }),
    "antiEntropyRepair: here 3 must be < replicas 3",
  );
  refused(
    () => models.primaryFailover({ nodes: 3, heartbeatInterval: 10, failoverTimeout: 1 }),
    "primaryFailover: heartbeatInterval 10 must be < failoverTimeout 1",
  );
  refused(
    () => models.chainThroughput({ replicas: 1, applyTime: 1 }),
    "chainThroughput: busiestWork 0 must be > 0",
  );
  refused(
    () =>
      models.replicationConflicts({
        nodes: 100,
        arrivalRate: 100,
        transactionSize: 10,
        actionTime: 0.01,
        keys: 1000,
      }),
    "replicationConflicts: waiting 5 must be <= 1",
  );
});

test("edge cases with known results", () => {
  const near = (ours: number, wanted: number, relative: number): void =>
    assert.ok(Math.abs(ours - wanted) <= relative * Math.abs(wanted), `${ours}, expected ${wanted}`);
  const links = [1, 2].map(() => ({ out: "5 ms", back: "5 ms" }));
  // A leader that needs no other vote does not wait for its link, however slow it is.
  const alone = models.leaderCommitLatency({
    links,
    quorum: 1,
    arrivalRate: 10,
    payload: 100,
    egressPerByte: 3e-4,
    cpuReceive: 0.001,
  });
  near(alone.commitLatencyP50, 0.001, 0.01);
  // With this many cores, squaring the wait underflows.
  const idle = models.leaderCommitLatency({ links, arrivalRate: 10, cpuSend: 0.001, cores: 100 });
  near(idle.commitLatency, 0.012, 0.1);
  const batch = { batchMax: 10, pipeline: 1, sharing: "each follower" } as const;
  near(
    models.batchedCommitLatency({ ...batch, leader: { links, arrivalRate: "100 1/s" } }).commitLatency,
    models.batchedCommitLatency({
      ...batch,
      leader: { links: links.map(() => ({ out: 0.005, back: 0.005 })), arrivalRate: 100 },
    }).commitLatency,
    1e-12,
  );
  // No balancing policy beats a single shared queue.
  const load = { arrivalRate: 500, serviceTime: 0.01 };
  const shortest = models.supermarket({ ...load, servers: 10, choices: 10 }).responseTime;
  assert.ok(shortest >= models.centralQueue({ ...load, nodes: 10 }).responseTime * (1 - 1e-12));
  // With at most one write during a partition, a stale read's mean age is a third of the partition.
  near(models.partitionStaleness({ length: 1, writesHere: 0, writesThere: 1e-15 }).staleAge, 1 / 3, 1e-9);
  // 101 of 201 acceptors are practically never down together. If they were, the first repair would end it.
  const many = { uncertaintyWindow: 0.01, timeToFailure: 1e6, timeToRepair: 10, toleratedFaults: 100 };
  near(models.commitBlocking(many).blockedTime, 10 / 101, 0.01);
  // Transactions that abort on nearly every attempt, and a service that calls an overloaded one.
  const hot = { validates: "reads", transactionSize: 3, readShare: 0.5, keys: 3 } as const;
  near(models.optimisticControl({ ...hot, arrivalRate: 100, holdTime: 10 }).abortShare, 1, 1e-12);
  const calls = [
    [0, 1],
    [0, 0],
  ];
  const services = { workTimes: [0.001, 0.002], workers: [8, 4], servers: [2, 1], waits: [1, 0], calls };
  const overloaded = models.layeredServices.evaluate({ ...services, arrivalRate: 10_000 });
  assert.match(overloaded.stable ? "" : overloaded.reason, /busiest/);
});
