/** Checks the proof-of-work models against published numbers and independent calculations. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../cases.fixture.ts";
import { incompleteBeta } from "../../core/math/special.ts";
import { randomStreams } from "../../core/random/random.ts";
import { chainForks } from "./chain-forks.ts";
import { confirmationsNeeded, doubleSpend } from "./double-spend.ts";
import { selfishMining } from "./selfish-mining.ts";

const near = (actual: number, expected: number, within = 1e-9): void =>
  assert.ok(
    Math.abs(actual - expected) <= within * Math.max(1, expected),
    `got ${actual}, expected ${expected}`,
  );

test("matches Nakamoto's five confirmations and the selfish-mining threshold of one quarter", () => {
  assert.equal(doubleSpend({ attackerShare: 0.1, confirmations: 5 }).nakamotoRisk.toFixed(7), "0.0009137");
  assert.equal(confirmationsNeeded({ attackerShare: 0.1 }).nakamotoConfirmations, 5);
  assert.equal(selfishMining({ attackerShare: 0.25, followers: 0.5 }).profitableFrom, 0.25);
  near(selfishMining({ attackerShare: 0.25, followers: 0.5 }).attackerRevenue, 0.25);
});

/**
 * Computes the double-spend probability by dynamic programming over the number of blocks that each side has
 * mined.
 */
function raced(q: number, blocks: number): number {
  // The probability of catching up after the payment is confirmed: a gambler's ruin that gives up 400 blocks
  // behind.
  const catchUp = (behind: number): number => {
    if (behind <= 0) return 1;
    const ratio = q / (1 - q);
    return (ratio ** behind - ratio ** 400) / (1 - ratio ** 400);
  };
  let row = [1];
  let risk = 0;
  for (let honest = 0; honest < blocks; honest++) {
    const next: number[] = [];
    let arrived = 0;
    for (let found = 0; found < 600; found++) {
      arrived = (row[found] ?? 0) + arrived * q;
      next.push(arrived * (1 - q));
    }
    row = next;
  }
  // The pre-mined block cancels the one extra block that the attacker needs to get ahead.
  for (const [found, chance] of row.entries()) risk += chance * catchUp(blocks - found);
  return risk;
}

test("the double-spend probability matches a block-by-block calculation and another closed form", () => {
  const random = randomStreams(1).stream("race");
  for (let i = 0; i < cases(200); i++) {
    const attackerShare = 0.02 + 0.4 * random.uniform();
    const confirmations = 1 + random.integer(30);
    const { doubleSpendShare, nakamotoRisk } = doubleSpend({ attackerShare, confirmations });
    near(doubleSpendShare, raced(attackerShare, confirmations));
    // Grunspan and Pérez-Marco, "Double spend races", 2018.
    near(doubleSpendShare, incompleteBeta(confirmations, 0.5, 4 * attackerShare * (1 - attackerShare)));
    // Nakamoto's approximation is at most 5% too high, and is always too low for small risks.
    assert.equal(
      doubleSpendShare < 0.1 ? nakamotoRisk < doubleSpendShare : nakamotoRisk < 1.05 * doubleSpendShare,
      true,
    );
    if (doubleSpendShare < 1.1e-12) continue;
    const needed = confirmationsNeeded({ attackerShare, risk: doubleSpendShare * (1 - 1e-9) });
    assert.equal(needed.confirmations, confirmations + 1);
  }
});

/**
 * Computes selfish-mining revenue from the Markov chain in figure 1 of the paper. The state is the attacker's
 * lead, or 0' for a tie between two public branches.
 */
function markovRevenue(alpha: number, gamma: number): number {
  const beta = 1 - alpha;
  // Relative to lead 0, a tie has weight alpha·beta, and the leads k ≥ 1 form a geometric series.
  const race = alpha * beta;
  const leads = Array.from({ length: 2000 }, (_, k) => alpha * (alpha / beta) ** k);
  const ours =
    race * (2 * alpha + beta * gamma) +
    leads[1] * beta * 2 +
    leads.slice(2).reduce((a, b) => a + b, 0) * beta;
  const theirs = race * (beta * gamma + 2 * beta * (1 - gamma)) + beta;
  return ours / (ours + theirs);
}

test("no number of confirmations is enough against half of the hash power", () => {
  assert.deepEqual(doubleSpend({ attackerShare: 0.5, confirmations: 1000 }), {
    doubleSpendShare: 1,
    nakamotoRisk: 1,
  });
  assert.throws(() => confirmationsNeeded({ attackerShare: 0.5 }), {
    name: "DomainError",
    message: "confirmationsNeeded: attackerShare must be >= 0 and <= 0.49, got 0.5",
  });
  assert.throws(() => selfishMining({ attackerShare: 0.5 }), {
    name: "DomainError",
    message: "selfishMining: attackerShare must be >= 0 and < 0.5, got 0.5",
  });
});

test("selfish-mining revenue matches its Markov chain, and is zero without hash power", () => {
  for (const alpha of [0.05, 0.2, 1 / 3, 0.42, 0.48])
    for (const gamma of [0, 0.3, 1])
      near(
        selfishMining({ attackerShare: alpha, followers: gamma }).attackerRevenue,
        markovRevenue(alpha, gamma),
      );
  assert.equal(selfishMining({ attackerShare: 0 }).attackerRevenue, 0);
  near(selfishMining({ attackerShare: 1 / 3 }).attackerRevenue, 1 / 3);
});

test("chain growth matches a simulation in which blocks mined during propagation are stale", () => {
  const random = randomStreams(2).stream("growth");
  const exponential = (mean: number): number => -Math.log(1 - random.uniform()) * mean;
  const interval = 10;
  const delay = 4;
  // With many small miners, a block extends the chain only if the previous block has finished propagating.
  let time = 0;
  let blocks = 0;
  let height = 0;
  let arrives = 0;
  while (blocks < 100_000) {
    time += exponential(interval);
    blocks++;
    if (time < arrives) continue;
    height++;
    arrives = time + delay;
  }
  const { blockRate, staleBlockShare } = chainForks({ interval, delay });
  near(height / time, blockRate, 0.002);
  near(1 - height / blocks, staleBlockShare, 0.005);
  assert.deepEqual(chainForks({ interval, delay: 0 }), {
    forkShare: 0,
    staleBlockShare: 0,
    blockRate: 0.1,
    propagationTime: 0,
  });
});
