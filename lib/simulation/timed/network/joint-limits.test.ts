import assert from "node:assert/strict";
import { test } from "node:test";
import { BandwidthChanges } from "./bandwidth-changes.ts";
import { FairJointLimits, FifoJointLimits, type Transfer } from "./joint-limits.ts";
import type { Transmission } from "./shared-link.ts";
import { SiteLink } from "./site-links.ts";

const transfer = (changes: Partial<Transfer>): Transfer => ({
  from: 0,
  connection: 1,
  bytes: 8,
  time: 0,
  turn: 0,
  site: null,
  window: null,
  ...changes,
});

/** Gives node 0 a link of 8 B/s. */
function joined<Limits extends FifoJointLimits | FairJointLimits>(
  limits: Limits,
  since = 0,
  busyBefore = 0,
): Limits {
  limits.join(0, 1 / 8, new BandwidthChanges(), since, busyBefore);
  return limits;
}

test("a link's use includes the messages from before it joined", () => {
  const limits = joined(new FifoJointLimits(), 5, 3);
  assert.deepEqual(
    [limits.covers(0), limits.covers(1), limits.useAt(1, 0), limits.freeAt(1)],
    [true, false, null, 0],
  );
  assert.equal(limits.send(transfer({}), 0), 6);
  assert.deepEqual(
    [limits.useAt(0, 3), limits.useAt(0, 9)],
    [
      { busy: 1, queued: 24 },
      { busy: 4, queued: 0 },
    ],
  );
});

test("a message that a slow site holds back leaves the rest of the link to other connections, but not to its own", () => {
  const limits = joined(new FifoJointLimits());
  assert.equal(limits.send(transfer({ site: new SiteLink("slow", 1 / 2) }), 4), 4);
  assert.equal(limits.send(transfer({ connection: 2, bytes: 12, turn: 1 }), 2.5), 2);
  assert.deepEqual([limits.send(transfer({}), 0), limits.freeAt(0)], [5, 5]);
});

test("a message waits for its turn only if it then has its full rate", () => {
  const endOf = (whole: number): number => {
    const limits = joined(new FifoJointLimits());
    limits.send(transfer({ connection: 2, time: 10 }), 11);
    return limits.send(transfer({ turn: 1, site: new SiteLink("slow", 1 / 2) }), whole);
  };
  assert.deepEqual([5, 14, 15].map(endOf), [5, 4, 5]);
});

/** Returns fair limits, and a function that runs their alarms to the end. */
function fair(): { limits: FairJointLimits; run(): void } {
  const limits = joined(new FairJointLimits(() => 0));
  const alarms: { time: number; fire(): void }[] = [];
  limits.alarm = (time, rates) => alarms.push({ time, fire: () => rates.advance(time) });
  const run = (): void => {
    while (alarms.length > 0)
      alarms
        .sort((a, b) => b.time - a.time)
        .pop()
        ?.fire();
  };
  return { limits, run };
}

test("large messages share a fair link, also with one that was on it when it joined", () => {
  const { limits, run } = fair();
  const adopted: Transmission = { tag: 0, finishedAt: Number.NaN, next: null, listeners: [] };
  limits.adopt(0, 2, adopted, 0.5);
  const { message, earliest } = limits.send(transfer({ bytes: 16, turn: 0.5 }), true, 0.25, 0);
  run();
  assert.deepEqual([adopted.finishedAt, message.finishedAt, earliest], [1, 2.5, 2.25]);
});

test("small messages take turns, and a large one starts after them", () => {
  const { limits, run } = fair();
  const sent = [false, false, true].map((isLarge, i) =>
    limits.send(transfer({ connection: i, turn: i }), isLarge, 0, 0),
  );
  run();
  assert.deepEqual(
    sent.map(({ message }) => message.finishedAt),
    [1, 2, 3],
  );
});

test("a small message skips the rates only on clear links, and a later one waits for it between sites", () => {
  const { limits } = fair();
  const site = new SiteLink("slow", 1);
  assert.equal(limits.isClear(transfer({ site })), true);
  assert.equal(limits.tryInTurn(transfer({ turn: 2, site }), 3, site.book(2, 8)), true);
  assert.deepEqual(limits.useAt(0, 3), { busy: 1, queued: 0 });
  assert.deepEqual(
    [0, 4, 12].map((time) => limits.siteClearAt(transfer({ site, time }))),
    [8, 10, 12],
  );
  limits.send(transfer({}), true, 0, 0);
  assert.equal(limits.isClear(transfer({})), false);
});
