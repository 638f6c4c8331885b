/**
 * Compares a simulated front cache with the small-cache theorem, Che's approximation, and the exact Zipf sum.
 * Tolerances were fixed in advance.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few, thorough } from "../../../../lib/cases.fixture.ts";
import { linearizable } from "../../../../lib/checkers/linearizability/linearizable.ts";
import { type PopularitySpec, popularity } from "../../../../lib/core/random/key-popularity.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { lruHitShare } from "../../../../lib/models/sharding/lru-hit-share.ts";
import { smallCache } from "../../../../lib/models/sharding/small-cache.ts";
import { shardedStore } from "../../../../lib/protocols/builders.ts";
import { layoutOf } from "../../../../lib/protocols/sharding/shard-layout.ts";
import { ShardMap } from "../../../../lib/protocols/sharding/shard-map.ts";
import type { HistoryRow } from "../../../../lib/simulation/timed/history.ts";
import type { RunResult } from "../../../../lib/simulation/timed/run.ts";
import { replicationInterval } from "../../../../lib/statistics/interval.ts";
import { runStore } from "./resharding.fixture.ts";

const KEYS = 1000;
const ZIPF = popularity.zipf(KEYS);
const QUICK = { serviceTime: 0 } as const;

/** Returns the hit rate after the cache has warmed up. Hits are the reads that took no time. */
function hitShare({ history, outcome }: RunResult): number {
  const isHit = ({ invoked, completed }: HistoryRow): boolean => completed === invoked;
  const reads = history.filter(({ kind }) => kind === "read");
  assert.equal(reads.filter(isHit).length, outcome.hits);
  const late = reads.filter(({ id }) => id >= 2500);
  return late.filter(isHit).length / late.length;
}

function hitsOf(frontCache: "lru" | "perfect", frontKeys: number, reads: number): number[] {
  const settings = { keySpace: KEYS, frontKeys, frontCache, ...QUICK };
  const load = workload.poisson(200, { popularity: ZIPF, reads });
  return [1, 2, 3, 4, 5, 6, 7, 8].map((seed) =>
    hitShare(runStore(3, settings, load, { operations: 25_000, seed })),
  );
}

/** Asserts that the whole 95% confidence interval lies within the tolerance of the prediction. */
function agrees(values: readonly number[], predicted: number, tolerance: number, what: string): void {
  const { low, high } = replicationInterval(values);
  const told = `${what}: ${low} to ${high}, predicted ${predicted} ± ${100 * tolerance}%`;
  assert.ok(low >= predicted * (1 - tolerance) && high <= predicted * (1 + tolerance), told);
}

test("hit rates are within 2% of the Zipf sum for a perfect cache, and of Che's approximation for LRU", () => {
  for (const [kind, reads] of few([
    ["lru", 0.7],
    ["perfect", 1],
    ["lru", 1],
  ] as const)) {
    const model = lruHitShare({ keys: KEYS, entries: 100, reads });
    const predicted = kind === "lru" ? model.hitShare : model.perfectShare;
    agrees(hitsOf(kind, 100, reads), predicted, 0.02, `${kind}, reads ${reads}`);
  }
});

test("Che's approximation overestimates the hit rate when fills and writes stay in flight for long", () => {
  // At 500 operations per second and 10 ms per request, 20% of the requests for the hottest key overlap a
  // write to it.
  const settings = { keySpace: KEYS, frontKeys: 100, serviceTime: 1e-2, serviceScv: 0 };
  const load = workload.poisson(500, { popularity: ZIPF, reads: 0.7 });
  const run = runStore(41, settings, load, { operations: 8000 });
  const model = lruHitShare({ keys: KEYS, entries: 100, reads: 0.7 });
  assert.ok(hitShare(run) < 0.95 * model.hitShare, `${hitShare(run)} against ${model.hitShare}`);
});

const SERVERS = 20;
interface Placed {
  readonly placement: "rendezvous" | "ring" | "jump" | "modulo";
  readonly slots: number;
}

/** Returns the owner of each key, computed from the layout without a simulation. */
function ownersOf(placed: Placed): number[] {
  const network = networks.lan({ nodes: SERVERS + 1, rtt: 0 });
  const { settings } = shardedStore({ network, keySpace: KEYS, ...placed });
  const layout = layoutOf(settings as never);
  const map = new ShardMap(layout.pieces(SERVERS));
  return Array.from({ length: KEYS }, (_, key) => map.at(layout.positionOf(key)).owner);
}

/** Returns the largest number of the given keys that any one server owns. */
function mostAt(owners: readonly number[], keys: readonly number[]): number {
  const loads = new Array<number>(SERVERS + 1).fill(0);
  for (const key of keys) loads[owners[key]]++;
  return Math.max(...loads);
}

const ENTRIES = Math.round(SERVERS * Math.log(SERVERS));
const FRONT = { frontKeys: ENTRIES, frontCache: "perfect" } as const;
const { worstKeys, worstImbalance } = smallCache({ nodes: SERVERS, entries: ENTRIES });
const WORST = Math.round(worstKeys);

test("the busiest server's load equals the cache misses on its keys, under four placements", () => {
  const load = workload.poisson(1000, { popularity: popularity.uniform(WORST), reads: 1 });
  for (const placement of ["rendezvous", "ring", "jump", "modulo"] as const) {
    const placed = { placement, slots: 5000 };
    const settings = { keySpace: KEYS, ...QUICK, ...placed, ...FRONT };
    const { outcome, history } = runStore(SERVERS + 1, settings, load, { operations: 6000 });
    const missing = history.map(({ key }) => key).filter((key) => key >= ENTRIES);
    const first = 6000 - Number(outcome.hits) - missing.length; // Cold misses.
    assert.ok(first >= ENTRIES && first <= 1.5 * ENTRIES, `${first} first misses`);
    assert.equal(outcome.served, missing.length + first);
    const most = mostAt(ownersOf(placed), missing);
    const busiest = Number(outcome.busiestServed);
    assert.ok(
      busiest >= most && busiest <= most + 15,
      `${placement}: ${busiest} served, ${most} for uncached keys`,
    );
  }
});

