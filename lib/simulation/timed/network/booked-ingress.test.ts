import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { BandwidthChanges } from "./bandwidth-changes.ts";
import { BookedIngress } from "./booked-ingress.ts";
import type { IdleGaps } from "./idle-gaps.ts";

/** A link of 8 B/s that has been busy until `free`, apart from some gaps. */
const linkUntil = (free: number, ...gaps: { from: number; to: number }[]): BookedIngress =>
  new BookedIngress(1 / 8, new BandwidthChanges(), { list: () => gaps } as unknown as IdleGaps, free);

test("the link keeps its earlier gaps, and does not count the time before as booked", () => {
  const link = linkUntil(5, { from: 1, to: 3 });
  assert.deepEqual([[0.5, 2, 4, 6].map((time) => link.spareAt(time)), link.booked], [[0, 8, 0, 8], 0]);
  near(link.receive(24, 1, 2, 9), 6);
});

test("slow messages pass side by side, and queue only for what exceeds the capacity", () => {
  const link = linkUntil(0);
  assert.deepEqual([link.receive(12, 0, 4, 9), link.receive(12, 0, 4, 9)], [4, 4]);
  // It gets 2 B/s for 4 s, and then the whole link for the other 4 B.
  near(link.receive(12, 0, 4, 9), 4.5);
  near(link.booked, 4.5);
  near(link.receive(8, 10, 10, 9), 11);
});

test("a message that waited for a pause blocks the link until it ends", () => {
  const link = linkUntil(0);
  assert.equal(link.receive(8, 0, 10, 2), 10);
  assert.deepEqual(
    [1, 5, 11].map((time) => link.spareAt(time)),
    [4, 0, 8],
  );
});
