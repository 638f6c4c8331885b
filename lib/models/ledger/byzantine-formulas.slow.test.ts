/** Checks the BFT models against simulations, which share no code with them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { hotstuff, mysticeti, narwhal, pbft, tendermint } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { blockBandwidth, byzantineCosts } from "./byzantine-costs.ts";
import { certifiedRounds } from "./certified-rounds.ts";
import { pbftCommitLatency } from "./pbft-commit-latency.ts";
import { lostViews, rotatingLeaders } from "./rotating-leaders.ts";

type System = ReturnType<typeof pbft>;

const load = (rate: number) => workload.poisson(rate, { clients: ["node 0"], timeout: 60 });

const runOf = (system: System, rate: number, operations = 400) =>
  simulateRun(protocolNamed(system.protocol), system, load(rate), {
    seed: 1,
    warmUp: 50,
    operations,
    history: "keep",
    maxSeconds: 1000,
  });

function near(found: number, right: number, within: number): void {
  assert.ok(Math.abs(found / right - 1) <= within, `${found}, expected ${right} within ${100 * within}%`);
}

const NAMES = { pbft: ["batchTime", "signaturesPerBatch"], others: ["blockTime", "signaturesPerBlock"] };

test("the messages, signatures, and delays per decision match simulation", () => {
  for (const build of [pbft, tendermint, hotstuff])
    for (const nodes of [4, 7]) {
      const system = build({ network: networks.lan({ nodes, rtt: ms(100) }) });
      const protocol = system.protocol as "pbft" | "tendermint" | "hotstuff";
      const { messages, own } = runOf(system, 5);
      const costs = byzantineCosts({ protocol, nodes });
      const [time, checked] = protocol === "pbft" ? NAMES.pbft : NAMES.others;
      const { request, transactions, checkpoint, propose, prePrepare, ...votes } = messages.sentByKind;
      const proposed = (propose ?? prePrepare) / (nodes - 1);
      const all = Object.values(votes).reduce((sum, sent) => sum + sent, propose ?? prePrepare);
      assert.ok([request, transactions].some((sent) => sent !== undefined) && checkpoint !== -1);
      near(all / proposed, costs.messages, 0.01);
      near(own[checked], costs.signatures, 0.02);
      // The tolerance covers signature operations, which take about 50 µs each.
      near(own[time], costs.delays * ms(50), 0.01);
    }
});

test("the messages and signatures per Narwhal header match simulation", () => {
  for (const [rule, nodes] of [
    ["tusk", 4],
    ["bullshark", 7],
  ] as const) {
    const system = narwhal({ network: networks.lan({ nodes, rtt: ms(100) }), rule });
    const { messages, own } = runOf(system, 20, 1000);
    const { header, vote, certificate } = messages.sentByKind;
    const costs = byzantineCosts({ protocol: rule, nodes });
    near((header + vote + certificate) / (header / (nodes - 1)), costs.messages, 0.02);
    near(own["signaturesPerHeader"], costs.signatures, 0.05);
  }
});

test("the messages, signatures, and delays per Mysticeti block match simulation", () => {
  const nodes = 7;
  const system = mysticeti({ network: networks.lan({ nodes, rtt: ms(100) }), leaders: nodes, roundDelay: 0 });
  const { messages, own, seconds } = runOf(system, 20, 200);
  const costs = byzantineCosts({ protocol: "mysticeti", nodes });
  // Each round takes one delay and has one block per node.
  near(messages.sentByKind["block"] / (nodes * (seconds / ms(50))), costs.messages, 0.02);
  near(own["signaturesPerBlock"], costs.signatures, 0.02);
  near(own["blockTime"], costs.delays * ms(50), 0.02);
});

test("HotStuff's block latency matches simulation on a network with unequal links", () => {
  const rtt = [10, 30, 80, 120].map((here, i, all) =>
    all.map((there, j) => (i === j ? 0.001 : (here + there) / 1000)),
  );
  const sites = ["a", "b", "c", "d"];
  for (const each of [1, 2])
    for (const chain of [2, 3]) {
      const network = networks.fromMatrix({ sites, rtt, place: { a: each, b: each, c: each, d: each } });
      const system = hotstuff({ network, chain, signTime: 0, verifyTime: 0 });
      const { blockTime } = rotatingLeaders(rotatingLeaders.fromSystem?.(system, load(10)) as never);
      near(runOf(system, 20, 2000).own["blockTime"], blockTime, 0.02);
    }
});

test("the ordering latency of Tusk and Bullshark matches simulation", () => {
  // Site coordinates in ms, chosen so that no two certificates arrive at the same time.
  const map = [
    [0, 0],
    [31, 12],
    [58, 95],
    [120, 7],
    [87, 143],
    [204, 61],
    [9, 176],
  ];
  const sites = map.map((_, i) => `site ${i}`);
  const rtt = map.map(([x, y], i) =>
    map.map(([u, v], j) => (i === j ? 0.001 : Math.hypot(x - u, y - v) / 1000)),
  );
  // The tolerance is 5%, or 10% for Tusk, whose leaders are chosen at random.
  for (const [rule, within] of [
    ["bullshark", 0.05],
    ["tusk", 0.1],
  ] as const)
    for (const headerSize of [0, 1e6]) {
      const place = Object.fromEntries(sites.map((site) => [site, 1]));
      const system = narwhal({
        network: networks.fromMatrix({ sites, rtt, place }),
        rule,
        headerSize,
        batchDelay: 0,
        headerDelay: headerSize === 0 ? 10 : 0.4,
        noDelay: true,
        signTime: 0,
        verifyTime: 0,
        certificateTime: 0,
      });
      const clients = Array.from({ length: 7 }, (_, node) => `node ${node}`);
      const asked = workload.poisson(100, { clients, timeout: 60 });
      const { own } = simulateRun(protocolNamed("narwhal"), system, asked, {
        seed: 1,
        warmUp: 500,
        operations: 6000,
      });
      const given = certifiedRounds.fromSystem?.(system, asked) as never;
      near(own["orderTime"], certifiedRounds(given).orderTime, within);
    }
});

test("PBFT's client latency matches simulation at low and high load", () => {
  const rtt = [
    [0.001, 0.02],
    [0.02, 0.002],
  ];
  const network = networks.fromMatrix({ sites: ["a", "b"], rtt, place: { a: 3, b: 1 } });
  for (const rate of [10, 1000]) {
    const system = pbft({ network, batchLimit: 1, inFlight: 1000 });
    const served = runOf(system, rate, 4000).history.filter(({ outcome }) => outcome === "ok");
    const mean = served.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0) / served.length;
    const given = pbftCommitLatency.fromSystem?.(system, load(rate)) as never;
    near(pbftCommitLatency(given).clientLatency, mean, 0.05);
  }
});

test("the fraction of views and rounds lost to a crashed node matches simulation", () => {
  const nodes = 7;
  const system = { network: networks.lan({ nodes, rtt: ms(1) }), faults: [fault.crash({ node: 3, at: 0 })] };
  const hasty = { commitWait: 0.01, proposeTimeout: 0.05, voteTimeout: 0.05 };
  const lostOf = (rule: "hotstuff" | "tendermint") =>
    lostViews({ nodes, dead: 1, blockInterval: 1, timeout: 1, rule }).lostShare;
  near(runOf(hotstuff(system), 20, 1500).own["lostViewShare"], lostOf("hotstuff"), 0.05);
  const { own } = runOf(tendermint({ ...system, ...hasty }), 20, 1500);
  near(own["lostRoundShare"], lostOf("tendermint"), 0.05);
});

test("simulated throughput reaches two thirds of the bandwidth bound and never exceeds it", () => {
  const nodes = 4;
  const bandwidth = 8e6;
  const size = 1000;
  const network = networks.lan({ nodes, rtt: ms(1), bandwidth });
  const clients = [0, 1, 2, 3].map((node) => `node ${node}`);
  const bounds = blockBandwidth({ nodes, bandwidth, transactionSize: size });
  for (const [spread, bound] of [
    ["leader", bounds.byLeader],
    ["everyone", bounds.byAll],
  ] as const)
    for (const share of [0.66, 1.2]) {
      const system = hotstuff({ network, spread, viewTimeout: 100, blockLimit: 50 });
      const offered = workload.poisson(share * bound, { clients, payload: size, timeout: 60 });
      const run = simulateRun(protocolNamed("hotstuff"), system, offered, {
        seed: 1,
        warmUp: 200,
        operations: 1500,
        maxSeconds: 10,
      });
      const { issued, ok } = run.operations;
      assert.equal(ok > 0.95 * issued, share < 1, `${spread}: ${ok} of ${issued} at ${share} of the bound`);
      assert.ok(run.throughput < bound, `${spread}: ${run.throughput}/s, bound ${bound}/s`);
    }
});
