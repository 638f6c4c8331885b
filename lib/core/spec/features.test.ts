import assert from "node:assert/strict";
import { test } from "node:test";
import { readDimension, unitText } from "../../formula/dimension.ts";
import { modelIndex, models } from "../../models/index.ts";
import { unrepresented } from "../../protocols/declarations.ts";
import { type Distribution, deterministic, exponential, lognormal, mixture } from "../distributions.ts";
import { popularity } from "../random/key-popularity.ts";
import { FEATURES, isActive } from "./features.ts";
import { cpu, disk, FREE_CPU } from "./machines.ts";
import { networks } from "./networks.ts";
import type { SystemSpec } from "./system.ts";
import { workload } from "./workloads.ts";

const PLAIN: SystemSpec = {
  protocol: "raft",
  settings: {},
  network: networks.lan({ nodes: 3, rtt: 0.001, order: "datagram" }),
  cpu: FREE_CPU,
  disk: null,
};
const EVERYTHING: SystemSpec = {
  machines: [{ nodes: [1] }],
  protocol: "raft",
  settings: {
    headerBytes: 64,
    batchMax: 8,
    batchDelay: 0.001,
    pipeline: 2,
    commitMessages: "acknowledged",
    heartbeatInterval: 0.1,
    durableReplies: true,
  },
  network: networks.fromMatrix({
    sites: ["A", "B"],
    rtt: [
      [0.001, 0.1],
      [0.1, 0.001],
    ],
    place: { A: 2, B: 1 },
    bandwidth: 1e9,
    siteBandwidth: 1e8,
    framing: "ethernet",
    linkSharing: "fair",
    pacing: "bbr",
    transport: "tcp",
    tcpWindow: 1448,
    tcpSlowStart: true,
    packetLoss: 0.01,
    jitterPeriod: 1,
    jitter: 0.1,
  }),
  cpu: cpu({
    receive: lognormal({ mean: 1e-5, scv: 4 }),
    request: 2e-5,
    delay: 1e-3,
    requestDelay: 1e-3,
    stalls: "1 ms every 1 s",
    cores: 2,
    execute: exponential(1e-6),
    serialExecution: true,
    blockingExecution: true,
  }),
  disk: disk.fsync(lognormal({ p50: 0.001, p99: 0.006 }), { bandwidth: 1e9, groupCommit: false }),
};
const all = { id: "all", ignores: FEATURES };

test("jitter, quantile, and short round-trip features are reported only when the CPU is busy", () => {
  const at = (rtt: number, jitter: number, busiest: number) => {
    const network = networks.lan({ nodes: 3, rtt, jitter });
    const quick = { id: "quick", ignores: FEATURES.filter((feature) => feature.endsWith("busy processor")) };
    return unrepresented(quick, { ...PLAIN, network }, workload.poisson(1000), busiest);
  };
  assert.deepEqual(at(0.01, 1, 0.1), []);
  assert.deepEqual(at(0.01, 1, 0.5), ["jitter at a busy processor"]);
  assert.deepEqual(at(0.01, 0, 0.8), ["quantiles at a busy processor"]);
  // Each operation takes 0.8 ms of CPU time.
  assert.deepEqual(at(0.0005, 0, 0.8), [
    "quantiles at a busy processor",
    "short round trips at a busy processor",
  ]);
});

test("a minimal system only queues, and a fully configured one uses all that apply", () => {
  assert.deepEqual(unrepresented(all, PLAIN, workload.poisson(1)), ["queueing"]);
  const load = workload.onOff(
    1,
    { on: 1, off: 1 },
    {
      payload: lognormal({ mean: 10_000, scv: 4 }),
      reads: 0.5,
      popularity: popularity.zipf(10),
      clients: "B",
      timeout: 1,
    },
  );
  const either = ["in-order links", "overtaken appends"];
  // These features need another protocol, no batch delay, a busy CPU, a changing load, or no sites.
  const elsewhere = [
    "jitter at a busy processor",
    "quantiles at a busy processor",
    "short round trips at a busy processor",
    "interfering commands",
    "concurrent proposers",
    "commands that wait for skipped slots",
    "disk writes in step with commands",
    "batches of a busy leader",
    "changing load",
    "requests timed by replies",
    "users who share a batch",
    "batches to several brokers in step",
    "users in step at several disks",
    "reads that bypass the log",
    "long chains of dependencies",
    "forwarding",
    "scans",
    "delays by pair of nodes",
  ];
  assert.ok(unrepresented(all, PLAIN, workload.replay([1, 2, 4])).includes("changing load"));
  const ofRaft = FEATURES.filter((feature) => !elsewhere.includes(feature));
  const eager = { ...EVERYTHING, settings: { batchMax: 8 } };
  assert.ok(unrepresented(all, eager, load).includes("batches of a busy leader"));
  assert.deepEqual(
    unrepresented(all, EVERYTHING, load),
    ofRaft.filter((feature) => feature !== either[1]),
  );
  const network = { ...EVERYTHING.network, order: "datagram" } as const;
  assert.deepEqual(
    unrepresented(all, { ...EVERYTHING, network }, load),
    ofRaft.filter((feature) => feature !== either[0] && feature !== "bunched requests"),
  );
  const calm = { ...PLAIN, network: networks.lan({ nodes: 3, rtt: 0.001, jitter: 0.1, order: "datagram" }) };
  assert.deepEqual(unrepresented(all, calm, load).includes("overtaken appends"), true);
  const other = { ...calm, protocol: "multi-paxos" };
  assert.deepEqual(unrepresented(all, other, load).includes("overtaken appends"), false);
});

