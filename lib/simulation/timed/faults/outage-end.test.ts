/** Tests the end of an outage on sequences with one request per second and a fault at 100 s. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type EndedRequest, firstSuccess, type OutageFacts, outageEnd } from "./outage-end.ts";

function endOf(fails: (sent: number) => boolean, times: Partial<OutageFacts> = {}, length = 300): number {
  const requests = Array.from({ length }, (_, sent) => ({ sent, ended: sent + 0.5, isOk: !fails(sent) }));
  return outageEnd(requests.reverse(), {
    healthyUntil: 100,
    begun: 100,
    changes: [100],
    pending: [],
    hasRetries: false,
    ...times,
  });
}

const total = (sent: number): boolean => sent >= 100 && sent < 110;
const partial = (sent: number): boolean => sent > 100 && sent <= 140 && sent % 4 === 0;

test("an outage ends with the first success after its last failure", () => {
  assert.deepEqual([endOf(() => false), endOf(total), endOf(partial)], [100.5, 110.5, 141.5]);
});

test("a few successes at the end of a run, or beside a pending request, do not end a partial outage", () => {
  assert.deepEqual([endOf(partial, {}, 144), endOf(partial, { pending: [143.5] })], [Infinity, Infinity]);
});

test("the usual failures, and a stray one, do not prolong an outage", () => {
  const usual = endOf((sent) => total(sent) || sent % 10 === 9);
  const stray = endOf((sent) => total(sent) || sent === 1990, {}, 2000);
  assert.deepEqual([usual, stray], [110.5, 110.5]);
});

test("a later fault counts only if it begins during the outage", () => {
  const after = endOf((sent) => total(sent) || sent >= 200, { changes: [100, 200.2] });
  assert.deepEqual([after, endOf(partial, { changes: [100, 123] })], [110.5, 141.5]);
});

test("a few lucky requests before a second fault do not end the outage", () => {
  const early = (sent: number): boolean => sent === 100 || partial(sent);
  assert.deepEqual(
    [partial, early].map((fails) => endOf(fails, { changes: [100, 103] })),
    [141.5, 141.5],
  );
});

test("one success among many failures ends no outage, neither before another fault nor at the end of a run", () => {
  const mostly = (sent: number): boolean => sent >= 100 && sent <= 180 && sent % 10 !== 9;
  assert.deepEqual([endOf(mostly, { changes: [100, 151] }), endOf(mostly, {}, 150)], [181.5, Infinity]);
});

test("a slow request hangs only if later ones overtake it, so a backlog that drains in order is no outage", () => {
  const endWith = (endOf: (sent: number) => number): number => {
    const requests = Array.from({ length: 200 }, (_, sent) => ({ sent, ended: endOf(sent), isOk: true }));
    return outageEnd(requests, {
      healthyUntil: 100,
      begun: 100,
      changes: [],
      pending: [],
      hasRetries: false,
    });
  };
  assert.equal(
    endWith((sent) => sent + (sent < 100 ? 0.5 : 20)),
    120,
  );
  assert.equal(
    endWith((sent) => sent + (partial(sent) ? 20 : 0.5)),
    141.5,
  );
});

test("a long wait for the next request is no outage, and a short one is a part of the outage", () => {
  const facts = { healthyUntil: 100, begun: 100, changes: [100], pending: [], hasRetries: true };
  const served = (sent: number, ended: number): EndedRequest => ({ sent, ended, isOk: true });
  const failed = { sent: 104, ended: 105, isOk: false };
  const later = Array.from({ length: 20 }, (_, i) => served(120 + i, 120.5 + i));
  assert.equal(outageEnd([served(108, 108.5)], facts), 100.5);
  assert.equal(outageEnd([served(100.5, 110)], facts), 110);
  assert.equal(outageEnd([served(99, 106), served(108, 108.5)], facts), 106.5);
  assert.equal(outageEnd([failed, ...later], facts), 101.5);
  assert.equal(firstSuccess([failed, ...later], facts), 101.5);
  // Without a later request, only the requests in flight can show an outage.
  assert.equal(outageEnd([served(90, 91)], facts), 100);
  assert.equal(outageEnd([served(99, 103)], facts), 103);
  assert.equal(outageEnd([{ sent: 99, ended: 101, isOk: false }], facts), Infinity);
  assert.equal(outageEnd([served(90, 91)], { ...facts, pending: [99] }), Infinity);
});

test("the gaps between the requests of busy clients are a part of the outage", () => {
  const facts = { healthyUntil: 100, begun: 100, changes: [100], pending: [], hasRetries: true };
  const before = Array.from({ length: 100 }, (_, sent) => ({ sent, ended: sent + 0.5, isOk: true }));
  // The mean gap is a little over 1 s.
  const endOfOne = (sent: number, ended: number): number =>
    outageEnd([...before, { sent, ended, isOk: true }], facts);
  assert.deepEqual([endOfOne(102, 106.5), endOfOne(102, 106)], [106.5, 104]);
  assert.deepEqual([endOfOne(111, 120), endOfOne(112, 120)], [120, 108]);
});
