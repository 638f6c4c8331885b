/**
 * Checks every placement against theory: how evenly it spreads keys, and how many keys move when a node joins
 * or leaves.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { DomainError } from "../../../core/errors.ts";
import { chiSquarePValue } from "../../../core/math/goodness-of-fit.ts";
import type { NodeId } from "../../../core/spec/system.ts";
import { placements } from "../placements.ts";
import { boundedLoads, firstAccepting } from "./bounded-loads.ts";
import { jumpBucket } from "./jump.ts";
import { hashKey, hashNode } from "./key-hash.ts";
import type { Placement } from "./placement.ts";

const KEYS = cases(1_000_000);
/** Factor that widens the tolerances when the test runs with fewer keys and ring points. */
const COARSER = Math.sqrt(1_000_000 / KEYS);
const nodesUpTo = (n: number): NodeId[] => Array.from({ length: n }, (_, i) => 10 * i + 3);
const owners = (placement: Placement): Int32Array =>
  Int32Array.from({ length: KEYS }, (_, key) => placement.owner(key));

function countsOf(placement: Placement, held: Int32Array): number[] {
  const counts = new Map<NodeId, number>(placement.nodes.map((node) => [node, 0]));
  for (const node of held) counts.set(node, (counts.get(node) ?? 0) + 1);
  return placement.nodes.map((node) => counts.get(node) ?? 0);
}

/**
 * Returns the fraction of keys whose owner changed, and the number that moved neither to nor from the
 * `changed` node.
 */
function moves(before: Int32Array, after: Int32Array, changed: NodeId): { share: number; stray: number } {
  let moved = 0;
  let stray = 0;
  for (let key = 0; key < KEYS; key++) {
    if (before[key] === after[key]) continue;
    moved++;
    if (before[key] !== changed && after[key] !== changed) stray++;
  }
  return { share: moved / KEYS, stray };
}

const within = (actual: number, expected: number, relative: number, what: string): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * expected,
    `${what}: got ${actual}, expected ${expected} within ${relative}`,
  );

/** Returns the relative standard deviation of one node's share of a ring. */
const spread = (n: number, points: number): number => Math.sqrt((n - 1) / (points * n + 1));

interface Case {
  readonly name: string;
  readonly build: (nodes: readonly NodeId[], seed: number) => Placement;
  /** Number of placements to average over, each with its own hash seed. */
  readonly builds: number;
  /** Relative standard deviation of a node's share in a single placement of n nodes. */
  readonly spread: (n: number) => number;
  /** Expected fraction of keys that move when a node joins or leaves. */
  readonly moved: (four: Placement, five: Placement) => number;
  /** Maximum fraction of keys that may move between the unchanged nodes. */
  readonly stray: number;
}

const POINTS = cases(100_000);
const none = (): number => 0;
const consistent = (four: Placement): number => 1 / (four.nodes.length + 1);
/**
 * Returns the fraction of Maglev table entries that changed, which is exactly the expected fraction of keys
 * that move.
 */
function changedEntries(four: Placement, five: Placement): number {
  const [before, after] = [four, five] as [MaglevPlacement, MaglevPlacement];
  let changed = 0;
  for (let i = 0; i < before.size; i++) if (before.entry(i) !== after.entry(i)) changed++;
  return changed / before.size;
}
type MaglevPlacement = ReturnType<typeof placements.maglev>;

const plain = { builds: 1, spread: none, moved: consistent, stray: 0 };
const CASES: readonly Case[] = [
  {
    ...plain,
    name: "modulo",
    build: (nodes) => placements.modulo({ nodes }),
    moved: ({ nodes }) => nodes.length / (nodes.length + 1),
    stray: 1,
  },
  {
    ...plain,
    name: "ring",
    build: (nodes, seed) => placements.ring({ nodes, points: POINTS, seed }),
    builds: 3,
    spread: (n) => spread(n, POINTS),
  },
  { ...plain, name: "rendezvous", build: (nodes) => placements.rendezvous({ nodes }) },
  { ...plain, name: "jump", build: (nodes) => placements.jump({ nodes }) },
  {
    ...plain,
    name: "maglev",
    build: (nodes) => placements.maglev({ nodes, size: 655373 }),
    moved: changedEntries,
    // With 1000 nodes at these table sizes, 0.3% to 0.6% of entries move unnecessarily (NSDI 2016, §5.3).
    stray: 0.006,
  },
  {
    ...plain,
    name: "bounded loads",
    // Use twice the points, since there is only one build. The load bound is loose enough that no node
    // reaches it.
    build: (nodes) => placements.boundedLoads({ nodes, keys: KEYS, factor: 1.05, points: 2 * POINTS }),
    spread: (n) => spread(n, 2 * POINTS),
  },
];

