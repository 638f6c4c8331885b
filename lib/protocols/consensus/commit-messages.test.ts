/** Checks the costs of commits, execution, and fsyncs in every log against values by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { slow } from "../../slow.fixture.ts";
import { protocolNamed } from "../index.ts";
import { buildSystem } from "../system.ts";

type Given = Readonly<Record<string, unknown>>;

const LOGS = ["raft", "multi-paxos", "flexible-paxos", "pig-paxos", "zab", "epaxos", "mencius"];
/** Timeouts so long that only requests cause work. */
const QUIET = {
  heartbeatInterval: 1000,
  electionTimeoutMin: 10_000,
  electionTimeoutMax: 20_000,
  skipDelay: 1000,
  suspectAfter: 10_000,
  rpcTimeout: 1000,
};
const PAYLOAD = 1000;
const lone = (more: Given = {}): WorkloadSpec =>
  workload.deterministic(10, { clients: "node 0", keys: 1e6, payload: PAYLOAD, ...more });
const everywhere = (users: number, keys: number): WorkloadSpec =>
  workload.closed(users, { clients: { "node 0": 1 / 3, "node 1": 1 / 3, "node 2": 1 / 3 }, keys });

interface Run extends RunResult {
  readonly bytes: number;
  readonly latencies: readonly number[];
}

/** Simulates three nodes that are 10 ms apart, unless `given` says otherwise. */
function run(name: string, given: Given, load = lone(), operations = 100, warmUp = 10): Run {
  const base = protocolNamed(name);
  let bytes = 0;
  const protocol: AnyProtocol = {
    ...base,
    bytes(message, settings) {
      bytes += base.bytes(message, settings);
      return base.bytes(message, settings);
    },
  };
  const quiet = Object.entries(QUIET).filter(([key]) => LOGS.includes(name) && key in base.parameters);
  const network = networks.lan({ nodes: 3, rtt: 0.01, egress: 1e15 });
  const system = buildSystem(protocol, { network, ...Object.fromEntries(quiet), ...given });
  const latencies: number[] = [];
  const completion = (_commit: number, latency: number): void => void latencies.push(latency);
  const result = simulateRun(protocol, system, load, { seed: 1, operations, warmUp, completion });
  return { ...result, bytes, latencies };
}

/** Returns a count per request. Subtracting two runs cancels the work of starting up. */
const perRequest = (name: string, given: Given, count: (one: Run) => number, load = lone()): number =>
  (count(run(name, given, load, 20)) - count(run(name, given, load, 10))) / 10;
const sent = ({ messages }: Run): number => messages.sent;
const idleLatency = (name: string, given: Given, load = lone()): number =>
  run(name, given, load, 10).latencies.at(-1) as number;

function assertNear(actual: number, expected: number, tolerance: number, what: string): void {
  assert.ok(Math.abs(actual - expected) <= tolerance * expected, `${what}: ${actual}, not ${expected}`);
}

