/** Tests proof-of-work timing, message counts, and rates against hand calculations and closed forms. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { networks } from "../../../core/spec/networks.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { models } from "../../../models/index.ts";
import { erased } from "../../../simulation/protocol.ts";
import { type RunResult, simulateRun } from "../../../simulation/timed/run.ts";
import { slow } from "../../../slow.fixture.ts";
import { systemBuilder } from "../../system.ts";
import { proofOfWork } from "./proof-of-work.ts";
import { type Block, BlockTree, GENESIS } from "./tree.ts";

const build = systemBuilder(proofOfWork);
type Given = Partial<Parameters<typeof build>[0]>;

/** Runs for the expected time to mine `blocks` blocks. */
function run(blocks: number, given: Given, seed = 1): RunResult {
  const system = build({
    network: networks.lan({ nodes: 10, rtt: 0.002 }),
    links: 100,
    checkTime: 0,
    ...given,
  });
  const interval = Number(system.settings.interval);
  return simulateRun(erased(proofOfWork), system, null, { seed, maxSeconds: blocks * interval });
}

const near = (actual: number, expected: number, distance: number): void =>
  assert.ok(Math.abs(actual - expected) < distance, `got ${actual}, expected ${expected}`);
const within = (actual: number, expected: number, tolerance: number): void =>
  assert.ok(Math.abs(actual / expected - 1) < tolerance, `got ${actual}, expected ${expected}`);

test("a block is announced, requested, sent, and validated, unless it is pushed directly", () => {
  const network = networks.lan({ nodes: 2, rtt: 0.2, egress: 1e6 });
  const given = { network, blockBytes: 125_000, miners: [1, 1] };
  const asked = run(50, { ...given, betweenMiners: "links", checkTime: 0.5 }).own.propagationTime;
  within(asked, 0.5 + 3 * 0.1 + (8 * (61 + 61 + 80 + 125_000)) / 1e6, 1e-9);
  const short = run(50, { ...given, betweenMiners: "short-blocks" }).own.propagationTime;
  within(short, 0.1 + (8 * (80 + (2 / 522.4) * 125_000)) / 1e6, 1e-9);
  const unasked = run(50, { ...given, betweenMiners: "unasked" }).own.propagationTime;
  within(unasked, 0.1 + (8 * (80 + 125_000)) / 1e6, 1e-9);
});

test("every node announces a block to its peers and downloads it once", () => {
  const { messages, own } = run(200, { betweenMiners: "nothing" });
  const { announce, request, block } = messages.sentByKind;
  assert.equal(own.staleBlockShare, 0);
  assert.equal(request, block);
  assert.equal(block % 9, 0);
  assert.equal(announce, (block / 9) * (9 + 9 * 8));
});

slow("the stale block rate and chain growth match the model within 10%", () => {
  const network = networks.lan({ nodes: 20, rtt: 2 });
  const given = { network, miners: new Array<number>(20).fill(1), betweenMiners: "short-blocks" } as const;
  const { own } = run(cases(20_000), { ...given, interval: 4 });
  // A miner's own blocks have no propagation delay.
  const law = models.chainForks({ interval: 4, delay: 1 - 1 / 20 });
  within(own.staleBlockShare, law.staleBlockShare, 0.1);
  within(own.blockRate, law.blockRate, 0.1);
});

/** Three honest miners, with a network round trip 30,000 times shorter than the block interval. */
const attacked = { network: networks.lan({ nodes: 4, rtt: 0.002 }), interval: 60 } as const;

slow("selfish mining revenue matches the model within 2 percentage points", () => {
  for (const followers of [0, 0.5]) {
    const { own } = run(cases(200_000), { ...attacked, attackerShare: 0.4, tieSwitch: followers });
    const { attackerRevenue } = models.selfishMining({ attackerShare: 0.4, followers });
    near(own.attackerRevenue, attackerRevenue, 0.02);
  }
});

slow("the double-spend success rate matches the model within 3 percentage points", () => {
  const given = { attackerShare: 0.3, attack: "double-spend", confirmations: 2 } as const;
  const network = networks.lan({ nodes: 2, rtt: 0.002 });
  const { own } = run(cases(600_000), { ...attacked, ...given, network });
  near(
    own.doubleSpendShare,
    models.doubleSpend({ attackerShare: 0.3, confirmations: 2 }).doubleSpendShare,
    0.03,
  );
});

slow("a payment waits for its confirmations, and none is reversed on a fast network", () => {
  const system = build({ network: networks.lan({ nodes: 5, rtt: 0.002 }), interval: 10, confirmations: 3 });
  const load = workload.poisson(0.1, { clients: "node 0", timeout: 1e6 });
  const options = { seed: 1, operations: 4000, history: "keep" } as const;
  const { own, history, operations } = simulateRun(erased(proofOfWork), system, load, options);
  assert.equal(operations.failed, 0);
  const answered = history.filter(({ outcome }) => outcome === "ok");
  const waited = answered.reduce((sum, { invoked, completed }) => sum + completed - invoked, 0);
  within(waited / answered.length, 30, 0.1);
  within(own.confirmationTime, 30, 0.1);
  assert.equal(own.reversedShare, 0);
});

test("GHOST can choose a shorter chain than the longest one", () => {
  const tree = new BlockTree();
  let id = 0;
  const add = (parent: Block): Block => {
    const block = { id: ++id, height: parent.height + 1, parent, miner: 0 };
    tree.add(block);
    return block;
  };
  const secret = add(GENESIS);
  const bushy = add(GENESIS);
  const longest = add(add(secret));
  const first = add(bushy);
  add(bushy);
  add(bushy);
  assert.deepEqual([tree.weight(secret), tree.weight(bushy)], [3, 4]);
  assert.equal(longest.height, 3);
  assert.equal(tree.heaviestTip(GENESIS), first);
});

test("invalid settings are rejected", () => {
  const refused = (given: Given, message: string): void => assert.throws(() => run(1, given), { message });
  refused(
    { miners: new Array<number>(11).fill(1) },
    "proof-of-work: nodes must be >= 11, the number of miners, got 10",
  );
  refused({ attackerShare: 1 }, "proof-of-work: attackerShare must be >= 0 and < 1, got 1");
  refused({ interval: 0 }, "proof-of-work: interval must be > 0 s, got 0");
});
