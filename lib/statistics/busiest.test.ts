import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../cases.fixture.ts";
import type { Peers } from "../core/math/peers.ts";
import { peersAmong } from "../core/math/peers.ts";
import { type RandomStream, randomStreams } from "../core/random/random.ts";
import { type BusiestEstimate, busiestEstimate } from "./busiest.ts";
import { replicationInterval } from "./interval.ts";

/** The noise of a run's load, as with 250 requests per resource. */
const NOISE = 0.045;

const normal = (random: RandomStream): number =>
  Math.sqrt(-2 * Math.log(1 - random.uniform())) * Math.cos(2 * Math.PI * random.uniform());

/** Estimates the highest of the loads that `loadsOf` gives each run. */
function estimated(random: RandomStream, runs: number, loadsOf: () => readonly number[]): BusiestEstimate {
  const peers: Peers[] = [];
  const withinRuns = Array.from({ length: runs }, () => {
    const loads = loadsOf();
    const half = (): number[] => loads.map((load) => (load + Math.SQRT2 * NOISE * normal(random)) / 2);
    const first = half();
    const second = half();
    peers.push(peersAmong(first, second, String));
    return first[second.indexOf(Math.max(...second))] + second[first.indexOf(Math.max(...first))];
  });
  return busiestEstimate(withinRuns, peers, 0.95);
}

const withHot = (count: number, hot: number, at = 0): number[] =>
  Array.from({ length: count }, (_, i) => (i === at ? hot : 0.5));

test("the interval of the highest load covers it, whether one resource is hot or none", (t) => {
  const random = randomStreams(1).stream("loads");
  const studies = cases(1000);
  for (const runs of [5, 30])
    for (const [count, hot, moves] of [
      [20, 0.5, false],
      [3, 0.5, false],
      [20, 0.54, false],
      [20, 0.6, false],
      [20, 0.6, true],
      [20, 0.9, true],
    ] as const) {
      const covered = Array.from({ length: studies }, () =>
        estimated(random, runs, () => withHot(count, hot, moves ? random.integer(count) : 0)),
      ).filter(({ interval: { low, high } }) => low <= hot && hot <= high).length;
      const text = `${runs} runs, ${count} resources, ${hot}${moves ? " at random" : ""}: ${covered} of ${studies}`;
      t.diagnostic(text);
      // A true coverage of 94% passes by three standard errors.
      assert.ok(covered / studies >= 0.94 - 3 * Math.sqrt(0.0564 / studies), text);
    }
});

test("with more runs, the estimate and both bounds approach the highest load", () => {
  const random = randomStreams(2).stream("loads");
  for (const hot of [0.5, 0.6]) {
    const { mean, low, high } = estimated(random, 300, () => withHot(20, hot)).interval;
    for (const value of [mean, low, high]) assert.ok(Math.abs(value - hot) < 0.015, `${value} for ${hot}`);
  }
});

test("a resource that is clearly the busiest keeps its plain interval, also if each run has another", () => {
  const loads = [0.8, 0.82, 0.79, 0.81, 0.8];
  for (const moves of [0, 1]) {
    const peers = loads.map((load, run) => {
      const halves = withHot(3, load, (moves * run) % 3).map((one) => one / 2);
      return peersAmong(halves, halves, String);
    });
    assert.deepEqual(busiestEstimate(loads, peers, 0.95).interval, replicationInterval(loads, 0.95));
  }
});

test("a run keeps only the rivals, busiest first", () => {
  assert.deepEqual(peersAmong([1, 4, 0.4], [1, 4, 0.5], String), {
    keys: ["1", "0"],
    first: [4, 1],
    second: [4, 1],
  });
});

test("equal runs give a finite interval, however their sums are rounded", () => {
  for (let step = 1; step < 300; step++) {
    const load = step / 301;
    const runs = 5 + (step % 6);
    const halves = [load / 2, 0.499 * load];
    const peers: Peers = { keys: ["a", "b"], first: halves, second: halves };
    const { interval } = busiestEstimate(Array(runs).fill(0.999 * load), Array(runs).fill(peers), 0.95);
    for (const end of [interval.mean, interval.high]) assert.ok(Math.abs(end / load - 1) < 1e-12);
    assert.ok(interval.low >= 0.998 * load && interval.low <= interval.mean * (1 + 1e-12));
  }
});
