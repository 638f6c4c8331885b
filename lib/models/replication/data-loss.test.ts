/**
 * Checks the data-loss, copyset, recovery, and checkpoint models against hand calculations and enumeration.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { models } from "../index.ts";
import { solveLinear } from "../queueing/linear-system.ts";
import { lossChain, lossWithin } from "./loss-chain.ts";

const near = (ours: number, wanted: number, relative: number, what = ""): void =>
  assert.ok(Math.abs(ours - wanted) <= relative * Math.abs(wanted), `${what} ${ours} is not ${wanted}`);

test("MTTDL matches a hand calculation, a linear solve on random groups, and the textbook products", () => {
  // Two copies: 1/(2λ) + (1 + μ/(2λ))/λ = (3λ + μ)/(2λ²), Trivedi 2002, example 8.33.
  near(models.timeToDataLoss({ fragments: 2, mttf: 1 / 3, mttr: 1 / 5 }).mttdl, 14 / 18, 1e-14);
  // Keep the groups small, because Gaussian elimination loses precision on larger ones.
  const stream = randomStreams(1).stream("groups");
  for (let run = 0; run < 200; run++) {
    const fragments = 1 + stream.integer(5);
    const needed = 1 + stream.integer(fragments);
    const mttf = 1 + 9 * stream.uniform();
    const mttr = 0.2 + stream.uniform();
    const repairs = stream.integer(4);
    const states = fragments - needed + 1;
    const rows = Array.from({ length: states }, () => new Array<number>(states).fill(0));
    for (let i = 0; i < states; i++) {
      const up = (fragments - i) / mttf;
      const down = Math.min(i, repairs || i) / mttr;
      rows[i][i] = up + down;
      if (i + 1 < states) rows[i][i + 1] = -up;
      if (i > 0) rows[i][i - 1] = -down;
    }
    const times = solveLinear(rows, new Array<number>(states).fill(1));
    const { mttdl } = models.timeToDataLoss({ fragments, needed, mttf, mttr, repairs });
    near(mttdl, times?.[0] ?? Number.NaN, 1e-9, `${fragments}, ${needed}, ${repairs}:`);
  }
  const three = { fragments: 3, mttf: 1e6, mttr: 1 };
  near(models.timeToDataLoss(three).mttdlProduct, 1e18 / 3, 1e-12);
  near(models.timeToDataLoss({ ...three, repairs: 1 }).mttdlProduct, 1e18 / 6, 1e-12);
  assert.ok(Math.abs(models.timeToDataLoss(three).productError) < 1e-5);
});

test("loss probability matches closed forms and stays accurate for rare losses", () => {
  for (const time of [1e-4, 0.1, 1, 30])
    near(lossWithin(lossChain(4, 1, 1, 1e200, 0), time), (-Math.expm1(-time)) ** 4, 1e-12, `t ${time}:`);
  // For two copies, the first-passage density follows from partial fractions of s² + (3λ + μ)s + 2λ².
  const failure = 1;
  const repair = 20;
  const root = Math.sqrt((3 * failure + repair) ** 2 - 8 * failure ** 2);
  const fast = (3 * failure + repair + root) / 2;
  const slow = (3 * failure + repair - root) / 2;
  for (const time of [0.5, 10, 100]) {
    const alive = (fast * Math.exp(-slow * time) - slow * Math.exp(-fast * time)) / (fast - slow);
    near(lossWithin(lossChain(2, 1, 1 / failure, 1 / repair, 0), time), 1 - alive, 1e-11, `t ${time}:`);
  }
  // For times far above the MTTR and far below the MTTDL, losses occur at rate 1/MTTDL.
  const rare = models.timeToDataLoss({ fragments: 4, mttf: 1e7, mttr: 1, time: 1e9, groups: 1 });
  near(rare.lossProbability, 1e9 / rare.mttdl, 1e-7);
  near(
    models.timeToDataLoss({ fragments: 4, mttf: 1e7, mttr: 1, time: 1e9, groups: 50 }).lossProbability,
    50 * rare.lossProbability,
    1e-9,
  );
  const edge = models.timeToDataLoss({ fragments: 100, mttf: 1, mttr: 1, time: 0 });
  assert.ok(Object.values(edge).every(Number.isFinite));
  assert.throws(
    () => models.timeToDataLoss({ fragments: 2, needed: 3, mttf: 1, mttr: 1 }),
    /needed 3 must be <= fragments 2/,
  );
});

/** Returns all subsets of the given size of nodes 0 to `nodes` − 1. */
function subsets(nodes: number, size: number): number[][] {
  if (size === 0) return [[]];
  return Array.from({ length: nodes }, (_, last) =>
    subsets(last, size - 1).map((set) => [...set, last]),
  ).flat();
}

