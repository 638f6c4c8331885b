import assert from "node:assert/strict";
import { test } from "node:test";
import { narwhalLatency } from "./dag-latency.ts";
import { DIGEST_BYTES } from "./signed-messages.ts";

const ROUND_TRIP = 0.04;

/** Returns the time that Nagle's algorithm adds to the model, if full batches leave every `interval` seconds. */
function modeled(interval: number, batchSize = 500_000): number {
  const [on, off] = (["on", "off"] as const).map(
    (nagle) =>
      narwhalLatency({
        oneWay: Array(4).fill(Array(4).fill(ROUND_TRIP / 2)),
        clients: [{ replica: 0, share: 1, roundTrip: null }],
        arrivalRate: 10 / interval,
        payload: batchSize / 10,
        batchSize,
        headerBytes: 0,
        nagle,
      }).dissemination,
  );
  return on - off;
}

/** Returns the mean wait of a batch's tail, which leaves with the next acknowledgment or the next batch. */
function enumerated(interval: number): number {
  const count = 10_000;
  let total = 0;
  for (let i = 1; i <= count; i++) total += Math.min(interval, ROUND_TRIP - ((i * interval) % ROUND_TRIP));
  return total / count;
}

test("Nagle's algorithm holds a batch only if the previous one is less than a round trip old", () => {
  for (const interval of [0.003, 0.01, 0.025].map((time) => time * Math.SQRT2))
    assert.ok(Math.abs(modeled(interval) / enumerated(interval) - 1) < 0.01, `${modeled(interval)} s`);
  assert.equal(modeled(1.1 * ROUND_TRIP), 0);
});

test("a small batch waits for the batches that fill its packet, which is half empty on average", () => {
  const interval = 1e-5;
  const bytes = 20;
  const expected = (interval * 1448) / 2 / bytes;
  assert.ok(Math.abs(modeled(interval, bytes) / expected - 1) < 0.01, `${modeled(interval, bytes)} s`);
});

test("a batch leaves with the request that fills it, or when its timer fires", () => {
  const at = (arrivalRate: number, batchSize: number) =>
    narwhalLatency({
      oneWay: Array(4).fill(Array(4).fill(ROUND_TRIP / 2)),
      clients: [{ replica: 0, share: 1, roundTrip: null }],
      arrivalRate,
      payload: 1000,
      headerBytes: 0,
      batchSize,
      batchDelay: 0.2,
      nagle: "on",
    });
  // In a batch of two, only the first request waits, and only until the second arrives.
  const joined = 1 - Math.exp(-5 * 0.2);
  for (const [rate, batchSize, wait] of [
    [5, 0, 0],
    [5, 1000, 0],
    [5, 1001, joined / 5 / (1 + joined)],
    [5, 1e6, 0.15],
    [1000, 10_000, 9 / 1000 / 2],
  ]) {
    const { batchWait, commitLatency } = at(rate, batchSize);
    assert.ok(Math.abs(batchWait - wait) < 1e-9, `${batchWait} s at ${rate}/s and ${batchSize} B`);
    assert.ok(commitLatency > batchWait);
  }
});

test("a round lasts until a quorum has filled its headers, or until the timer fires", () => {
  const round = (busy: number, digests: number): number =>
    2 *
    narwhalLatency({
      oneWay: Array(4).fill(Array(4).fill(0)),
      clients: Array.from({ length: busy }, (_, replica) => ({ replica, share: 1 / busy, roundTrip: null })),
      arrivalRate: 1000 * busy,
      payload: 1000,
      batchSize: 2000,
      headerSize: digests * DIGEST_BYTES,
      headerDelay: 0.2,
    }).headerWait;
  // A busy node sends a batch every 2 ms.
  assert.ok(Math.abs(round(3, 10) - 0.02) < 1e-9, `${round(3, 10)} s`);
  assert.ok(Math.abs(round(2, 10) - 0.2) < 1e-9, `${round(2, 10)} s`);
  assert.equal(round(2, 0), 0);
});
