/** Compares simulated atomic commit with its models of latency and blocking. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../../../../lib/cases.fixture.ts";
import { deterministic } from "../../../../lib/core/distributions.ts";
import { fault } from "../../../../lib/core/spec/faults.ts";
import { disk } from "../../../../lib/core/spec/machines.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { COMMIT_VARIANTS } from "../../../../lib/models/transactions/commit-costs.ts";
import { atomicCommit } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";

const protocol = protocolNamed("atomic-commit");

/**
 * Fixed in advance. With one coordinator, the model is exact except for queueing. With acceptors, it also
 * assumes that their delays are correlated.
 */
const TOLERANCE = { coordinator: 0.03, acceptors: 0.1 };

test("latency matches the model for 2 to 50 participants, with constant and variable fsync times", () => {
  const load = workload.poisson(2, { clients: "node 0", timeout: 30 });
  for (const variant of COMMIT_VARIANTS)
    for (const [participants, isEven, colocated] of few(
      [
        [5, false, true],
        [2, true, false],
        [10, false, false],
        [50, true, false],
      ] as const,
      2,
    )) {
      if (participants === 50 && variant !== "presumed-abort" && variant !== "paxos") continue; // Too slow.
      const toleratedFaults = variant.endsWith("paxos") ? 1 : 0;
      const nodes = participants + (colocated ? 0 : 2 * toleratedFaults + 1);
      const system = atomicCommit({
        network: networks.lan({ nodes, oneWay: ms(2) }),
        disk: disk.fsync(isEven ? ms(1) : { p50: ms(1), p99: ms(10) }),
        variant,
        toleratedFaults,
        colocated,
      });
      const operations = isEven ? 50 : 1000;
      const { history } = simulateRun(protocol, system, load, { seed: 1, operations, history: "keep" });
      const simulated = history.reduce((sum, row) => sum + row.completed - row.invoked, 0) / operations;
      const given = models.atomicCommitLatency.fromSystem?.(system, load);
      const { commitLatency } = models.atomicCommitLatency(given as never);
      const tolerance = TOLERANCE[toleratedFaults > 0 ? "acceptors" : "coordinator"];
      const error = commitLatency / simulated - 1;
      assert.ok(
        Math.abs(error) < tolerance,
        `${variant}, ${participants}: ${simulated}, formula off by ${error}`,
      );
    }
});

test("latency of every variant matches the model across one to five regions with measured round trips", () => {
  const regions = ["Frankfurt", "London", "Washington DC", "Dallas", "Tokyo"];
  const load = workload.poisson(5, { clients: "node 0", timeout: 30 });
  for (const variant of COMMIT_VARIANTS)
    for (const spread of [1, 2, 3, 5]) {
      const toleratedFaults = variant.endsWith("paxos") ? 1 : 0;
      const place: Record<string, number> = {};
      for (let node = 0; node < 5 + 2 * toleratedFaults + 1; node++) {
        const region = regions[node % spread];
        place[region] = (place[region] ?? 0) + 1;
      }
      const system = atomicCommit({
        network: network.fromRttMatrix("ibm-cloud-regions-2026", { place, within: ms(1) }),
        disk: disk.fsync(ms(1)),
        variant,
        toleratedFaults,
      });
      const { history } = simulateRun(protocol, system, load, { seed: 1, operations: 100, history: "keep" });
      const ended = history.filter(({ outcome }) => outcome === "ok");
      const simulated = ended.reduce((sum, row) => sum + row.completed - row.invoked, 0) / ended.length;
      const given = models.atomicCommitLatency.fromSystem?.(system, load);
      const error = models.atomicCommitLatency(given as never).commitLatency / simulated - 1;
      assert.ok(
        Math.abs(error) < TOLERANCE.coordinator,
        `${variant}, ${spread}: ${simulated}, formula off by ${error}`,
      );
    }
});

test("the number and duration of transactions blocked by coordinator crashes match the model for 2 to 50 participants", () => {
  const oneWay = ms(5);
  const write = ms(1);
  const timeToFailure = 1;
  const timeToRepair = 0.5;
  const arrivalRate = 50;
  const uncertaintyWindow = 2 * oneWay + 2 * write;
  const expected = models.commitBlocking({ uncertaintyWindow, timeToFailure, timeToRepair, arrivalRate });
  for (const [participants, operations] of few([
    [10, 8000],
    [2, 20_000],
    [50, 3000],
  ])) {
    const system = atomicCommit({
      network: networks.lan({ nodes: participants + 1, oneWay }),
      disk: disk.fsync(write),
      rpcTimeout: ms(40),
      coordinator: "one",
      faults: [fault.crash({ node: "leader", mttf: timeToFailure, mttr: deterministic(timeToRepair) })],
    });
    const load = workload.poisson(arrivalRate, { clients: "node 0", timeout: 30 });
    const { own } = simulateRun(protocol, system, load, { seed: 1, operations });
    // A transaction that starts while the coordinator is down reaches only its first participant, which soon
    // aborts.
    const up = 1 - expected.unavailability;
    const votes = operations * (up * participants + 1 - up);
    const blocked = operations * up * expected.blockedShare;
    // All transactions in the uncertainty window of a crash block together, which increases the variance.
    const error = Math.sqrt(blocked * (1 + arrivalRate * uncertaintyWindow));
    const counted = (own.blockedShare * votes) / participants;
    assert.ok(Math.abs(counted - blocked) < 4 * error, `${participants}: ${counted} blocked, not ${blocked}`);
    assert.ok(
      Math.abs(own.blockedTime / expected.blockedTime - 1) < 0.05,
      `${participants}: ${own.blockedTime} s`,
    );
  }
});
