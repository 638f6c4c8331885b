/** Compares models of transactions under contention with message-level simulations. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import type { WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { models } from "../../../../lib/models/index.ts";
import { calvin, saga, transactionStore } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";

const near = (value: number, expected: number, relative: number, what: string): void =>
  assert.ok(Math.abs(value - expected) <= relative * expected, `${what}: ${value} is not ${expected}`);

const load = { transactionSize: 6, keys: 900 } as const;
const arrivalRate = 80;

/** Simulates clients at a node that stores no keys, so that every access takes a 10 ms round trip. */
function simulate(concurrency: "locking" | "optimistic") {
  const network = networks.lan({ nodes: 4, oneWay: ms(5) });
  const scheme = concurrency === "locking" ? { deadlocks: "detection" as const } : {};
  const system = transactionStore({ network, disk: disk.fsync(ms(1)), servers: 3, concurrency, ...scheme });
  const arrivals = workload.poisson(arrivalRate, { ...load, clients: "node 3", reads: 0 });
  const settings = { seed: 3, operations: 8000, history: "keep" } as const;
  const { history, own } = simulateRun(protocolNamed("transaction-store"), system, arrivals, settings);
  const times = history.map(({ invoked, completed }) => completed - invoked).filter(Number.isFinite);
  return { own, latency: times.reduce((a, b) => a + b, 0) / times.length };
}

// The commit time covers the participant's write, its vote, the coordinator's write, and the decision.
const { holdTime, executionTime } = models.lockHoldTime({
  transactionSize: load.transactionSize,
  roundTrip: ms(10),
  commitTime: ms(12),
});
const given = { ...load, arrivalRate, holdTime, executionTime };

test("the two-phase locking model is within 2% on latency and 10% on blocking probability", () => {
  const { own, latency } = simulate("locking");
  const formula = models.twoPhaseLocking(given);
  near(formula.commitLatency, latency, 0.02, "latency");
  near(formula.blockingProbability, own.lockWaitShare, 0.1, "waits");
});

test("the optimistic concurrency model is within 5% on attempts per transaction", () => {
  const { own } = simulate("optimistic");
  near(models.optimisticControl(given).attempts, 1 + own.restarts, 0.05, "tries");
});

test("the mean lock wait covers only requests that got the lock, not those that timed out", () => {
  const network = networks.lan({ nodes: 2, oneWay: ms(5) });
  const system = transactionStore({
    network,
    disk: disk.fsync(ms(11)),
    servers: 1,
    restartDelay: ms(50),
    deadlocks: "lock-timeout",
    lockTimeout: ms(5),
  });
  // A colocated transaction holds the only key for an 11 ms write. Only requests that arrive in the last 5 ms
  // get the lock.
  const arrivals = workload.poisson(10, { clients: "node 0", reads: 0, keys: 1 });
  const { own } = simulateRun(protocolNamed("transaction-store"), system, arrivals, {
    seed: 1,
    operations: 20_000,
    history: "off",
  });
  near(own.lockWait, 0.0025, 0.1, "wait");
});

/**
 * Simulates Calvin with all transactions writing the same two keys. The keys are on two nodes, which exchange
 * their reads.
 */
function simulateCalvin(asked: (where: typeof HOT) => WorkloadSpec, operations: number) {
  const system = calvin({ network: networks.lan({ nodes: 2, oneWay: ms(1) }) });
  return simulateRun(protocolNamed("calvin"), system, asked(HOT), { seed: 3, operations, history: "keep" });
}
const HOT = { clients: ["node 0", "node 1"], reads: 0, keys: 2, transactionSize: 2 } as const;
const ordered = { agreementTime: ms(1), holdTime: ms(1), hotShare: 1 };

test("the deterministic ordering model is within 3% on latency at half of the hot key's capacity", () => {
  const { history } = simulateCalvin((where) => workload.poisson(500, where), 40_000);
  const mean = history.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / history.length;
  near(models.deterministicOrder({ arrivalRate: 500, ...ordered }).commitLatency, mean, 0.03, "latency");
});

test("with deterministic ordering, peak throughput is within 1% of the hot key's capacity, with no aborts", () => {
  const { throughput, operations } = simulateCalvin((where) => workload.closed(100, where), 10_000);
  near(models.deterministicOrder({ arrivalRate: 1, ...ordered }).throughputMax, throughput, 0.01, "most");
  assert.equal(operations.failed + operations.unknown, 0);
});

test("the saga model is within 2% on duration, compensated fraction, and time partially applied", () => {
  const services = 4;
  const failureShare = 0.2;
  const roundTrip = ms(2);
  const stepTime = ms(8);
  const compensationTime = ms(18);
  const network = networks.lan({ nodes: services + 1, rtt: roundTrip });
  const system = saga({ network, services, failureShare, stepTime, compensationTime });
  const load = workload.poisson(100, { clients: "node 4", reads: 0 });
  const { own } = simulateRun(protocolNamed("saga"), system, load, { seed: 3, operations: 40_000 });
  const each = (value: number): number[] => Array.from({ length: services }, () => value);
  const formula = models.saga({
    stepTimes: each(stepTime + roundTrip),
    failureShares: each(failureShare),
    compensationTimes: each(compensationTime + roundTrip),
  });
  near(formula.sagaTime, own.sagaTime, 0.02, "time");
  near(1 - formula.commitShare, own.compensatedShare, 0.02, "undone");
  // A saga is partially applied from the end of its first step, unless that step fails.
  near(formula.sagaTime - stepTime - roundTrip, own.halfDoneTime, 0.02, "half done");
});