test("EPaxos commands interfere if they often overlap on the same key", () => {
  const leaderless = { ...PLAIN, protocol: "epaxos" };
  const often = (load: ReturnType<typeof workload.poisson>, system: SystemSpec = leaderless): boolean =>
    unrepresented(all, system, load).includes("interfering commands");
  // At 1000/s and a 1 ms round trip, one command is in flight on average. With 10,000 keys, 0.01% conflict.
  assert.ok(often(workload.poisson(1000)) && !often(workload.poisson(1000, { keys: 10_000 })));
  assert.ok(!often(workload.poisson(1000, { reads: 1 })), "reads never interfere");
  assert.ok(often(workload.closed(1, { think: 1 })), "the rate of a closed loop is unknown");
  assert.ok(!often(workload.poisson(1000), PLAIN), "a log orders everything anyway");
});

test("clients colocated with the leader, or with any node if there is no leader, are not distant", () => {
  const far = (system: SystemSpec, at: string): boolean =>
    unrepresented(all, system, workload.poisson(1, { clients: at })).includes("client distance");
  const led = { ...PLAIN, settings: { initialLeader: 1 } };
  assert.deepEqual(
    ["leader", "node 1", "node 0"].map((at) => far(led, at)),
    [false, false, true],
  );
  assert.ok(!far({ ...PLAIN, protocol: "epaxos" }, "node 2"));
});

test("a mean-based model reports that its quantiles ignore mixed sizes and variable CPU times", () => {
  const named = (system: SystemSpec, payload: Parameters<typeof workload.poisson>[1]): readonly string[] =>
    unrepresented(models.leaderCommitLatency, system, workload.poisson(350, payload)).filter((feature) =>
      feature.startsWith("quantiles"),
    );
  const network = networks.lan({ nodes: 3, rtt: 0.001, bandwidth: 1e9 });
  // With 95% at 1 kB and 5% at 1 MB, the model's median is 40% too low.
  const sizes = mixture([
    { weight: 95, of: deterministic(1e3) },
    { weight: 5, of: deterministic(1e6) },
  ]);
  assert.deepEqual(named({ ...PLAIN, network }, { payload: sizes }), ["quantiles of mixed sizes"]);
  const processor = cpu({ receive: lognormal({ p50: 1e-5, p99: 2e-4 }) });
  assert.deepEqual(named({ ...PLAIN, cpu: processor }, {}), ["quantiles of uneven processor times"]);
  assert.deepEqual(named({ ...PLAIN, cpu: cpu({ receive: exponential(1e-5) }) }, {}), []);
});

test("unrepresented reports ignored and never-represented features, and rejects unknown ones", () => {
  const model = { id: "m", ignores: ["disk", "batching"] } as const;
  assert.deepEqual(unrepresented(model, EVERYTHING, workload.poisson(1)), [
    "disk",
    "batching",
    "bandwidth between sites",
    "slow start",
    "packet loss",
    "slowly varying delays",
    "cost of execution",
    "variable execution times",
    "serial execution",
    "blocking execution",
    "stalls",
    "unequal machines",
    "one fsync per record",
    "replies that wait for the local disk",
    "acknowledged commits",
  ]);
  assert.throws(() => unrepresented({ id: "m", ignores: ["disks" as never] }, PLAIN, workload.poisson(1)), {
    name: "UsageError",
    message: /^m: unknown feature "disks" \(known: .*; did you mean disk\?\)$/,
  });
  for (const one of modelIndex.values()) unrepresented(one, PLAIN, workload.poisson(1));
});

test("readDimension accepts names and products of units, and rejects anything else", () => {
  assert.equal(unitText(readDimension("t", "bandwidth")), "bit/s");
  assert.equal(unitText(readDimension("t", "s^2/bit")), "s^2/bit");
  assert.equal(unitText(readDimension("t", "1/s*B")), "1/s*B");
  assert.equal(unitText(readDimension("t", "one")), "1");
  assert.throws(() => readDimension("t", "seconds"), {
    message:
      't: dimension must be one of time, size, bandwidth, rate, timePerByte, one or a product such as "s^2/bit", got "seconds"',
  });
});

test("a model that covers the cost of execution still ignores variable execution times", () => {
  const ignored = (execute: number | Distribution): string[] =>
    unrepresented(models.routedCommitLatency, { ...PLAIN, cpu: cpu({ execute }) }, workload.poisson(1));
  assert.deepEqual(ignored(exponential(0.001)), ["variable execution times"]);
  assert.deepEqual(ignored(0.001), []);
  // The default model is the one that ignores the fewest features, so a model without any execution must count both.
  const system = { ...PLAIN, cpu: cpu({ execute: exponential(0.001) }) };
  assert.equal(unrepresented(models.leaderCommitLatency, system, workload.poisson(1)).length, 2);
});

test("disk writes are in step with commands if both are constant, nearly equal, and the CPU is busy", () => {
  const isInStep = (fsync: number | Distribution, busiest = 0.7): boolean => {
    const system = { ...PLAIN, cpu: cpu({ execute: 0.001 }), disk: disk.fsync(fsync) };
    return isActive("disk writes in step with commands", system, workload.poisson(1), busiest);
  };
  assert.deepEqual(
    [0.0007, 0.0009, 0.001, 0.00105].map((fsync) => isInStep(fsync)),
    [false, true, true, false],
  );
  assert.deepEqual([isInStep(exponential(0.001)), isInStep(0.001, 0.3)], [false, false]);
});
