import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { isolationViolation } from "../../../checkers/isolation/transaction-rows.ts";
import { fault } from "../../../core/spec/faults.ts";
import { disk } from "../../../core/spec/machines.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { ms } from "../../../core/units.ts";
import { campaignOf } from "../../../fuzzing/campaign.fixture.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { spanner } from "../../builders.ts";
import { protocolNamed } from "../../index.ts";
import { mutantNamed } from "../../mutants.ts";

const protocol = protocolNamed("spanner");
type Given = Omit<Parameters<typeof spanner>[0], "network">;

/** Runs one transaction at a time from the first leader, with 5 ms links, 1 ms writes, and exact clocks. */
function run(
  nodes: number,
  given: Given,
  load: Partial<Parameters<typeof workload.deterministic>[1]>,
): RunResult {
  const network = networks.lan({ nodes, oneWay: ms(5) });
  const system = spanner({ network, disk: disk.fsync(ms(1)), leastDelay: ms(5), maxDrift: 0, ...given });
  const asked = workload.deterministic(5, { clients: "node 0", ...load });
  return simulateRun(protocol, system, asked, { seed: 1, operations: 20, history: "keep" });
}

/** Returns latencies in microseconds. Skips the first transaction, which waits for the leaders' takeover. */
const latencies = ({ history }: RunResult): Set<number> =>
  new Set(history.slice(1).map(({ invoked, completed }) => Math.round(1e6 * (completed - invoked))));

test("in one group, a commit takes one log round trip and write, and local reads add nothing", () => {
  const one = { groups: 1 } as const;
  assert.deepEqual(latencies(run(4, one, { keys: 1 })), new Set([11_000]));
  assert.deepEqual(latencies(run(4, one, { keys: 3, transactionSize: 3 })), new Set([11_000]));
  assert.deepEqual(latencies(run(4, one, { keys: 3, transactionSize: 3, reads: 1 })), new Set([0]));
});

test("across two groups, a transaction takes a read round trip, a prepare round trip, and two log appends", () => {
  const two = { keys: 2, transactionSize: 2 };
  assert.deepEqual(latencies(run(7, {}, two)), new Set([42_000]));
  assert.deepEqual(latencies(run(7, {}, { ...two, reads: 1 })), new Set([10_000]));
  const { messages, operations } = run(7, {}, two);
  const { access, beginCommit, promised, ended, decide } = messages.byKind;
  assert.deepEqual(
    // The run ends with the last reply, before the other group receives that decision.
    [access, beginCommit, promised, ended, decide + 1],
    [2, 2, 1, 1, 1].map((each) => each * operations.ok),
  );
});

slow("a deposed leader stops resending its votes, so idle groups stay quiet", () => {
  const faults = [fault.isolation({ node: 3, at: 1, lasts: 3 })];
  const system = spanner({
    network: networks.lan({ nodes: 7, rtt: ms(4) }),
    disk: disk.fsync(ms(1)),
    leaderLease: 0.5,
    faults,
  });
  const promisesAsked = (end: number): number => {
    const times = [...Array.from({ length: 600 }, (_, i) => 0.5 + i / 300), end];
    const asked = { clients: ["node 0", "node 3"], keys: 40, transactionSize: 3, timeout: 8 };
    const load = workload.replay(times, { ...asked, reads: 0 });
    return simulateRun(protocol, system, load, { seed: 5, operations: 601 }).messages.byKind.promised;
  };
  assert.equal(promisesAsked(100), promisesAsked(20));
});

test("commit wait overlaps with the log write, so the longer one determines latency", () => {
  // With `leastDelay` 0, the whole 10 ms round trip to the time server counts as clock uncertainty.
  const alone = { groups: 1, replicas: 1, leastDelay: 0 };
  for (const [fsync, expected] of [
    [1, 10_000],
    [15, 15_000],
  ])
    assert.deepEqual(
      latencies(run(2, { ...alone, disk: disk.fsync(ms(fsync)) }, { keys: 1 })),
      new Set([expected]),
    );
});