test("copyset counts and loss probabilities match enumeration", () => {
  const nodes = 11;
  for (const window of [2, 4, 6, 7, 8, 10]) {
    const sets = new Set<string>();
    for (let first = 0; first < nodes; first++)
      for (const [a, b] of subsets(window, 2)) {
        const set = [first, (first + 1 + a) % nodes, (first + 1 + b) % nodes].sort((x, y) => x - y);
        sets.add(set.join());
      }
    near(models.copysetCount({ nodes, scatterWidth: window }).random, sets.size, 1e-12);
  }
  // Nine nodes in three disjoint sets. Enumerate every set of failed nodes.
  const disjoint = [0, 3, 6].map((first) => [first, first + 1, first + 2]);
  for (let failedNodes = 0; failedNodes <= 9; failedNodes++) {
    const fails = subsets(9, failedNodes);
    const lost = fails.map(
      (down) => disjoint.filter((set) => set.every((node) => down.includes(node))).length,
    );
    const { lossProbability, lostShare } = models.copysetLoss({ nodes: 9, failedNodes, copysets: 3 });
    near(lostShare, lost.reduce((a, b) => a + b, 0) / fails.length / 3, 1e-12);
    near(lossProbability, lost.filter((one) => one > 0).length / fails.length, 1e-12);
  }
  const given = { nodes: 9, failedNodes: 4, copysets: 3 };
  assert.equal(models.copysetLoss({ ...given, copysets: 84 }).lossProbability, 1);
  assert.equal(models.copysetLoss({ ...given, failedNodes: 2 }).lossProbability, 0);
  assert.throws(() => models.copysetLoss({ ...given, copysets: 85 }), /copysets/);
});

/** Returns all partitions of `nodes` into sets of the given size. */
function cuts(nodes: readonly number[], size: number): number[][][] {
  if (nodes.length === 0) return [[]];
  const [first, ...rest] = nodes;
  return subsets(rest.length, size - 1).flatMap((others) => {
    const set = [first, ...others.map((i) => rest[i])];
    return cuts(
      rest.filter((node) => !set.includes(node)),
      size,
    ).map((more) => [set, ...more]);
  });
}

test("with three disjoint copysets on nine nodes, six failures lose data with probability 57/84", () => {
  // Of the 84 ways for three nodes to survive, 27 have one node in each set.
  const given = { nodes: 9, failedNodes: 6, copysets: 3 };
  near(models.copysetLoss(given).lossProbability, 57 / 84, 1e-12);
});

test("the loss probability for two permutations matches enumeration of all pairs that share no set", () => {
  for (const [nodes, replicas] of [
    [6, 2],
    [6, 3],
    [8, 4],
  ]) {
    const orders = cuts([...Array(nodes).keys()], replicas).map((sets) => sets.map(String));
    const pairs = orders.flatMap((one) =>
      orders.filter((other) => !other.some((set) => one.includes(set))).map((other) => [...one, ...other]),
    );
    for (let failedNodes = replicas; failedNodes <= nodes; failedNodes++) {
      const lost = subsets(failedNodes, replicas).map(String);
      const share = pairs.filter((sets) => sets.some((set) => lost.includes(set))).length / pairs.length;
      const given = { nodes, replicas, failedNodes, copysets: (2 * nodes) / replicas };
      near(models.copysetLoss(given).lossProbability, share, 0.04);
    }
  }
});

