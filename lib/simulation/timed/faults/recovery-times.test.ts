/** Compares recovery metrics with each run's leader log and fault schedule. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { epaxos, raft, shardedStore } from "../../../protocols/builders.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { slow } from "../../../slow.fixture.ts";
import { neverName, readRecoveryMetric, recoveryMetricInfo, timeName } from "../../recovery-metric-names.ts";
import { simulateRun } from "../run.ts";

const network = networks.lan({ nodes: 5, rtt: 0.001 });
const load = workload.poisson(200, { retry: 0.05 });
type System = ReturnType<typeof raft>;
const timesOf = (
  system: System,
  moments: readonly string[],
  given: { readonly load?: WorkloadSpec; readonly seed?: number } = {},
) =>
  simulateRun(protocolNamed(system.protocol), system, given.load ?? null, {
    seed: given.seed ?? 1,
    moments,
    maxSeconds: 20,
    operations: 1000,
  });

test("a recovery metric's name encodes its condition, its fault, and whether it is a time or a fraction", () => {
  const name = "replicasAgreeAfterPartitionEnd";
  assert.deepEqual(readRecoveryMetric(name), {
    until: "replicasAgree",
    fault: "partition",
    ends: true,
    never: false,
  });
  assert.equal(neverName(name), "replicasAgreeNeverAfterPartitionEnd");
  assert.equal(timeName(neverName(name)), name);
  assert.equal(readRecoveryMetric(neverName(name))?.never, true);
  assert.equal(
    recoveryMetricInfo("leaderElectedAfterSlowNode")?.title,
    "time from slow node until a leader is elected",
  );
  for (const other of ["commitLatency", "untilAllKnow", "AfterCrash", "leaderElectedAfterCrashes"])
    assert.equal(readRecoveryMetric(other), undefined, other);
});

test("leaderElected is met when a leader claims its term, and leaderServes at its first commit", () => {
  const system = raft({ network, faults: [fault.crash({ node: "leader", at: 2 })] });
  const asked = ["leaderElectedAfterCrash", "leaderServesAfterCrash"] as const;
  for (let seed = 0; seed < 20; seed++) {
    const { own, faults, seconds } = timesOf(system, asked, { seed });
    const next = faults.leaders.find(({ from }) => from > 2);
    assert.ok(next !== undefined);
    assert.equal(own.leaderElectedAfterCrash, next.from - 2);
    assert.equal(own.leaderServesAfterCrash, next.serves - 2);
    assert.ok(seconds < next.serves + 0.001, "the run ends once its last condition is met");
  }
});

test("leaderElected is 0 after a follower's crash, but an isolated leader does not count", () => {
  const crash = raft({ network, faults: [fault.crash({ node: 3, at: 2 })] });
  assert.equal(timesOf(crash, ["leaderElectedAfterCrash"]).own.leaderElectedAfterCrash, 0);
  const cut = raft({ network, faults: [fault.isolation({ node: "leader", at: 2 })] });
  const { own, faults } = timesOf(cut, ["leaderElectedAfterIsolation"]);
  assert.equal(own.leaderElectedAfterIsolation, (faults.leaders[1]?.from ?? 0) - 2);
  assert.ok(own.leaderElectedAfterIsolation > 0.1);
});

test("a recovery time is Infinity if the condition is never met, and NaN if the fault never occurs", () => {
  const crashes = [0, 1, 2].map((node) => fault.crash({ node, at: 2 }));
  const { own, seconds } = timesOf(raft({ network, faults: crashes }), ["leaderElectedAfterCrash"]);
  assert.equal(own.leaderElectedAfterCrash, Number.POSITIVE_INFINITY);
  assert.ok(seconds > 19);
  const late = raft({ network, faults: [fault.crash({ node: 1, at: 30 })] });
  assert.ok(Number.isNaN(timesOf(late, ["leaderElectedAfterCrash"]).own.leaderElectedAfterCrash));
});

slow("in a partition, the majority side is served immediately, and the minority only after healing", () => {
  const groups = [
    [0, 1, 2],
    [3, 4],
  ];
  const partition = fault.partition({ groups, at: 1, lasts: 2 });
  const system = epaxos({ network, faults: [partition] });
  const everywhere = workload.poisson(200, { clients: ["node 0", "node 4"], timeout: 0.1, keys: 10_000 });
  const asked = ["someoneServedAfterPartition", "everyoneServedAfterPartition"];
  const { own } = timesOf(system, asked, { load: everywhere });
  assert.ok(own.someoneServedAfterPartition < 0.05);
  // The clients at node 4 send a request every 10 ms, usually for an uncontended key.
  assert.ok(own.everyoneServedAfterPartition > 2 && own.everyoneServedAfterPartition < 2.1);
});

slow("replicas agree once the isolated one has caught up", () => {
  const cut = fault.isolation({ node: 4, at: 1, lasts: 2 });
  const asked = ["replicasAgreeAfterIsolation", "replicasAgreeAfterIsolationEnd"];
  const { own } = timesOf(raft({ network, preVote: true, faults: [cut] }), asked, { load });
  // An entry that was in flight when the isolation began also has to wait.
  assert.ok(own.replicasAgreeAfterIsolation === 0 || own.replicasAgreeAfterIsolation > 2);
  // The leader retries with its next entry or heartbeat (every 50 ms) and backs up to where the logs match.
  const back = own.replicasAgreeAfterIsolationEnd;
  assert.ok(back > 0.001 && back < 0.2, `${back} s`);
});

test("rebalancing time equals the data moved divided by the copy rate, within 5%", () => {
  const keySpace = 1000;
  const valueBytes = 10_000;
  const copyRate = 2e7;
  const system = shardedStore({
    network,
    keySpace,
    valueBytes,
    copyRate,
    startServers: 3,
    chunkBytes: 20_000,
    faults: [fault.command({ node: 0, command: "resize", argument: 4, at: 1 })],
  });
  const { own, outcome } = timesOf(system, ["dataInPlaceAfterCommand"]);
  const lasts = Number(outcome.lastDone) - Number(outcome.firstPlan);
  assert.ok(Math.abs(own.dataInPlaceAfterCommand - lasts) < 1e-9);
  // Going from three servers to four, the largest transfer is the last quarter, from the third to the fourth.
  const largest = (0.25 * keySpace * valueBytes * 8) / copyRate;
  assert.ok(Math.abs(lasts / largest - 1) < 0.05, `${lasts} s, by hand ${largest} s`);
});

test("recovery metrics that cannot be measured are rejected with a specific message", () => {
  const system = raft({ network, faults: [fault.crash({ node: 0, at: 2 })] });
  const refused = (name: string, message: RegExp | string): void =>
    assert.throws(() => timesOf(system, [name]), { name: "UsageError", message });
  refused(
    "leaderElectAfterCrash",
    /unknown recovery condition of raft "leaderElect" .*did you mean leaderElected\?/,
  );
  refused(
    "leaderElectedAfterPartition",
    "simulate raft: leaderElectedAfterPartition needs a partition fault, but the system has none",
  );
  refused(
    "leaderElectedAfterCrashEnd",
    "simulate raft: leaderElectedAfterCrashEnd needs a crash fault that ends, but it is permanent",
  );
  refused(
    "someoneServedAfterCrash",
    "simulate raft: someoneServedAfterCrash needs a workload, but the run has no clients",
  );
});
