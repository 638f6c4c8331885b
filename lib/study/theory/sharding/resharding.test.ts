/**
 * Re-sharding: the store on the engine beside the formulas of `models/sharding`, each tolerance stated before its run.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { keySampler, popularity } from "../../../core/key-popularity.ts";
import { networks } from "../../../core/networks.ts";
import { workload } from "../../../core/workloads.ts";
import { hotShard } from "../../../models/sharding/hot-shard.ts";
import { keysMoved } from "../../../models/sharding/keys-moved.ts";
import { resharding } from "../../../models/sharding/resharding.ts";
import { shardedStore } from "../../../protocols/builders.ts";
import { layoutOf } from "../../../protocols/sharding/shard-layout.ts";
import { rateBetween, runStore } from "./resharding.fixture.ts";

const near = (actual: number, expected: number, tolerance: number, what: string): void =>
  assert.ok(
    Math.abs(actual - expected) <= tolerance * expected,
    `${what}: simulated ${actual}, predicted ${expected}, tolerance ${tolerance}`,
  );

const numberOf = (value: string | number | undefined): number => Number(value);
const KEYS = 1000;
const LAW = popularity.zipf(KEYS);
const SERVICE = 1e-3;

/** Share of the operations at each server, from the layout and the law alone. */
function shares(servers: number, placement: "range" | "rendezvous"): number[] {
  const given = { placement, keySpace: KEYS, ...(placement === "range" ? {} : { slots: 100 }) } as const;
  const { settings } = shardedStore({ network: networks.lan({ nodes: servers + 1, rtt: 0 }), ...given });
  const layout = layoutOf(settings as never);
  const { probability } = keySampler(LAW);
  const sums = new Array<number>(servers).fill(0);
  for (const { first, end, owner } of layout.pieces(servers))
    for (let key = 0; key < KEYS; key++) {
      const position = layout.positionOf(key);
      if (position >= first && position < end) sums[owner - 1] += probability(key);
    }
  return sums;
}

test("a hot shard saturates at μ over its share of the operations: within 3 %", () => {
  for (const placement of ["range", "rendezvous"] as const) {
    const load = workload.closed(150, { popularity: LAW, reads: 0.9 });
    const slots = placement === "range" ? {} : { slots: 100 };
    const settings = { placement, keySpace: KEYS, serviceTime: SERVICE, ...slots };
    const run = runStore(6, settings, load, { operations: 8000 });
    const largest = Math.max(...shares(5, placement));
    near(rateBetween(run.history, 0.5, 0.9 * run.seconds), 1 / SERVICE / largest, 0.03, placement);
    assert.ok(Math.max(...run.utilisation.cpu) > 0.98);
  }
});

test("the hot-shard formula is a mean over placements: one placement lies within two deviations of it", () => {
  const model = hotShard({ keys: KEYS, nodes: 5, nodeCapacity: 1 / SERVICE });
  const { probability } = keySampler(LAW);
  // The hottest key's node gets each other key with chance 1/n.
  let squares = 0;
  for (let key = 1; key < KEYS; key++) squares += probability(key) ** 2;
  const deviation = Math.sqrt(squares * (1 / 5) * (4 / 5));
  const largest = Math.max(...shares(5, "rendezvous"));
  assert.ok(Math.abs(largest - 1 / (model.maxThroughput * SERVICE)) < 2 * deviation);
  // Ranges are no random placement: the hot keys are neighbours, and the formula is far too hopeful.
  assert.ok(1 / SERVICE / Math.max(...shares(5, "range")) < 0.7 * model.maxThroughput);
});

const VALUE = 10_000;
const COPY = 2e7;

test("a move takes its bytes over the rate of the copy; writes meanwhile make it longer: within 5 %", () => {
  const settings = {
    keySpace: KEYS,
    valueBytes: VALUE,
    serviceTime: 1e-4,
    copyRate: COPY,
    chunkBytes: 20_000,
  };
  // Writes of the moved half, so many that a fifth of the copy's rate is written again.
  for (const share of [0, 0.2]) {
    const writes = (share * COPY) / 8 / VALUE;
    const load = workload.poisson(200, { keys: KEYS, reads: 1 - (4 * writes) / 200 });
    const run = runStore(3, settings, load, { operations: 1600, order: ["move", 250, 1] });
    const model = resharding({
      dataSize: KEYS * VALUE,
      movedShare: 0.25,
      sources: 1,
      targets: 1,
      bandwidth: COPY,
      copyShare: 1,
      writeBandwidth: share * COPY,
    });
    const { lastDone, firstPlan, movedBytes, moves } = run.outcome;
    assert.equal(moves, 1);
    near(numberOf(lastDone) - numberOf(firstPlan), model.duration, 0.05, `time at ${share}`);
    near(numberOf(movedBytes), model.copiedSize, 0.05, `bytes at ${share}`);
  }
});

test("where the formula misses: writes to few keys are copied again once a round, not once a write", () => {
  const settings = {
    keySpace: KEYS,
    valueBytes: VALUE,
    serviceTime: 1e-4,
    copyRate: COPY,
    chunkBytes: 20_000,
  };
  const model = resharding({
    dataSize: KEYS * VALUE,
    movedShare: 0.5,
    sources: 1,
    targets: 1,
    bandwidth: COPY,
    copyShare: 1,
    writeBandwidth: 0.4 * COPY,
  });
  // 100 writes a second of 10 kB are 0.4 of the copy's rate, but nearly all of them are to ten keys.
  const law = popularity.hot(KEYS, { share: 0.99, hotKeys: 10 });
  const load = workload.poisson(100, { popularity: law });
  const { outcome } = runStore(3, settings, load, { operations: 900, order: ["move", 0, 1] });
  const duration = numberOf(outcome.lastDone) - numberOf(outcome.firstPlan);
  assert.ok(duration < 0.7 * model.duration, `${duration} against ${model.duration}`);
  assert.ok(duration > (0.5 * KEYS * VALUE * 8) / COPY);
});

