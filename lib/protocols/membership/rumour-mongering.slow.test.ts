/** Tests rumor mongering against hand calculations for two nodes and against the paper's results. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few, thorough } from "../../cases.fixture.ts";
import { cpu } from "../../core/spec/machines.ts";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { models } from "../../models/index.ts";
import { type RunResult, simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { rumourMongering } from "../builders.ts";
import { protocolNamed } from "../index.ts";

type Given = Omit<Parameters<typeof rumourMongering>[0], "network">;

const RTT = 0.002;

function tell(nodes: number, seed: number, given: Given = {}): RunResult {
  const system = rumourMongering({ network: networks.lan({ nodes, rtt: RTT }), ...given });
  return simulateRun(protocolNamed("rumour-mongering"), system, null, { seed });
}

test("with two nodes, each stops after k consecutive redundant pushes", () => {
  for (const interest of [1, 2, 5]) {
    const { own, messages } = tell(2, 1, { interest });
    // The push in round 1 informs the second node. From round 2 on, each makes k redundant pushes.
    assert.equal(own.residue, 0);
    assert.equal(own.traffic, (1 + 2 * interest) / 2);
    assert.equal(messages.sent, 1 + 2 * 2 * interest, "each redundant push gets a reply");
    assert.ok(Math.abs(own.lastToHear - 1 - RTT / 2) < 1e-9);
    assert.ok(Math.abs(own.untilQuiet - (2 + interest)) < 1e-9);
  }
  // Blind nodes stop after k pushes, redundant or not, and get no replies.
  const { own, messages } = tell(2, 1, { interest: 3, feedback: false });
  assert.deepEqual([own.residue, own.traffic, messages.sent], [0, 3, 6]);
});

test("with two nodes, pull takes one useful round and then k redundant ones", () => {
  for (const interest of [1, 3]) {
    const { own } = tell(2, 1, { mode: "pull", interest });
    assert.deepEqual([own.residue, own.traffic], [0, (1 + 2 * interest) / 2]);
    assert.ok(Math.abs(own.lastToHear - 1 - RTT) < 1e-9);
    assert.ok(Math.abs(own.untilQuiet - (2 + interest)) < 1e-9);
  }
});

test("the residue matches the published value, regardless of message cost", () => {
  // Demers et al. 1987, table 1 (push) and table 3 (pull), for 1000 sites. The tolerance is 10%.
  for (const [mode, interest, published] of few([
    ["push", 2, 0.037],
    ["pull", 1, 0.031],
  ] as const)) {
    const runs = (given: Given): number[] =>
      Array.from({ length: 60 }, (_, seed) => tell(1000, seed, { mode, interest, ...given }).own.residue);
    const free = runs({});
    const { mean } = replicationInterval(free);
    assert.ok(Math.abs(mean / published - 1) < 0.1, `${mode}: residue ${mean}, published ${published}`);
    assert.deepEqual(runs({ cpu: cpu({ receive: 5e-6, send: 5e-6 }) }), free);
  }
});

thorough("for the blind coin variant, residue and traffic match the paper's model within 5%", () => {
  for (const interest of few([2, 3])) {
    const given = { interest, feedback: false, removal: "coin" } as const;
    const runs = Array.from({ length: 200 }, (_, seed) => tell(1000, seed, given).own).filter(
      // Drop runs in which the rumor dies out at once, which the large-n model ignores.
      ({ residue }) => residue < 0.9,
    );
    const law = models.rumourResidue({ interest, feedback: "no" });
    for (const measure of ["residue", "traffic"] as const) {
      const { mean } = replicationInterval(runs.map((own) => own[measure]));
      assert.ok(Math.abs(mean / law[measure] - 1) < 0.05, `${interest}: ${mean}, model ${law[measure]}`);
    }
  }
});

test("feedback and counters reduce the residue, and a single node stops immediately", () => {
  const residue = (given: Given): number => {
    let sum = 0;
    for (let seed = 0; seed < 40; seed++) sum += tell(500, seed, { interest: 2, ...given }).own.residue;
    return sum / 40;
  };
  const best = {} as const;
  const coin = { removal: "coin" } as const;
  const blind = { removal: "coin", feedback: false } as const;
  assert.ok(residue(best) < residue(coin) && residue(coin) < residue(blind));
  const { own } = tell(1, 1);
  assert.deepEqual([own.residue, own.traffic, own.untilQuiet], [0, 0, 0]);
  assert.deepEqual(tell(300, 7), tell(300, 7));
  // If the clients finish before the rumor stops spreading, the run ends and the residue is unknown.
  const system = rumourMongering({ network: networks.lan({ nodes: 50, rtt: RTT }) });
  const early = simulateRun(protocolNamed("rumour-mongering"), system, workload.poisson(10), {
    seed: 1,
    operations: 20,
  });
  assert.ok(Number.isNaN(early.own.residue) && Number.isNaN(early.own.traffic));
});
