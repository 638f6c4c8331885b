/** Default models at settings whose results follow by hand. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sum } from "../../core/math/sum.ts";
import { classesOf, followingLoad } from "../../models/balancing/balanced-pool.ts";
import { hedgedQueue } from "../../models/balancing/hedged-queue.ts";
import { naturalBatchLatency } from "../../models/consensus/routes/natural-batch-latency.ts";
import { rumourSpread } from "../../models/membership/rumour-spread.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { batchedAnswers } from "../../models/services/continuous-batching.ts";
import { twoPhaseCommitFlow } from "../../models/transactions/two-phase-commit-flow.ts";
import { scenario } from "../../scenario/scenario.ts";
import { slow } from "../../slow.fixture.ts";
import { type Prediction, predict } from "./comparison.ts";
import { chooseModels } from "./model-choice.ts";

function predicted(name: string, settings: object, metric = "commitLatency"): Prediction | undefined {
  const described = scenario(name, settings as never);
  const one = { point: {}, system: described.system(), workload: described.workload() };
  return chooseModels([one], () => [metric]).map((spec) => predict(spec, one))[0];
}

test("with one append in flight, the round trip and the fsync are the service time of an M/D/1 queue", () => {
  const settings = { hardware: "ideal", rtt: "1 ms", fsync: "4 ms", pipeline: 1, rate: 120 };
  const latency = predicted("raft", { ...settings, cpuSend: "1 ns" })?.outputs?.commitLatency;
  near(Number(latency), 0.005 * (1 + 0.6 / (2 * 0.4)), 0.001);
});

test("other short pipelines with a disk are named as an omission", () => {
  const isNamed = (pipeline: number, fsync: string): boolean | undefined =>
    predicted("raft", { pipeline, fsync, rate: 20 })?.notRepresented.includes(
      "a short pipeline behind a disk",
    );
  assert.deepEqual(
    [isNamed(1, "4 ms"), isNamed(2, "4 ms"), isNamed(1, "exponential(mean=4 ms)"), isNamed(9, "4 ms")],
    [false, true, true, false],
  );
});

test("users of Redis take turns at the disk, and wait for two fsyncs", () => {
  const settings = { appendonly: "yes", appendfsync: "always", fsync: "2 ms", users: 50 };
  near(Number(predicted("redis-sentinel", settings)?.outputs?.clientLatency), 0.004, 0.001);
});

test("the standbys of PostgreSQL are no omission", () => {
  const found = predicted("postgres", { synchronous_standby_names: "ANY 1 (*)", fsync: "1 ms" });
  assert.deepEqual([found?.inapplicable, found?.ignoredSettings], [null, undefined]);
});

test("a standby that acknowledges before its disk write saves one fsync", () => {
  const latency = (synchronous_commit: string): number => {
    const settings = { synchronous_standby_names: "s1", fsync: "2 ms", rate: 0.1, synchronous_commit };
    return Number(predicted("postgres", settings)?.outputs?.commitLatency);
  };
  near(latency("on") - latency("remote_write"), 0.002, 0.01);
});

test("a link between sites rules a model out if it is busy, or if it may limit the capacity", () => {
  const wan = { rtts: "50 ms,50 ms", payload: "1 kB", siteBandwidth: "10 Mbit/s" };
  // Two copies of 0.8 ms each fill half of a link at 312 requests per second.
  assert.ok(predicted("raft", { ...wan, rate: 300 }));
  assert.equal(predicted("raft", { ...wan, rate: 320 }), undefined);
  assert.equal(predicted("raft", wan, "capacity"), undefined);
});

test("the p99 of a fan-out at an idle pool is that of the slowest of its exponential parts", () => {
  const idle = { hardware: "ideal", rtt: 0, servers: 4, serviceTime: "1 s", rate: 1e-6, policy: "random" };
  const p99 = predicted("balancer", { ...idle, fanOut: 2 }, "commitLatency.p99")?.outputs?.commitLatencyP99;
  near(Number(p99), -Math.log(1 - Math.sqrt(0.99)), 0.001);
});

slow("a request that needs every server gains nothing from a policy", () => {
  const pool = { hardware: "ideal", rtt: 0, servers: 4, serviceTime: "1 s", rate: 0.5, fanOut: 4 };
  const [blind, informed] = ["random", "shortest-queue"].map((policy) =>
    Number(predicted("balancer", { ...pool, policy })?.outputs?.commitLatency),
  );
  near(informed, blind, 1e-9);
});

test("the tail of a station needs a single random CPU time, unless a service time replaces them", () => {
  const cpu = { hardware: "ideal", cpuReceive: "exponential(mean=1 ms)", rate: 500 };
  const p99 = (settings: object): number | undefined =>
    predicted("station", { ...cpu, ...settings }, "commitLatency.p99")?.outputs?.commitLatencyP99;
  near(Number(p99({})), Math.log(100) / 500, 0.001);
  assert.equal(p99({ cpuSend: "0.2 ms" }), undefined);
});

test("a ReadIndex read takes one round trip if it is alone, and half of the previous round as well under load", () => {
  const reads = { hardware: "ideal", rtt: "10 ms", reads: "readIndex", readShare: 1 };
  const latency = (rate: number): number =>
    Number(predicted("raft", { ...reads, rate })?.outputs?.commitLatency);
  near(latency(0.01), 0.01, 0.001);
  near(latency(100), 0.01 + 0.005 / (1 + Math.exp(-1)), 0.001);
  near(latency(5000), 0.015, 0.001);
});

test("a confirmation waits behind the votes of a follower whose disk is always busy", () => {
  const mix = { hardware: "ideal", rtt: "10 ms", fsync: "2 ms", reads: "readIndex", rate: 1e6 };
  // The current write has 1 ms left and the next takes 2 ms. A write of the log waits as long.
  near(
    Number(predicted("raft", { ...mix, readShare: 0.5 })?.outputs?.commitLatency),
    (0.013 * 1.5 + 0.013) / 2,
    0.01,
  );
});

test("reads of ZooKeeper are local, and those of a backup may go to the primary", () => {
  const idle = { hardware: "ideal", rtt: "10 ms", readShare: 0.75, clients: "node 1", rate: 0.01 };
  const latency = (name: string, more: object): number =>
    Number(predicted(name, { ...idle, ...more })?.outputs?.commitLatency);
  near(latency("zab", {}), 0.25 * 0.02, 0.001);
  near(latency("primary-backup", { acks: 1, reads: "nearest" }), 0.25 * 0.02, 0.001);
  near(latency("primary-backup", { acks: 1, reads: "primary" }), 0.25 * 0.02 + 0.75 * 0.01, 0.001);
  assert.equal(predicted("zab", { ...idle, reads: "sync" }), undefined);
});

slow("users share one batch, fill batches, or are left over", () => {
  const leader = { hardware: "ideal", cpuReceive: "1 ns", rtt: "10 ms", batchMax: 10 };
  const latency = (users: number, batchDelay: string): number =>
    Number(predicted("raft", { ...leader, users, batchDelay })?.outputs?.clientLatency);
  near(latency(9, "4 ms"), 0.014, 0.001);
  near(latency(10, "4 ms"), 0.01, 0.001);
  // Five of 15 users wait out a short delay. With a long one, ten users complete per round trip.
  near(latency(15, "3 ms"), 0.011, 0.001);
  near(latency(15, "40 ms"), 0.015, 0.001);
});

test("a user whose software is slow half of the time misses a second fsync as often", () => {
  const settings = {
    hardware: "ideal",
    rtt: 0,
    fsync: "10 ms",
    users: 50,
    requestDelay: "uniform(min=5 ms, max=15 ms)",
  };
  near(Number(predicted("raft", settings)?.outputs?.clientLatency), 0.025, 0.01);
});

test("the client's percentiles include a random delay in software", () => {
  const settings = { hardware: "ideal", rtt: "10 ms", rate: 0.01, requestDelay: "exponential(mean=2 ms)" };
  const quantile = (label: string): number =>
    Number(predicted("raft", settings, `clientLatency.p${label}`)?.outputs?.[`clientLatencyP${label}`]);
  near(quantile("99"), 0.01 + 0.002 * Math.log(100), 0.001);
  near(quantile("50"), 0.01 + 0.002 * Math.log(2), 0.001);
});

test("two random times of a client have a p99 within 8% above that of their sum", () => {
  const pool = {
    rtt: 0,
    servers: 1,
    hardware: "ideal",
    serviceTime: "1 s",
    requestDelay: "exponential(mean=1 s)",
    rate: 1e-6,
  };
  const p99 = Number(predicted("balancer", pool, "clientLatency.p99")?.outputs?.clientLatencyP99);
  // The p99 of an Erlang distribution with two stages solves (1 + t) exp(−t) = 0.01.
  assert.ok(p99 > 6.638 && p99 < 1.08 * 6.638, String(p99));
});

test("hedging at M/M/1 servers matches its closed form, and overloads busy ones", () => {
  const pool = {
    hardware: "ideal",
    rtt: 0,
    servers: 100,
    serviceTime: "1 s",
    policy: "random",
    hedgeDelay: "2 s",
  };
  const exact = hedgedQueue({ arrivalRate: 0.3, serviceTime: 1, hedgeDelay: 2 });
  const found = predicted("balancer", { ...pool, rate: 30 }, "commitLatency.p99")?.outputs;
  near(Number(found?.utilisation), exact.utilisation, 0.002);
  near(Number(found?.commitLatency), exact.responseTime, 0.005);
  near(Number(found?.commitLatencyP99), exact.responseTimeQuantile, 0.01);
  assert.ok(predicted("balancer", { ...pool, rate: 70 })?.unstable);
});

slow("least connections treats idle servers alike, and keeps busy ones equally full", () => {
  const pool = { hardware: "ideal", rtt: 0, servers: 4, fastServers: 2, fastSpeed: 3, serviceTime: "1 s" };
  const at = (more: object) => predicted("balancer", { ...pool, policy: "least-connections", ...more });
  near(Number(at({ rate: 1e-4 })?.outputs?.commitLatency), (1 + 1 / 3) / 2, 0.001);
  // With equal numbers of requests, the servers complete them in proportion to their speeds.
  near(Number(at({ rate: 800, workers: 200 })?.outputs?.commitLatency), 1 / 2, 0.02);
  assert.ok(at({ rate: 8.1 })?.unstable);
  assert.equal(at({ rate: 6, policy: "d-choices" }), undefined);
});

test("conflicts of EPaxos across regions choose the model that has them, unless chains are long", () => {
  const at = (conflictRate: number) => predicted("epaxos", { testbed: "regions", rate: 50, conflictRate });
  assert.equal(at(0.1)?.model, "epaxosWanCommit");
  assert.deepEqual(
    [at(0.1)?.notRepresented.includes("long chains of dependencies"), at(1)],
    [false, undefined],
  );
});

slow("with many keys, the client's own group takes part in a transaction as often as any other", () => {
  const shards = { hardware: "ideal", rtt: "10 ms", fsync: "1 ms", participants: 2, rate: 0.01 };
  const disk = (keys: number): number =>
    Number(
      predicted("two-phase-commit", { ...shards, nodes: 4, clients: "leader", keys })?.outputs
        ?.diskUtilisation,
    );
  // The coordinator writes its decision, and a participant writes two records.
  near(disk(1), 0.01 * 0.003, 0.01);
  near(disk(1000), 0.01 * 0.002, 0.01);
});

test("the p99 of a lone producer's records is their whole linger", () => {
  const log = {
    hardware: "ideal",
    rtt: "1 ms",
    acks: "leader",
    linger: "50 ms",
    batchSize: "1 MB",
    rate: 1000,
  };
  const found = predicted("log", log, "commitLatency.p99")?.outputs;
  near(Number(found?.commitLatencyP99), 0.051, 0.01);
});

test("an LLM server with one place in its batch is an M/M/1 queue", () => {
  const one = {
    stepBase: 0.001,
    stepRequest: 0,
    stepContext: 0,
    promptToken: 0,
    answer: 1000,
    mostRunning: 1,
  };
  const { firstToken } = batchedAnswers({ ...one, arrivalRate: 0.5 });
  near(firstToken, 1 + 0.0015, 1e-9);
});

test("a single server has a model, which counts the bytes of a request over loopback", () => {
  const alone = { hardware: "ideal", nodes: 1, rate: 0.01, fsync: "1 ms", payload: "1 MB" };
  const bytes = { cpuPerByte: "2 ns/B", loopback: "true" };
  for (const name of ["raft", "zab", "primary-backup"])
    near(Number(predicted(name, { ...alone, ...bytes })?.outputs?.commitLatency), 0.003, 0.001);
});

slow("a disk whose time goes into bytes serves batches like a gated M/D/1 queue", () => {
  const disk = {
    hardware: "ideal",
    nodes: 1,
    headerBytes: 0,
    fsync: "1 ns",
    diskBandwidth: "1 MB/s",
    payload: "1 kB",
  };
  // A Markov chain of the records per write, N' = max(1, Poisson(0.7 N)), gives E[N] and E[N²].
  let shares = Array.from({ length: 150 }, (_, n) => Number(n === 1));
  for (let step = 0; step < 100; step++) {
    const next = shares.map(() => 0);
    for (const [n, share] of shares.entries())
      for (let k = 0, p = Math.exp(-0.7 * n); k < next.length; p *= (0.7 * n) / ++k)
        next[Math.max(1, k)] += share * p;
    shares = next;
  }
  const [first, second] = [1, 2].map((power) => sum(shares.map((share, n) => share * n ** power)));
  const expected = 0.001 * (1 + 0.7 * (0.5 + 0.7) * (second / first));
  near(Number(predicted("raft", { ...disk, rate: 700 })?.outputs?.commitLatency), expected, 0.02);
});

test("a limit on connections to unequal servers counts only if requests reach it", () => {
  const pool = { servers: 2, fastServers: 1, fastSpeed: 2, serviceTime: "1 s", policy: "random", rate: 1 };
  // The slow server is an M/M/1 queue at half load, so a request finds it full with probability 2^−limit.
  assert.equal(predicted("balancer", { ...pool, serverLimit: 6 }), undefined);
  assert.equal(
    predicted("balancer", { ...pool, serverLimit: 7 })?.outputs?.commitLatency,
    predicted("balancer", pool)?.outputs?.commitLatency,
  );
});

test("a producer's slots last one, one, and one and a half fetch rounds besides its own trip", () => {
  const log = {
    hardware: "ideal",
    rtt: "10 ms",
    payload: "1 kB",
    batchSize: "10 kB",
    partitions: 1,
    acks: "all",
  };
  for (const [inFlight, seconds] of [
    [1, 0.02],
    [2, 0.02],
    [5, 0.025],
  ])
    near(
      Number(predicted("log", { ...log, inFlight, rate: 10 }, "capacity")?.outputs?.impliedCapacity),
      (10 * inFlight) / seconds,
      0.001,
    );
});

test("timed bursts to several brokers are named as an omission", () => {
  const kafka = { brokers: 3, "num.partitions": 32, keys: 10_000, rate: 10_000, "linger.ms": 100 };
  const isNamed = (size: number): boolean | undefined =>
    predicted("kafka", { ...kafka, "batch.size": size })?.notRepresented.includes(
      "batches to several brokers in step",
    );
  assert.deepEqual([isNamed(1e6), isNamed(16_384)], [true, false]);
});

test("a delay adds itself to gossip between two nodes, and slows the growth among many", () => {
  const spread = (nodes: number, delay: number): number =>
    rumourSpread({ nodes, delay }).untilAllKnowPeriodic;
  near(spread(2, 3) - spread(2, 0), 3, 1e-9);
  // With one push per round and a delay of e rounds, the growth rate r = exp(−r e) is 1/e.
  near(spread(4, Math.E) - spread(4, 0), Math.E + (1 / 2 + 1 / 3) * (Math.E - 1), 1e-9);
  const at = (rtt: string): number =>
    Number(predicted("gossip", { nodes: 2, rtt }, "untilAllKnow")?.outputs?.untilAllKnowPeriodic);
  near(at("3 s") - at("1 s"), 1, 1e-9);
});

test("a request's tokens are slower than the mean step, unless it runs alone", () => {
  const costs = {
    stepBase: 0.01,
    stepRequest: 0.01,
    stepContext: 0,
    promptToken: 0,
    answer: 100,
    arrivalRate: 0.25,
  };
  near(batchedAnswers({ ...costs, mostRunning: 1 }).betweenTokens, 0.02, 1e-9);
  // Without a limit, the server is an M/M/1 queue with processor sharing and one permanent customer.
  near(batchedAnswers({ ...costs, mostRunning: 1000 }).betweenTokens, 0.02 / (1 - 0.25), 1e-9);
});

test("more cores multiply the capacity of a leader that batches, but do not shorten a lone request", () => {
  const given = {
    oneWay: Array(3).fill(Array(3).fill(0.001)),
    clients: [{ replica: 0, share: 1, roundTrip: null }],
  };
  const at = (cores: number) =>
    naturalBatchLatency({ ...given, arrivalRate: 1e-3, cpuReceive: 1e-4, cpuSend: 1e-4, cores });
  near(at(4).saturation, at(1).saturation / 4, 0.001);
  near(at(4).commitLatency, at(1).commitLatency, 0.001);
});

test("consensus models give any percentile, up to the resolution of their bins", () => {
  const settings = { hardware: "ideal", nodes: 1, fsync: "exponential(mean=1 ms)", rate: 0.01 };
  const p95 = (name: string): number =>
    Number(predicted(name, settings, "clientLatency.p95")?.outputs?.clientLatencyP95);
  near(p95("raft"), 0.001 * Math.log(20), 0.01);
  // A flow merges its bins once more.
  near(p95("zab"), 0.001 * Math.log(20), 0.03);
});

test("two users fill a batch of two", () => {
  const leader = { hardware: "ideal", cpuReceive: "1 ns", rtt: "10 ms", batchMax: 2, batchDelay: "4 ms" };
  near(Number(predicted("raft", { ...leader, users: 2 })?.outputs?.clientLatency), 0.01, 0.001);
});

test("the tail of the clients' trips is that of the farthest site, in any order", () => {
  const p99 = (clients: string): number => {
    const settings = { hardware: "ideal", rtts: "10 ms,100 ms", jitter: 0.2, rate: 0.01, clients };
    return Number(predicted("raft", settings, "clientLatency.p99")?.outputs?.clientLatencyP99);
  };
  near(p99("node 1,node 2"), p99("node 2,node 1"), 1e-6);
});

test("an overloaded pool that follows the load divides the requests by speed", () => {
  // One server of speed 3 and two of speed 1, each with two workers, can do 10 units of work.
  const shares = (load: number): number[] =>
    followingLoad(classesOf(3, 1, 3, []), "shortest", 2, 2, load).map(({ share }) => share);
  assert.deepEqual(shares(4), [0.6, 0.2]);
  assert.ok(shares(0.1)[0] < 0.5, "idle servers tie, whatever their speed");
});

test("the flow of two-phase commit covers many keys only if all groups participate", () => {
  const inputs = (participants: number): unknown => {
    const described = scenario("two-phase-commit", { nodes: 9, replicas: 3, keys: 2, participants });
    return twoPhaseCommitFlow.fromSystem?.(described.system(), described.workload());
  };
  assert.ok(inputs(3));
  assert.throws(() => inputs(2), /keys must be 1 unless all groups participate/);
});