test("the copy takes its share of a saturated port from the requests, no more: within 5 %", () => {
  const bandwidth = 1e8;
  const settings = { keySpace: KEYS, valueBytes: VALUE, serviceTime: 1e-5, copyRate: 0.3 * bandwidth };
  // A window wide enough that the copy never waits for its own acknowledgements behind the answers in the port.
  const wide = { ...settings, copyWindow: 16 };
  // Reads of the keys that stay: all that the copy costs them is the port.
  const load = workload.closed(60, { keys: 250, reads: 1, payload: VALUE });
  const run = runStore(3, wide, load, { operations: 5000, bandwidth, order: ["move", 250, 1] });
  const [from, to] = [numberOf(run.outcome.firstPlan), numberOf(run.outcome.lastDone)];
  const before = rateBetween(run.history, 0.2, from);
  const kept = rateBetween(run.history, from + 0.05, to - 0.05) / before;
  const model = resharding({
    dataSize: KEYS * VALUE,
    movedShare: 0.25,
    sources: 1,
    targets: 1,
    bandwidth,
    copyShare: 0.3,
  });
  near(before, bandwidth / 8 / (VALUE + 64), 0.02, "before");
  near(kept, model.throughputKept, 0.05, "kept");
  near(rateBetween(run.history, to + 0.05, run.seconds - 0.05), before, 0.02, "after");
  // Nothing in the formula queues: here the last chunk and the hand-over stand behind sixty answers each.
  const queue = (60 * (VALUE + 64) * 8) / bandwidth;
  const late = to - from - model.duration;
  assert.ok(late > 0.5 * queue && late < 2.5 * queue, `${late} s late, ${queue} s of queue`);
  // Where the formula misses: with two chunks under way the copy stands in the port's queue like an answer, and gets less
  // than its share; "whenever it is needed" does not hold of a FIFO port.
  const narrow = runStore(3, settings, load, { operations: 5000, bandwidth, order: ["move", 250, 1] });
  const longer = numberOf(narrow.outcome.lastDone) - numberOf(narrow.outcome.firstPlan);
  assert.ok(longer > 1.3 * model.duration, `${longer} against ${model.duration}`);
});

test("modulo moves n/(n + 1) of the data where consistent placements move 1/(n + 1)", () => {
  const moved = (placement: "modulo" | "rendezvous" | "jump"): number => {
    const settings = { placement, keySpace: 4000, slots: 600, startServers: 4, moves: 50, valueBytes: 1000 };
    const load = workload.poisson(100, { keys: 4000, reads: 1 });
    const run = runStore(6, settings, load, { operations: 600, order: ["resize", 5, 1] });
    assert.equal(run.outcome.waiting, 0);
    return numberOf(run.outcome.movedBytes) / (4000 * 1000);
  };
  const model = keysMoved({ nodesBefore: 4, nodesAfter: 5 });
  near(moved("modulo"), model.moduloShare, 0.02, "modulo");
  // 600 slots are a sample: two deviations of a share of 0.2 are 16 % of it.
  near(moved("rendezvous"), model.consistentShare, 0.16, "rendezvous");
  near(moved("jump"), model.consistentShare, 0.16, "jump");
});

test("the monitor splits and moves what is hot: throughput comes to n·μ less the imbalance it accepts", () => {
  const servers = 4;
  const settings = {
    keySpace: KEYS,
    serviceTime: SERVICE,
    planInterval: 0.3,
    imbalance: 0.15,
    valueBytes: 1000,
  };
  const load = workload.closed(200, { popularity: LAW, reads: 0.9 });
  const run = runStore(servers + 1, settings, load, { operations: 30_000 });
  assert.ok(numberOf(run.outcome.moves) >= 3);
  // Loads counted in 0.3 s are noisy, some 6 % a server: on top of the imbalance, and now and then a move more.
  const after = rateBetween(run.history, 0.6 * run.seconds, run.seconds - 0.1);
  const most = servers / SERVICE;
  assert.ok(after > (most / 1.15) * 0.94 && after < 1.02 * most, `${after} /s of ${most} /s`);
});

test("one key hotter than a server can serve: no move helps, and the monitor leaves it", () => {
  const law = popularity.hot(KEYS, { share: 0.8 });
  const settings = {
    keySpace: KEYS,
    serviceTime: SERVICE,
    planInterval: 0.3,
    imbalance: 0.1,
    valueBytes: 1000,
  };
  const run = runStore(5, settings, workload.closed(100, { popularity: law }), { operations: 8000 });
  // All else of its range, a quarter of the other keys, is too little to be worth a move.
  assert.equal(run.outcome.moves, 0);
  const share = 0.8 + (0.2 * (KEYS / 4 - 1)) / (KEYS - 1);
  near(rateBetween(run.history, 0.3, 0.95 * run.seconds), 1 / SERVICE / share, 0.05, "bound of one key");
});
