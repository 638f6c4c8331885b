import assert from "node:assert/strict";
import { test } from "node:test";
import { narwhalLatency } from "./dag-latency.ts";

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
  const [interval, bytes] = [1e-5, 20];
  const expected = (interval * 1448) / 2 / bytes;
  assert.ok(Math.abs(modeled(interval, bytes) / expected - 1) < 0.01, `${modeled(interval, bytes)} s`);
});