/**
 * Chosen before running the test. It is meaningful only if the standard error is far smaller, so that must be
 * below 0.3%.
 */
const TOLERANCE = 0.01 * COARSER;
const LEAST_ERROR = 0.003 * COARSER;

for (const { name, build, builds, spread: own, moved, stray } of CASES) {
  test(`${name}: balance and key movement match theory when going from 4 to 5 nodes and back`, () => {
    const sums = [new Float64Array(4), new Float64Array(5)];
    let share = 0;
    let theory = 0;
    for (let seed = 0; seed < builds; seed++) {
      const four = build(nodesUpTo(4), seed);
      const five = four.with(99);
      assert.deepEqual(five.nodes, [...nodesUpTo(4), 99]);
      const [before, after, back] = [four, five, five.without(99)].map(owners);
      for (const [i, [placement, held]] of [[four, before] as const, [five, after] as const].entries()) {
        const counts = countsOf(placement, held);
        const shares = placement.shares();
        const whole = shares.reduce((a, b) => a + b, 0);
        within(whole, 1, 1e-12, "shares");
        const expected = shares.map((part) => part * KEYS);
        assert.ok(chiSquarePValue(counts, expected) > 1e-7, `${name}: keys follow the shares, ${counts}`);
        counts.forEach((count, node) => {
          sums[i][node] += count / KEYS / builds;
        });
      }
      const up = moves(before, after, 99);
      share += up.share / builds;
      theory += moved(four, five) / builds;
      assert.ok(up.stray <= stray * KEYS, `${name}: ${up.stray} keys moved between nodes that stayed`);
      if (stray === 0)
        assert.equal(
          up.share * KEYS,
          countsOf(five, after)[4],
          "the keys that move must be exactly the new node's",
        );
      assert.deepEqual(back, before, "removing the new node must restore the original placement");
    }
    for (const shares of sums) {
      const n = shares.length;
      // Combine the algorithm's own variance with that of sampling the keys.
      assert.ok(Math.hypot(own(n), Math.sqrt((n - 1) / KEYS)) / Math.sqrt(builds) < LEAST_ERROR);
      for (const part of shares) within(part, 1 / n, TOLERANCE, `${name}: balance`);
    }
    within(share, theory, TOLERANCE, `${name}: moved`);
  });
}

test("bounded loads: a tight bound keeps 5 nodes balanced on an uneven ring", () => {
  const nodes = nodesUpTo(5);
  const placement = placements.boundedLoads({ nodes, keys: KEYS, factor: 1.002, points: 10 });
  const counts = countsOf(placement, owners(placement));
  // With 10 points per node, ring shares vary by 28%, so the largest nodes fill to exactly the bound.
  const full = 1.002 * (KEYS / 5);
  const sorted = counts.sort((a, b) => b - a);
  assert.deepEqual(sorted.slice(0, 3), [full, full, full]);
  for (const count of counts) within(count, KEYS / 5, TOLERANCE, "balance");
  assert.ok(Math.max(...placement.ring.shares()) > 1.1 / 5);
});

test("removing a middle node moves only its keys, and spreads them evenly over the others", () => {
  for (const { name, build, stray } of CASES.filter(
    (c) => !["modulo", "jump", "bounded loads"].includes(c.name),
  )) {
    const five = build(nodesUpTo(5), 0);
    const gone = five.nodes[1];
    const four = five.without(gone);
    const before = owners(five);
    const after = owners(four);
    const down = moves(before, after, gone);
    within(down.share, 1 / 5, TOLERANCE + 5 * stray, `${name}: moved`);
    assert.ok(down.stray <= stray * KEYS, `${name}: ${down.stray} strays`);
    const heirs = countsOf(
      four,
      after.filter((_, key) => before[key] === gone),
    );
    for (const count of heirs) within(count, KEYS / 20, 0.03 * COARSER, `${name}: inherited`);
  }
  assert.throws(
    () => placements.jump({ nodes: [4, 5, 6] }).without(5),
    (error) =>
      error instanceof DomainError &&
      error.message === "jump: node to remove must be the last one, 6 (Lamping, Veach §2), got 5",
  );
});

test("modulo moves too many keys, and a ring without virtual nodes is unbalanced", () => {
  const four = nodesUpTo(4);
  const five = nodesUpTo(5);
  const mod = moves(
    owners(placements.modulo({ nodes: four })),
    owners(placements.modulo({ nodes: five })),
    five[4],
  );
  assert.ok(mod.share > 3.9 * (1 / 5) && mod.stray > 0.5 * KEYS, `modulo moves ${mod.share}`);
  const shares = placements.ring({ nodes: five, points: 1 }).shares();
  assert.ok(Math.max(...shares) > 1.5 / 5, `bare ring: ${shares}`);
});

