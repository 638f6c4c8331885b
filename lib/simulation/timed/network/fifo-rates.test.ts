import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { bookPart, FifoLink } from "./fifo-rates.ts";
import { Bucket } from "./limits.ts";

const UNLIMITED = Number.POSITIVE_INFINITY;

/** A link of 8 B/s, with 2 B/s booked from 1 s to 3 s, and all of it from 5 s to 6 s. */
function booked(): FifoLink {
  const link = new FifoLink(1 / 8);
  link.book(1, 3, 2);
  link.book(5, 6, 8);
  return link;
}

const send = (links: FifoLink[], bytes: number, start: number): number =>
  bookPart(links, new Bucket(UNLIMITED), { start, bytes, rate: UNLIMITED }, start);

test("bookings leave the rest of the capacity, in whatever order it is read", () => {
  const link = booked();
  const times = [5, 0, 3, 1, 2, 7, 4, 0.5, 5.5, 6];
  assert.deepEqual(
    times.map((time) => link.spareAt(time)),
    [0, 8, 8, 6, 6, 8, 8, 8, 0, 8],
  );
  assert.deepEqual(
    times.map((time) => link.spareUntil(time)),
    [6, 1, 5, 3, 3, UNLIMITED, 5, 1, 6, UNLIMITED],
  );
  assert.deepEqual([link.since, link.free, link.booked], [0, 6, 1.5]);
  assert.deepEqual(
    [link.hasSpare(0, 5, 6), link.hasSpare(0, 5, 7), link.hasSpare(3, 5.5, 1)],
    [true, false, false],
  );
});

test("bookings add up, and neighbors with the same rate merge", () => {
  const link = booked();
  link.book(0, 1, 2);
  assert.equal(link.spareUntil(0), 3);
  link.book(3, 4, 2);
  assert.equal(link.spareUntil(0), 4);
  link.book(1, 2, 3);
  assert.deepEqual(
    [0, 1, 2, 4].map((time) => link.spareAt(time)),
    [6, 3, 6, 8],
  );
  link.book(4, 5, 8);
  assert.equal(link.spareUntil(4), 6);
});

test("a link's use splits into busy seconds and queued bytes, and survives the passing of time", () => {
  const link = booked();
  assert.deepEqual(link.useAt(2), { busy: 0.25, queued: 10 });
  link.pass(4);
  assert.equal(link.since, 3);
  assert.deepEqual(link.useAt(5.5), { busy: 1, queued: 4 });
  link.pass(9);
  assert.deepEqual(link.useAt(9), { busy: 1.5, queued: 0 });
});

test("a message takes what earlier ones leave on its slowest link", () => {
  // It sends 8 B, 12 B, and 16 B until 5 s, is blocked for 1 s, and needs 0.5 s for the rest.
  assert.equal(send([booked()], 40, 0), 6.5);
  const link = booked();
  assert.equal(send([link, new FifoLink(1 / 4)], 24, 0), 7);
  assert.deepEqual(
    [0, 2, 4, 6.5].map((time) => link.spareAt(time)),
    [4, 2, 4, 4],
  );
});

test("a window lets one round trip's bytes leave at the link's speed, and the rest at its own rate", () => {
  const link = new FifoLink(1 / 8);
  // The 6 B of the bucket drain at 8 − 2 B/s, so the burst lasts 1 s.
  near(bookPart([link], new Bucket(3), { start: 1, bytes: 12, rate: 2 }, 0), 4);
  assert.deepEqual(
    [0.5, 1.5, 2.5].map((time) => link.spareAt(time)),
    [8, 0, 6],
  );
});