/**
 * Returns, for each seed, the busiest server's load divided by the offered load per server. The offered load
 * includes cache hits.
 */
function imbalances(front: Readonly<Record<string, number | string>>, law: PopularitySpec): number[] {
  const load = workload.poisson(1000, { popularity: law, reads: 1 });
  const settings = { placement: "rendezvous", slots: 5000, keySpace: KEYS, ...QUICK, ...front } as const;
  return [1, 2, 3].map((seed) => {
    const { outcome } = runStore(SERVERS + 1, settings, load, { operations: 10_000, seed });
    return (Number(outcome.busiestServed) * SERVERS) / 10_000;
  });
}

thorough(
  "with a cache of n ln n keys, the busiest server stays below the theorem's bound at and around the worst-case load",
  () => {
    // The bound applies to the mean over placements, and to nearly all placements as n → ∞. Each slot count
    // gives a different placement.
    const placements = Array.from({ length: 60 }, (_, i) =>
      ownersOf({ placement: "rendezvous", slots: 5000 + 50 * i }),
    );
    const over = (asked: number): number[] => {
      const missing = Array.from({ length: Math.round(asked) - ENTRIES }, (_, i) => ENTRIES + i);
      return placements.map((owners) => (mostAt(owners, missing) * SERVERS) / Math.round(asked));
    };
    for (const asked of [ENTRIES + 1, ENTRIES + 20, WORST / 2, WORST, 2 * WORST, KEYS]) {
      const { high } = replicationInterval(over(asked));
      assert.ok(high < worstImbalance, `${asked} keys: up to ${high}, bound ${worstImbalance}`);
    }
    // The bound is nearly tight at the worst-case load, and some individual placements exceed it.
    const worst = replicationInterval(over(WORST));
    assert.ok(worst.low > 0.85 * worstImbalance && worst.mean > replicationInterval(over(ENTRIES + 20)).mean);
    assert.ok(Math.max(...over(WORST)) > worstImbalance);
    // A Zipf load stays below the bound with either cache, and is far above it without one.
    assert.ok(replicationInterval(imbalances(FRONT, ZIPF)).high < worstImbalance);
    assert.ok(replicationInterval(imbalances({ frontKeys: ENTRIES }, ZIPF)).high < worstImbalance);
    assert.ok(replicationInterval(imbalances({}, ZIPF)).low > 1.5 * worstImbalance);
  },
);

test("with a tiny cache, the worst case is one key more than the cache holds, as the model predicts", () => {
  const worst = smallCache({ nodes: SERVERS, entries: 2 });
  const ran = imbalances({ frontKeys: 2, frontCache: "perfect" }, popularity.uniform(3));
  // The imbalance is n/(c + 1) for any placement.
  agrees(ran, SERVERS / 3, 0.05, "one key more");
  assert.equal(worst.worstKeys, 3);
  assert.ok(Math.abs(worst.worstImbalance / (SERVERS / 3) - 1) < 0.05, `${worst.worstImbalance}`);
});

test("a hit costs only frontTime, so the cache saturates at 1/frontTime", () => {
  const cost = { keySpace: 10, frontKeys: 10, frontTime: 2e-3, ...QUICK };
  const slow = runStore(3, cost, workload.poisson(1, { keys: 10, reads: 1 }), { operations: 500 });
  const taken = slow.history.slice(-300).map(({ invoked, completed }) => completed - invoked);
  assert.ok(taken.filter((time) => Math.abs(time - 2e-3) < 1e-9).length > 290);
  const full = runStore(3, cost, workload.closed(20, { keys: 10, reads: 1 }), { operations: 4000 });
  assert.ok(Math.abs((4000 - 30) / full.seconds - 500) < 10, `${4000 / full.seconds} a second`);
});

test("the history stays linearizable with a cache and concurrent reads, writes, and moves", () => {
  const settings = { keySpace: 50, frontKeys: 10, planInterval: 0.1, imbalance: 0.05, serviceTime: 1e-3 };
  const load = workload.closed(30, { popularity: popularity.zipf(50), reads: 0.6 });
  const run = runStore(5, settings, load, { operations: 6000 });
  assert.ok(Number(run.outcome.moves) > 0 && Number(run.outcome.hits) > 500);
  assert.equal(linearizable(run.history).verdict, "linearizable");
});

test("rejects invalid cache settings and a store with fewer keys than servers", () => {
  const refuse = (settings: Readonly<Record<string, number>>, message: string): void => {
    const load = workload.poisson(1);
    assert.throws(() => runStore(4, { keySpace: 8, ...settings }, load, { operations: 1 }), { message });
  };
  refuse({ frontKeys: 9 }, "sharded-store: frontKeys must be <= keySpace 8, got 9");
  refuse(
    { frontKeys: 2, routers: 2 },
    "sharded-store: routers must be 1 when frontKeys is set, so that every request passes through the same cache, got 2",
  );
  refuse({ keySpace: 2, startServers: 2 }, "sharded-store: keySpace must be >= servers 3, got 2");
  refuse({ frontTime: 1 }, "sharded-store: frontTime must be used with frontKeys to have an effect, got 1");
});