test("ring: the relative standard deviation of shares is √((n − 1)/(kn + 1))", () => {
  for (const [n, points, rings] of [
    [10, 1, 4000],
    [10, 20, 1000],
    [100, 10, 100],
  ]) {
    let squares = 0;
    for (let seed = 0; seed < rings; seed++)
      for (const share of placements.ring({ nodes: nodesUpTo(n), points, seed }).shares())
        squares += (share * n - 1) ** 2;
    // With this many shares, the sampling error is below 5%, even for the heavier tail of single-point rings.
    within(Math.sqrt(squares / (n * rings)), spread(n, points), 0.05, `n ${n}, k ${points}`);
  }
});

test("ring: every key belongs to the first point clockwise, as found by a linear scan", () => {
  const n = 7;
  const points = 13;
  const seed = 5;
  const ring = placements.ring({ nodes: nodesUpTo(n), points, seed });
  const all = ring.nodes
    .flatMap((node) => Array.from({ length: points }, (_, i) => ({ node, at: hashNode(node, i, seed) })))
    .sort((a, b) => a.at - b.at);
  for (let key = 0; key < 5000; key++) {
    const h = hashKey(key, seed);
    const first = all.findIndex(({ at }) => at >= h);
    const clockwise = [...all.slice(Math.max(0, first)), ...all.slice(0, Math.max(0, first))];
    const others = [...new Set(clockwise.map(({ node }) => node))];
    assert.equal(ring.owner(key), others[0]);
    assert.deepEqual(ring.replicas(key, n), others);
  }
  const arcs = new Map<NodeId, number>();
  all.forEach(({ node, at }, i) => {
    const before = i === 0 ? all[all.length - 1].at - 2 ** 32 : all[i - 1].at;
    arcs.set(node, (arcs.get(node) ?? 0) + at - before);
  });
  for (const [i, share] of ring.shares().entries())
    within(share, (arcs.get(ring.nodes[i]) ?? 0) / 2 ** 32, 1e-12, "arc");
});

test("replicas are distinct nodes starting with the owner, and the second takes over if the owner is removed", () => {
  for (const placement of [
    placements.modulo({ nodes: nodesUpTo(6) }),
    placements.ring({ nodes: nodesUpTo(6) }),
    placements.rendezvous({ nodes: nodesUpTo(6) }),
    placements.rendezvous({ nodes: nodesUpTo(6), weights: [1, 2, 3, 4, 5, 6] }),
  ]) {
    for (let key = 0; key < 500; key++) {
      const three = placement.replicas?.(key, 3) ?? [];
      assert.equal(new Set(three).size, 3);
      assert.equal(three[0], placement.owner(key));
      if (placement.name === "modulo") continue;
      // If the owner is removed, the second replica's node becomes the owner.
      assert.equal(placement.without(three[0]).owner(key), three[1], placement.name);
    }
    assert.throws(() => placement.replicas?.(1, 7), DomainError);
  }
  assert.equal(placements.jump({ nodes: [1, 2] }).replicas, undefined);
});

test("weighted rendezvous: shares are proportional to weights, and a weight change moves the minimum of keys", () => {
  const nodes = nodesUpTo(4);
  const before = placements.rendezvous({ nodes, weights: [1, 2, 3, 4] });
  const held = owners(before);
  assert.ok(
    chiSquarePValue(
      countsOf(before, held),
      [0.1, 0.2, 0.3, 0.4].map((p) => p * KEYS),
    ) > 1e-7,
  );
  // Node 0 grows from 1/10 to 2/11 of the total weight. Keys may move only to node 0.
  const after = owners(placements.rendezvous({ nodes, weights: [2, 2, 3, 4] }));
  const { share, stray } = moves(held, after, nodes[0]);
  assert.equal(stray, 0);
  within(share, 2 / 11 - 1 / 10, 0.02, "moved");
});