slow("independentLoss matches the binomial formulas even when nodes are down most of the time", () => {
  // Each node is up for an hour and down for ten.
  const slow = { nodes: 3, replicas: 3, mttf: "1 h", recoveryTime: "10 h", copysets: 1 };
  near(models.independentLoss(slow).lossProbability, (10 / 11) ** 3, 1e-12);
  for (const [mttf, recoveryTime] of [
    [1, 10],
    [5, 1],
    [1000, 1],
  ]) {
    const down = recoveryTime / (mttf + recoveryTime);
    const times = { mttf, recoveryTime };
    const disjoint = models.independentLoss({ nodes: 12, replicas: 3, copysets: 4, ...times });
    near(disjoint.lossProbability, -Math.expm1(4 * Math.log1p(-(down ** 3))), 1e-9);
    // A loss starts when the last node of one set fails while no other set is lost.
    near(disjoint.lossRate, ((4 * 3 * down ** 3) / recoveryTime) * (1 - down ** 3) ** 3, 1e-9);
    // If every set is a copyset, any three failures lose data.
    const all = models.independentLoss({ nodes: 6, replicas: 3, copysets: 20, ...times });
    const three = models.simultaneousFailures({ nodes: 6, failures: 3, ...times });
    near(all.lossProbability, three.atLeast, 1e-9);
    near(all.lossRate, three.frequency, 1e-9);
    let atLeast = 0;
    for (let i = 3; i <= 6; i++) atLeast += subsets(6, i).length * down ** i * (1 - down) ** (6 - i);
    near(three.atLeast, atLeast, 1e-12);
  }
  const many = { nodes: 1e6, mttf: 1, recoveryTime: 1, copysets: 4e5 };
  near(models.independentLoss(many).lossProbability, 1, 1e-8);
});

test("simultaneous failures match M/M/∞, and the loss rate matches each copyset's Markov chain", () => {
  const given = { nodes: 4e7 / 4, mttf: 1e7 / 0.4, recoveryTime: 5, failures: 3 };
  const ours = models.simultaneousFailures(given);
  const queue = models.mmInf({ arrivalRate: 0.4, serviceTime: 5, level: 2 });
  near(ours.atLeast, queue.exceedProbability, 1e-6);
  near(ours.probability, (8 * Math.exp(-2)) / 6, 1e-6);
  assert.equal(models.simultaneousFailures({ ...given, failures: 0 }).atLeast, 1);
  // Each disjoint set of three is a birth-death chain with parallel repair.
  const cluster = models.independentLoss({ nodes: 3000, mttf: 1e7, recoveryTime: 1, copysets: 1000 });
  const one = models.timeToDataLoss({ fragments: 3, mttf: 1e7, mttr: 1, groups: 1000 });
  near(cluster.mttdl, one.mttdlOfAll, 1e-6);
  near(cluster.lossProbability, cluster.lossRate / 3, 1e-3);
});

test("recoveryTime matches a hand calculation for replication and for a code that reads ten blocks", () => {
  const given = { nodeData: 1e12, scatterWidth: 100, bandwidth: 8e8, detection: 60 };
  assert.equal(models.recoveryTime(given).recoveryTime, 160);
  assert.equal(models.recoveryTime({ ...given, blocksRead: 10 }).recoveryTime, 1060);
});

test("no checkpoint interval on a fine grid wastes less time than the optimum", () => {
  for (const [checkpoint, mttf] of [
    [1e-9, 1],
    [0.01, 1],
    [0.7, 1],
    [5, 1],
  ]) {
    const { optimum, leastWaste, young } = models.checkpointInterval({ checkpoint, mttf, restart: 0.1 });
    const lossAt = (work: number): number =>
      1 - work / (mttf * Math.exp(0.1 / mttf) * Math.expm1((work + checkpoint) / mttf));
    for (let i = -50; i <= 50; i++) assert.ok(lossAt(optimum * (1 + i / 100)) >= leastWaste - 1e-12);
    if (checkpoint < 1e-6) near(young, optimum, 1e-4);
  }
});