for (const name of LOGS) {
  test(`${name}: a separate commit adds one message per follower, and may repeat the value`, () => {
    const counts = ["piggybacked", "separate", "with-value"].map((commitMessages) =>
      perRequest(name, { commitMessages }, sent),
    );
    assert.deepEqual(counts, [4, 6, 6]);
    const [brief, full] = ["separate", "with-value"].map((commitMessages) =>
      perRequest(name, { commitMessages }, ({ bytes }) => bytes),
    );
    assert.equal(full - brief, 2 * PAYLOAD);
  });

  test(`${name}: syncCommit adds one fsync, for which the leader's client does not wait`, () => {
    const [without, synced] = [false, true].map((syncCommit) => ({ syncCommit, disk: disk.fsync(0.001) }));
    assert.deepEqual(
      [without, synced].map((given) => perRequest(name, given, ({ diskWrites }) => diskWrites)),
      [3, 4],
    );
    assertNear(idleLatency(name, synced), idleLatency(name, without), 1e-6, "latency");
  });

  test(`${name}: every replica executes every write, but the client waits for only one of them`, () => {
    for (const commitMessages of ["piggybacked", "separate"]) {
      // Mencius followers learn of each other's skips from heartbeats.
      const given = {
        ...(name === "mencius" && { skipDelay: 0.05 }),
        commitMessages,
        cpu: cpu({ execute: 0.002 }),
      };
      for (const busy of run(name, given).utilisation.cpu) assertNear(busy, 10 * 0.002, 0.03, commitMessages);
    }
    const added = idleLatency(name, { cpu: cpu({ execute: 0.002 }) }) - idleLatency(name, {});
    assertNear(added, 0.002, 1e-6, "added latency");
  });

  slow(`${name}: without group commit, the leader's fsyncs limit the throughput`, () => {
    const load = workload.closed(40, { clients: "node 0", keys: 1e6 });
    const serial = disk.fsync(0.005, { groupCommit: false });
    for (const [syncCommit, rate] of [
      [false, 200],
      [true, 100],
    ] as const) {
      const { throughput, load: use } = run(name, { syncCommit, disk: serial }, load, 800, 200);
      assertNear(throughput, rate, 0.03, `syncCommit=${syncCommit}`);
      assert.equal(use?.resources[0].name, "disk");
      assertNear(use?.resources[0].utilization ?? 0, 1, 0.05, "utilization");
    }
  });
}

test("a thrifty leader sends the value only once to the nodes outside its quorum", () => {
  const network = networks.lan({ nodes: 5, rtt: 0.01, egress: 1e15 });
  for (const name of ["raft", "multi-paxos", "flexible-paxos"]) {
    const [brief, full] = ["separate", "with-value"].map((commitMessages) =>
      perRequest(name, { network, thrifty: true, quorum: 3, commitMessages }, ({ bytes }) => bytes),
    );
    assert.equal(full - brief, 2 * PAYLOAD, name);
  }
});

slow("the other logs execute every write at every replica too", () => {
  const free = { signTime: 0, verifyTime: 0, network: networks.lan({ nodes: 4, rtt: 0.01 }) };
  for (const [name, given] of Object.entries({
    "fast-paxos": {},
    "multi-raft": {},
    pbft: free,
    hotstuff: free,
    tendermint: { ...free, commitWait: 0.05 },
    narwhal: { ...free, certificateTime: 0 },
    mysticeti: free,
  }))
    for (const busy of run(name, { ...given, cpu: cpu({ execute: 0.002 }) }, lone(), 200).utilisation.cpu)
      assertNear(busy, 10 * 0.002, 0.05, name);
});

test("only the replica that serves a read executes it", () => {
  const cases = [...LOGS, "fast-paxos"].map((name): [string, Given] => [name, {}]);
  for (const [name, given] of [...cases, ["raft", { reads: "readIndex" }] as const]) {
    const [first, ...others] = run(name, { ...given, cpu: cpu({ execute: 0.002 }) }, lone({ reads: 1 }))
      .utilisation.cpu;
    assertNear(first, 10 * 0.002, 0.03, name);
    assert.deepEqual(others, [0, 0], name);
  }
});

test("a Zab follower whose client waits gets a commit, even if commits are piggybacked", () => {
  const given = { commitMessages: "piggybacked" };
  const load = lone({ clients: "node 1" });
  assert.equal(perRequest("zab", given, sent, load), 6);
  assertNear(idleLatency("zab", given, load), 0.02, 1e-6, "latency");
});

test("EPaxos sends a commit by itself if no message takes it along", () => {
  const given = { commitMessages: "piggybacked", rpcTimeout: 0.1 };
  assert.equal(perRequest("epaxos", given, sent), 6);
});

slow("EPaxos visits a command once without conflicts, and repeats only blocked searches per key", () => {
  for (const execution of ["per-key", "single-thread"]) {
    const visits = (load: WorkloadSpec): number => {
      const { utilisation, throughput } = run("epaxos", { execution, visitTime: 1e-6 }, load, 600);
      return utilisation.cpu[1] / throughput / 1e-6;
    };
    assertNear(visits(lone()), 1, 0.03, execution);
    if (execution === "per-key") assert.ok(visits(everywhere(9, 1)) > 1.5);
    else assertNear(visits(everywhere(9, 1)), 1, 0.03, "one search");
  }
});