test("jump: matches published test vectors and a BigInt implementation", () => {
  const bucket = (key: bigint, n: number): number =>
    jumpBucket(Number(key >> 32n), Number(key & 0xffffffffn), n);
  // Test vectors from ClickHouse, tests/queries/0_stateless/00580_consistent_hashing_functions.
  assert.deepEqual(
    [bucket(1n, 1), bucket(42n, 57), bucket(256n, 1024), bucket(0xdead10ccn, 1), bucket(0xdead10ccn, 666)],
    [0, 43, 520, 0, 361],
  );
  assert.equal(bucket(16045690984833335023n, 255), 237);
  const generated = (before: bigint): bigint =>
    (before * 6364136223846793005n + 1442695040888963407n) & 0xffffffffffffffffn;
  // The first key exercises the carry when the lower half wraps to 0. It is the negated inverse of the
  // multiplier.
  let inverse = 1n;
  for (let i = 0; i < 6; i++) inverse = (inverse * (2n - 2862933555777941757n * inverse)) & 0xffffffffn;
  let key = 0x0123456700000000n + 0x100000000n - (inverse & 0xffffffffn);
  assert.equal((key * 2862933555777941757n + 1n) & 0xffffffffn, 0n);
  for (let i = 0; i < 3000; i++, key = generated(key)) {
    const buckets = i === 0 ? 2 ** 30 : 1 + (i % 2000);
    let k = key;
    let b = -1;
    let j = 0;
    while (j < buckets) {
      b = j;
      k = (k * 2862933555777941757n + 1n) & 0xffffffffffffffffn;
      j = Math.floor((b + 1) * (2147483648 / Number((k >> 33n) + 1n)));
    }
    assert.equal(bucket(key, buckets), b);
  }
});

test("maglev: entry counts differ by at most one, and disruption matches §5.3 of the paper", () => {
  for (const [n, size] of [
    [3, 7],
    [100, 10007],
    [1000, 65537],
  ]) {
    const entries = placements
      .maglev({ nodes: nodesUpTo(n), size })
      .shares()
      .map((share) => Math.round(share * size));
    const least = Math.min(...entries);
    const most = Math.max(...entries);
    assert.equal(least, Math.floor(size / n));
    assert.ok(most === least + 1, `${least} … ${most}`);
  }
  // Removing 1 of 1000 nodes at M = 65537 changes 0.71% of entries (recomputed in
  // data/published/maglev_imbalance.csv).
  const before = placements.maglev({ nodes: nodesUpTo(1000) });
  let changed = 0;
  const trials = 20;
  for (let t = 0; t < trials; t++) {
    const after = before.without(before.nodes[t * 50]);
    for (let i = 0; i < before.size; i++) if (before.entry(i) !== after.entry(i)) changed++;
  }
  within(changed / trials / before.size, 0.0071, 0.1, "entries changed");
  assert.throws(() => placements.maglev({ nodes: [1, 2], size: 15 }), DomainError);
});

test("bounded loads: no node exceeds the bound, no key skips a non-full node, and loads ignore key order", () => {
  for (const [factor, points] of [
    [1.02, 1],
    [1.25, 1],
    [2, 1],
    [1.1, 50],
  ]) {
    const nodes = nodesUpTo(50);
    const placement = boundedLoads({ nodes, keys: 20_000, factor, points, seed: 2 });
    const counts = countsOf(
      placement,
      Int32Array.from({ length: 20_000 }, (_, key) => placement.owner(key)),
    );
    const capacity = Math.ceil((factor * 20_000) / 50);
    assert.equal(placement.capacity, capacity);
    assert.ok(Math.max(...counts) <= capacity);
    let displaced = 0;
    for (let key = 0; key < 20_000; key++) {
      const holder = placement.owner(key);
      const reached = firstAccepting(
        placement.ring,
        key,
        (place) => nodes[place] !== holder && counts[place] >= capacity,
      );
      assert.equal(nodes[reached], holder, `factor ${factor}: key ${key} skipped a node that was not full`);
      if (placement.ring.owner(key) !== holder) displaced++;
    }
    assert.equal(placement.displaced, displaced);
    if (points > 1) continue;
    // Insert the keys in reverse order. The loads must be the same.
    const loads = new Int32Array(50);
    for (let key = 19_999; key >= 0; key--)
      loads[firstAccepting(placement.ring, key, (place) => loads[place] >= capacity)]++;
    assert.deepEqual(Array.from(loads), counts);
  }
  assert.equal(
    firstAccepting(boundedLoads({ nodes: [1, 2], keys: 4 }).ring, 1, () => true),
    -1,
  );
  assert.throws(() => boundedLoads({ nodes: [1], keys: 10, factor: 1 }), DomainError);
});

test("bounded loads: a loose bound equals plain consistent hashing, and a tight one moves far less than modulo", () => {
  const nodes = nodesUpTo(20);
  const options = { nodes, keys: 100_000, points: 100 };
  const loose = boundedLoads({ ...options, factor: 2 });
  assert.equal(loose.displaced, 0);
  for (let key = 0; key < 1000; key++) assert.equal(loose.owner(key), loose.ring.owner(key));
  const tight = boundedLoads({ ...options, factor: 1.05 });
  const less = tight.without(nodes[3]);
  let moved = 0;
  for (let key = 0; key < 100_000; key++) if (tight.owner(key) !== less.owner(key)) moved++;
  assert.ok(
    moved >= less.keys * tight.shares()[3] && moved < 0.25 * 100_000,
    `${moved} moved; modulo would move 95%`,
  );
});
