/** Compares message-flow models with simulations of random systems. Tolerances were fixed in advance. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exponential } from "../../../../lib/core/distributions.ts";
import { cpu, disk } from "../../../../lib/core/spec/machines.ts";
import type { SystemSpec, WorkloadSpec } from "../../../../lib/core/spec/system.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { ms, us } from "../../../../lib/core/units.ts";
import { network } from "../../../../lib/input/rtt/matrix.ts";
import { modelNamed } from "../../../../lib/models/index.ts";
import { fastPaxos, mencius, pigPaxos, zab } from "../../../../lib/protocols/builders.ts";
import { closeWorkers } from "../../../../lib/runs/threads.ts";
import { study } from "../../../../lib/study/study.ts";
import {
  assertAgreesAtRandom,
  type Choose,
  type Draw,
  drawPorts,
  drawProcessor,
} from "./random-systems.fixture.ts";

after(closeWorkers);

type Group = { readonly network: SystemSpec["network"] };

/**
 * Returns a generator of clusters with random distances, machines, and loads. `build` and `places` draw the
 * protocol-specific settings and client locations.
 */
function drawOf(
  build: (group: Group, nodes: number, one: Choose) => SystemSpec,
  places: (nodes: number, one: Choose) => readonly string[],
  orders: readonly ("stream" | "datagram")[],
  reads: number,
): Draw {
  return (one, random) => {
    const furthest = one(0.002, 0.02, 0.1);
    const nodes = one(4, 5, 7);
    const alike = one(true, false);
    const rtts = Array.from({ length: nodes - 1 }, () => furthest * (alike ? 1 : 0.3 + random.uniform()));
    const ports = drawPorts(one);
    const machines = drawProcessor(one);
    const disks = one(
      {},
      { disk: disk.fsync(exponential(0.002)) },
      { disk: disk.fsync({ p50: ms(1), p99: ms(5) }) },
    );
    const net = network.star({ rtts, order: one(...orders), jitter: one(0, 0.1, 0.3), ...ports });
    const load = workload.poisson(one(20, 200, 1000, 2500), {
      payload: Object.keys(ports).length > 0 ? one(0, 1000, 5000) : 0,
      reads: one(0, reads),
      clients: places(nodes, one),
    });
    return { system: build({ network: net, ...machines, ...disks }, nodes, one), load };
  };
}

const everywhere = (nodes: number): string[] => Array.from({ length: nodes }, (_, i) => `node ${i}`);
const BUSIEST = ["busiestCpu", "busiestEgress", "busiestIngress"];

const zabs = drawOf(zab, (nodes, one) => one(["node 0"], everywhere(nodes)), ["stream"], 0);
test("the Zab model is within 5% (median 1%) on 3 random systems at up to 60% load", () =>
  assertAgreesAtRandom("zabCommitLatency", 3, 0.6, BUSIEST, zabs));

const pigs = drawOf(
  (group, nodes, one) => pigPaxos({ ...group, groups: one(1, 2, nodes - 1) }),
  (_nodes, one) => one(["leader"], ["node 1"]),
  ["stream", "datagram"],
  0.5,
);
test("the PigPaxos model is within 5% (median 1%) on 4 random systems at up to 60% load", () =>
  assertAgreesAtRandom("pigPaxosCommitLatency", 4, 0.6, BUSIEST, pigs));

const alone = (_nodes: number, one: Choose): readonly string[] => [one("node 0", "node 1")];
const inTurn = drawOf(mencius, alone, ["stream", "datagram"], 0.5);
test("the Mencius model is within 5% (median 3%) on 3 random systems at up to 60% load", () =>
  assertAgreesAtRandom("menciusCommitLatency", 3, 0.6, BUSIEST, inTurn, 0.03));

const fast = drawOf(fastPaxos, alone, ["stream", "datagram"], 0.5);
test("the Fast Paxos model is within 5% (median 3%) on 3 random systems at up to 60% load", () =>
  assertAgreesAtRandom("fastPaxosCommitLatency", 3, 0.6, BUSIEST, fast, 0.03));

/** Asserts that a model predicts one system's commit latency within a tolerance. */
async function assertWithin(
  name: string,
  tolerance: number,
  system: SystemSpec,
  load: WorkloadSpec,
): Promise<void> {
  const result = await study({ title: name, system, workload: load })
    .compareWith(modelNamed(name), { tolerance, map: { commitLatency: "commitLatency" } })
    .run({ seed: 1, precision: 0.005, operations: 4000, progress: false });
  const [{ verdict, error }] = result.rows[0].comparisons;
  assert.equal(verdict, "agrees", `${name}: error ${error}`);
}

test("the model includes reordering by relays at different distances (18% too low without it)", () =>
  assertWithin(
    "pigPaxosCommitLatency",
    0.03,
    pigPaxos({ network: network.star({ rtts: [ms(6), ms(24), ms(12), ms(18)] }), groups: 1 }),
    workload.poisson(500),
  ));

test("the model includes bursts released by head-of-line blocking (3% too low without them)", () =>
  assertWithin(
    "zabCommitLatency",
    0.015,
    zab({
      network: network.lan({ nodes: 5, rtt: ms(100), jitter: 0.3 }),
      heartbeatInterval: 1,
      electionTimeoutMin: 10,
    }),
    workload.poisson(200),
  ));

test("the model lets several cores process the burst released by an fsync (36% too high with one core)", () =>
  assertWithin(
    "zabCommitLatency",
    0.05,
    zab({
      network: network.lan({ nodes: 5, rtt: ms(1), jitter: 0.05 }),
      cpu: cpu({ receive: us(50), send: us(20), cores: 4 }),
      disk: disk.fsync(exponential(0.001)),
    }),
    workload.poisson(7500),
  ));