const median = ({ latencies }: Run): number => [...latencies].sort((a, b) => a - b)[latencies.length >> 1];

test("the paper's EPaxos commits conflicting writes among three replicas in one round trip", () => {
  const latency = (given: Given): number => median(run("epaxos", given, everywhere(9, 1)));
  assertNear(latency({ preset: "paper", answerWhen: "chosen" }), 0.01, 1e-6, "at commit");
  assertNear(latency({ answerWhen: "chosen" }), 0.02, 1e-6, "default");
  assert.ok(latency({ preset: "paper" }) > 0.014);
});

test("a preset changes only the settings that are not given", () => {
  const network = networks.lan({ nodes: 3, rtt: 0.01 });
  const build = (given: Given): Given =>
    buildSystem(protocolNamed("epaxos"), { network, preset: "paper", ...given }).settings;
  const { thrifty, fastVotes, execution } = build({ execution: "per-key" });
  assert.deepEqual([thrifty, fastVotes, execution], [true, "named", "per-key"]);
  assert.throws(() => build({ syncCommit: false }), /epaxos: syncCommit must be true with fastVotes=named/);
});

test("Mencius can reply before it learns that earlier slots are chosen, but not before it knows their use", () => {
  const latency = (answerWhen: string): number => median(run("mencius", { answerWhen }, everywhere(9, 1)));
  assertNear(latency("chosen"), 0.01, 1e-6, "at commit");
  assertNear(latency("applied"), 0.015, 1e-6, "after execution");
  const network = networks.star({ rtts: [0.01, 0.05] });
  assertNear(idleLatency("mencius", { network, answerWhen: "chosen" }), 0.05, 1e-6, "farthest server");
});

for (const name of ["chain", "craq", "primary-backup"])
  test(`${name}: every replica executes every write, and one executes a read`, () => {
    // One node of a chain is its master.
    const network = networks.lan({ nodes: name === "primary-backup" ? 3 : 4, rtt: 0.01 });
    const busy = (reads: number): number =>
      run(name, { network, cpu: cpu({ execute: 0.002 }) }, lone({ reads })).utilisation.cpu.reduce(
        (sum, one) => sum + one,
      );
    assertNear(busy(0), 3 * 10 * 0.002, 0.03, "writes");
    assertNear(busy(1), 10 * 0.002, 0.03, "reads");
  });

test("raft: an acknowledged commit adds an empty append and its reply for each follower, and no disk write", () => {
  const given = { commitMessages: "acknowledged", disk: disk.fsync(0.001) };
  assert.equal(perRequest("raft", given, sent), 8);
  assert.equal(
    perRequest("raft", given, ({ diskWrites }) => diskWrites),
    3,
  );
  assert.equal(
    perRequest("raft", given, ({ bytes }) => bytes),
    8 * 64 + 2 * PAYLOAD,
  );
  assert.equal(perRequest("raft", { ...given, thrifty: true }, sent), 4);
});

test("raft: with ReadIndex, a follower serves a forwarded read from its own copy", () => {
  const reads = lone({ clients: "node 1", reads: 1 });
  const bytesWith = (path: string): number =>
    perRequest("raft", { forwarding: true, reads: path }, ({ bytes }) => bytes, reads);
  assert.equal(bytesWith("readIndex"), 6 * 64);
  assert.ok(bytesWith("log") > PAYLOAD);
});

test("raft: a follower outside a thrifty quorum gets the value of its read, because its own copy lags", () => {
  const given = { forwarding: true, reads: "readIndex", heartbeatInterval: 0.5 };
  const slowest = (thrifty: boolean): number =>
    Math.max(...run("raft", { ...given, thrifty }, lone({ clients: "node 2", reads: 0.5 })).latencies);
  assert.ok(slowest(true) < 1.1 * slowest(false), `${slowest(true)} against ${slowest(false)}`);
});
