/** Compares simulated resharding with the models in `models/sharding`. Tolerances were fixed in advance. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { keySampler, popularity } from "../../../../lib/core/random/key-popularity.ts";
import { networks } from "../../../../lib/core/spec/networks.ts";
import { workload } from "../../../../lib/core/spec/workloads.ts";
import { hotShard } from "../../../../lib/models/sharding/hot-shard.ts";
import { keysMoved } from "../../../../lib/models/sharding/keys-moved.ts";
import { resharding } from "../../../../lib/models/sharding/resharding.ts";
import { shardedStore } from "../../../../lib/protocols/builders.ts";
import { layoutOf } from "../../../../lib/protocols/sharding/shard-layout.ts";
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

/** Returns each server's fraction of the operations, computed from the layout and the key distribution. */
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

test("a hot shard limits throughput to μ divided by its fraction of the operations, within 3%", () => {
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

test("a single placement lies within two standard deviations of the hot-shard model's mean", () => {
  const model = hotShard({ keys: KEYS, nodes: 5, nodeCapacity: 1 / SERVICE });
  const { probability } = keySampler(LAW);
  // The hottest key's node gets each other key with probability 1/n.
  let squares = 0;
  for (let key = 1; key < KEYS; key++) squares += probability(key) ** 2;
  const deviation = Math.sqrt(squares * (1 / 5) * (4 / 5));
  const largest = Math.max(...shares(5, "rendezvous"));
  assert.ok(Math.abs(largest - 1 / (model.maxThroughput * SERVICE)) < 2 * deviation);
  // Range placement keeps the hot keys together, so the model, which assumes random placement, is far too
  // optimistic.
  assert.ok(1 / SERVICE / Math.max(...shares(5, "range")) < 0.7 * model.maxThroughput);
});

const VALUE = 10_000;
const COPY = 2e7;

test("a move's duration and bytes are within 5% of the model, with and without concurrent writes", () => {
  const settings = {
    keySpace: KEYS,
    valueBytes: VALUE,
    serviceTime: 1e-4,
    copyRate: COPY,
    chunkBytes: 20_000,
  };
  // Writes to the moving range dirty data at 0% or 20% of the copy rate.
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

test("the model overestimates a move with hot-key writes, which are recopied once per round rather than per write", () => {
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
  // 100 writes of 10 kB per second are 40% of the copy rate, but nearly all go to ten keys.
  const law = popularity.hot(KEYS, { share: 0.99, hotKeys: 10 });
  const load = workload.poisson(100, { popularity: law });
  const { outcome } = runStore(3, settings, load, { operations: 900, order: ["move", 0, 1] });
  const duration = numberOf(outcome.lastDone) - numberOf(outcome.firstPlan);
  assert.ok(duration < 0.7 * model.duration, `${duration} against ${model.duration}`);
  assert.ok(duration > (0.5 * KEYS * VALUE * 8) / COPY);
});

test("a copy takes only its configured fraction of a saturated link from the requests, within 5%", () => {
  const bandwidth = 1e8;
  const settings = { keySpace: KEYS, valueBytes: VALUE, serviceTime: 1e-5, copyRate: 0.3 * bandwidth };
  // The window is wide enough that the copy never stalls while its messages queue behind replies on the link.
  const wide = { ...settings, copyWindow: 16 };
  // Read only keys that do not move, so that the copy affects them only through the link.
  const load = workload.closed(60, { keys: 250, reads: 1, payload: VALUE });
  const run = runStore(3, wide, load, { operations: 5000, bandwidth, order: ["move", 250, 1] });
  const from = numberOf(run.outcome.firstPlan);
  const to = numberOf(run.outcome.lastDone);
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
  // The model ignores queueing. Here, the last chunk and the handoff each wait behind sixty replies.
  const queue = (60 * (VALUE + 64) * 8) / bandwidth;
  const late = to - from - model.duration;
  assert.ok(late > 0.5 * queue && late < 2.5 * queue, `${late} s late, ${queue} s of queue`);
  // With only two chunks in flight, the copy queues behind replies and gets less than its fraction. The model
  // assumes that the bandwidth is always available, which is not true of a FIFO link.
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
  // With only 600 slots, two standard deviations of a fraction of 0.2 are 16% of it.
  near(moved("rendezvous"), model.consistentShare, 0.16, "rendezvous");
  near(moved("jump"), model.consistentShare, 0.16, "jump");
});

test("rebalancing splits and moves hot ranges until throughput reaches n·μ, less the tolerated imbalance", () => {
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
  // Loads measured over 0.3 s have about 6% noise per server. This adds to the imbalance and sometimes causes
  // an extra move.
  const after = rateBetween(run.history, 0.6 * run.seconds, run.seconds - 0.1);
  const most = servers / SERVICE;
  assert.ok(after > (most / 1.15) * 0.94 && after < 1.02 * most, `${after} /s of ${most} /s`);
});

test("rebalancing does not move a single key that overloads its server", () => {
  const law = popularity.hot(KEYS, { share: 0.8 });
  const settings = {
    keySpace: KEYS,
    serviceTime: SERVICE,
    planInterval: 0.3,
    imbalance: 0.1,
    valueBytes: 1000,
  };
  const run = runStore(5, settings, workload.closed(100, { popularity: law }), { operations: 8000 });
  // The rest of its range, a quarter of the other keys, has too little load to be worth moving.
  assert.equal(run.outcome.moves, 0);
  const share = 0.8 + (0.2 * (KEYS / 4 - 1)) / (KEYS - 1);
  near(rateBetween(run.history, 0.3, 0.95 * run.seconds), 1 / SERVICE / share, 0.05, "bound of one key");
});
