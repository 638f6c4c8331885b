/**
 * Tests Zab against hand-computed message counts and latencies, for reads and writes at leaders and
 * followers.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { deterministic } from "../../../core/distributions.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { erased } from "../../../simulation/protocol.ts";
import { simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { buildSystem } from "../../system.ts";
import { zab as typed } from "./zab.ts";

const zab = erased(typed);
/** Timeouts so long that no heartbeat occurs during a run. */
const QUIET = { heartbeatInterval: 1000, electionTimeoutMin: 5000 };

function run(nodes: number, operations: number, at: string, given: Record<string, unknown>, reads = 0) {
  const latencies: number[] = [];
  const system = buildSystem(zab, { network: networks.lan({ nodes, rtt: ms(10) }), ...QUIET, ...given });
  const result = simulateRun(zab, system, workload.deterministic(10, { clients: at, reads }), {
    seed: 1,
    operations,
    completion: (latency) => latencies.push(latency),
  });
  assert.equal(result.operations.failed, 0);
  return { sent: result.messages.sent, latencies };
}

/** Returns the messages per operation, from the difference between runs of 20 and 10 operations. */
const perOperation = (nodes: number, at: string, given = {}, reads = 0): number =>
  (run(nodes, 20, at, given, reads).sent - run(nodes, 10, at, given, reads).sent) / 10;

test("zab: a write costs a propose, an ack, and a commit per follower, plus one forward if it arrives at a follower", () => {
  for (const nodes of [1, 2, 3, 5, 7]) {
    assert.equal(perOperation(nodes, "node 0"), 3 * (nodes - 1));
    if (nodes > 1) assert.equal(perOperation(nodes, "node 1"), 3 * (nodes - 1) + 1);
  }
});

test("zab: a sync read costs a round to all followers, plus a round trip from a follower; a local read is free", () => {
  assert.equal(perOperation(5, "node 0", { reads: "sync" }, 1), 2 * 4);
  assert.equal(perOperation(5, "node 1", { reads: "sync" }, 1), 2 * 4 + 2);
  assert.equal(perOperation(5, "node 1", {}, 1), 0, "reads are local by default, as in ZooKeeper");
});

test("zab: latency is one round trip at the leader and two at a follower, plus one fsync for writes; local reads take none", () => {
  const expect = (seconds: number, at: string, given: Record<string, unknown>, reads = 0): void => {
    for (const latency of run(3, 20, at, given, reads).latencies)
      assert.ok(Math.abs(latency - seconds) < 1e-12, `${at} ${reads}: ${latency}, not ${seconds}`);
  };
  const slow = { disk: disk.fsync(deterministic(ms(3))) };
  expect(0.01, "node 0", {});
  expect(0.02, "node 1", {});
  expect(0.013, "node 0", slow); // The leader's fsync overlaps with the followers'.
  expect(0.023, "node 1", slow);
  expect(0.01, "node 0", { ...slow, reads: "sync" }, 1);
  expect(0.02, "node 1", { ...slow, reads: "sync" }, 1);
  expect(0, "node 1", slow, 1);
});

test("zab: invalid settings are rejected with a message that names both values", () => {
  const refuse = (given: Record<string, unknown>, message: string): void =>
    assert.throws(() => buildSystem(zab, { network: networks.lan({ nodes: 5, rtt: ms(1) }), ...given }), {
      message,
    });
  refuse({ quorum: 2 }, "zab: quorum must be > nodes/2 = 2.5 so that any two quorums intersect, got 2");
  refuse(
    { heartbeatInterval: 0.2, electionTimeoutMin: 0.15 },
    "zab: heartbeatInterval must be < electionTimeoutMin 0.15 s, got 0.2 s",
  );
  refuse(
    { electionTimeoutMin: 0.3, electionTimeoutMax: 0.2 },
    "zab: electionTimeoutMin must be <= electionTimeoutMax 0.2 s, got 0.3 s",
  );
});

test("zab: sync reads return the last value written, at any server", () => {
  const network = networks.lan({ nodes: 3, rtt: ms(1), jitter: 0.2 });
  const system = buildSystem(zab, { network, reads: "sync" });
  for (const clients of ["node 0", "node 2"]) {
    const load = workload.closed(1, { reads: 0.5, keys: 4, clients });
    const { history } = simulateRun(zab, system, load, { seed: 3, operations: 400, history: "keep" });
    const latest = new Map<number, number>();
    for (const row of history) {
      if (row.kind === "write") latest.set(row.key, row.id);
      else assert.equal(row.value, latest.get(row.key) ?? -1);
    }
    assert.ok(latest.size === 4);
  }
});

slow("zab: a follower that cannot receive keeps starting elections without disrupting the leader", () => {
  const faults = [fault.isolation({ node: 3, way: "in", at: 1, lasts: 4 })];
  const system = buildSystem(zab, { network: networks.lan({ nodes: 5, rtt: ms(1) }), faults });
  const load = workload.deterministic(100, { clients: "node 1", timeout: 10 });
  let worst = 0;
  const { messages } = simulateRun(zab, system, load, {
    seed: 1,
    operations: 600,
    completion: (latency) => {
      worst = Math.max(worst, latency);
    },
  });
  assert.ok(messages.byKind.stand > 20, `${messages.byKind.stand} candidacy messages, 4 per election`);
  assert.ok(worst < 0.01, `${worst} s: a server lost its leader`);
});

test("zab: failover starts immediately if the leader is killed, and after a timeout if it goes silent", () => {
  const outage = (killed: boolean): number => {
    const faults = [fault.crash({ node: 0, at: 3.25, killed })];
    const settings = {
      heartbeatInterval: 1,
      electionTimeoutMin: 10,
      electionTimeoutMax: 10,
      electionWait: 0.5,
    };
    const system = buildSystem(zab, {
      network: networks.lan({ nodes: 3, rtt: ms(10) }),
      faults,
      ...settings,
    });
    const moment = "leaderElectedAfterCrash";
    return simulateRun(zab, system, null, { seed: 1, maxSeconds: 20, moments: [moment] }).own[moment];
  };
  // Establishing a new leader takes a few one-way delays. The last ping arrived between 0 and 1 s before the
  // crash.
  const killed = outage(true);
  const silent = outage(false);
  assert.ok(killed > 0.5 && killed < 0.55, `${killed} s`);
  assert.ok(silent > 9.5 && silent < 10.55, `${silent} s`);
});
