import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { models } from "../index.ts";

const agreedAfter = (replicas: number, here: number, answered: number): number =>
  models.antiEntropyRepair({ replicas, here, interval: 1, answered }).agreedAfter;

test("two replicas converge in a third of the interval with push-pull, and two thirds with push", () => {
  assert.ok(Math.abs(agreedAfter(2, 1, 1) - 1 / 3) < 1e-8);
  assert.ok(Math.abs(agreedAfter(2, 1, 0) - 2 / 3) < 1e-8);
});

/** Simulates anti-entropy with random phases and random peers, and returns the time to convergence. */
function played(replicas: number, here: number, answered: boolean, random: RandomStream): number {
  const knows = Array.from({ length: replicas }, (_, node) => new Set([node < here ? "a" : "b"]));
  const turns = knows.map((_, node) => ({ node, at: random.uniform() })).sort((a, b) => a.at - b.at);
  for (let round = 0; ; round++)
    for (const { node, at } of turns) {
      const other = (node + 1 + random.integer(replicas - 1)) % replicas;
      for (const update of knows[node]) knows[other].add(update);
      if (answered) for (const update of knows[other]) knows[node].add(update);
      if (knows.every(({ size }) => size === 2)) return round + at;
    }
}

slow("the Markov chain matches simulation and is symmetric in the two sides", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (const [replicas, here, answered] of [
    [3, 1, 0],
    [4, 2, 1],
    [5, 2, 0],
  ]) {
    const times = Array.from({ length: 20_000 }, () => played(replicas, here, answered === 1, random));
    const mean = times.reduce((a, b) => a + b, 0) / times.length;
    const error = Math.sqrt(times.reduce((sum, time) => sum + (time - mean) ** 2, 0)) / times.length;
    const formula = agreedAfter(replicas, here, answered);
    assert.ok(Math.abs(mean - formula) < 4 * error, `simulated ${mean} ± ${error}, model ${formula}`);
    assert.ok(Math.abs(formula - agreedAfter(replicas, replicas - here, answered)) < 1e-8);
  }
});
