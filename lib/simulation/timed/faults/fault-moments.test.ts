/** Moments after a fault in single runs, held against the run's own log of leaders and what was planned. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/faults.ts";
import { networks } from "../../../core/networks.ts";
import type { WorkloadSpec } from "../../../core/system.ts";
import { workload } from "../../../core/workloads.ts";
import { epaxos, raft, shardedStore } from "../../../protocols/builders.ts";
import { protocolNamed } from "../../../protocols/index.ts";
import { momentInfo, neverName, readMomentName, timeName } from "../../moment-names.ts";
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

test("a name says what is waited for, from which fault, and whether its time or the runs without it are meant", () => {
  const name = "replicasAgreeAfterPartitionEnd";
  assert.deepEqual(readMomentName(name), {
    until: "replicasAgree",
    fault: "partition",
    ends: true,
    never: false,
  });
  assert.equal(neverName(name), "replicasAgreeNeverAfterPartitionEnd");
  assert.equal(timeName(neverName(name)), name);
  assert.equal(readMomentName(neverName(name))?.never, true);
  assert.equal(momentInfo("leaderStandsAfterSlowNode")?.title, "time from slow node until leader stands");
  for (const other of ["commitLatency", "untilAllKnow", "AfterCrash", "leaderStandsAfterCrashes"])
    assert.equal(readMomentName(other), undefined, other);
});

test("a leader stands when it claims its term, and serves when it commits there", () => {
  const system = raft({ network, faults: [fault.crash({ node: "leader", at: 2 })] });
  const asked = ["leaderStandsAfterCrash", "leaderServesAfterCrash"] as const;
  for (let seed = 0; seed < 20; seed++) {
    const { own, faults, seconds } = timesOf(system, asked, { seed });
    const next = faults.leaders.find(({ from }) => from > 2);
    assert.ok(next !== undefined);
    assert.equal(own.leaderStandsAfterCrash, next.from - 2);
    assert.equal(own.leaderServesAfterCrash, next.serves - 2);
    assert.ok(seconds < next.serves + 0.001, "the run ends with its last moment");
  }
});

test("a follower's crash leaves the leader standing; a leader that is cut off leads nobody", () => {
  const crash = raft({ network, faults: [fault.crash({ node: 3, at: 2 })] });
  assert.equal(timesOf(crash, ["leaderStandsAfterCrash"]).own.leaderStandsAfterCrash, 0);
  const cut = raft({ network, faults: [fault.isolation({ node: "leader", at: 2 })] });
  const { own, faults } = timesOf(cut, ["leaderStandsAfterIsolation"]);
  assert.equal(own.leaderStandsAfterIsolation, (faults.leaders[1]?.from ?? 0) - 2);
  assert.ok(own.leaderStandsAfterIsolation > 0.1);
});

test("what has not come by the end is infinite, and what never began is not a number", () => {
  const crashes = [0, 1, 2].map((node) => fault.crash({ node, at: 2 }));
  const { own, seconds } = timesOf(raft({ network, faults: crashes }), ["leaderStandsAfterCrash"]);
  assert.equal(own.leaderStandsAfterCrash, Number.POSITIVE_INFINITY);
  assert.ok(seconds > 19);
  const late = raft({ network, faults: [fault.crash({ node: 1, at: 30 })] });
  assert.ok(Number.isNaN(timesOf(late, ["leaderStandsAfterCrash"]).own.leaderStandsAfterCrash));
});

test("after a partition clients are served at once where a majority is, and everywhere only once it has healed", () => {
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
  // Those beside node 4 ask every 10 ms, mostly for a key that nobody else is at.
  assert.ok(own.everyoneServedAfterPartition > 2 && own.everyoneServedAfterPartition < 2.1);
});

test("replicas agree once the one that was cut off has all that was committed meanwhile", () => {
  const cut = fault.isolation({ node: 4, at: 1, lasts: 2 });
  const asked = ["replicasAgreeAfterIsolation", "replicasAgreeAfterIsolationEnd"];
  const { own } = timesOf(raft({ network, preVote: true, faults: [cut] }), asked, { load });
  // What was under way when it was cut off waits too.
  assert.ok(own.replicasAgreeAfterIsolation === 0 || own.replicasAgreeAfterIsolation > 2);
  // The leader tries again with its next entry or heartbeat, every 50 ms, and goes back to where the two logs meet.
  const back = own.replicasAgreeAfterIsolationEnd;
  assert.ok(back > 0.001 && back < 0.2, `${back} s`);
});

test("data is in place once a new server has its part: what is moved over the rate of the copy, within 5 %", () => {
  const [keySpace, valueBytes, copyRate] = [1000, 10_000, 2e7];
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
  // Thirds become quarters: the third server gives the last quarter to the fourth, and no other gives as much.
  const largest = (0.25 * keySpace * valueBytes * 8) / copyRate;
  assert.ok(Math.abs(lasts / largest - 1) < 0.05, `${lasts} s, by hand ${largest} s`);
});

test("what cannot be waited for is refused by name", () => {
  const system = raft({ network, faults: [fault.crash({ node: 0, at: 2 })] });
  const refused = (name: string, message: RegExp | string): void =>
    assert.throws(() => timesOf(system, [name]), { name: "UsageError", message });
  refused("leaderStandAfterCrash", /unknown moment of raft "leaderStand" .*did you mean leaderStands\?/);
  refused(
    "leaderStandsAfterPartition",
    "simulate raft: leaderStandsAfterPartition must have a partition among the faults of the system, got none",
  );
  refused(
    "leaderStandsAfterCrashEnd",
    "simulate raft: leaderStandsAfterCrashEnd must have a crash that ends, got one for ever",
  );
  refused("someoneServedAfterCrash", "simulate raft: someoneServedAfterCrash must have a workload, got none");
});