/** Runs two groups whose leaders' clocks drift apart at the maximum rate. */
function apart(mutant: string | null, seed: number, wait = true): RunResult {
  const system = spanner({
    network: networks.lan({ nodes: 3, rtt: ms(1), jitter: 0.5 }),
    groups: 2,
    replicas: 1,
    maxDrift: 0.1,
    pollInterval: 1,
    wait,
    faults: [fault.clock({ node: 0, at: 0, drift: 0.1 }), fault.clock({ node: 1, at: 0, drift: -0.1 })],
  });
  const load = workload.poisson(50, { transactionSize: 2, keys: 4, reads: 0.5 });
  const run = mutant === null ? protocol : mutantNamed("spanner", mutant).protocol;
  return simulateRun(run, system, load, { seed, operations: 400, history: "keep" });
}

slow("without commit wait, transactions are serializable but not strictly serializable", () => {
  for (const seed of [1, 2, 3]) {
    assert.equal(isolationViolation(apart(null, seed).history, "strict-serializable"), null);
    const { history } = apart("SP1", seed);
    assert.equal(isolationViolation(history, "serializable"), null);
    assert.match(isolationViolation(history, "strict-serializable") ?? "", /^stale read/);
    // Disabling the `wait` setting gives the same history as the mutant.
    assert.deepEqual(apart(null, seed, false).history, history);
  }
});

slow("taking write locks at commit restarts transactions that have read the same keys", () => {
  const restartsWith = (writeLocks: "commit" | "read"): readonly [number, number] => {
    const system = spanner({
      network: networks.lan({ nodes: 4, rtt: ms(2) }),
      groups: 1,
      servers: 3,
      wait: false,
      writeLocks,
    });
    const load = workload.poisson(60, { clients: "node 3", keys: 4, transactionSize: 2, reads: 0 });
    const run = simulateRun(protocol, system, load, {
      seed: 1,
      warmUp: 100,
      operations: 8000,
      history: "keep",
    });
    const latency =
      run.history.reduce((sum, row) => sum + row.completed - row.invoked, 0) / run.history.length;
    return [run.own.restarts, 1000 * latency];
  };
  // An independent model of only locks, ages, and delays gave 0.243 restarts and 11.57 ± 0.06 ms over 264,000
  // transactions. Logging aborts accounts for 0.2 ms of that, because a leader reports a failed commit only
  // once the abort is in its log.
  const [restarts, latency] = restartsWith("commit");
  assert.ok(Math.abs(restarts - 0.243) < 0.02, `${restarts} restarts`);
  assert.ok(Math.abs(latency - 11.57) < 0.4, `${latency} ms`);
  assert.ok(Math.abs(restartsWith("read")[0] - 0.034) < 0.01);
});

test("settings that need more nodes are rejected", () => {
  const network = networks.lan({ nodes: 4, rtt: ms(1) });
  assert.throws(() => spanner({ network, servers: 4 }), {
    name: "DomainError",
    message: "spanner: the nodes besides the time server must be >= servers 4, got 3",
  });
  assert.throws(() => spanner({ network, replicas: 4 }), {
    name: "DomainError",
    message: "spanner: replicas must be <= servers 3, got 4",
  });
});

slow("short fuzzing runs find no violation on any log protocol, or without commit wait", () => {
  const some = { walks: cases(500), schedules: 1, semantics: "transaction" };
  const logs = ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "zab"].map((log) => ({ log }));
  for (const settings of [...logs, { wait: false, maxDrift: 0.1, pollInterval: 1 }]) {
    const nodes = "log" in settings ? 4 : 3;
    const { walks, schedules } = campaignOf(protocol, { ...some, nodes, settings });
    assert.deepEqual([walks.violation, schedules.violation], [null, null], JSON.stringify(settings));
  }
});
