import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { FairFlow, FairLink, FairRates } from "./fair-rates.ts";
import { Bucket } from "./limits.ts";
import type { Transmission } from "./shared-link.ts";

const UNLIMITED = Number.POSITIVE_INFINITY;

/** Connections that share rates, with a clock of their own. */
class Transfers {
  readonly messages: Transmission[] = [];
  private readonly alarms: number[] = [];
  readonly rates = new FairRates((time) => this.alarms.push(time));

  send(flow: FairFlow, bytes: number, start = 0, rate = UNLIMITED): void {
    const message = { tag: 0, startedAt: start, finishedAt: Number.NaN, next: null, listeners: [] };
    this.messages.push(message);
    this.rates.add(flow, { start, bytes, rate }, message);
  }

  /** Returns the times at which the messages have ended. */
  runUntil(end: number): number[] {
    while (Math.min(...this.alarms) <= end)
      this.rates.advance(Number(this.alarms.sort((a, b) => b - a).pop()));
    return this.messages.map(({ finishedAt }) => finishedAt);
  }
}

const flowOn = (...links: FairLink[]): FairFlow => new FairFlow(links, new Bucket(0));

test("connections share a link equally, and the messages of one connection take turns", () => {
  const link = new FairLink(1 / 8);
  const transfers = new Transfers();
  const first = flowOn(link);
  transfers.send(first, 12);
  transfers.send(first, 16);
  transfers.send(flowOn(link), 8, 1);
  transfers.runUntil(1.5);
  assert.deepEqual(transfers.rates.useAt(link, 1.5), { busy: 1.5, queued: 24 });
  assert.deepEqual(transfers.rates.useAt(link, UNLIMITED), { busy: 4.5, queued: 0 });
  assert.deepEqual(transfers.runUntil(99), [2, 4.5, 3]);
  assert.deepEqual(
    transfers.messages.map(({ startedAt }) => startedAt),
    [0, 2, 1],
  );
  assert.deepEqual([transfers.rates.useAt(link, 99), link.flows], [{ busy: 4.5, queued: 0 }, 0]);
});

test("a connection that a slower link or its window holds back leaves the rest to the others", () => {
  const link = new FairLink(1 / 8);
  const transfers = new Transfers();
  transfers.send(flowOn(link, new FairLink(1)), 4);
  transfers.send(flowOn(link), 6, 0, 2);
  transfers.send(flowOn(link), 10);
  const ends = transfers.runUntil(99);
  for (const [i, end] of [4, 3, 2].entries()) near(ends[i], end, 1e-6);
});
