/**
 * Compares the simulated EPaxos fast path with two models: one that uses only the RTT matrix, and one that
 * includes queueing.
 */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { distributionFrom, exponential } from "../../../../lib/core/distributions.ts";
import { cpu, disk } from "../../../../lib/core/spec/machines.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { Mbps, ms, us } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { models } from "../../../../lib/models/index.ts";
import { epaxos } from "../../../../lib/protocols/builders.ts";
import { protocolNamed } from "../../../../lib/protocols/index.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { simulateRun } from "../../../../lib/simulation/timed/run.ts";
import { study } from "../../../../lib/study/study.ts";
import { assertAgreesAtRandom, type Draw, drawPorts, drawProcessor } from "./random-systems.fixture.ts";

after(closeWorkers);

/** Enough keys that concurrent operations practically never conflict. */
const KEYS = 1_000_000;
const everywhere = (nodes: number): string[] => Array.from({ length: nodes }, (_, i) => `node ${i}`);

test("five and seven replicas commit with the nearest 2 and 4 others, as wanCommit predicts", () => {
  for (const sites of [
    ["Dallas", "Frankfurt", "London", "Tokyo", "Sydney"],
    ["Dallas", "Frankfurt", "London", "Tokyo", "Sydney", "Toronto", "Osaka"],
  ]) {
    const net = network.fromRttMatrix("data/rtt/ibm-cloud-regions-2026.csv", {
      place: Object.fromEntries(sites.map((site) => [site, 1])),
    });
    const roundTrips = net.oneWay.map((row) => row.map((oneWay) => 2 * distributionFrom(oneWay).mean));
    for (const [client, site] of sites.entries()) {
      const commits: number[] = [];
      simulateRun(
        protocolNamed("epaxos"),
        epaxos({ network: net, rpcTimeout: 10 }),
        workload.deterministic(1, { clients: site, keys: 1000 }),
        { seed: 1, operations: 12, completion: (commit) => commits.push(commit) },
      );
      const { leaderlessLatency } = models.wanCommit({ roundTrips, client, leader: 0 });
      // Skip the first commands, from which a replica learns its nearest peers.
      for (const commit of commits.slice(6))
        assert.ok(Math.abs(commit - leaderlessLatency) < 1e-6, `${site}: ${commit} and ${leaderlessLatency}`);
    }
  }
});

test("with bursts released by fsyncs, the model is within 5% for one or three command leaders", async () => {
  // Ignoring the bursts would make the mean 5.6% too low when one replica leads 5000 commands per second.
  const disks = { exponential: disk.fsync(exponential(0.002)), constant: disk.fsync(ms(1)) };
  const result = await study({
    title: "disks of EPaxos",
    system: ({
      fsync,
    }: {
      readonly fsync: keyof typeof disks;
      readonly leaders: number;
      readonly rate: number;
    }) =>
      epaxos({
        network: network.lan({ nodes: 3, rtt: ms(20) }),
        disk: disks[fsync],
        cpu: cpu({ receive: us(10), send: us(10) }),
      }),
    workload: ({ rate, leaders }) => workload.poisson(rate, { keys: KEYS, clients: everywhere(leaders) }),
  })
    .zip({ fsync: ["exponential", "constant"], leaders: [1, 3], rate: [5000, 5000] })
    .compareWith(models.leaderlessCommitLatency, { tolerance: 0.05, map: { commitLatency: "commitLatency" } })
    .run({ seed: 1, precision: 0.02, operations: 6000, progress: false });
  for (const { point, comparisons } of result.rows)
    assert.equal(comparisons[0].verdict, "agrees", `${JSON.stringify(point)}: error ${comparisons[0].error}`);
});

/** Draws a cluster with random distances, machines, and load. */
const draw: Draw = (one, random) => {
  const furthest = one(0.002, 0.02, 0.1);
  const nodes = one(3, 4, 5, 7);
  const alike = one(true, false);
  const rtts = Array.from({ length: nodes - 1 }, () => furthest * (alike ? 1 : 0.3 + random.uniform()));
  const ports = drawPorts(one);
  const machines = drawProcessor(one, one(1, 2));
  const disks = one({}, {}, { disk: disk.fsync(ms(1)) }, { disk: disk.fsync({ p50: ms(1), p99: ms(5) }) });
  const order = one("stream", "stream", "datagram");
  const clients = one(["node 0"], ["node 0", "node 1"], everywhere(nodes));
  const load = workload.poisson(one(20, 200, 1000, 2500), {
    payload: Object.keys(ports).length > 0 ? one(0, 1000, 5000) : 0,
    reads: one(0, 0.5),
    keys: KEYS,
    clients,
  });
  const jitter = one(0, 0.1, 0.3);
  return {
    system: epaxos({ network: network.star({ rtts, order, jitter, ...ports }), ...machines, ...disks }),
    load,
  };
};

test("the leaderless model is within 5% (median 1%) on 3 random systems at up to 60% load", () =>
  assertAgreesAtRandom(
    "leaderlessCommitLatency",
    3,
    0.6,
    ["busiestCpu", "busiestEgress", "busiestIngress"],
    draw,
  ));

test("messages in a burst queue at a receiver that is slower than the sender", async () => {
  // Treating the messages as separate arrivals would make the mean 9% too low.
  const result = await study({
    title: "bursts of messages",
    system: () =>
      epaxos({
        network: network.star({ rtts: [ms(25), ms(15)] }),
        disk: disk.fsync(exponential(0.002)),
        cpu: cpu({ receive: exponential(50e-6), send: us(10) }),
      }),
    workload: () => workload.poisson(4500, { keys: KEYS, clients: ["node 0", "node 1"] }),
  })
    .compareWith(models.leaderlessCommitLatency, { tolerance: 0.05, map: { commitLatency: "commitLatency" } })
    .run({ seed: 1, precision: 0.01, operations: 6000, progress: false });
  const [{ verdict, error }] = result.rows[0].comparisons;
  assert.equal(verdict, "agrees", `error ${error}`);
});

test("the model includes head-of-line blocking on ordered links", async () => {
  // Jitter alone, without blocking, would give 112 ms.
  const result = await study({
    title: "ordered links",
    system: () => epaxos({ network: network.lan({ nodes: 5, rtt: ms(100), jitter: 0.3 }) }),
    workload: () => workload.poisson(200, { keys: KEYS, clients: ["node 0"] }),
  })
    .compareWith(models.leaderlessCommitLatency, {
      tolerance: 0.025,
      map: { commitLatency: "commitLatency" },
    })
    .run({ seed: 1, precision: 0.008, operations: 3000, progress: false });
  const [{ verdict, error }] = result.rows[0].comparisons;
  assert.equal(verdict, "agrees", `error ${error}`);
});

test("a payload is sent once per peer, because a commit only refers to its command", async () => {
  // Two copies take 16 ms. If the commit carried two more, the link could not sustain the load.
  const result = await study({
    title: "payloads on a slow link",
    system: () => epaxos({ network: network.lan({ nodes: 3, rtt: ms(20), bandwidth: Mbps(100) }) }),
    workload: () => workload.poisson(40, { keys: KEYS, payload: 1e5, clients: ["node 0"] }),
  })
    .compareWith(models.leaderlessCommitLatency, { tolerance: 0.05, map: { commitLatency: "commitLatency" } })
    .run({ seed: 1, precision: 0.01, operations: 3000, progress: false });
  const [{ verdict, error }] = result.rows[0].comparisons;
  assert.equal(verdict, "agrees", `error ${error}`);
});
