import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { textOf, valueAt } from "../algebra/terms.ts";
import { nearValues } from "../bases.fixture.ts";
import { CountLaws } from "../laws/count-laws.ts";
import { screenedFor, subjectFor } from "../structures.fixture.ts";
import type { TracedStep } from "../trace/hops.ts";
import type { Use } from "../trace/ledger.ts";
import { headStartOf, positionIn, withStaggeredCopies } from "./head-start.ts";
import { itemFor, shapesAt, talliedFor, tallyFor } from "./items.fixture.ts";

/** Returns a step that sends four copies of 512 bytes, and waits for the one at a position from 1 on. */
function stepAwaiting(position: number): TracedStep {
  const sent = Array.from({ length: 4 }, () => ({ activity: "out", kind: "a", bytes: 512 }) as Use);
  const others = [
    { activity: "send", kind: "a" },
    { activity: "out", kind: "b" },
  ] as Use[];
  const arrival = { activity: "delay", kind: "a", cause: sent[position - 1] ?? null } as Use;
  return {
    hop: { from: "leader", to: "follower", kind: "a", isOfClient: false },
    uses: [...others, ...sent, arrival],
  };
}

test("a step waits for the copy that caused its arrival, or else for all", () => {
  assert.deepEqual(
    [1, 3, 4, 0].map((position) => positionIn(stepAwaiting(position))),
    [1, 3, 4, 4],
  );
});

test("copies are staggered only if a step waits for later ones, with 16 sends and 1,024 receives in the time of one", () => {
  const { at } = subjectFor();
  assert.equal(withStaggeredCopies(at, [stepAwaiting(4)]), null);
  nearValues(withStaggeredCopies(at, [stepAwaiting(4), stepAwaiting(3)])?.costs ?? {}, {
    cpuSend: 32e-8,
    cpuReceive: 0.5e-8,
    delay: 1e-3,
  });
});

const ITEMS = [itemFor("send", "a", "nodes - 1"), itemFor("out", "a", "nodes - 1"), itemFor("out", "b")];

/** Returns the head start of one of four copies, as its name and its number of sends. */
function headStart({ position = 1, payload = 4000, whole = 1e-3, items = ITEMS, isListed = true } = {}) {
  const shapes = shapesAt(screenedFor(), [5]);
  const { subject } = shapes.screened;
  const [shape] = shapes.swept;
  const tallies = new Map([[shape, tallyFor(talliedFor("send", "a", 4), talliedFor("out", "a", 4))]]);
  const series = { tallies, wholeAt: () => whole, point: { ...subject.at, payload }, where: "" };
  const found = headStartOf(
    { ...shapes, listed: isListed ? [shape] : [] },
    new CountLaws(shapes),
    series,
    { kind: "a", items },
    [{ shape, value: position, error: 0 }],
  );
  return found.map((one) => ({
    ...one,
    name: textOf(one.count),
    sends: valueAt(one.count, subject.counts.at(shape)),
  }));
}

test("an early copy saves sends, by the logarithm of the copies that follow it", () => {
  const [first] = headStart();
  const [second] = headStart({ position: 2 });
  assert.deepEqual(
    [first.activity, first.isHeadStart, first.name, second.name],
    ["send", true, "-k_first", "-k_ahead"],
  );
  near(first.sends, 3 - 4 * Math.log(7));
  near(second.sends, 2 - 4 * Math.log(7 / 3));
});

test("a head start needs 2% of the latency, and copies of one size that overlap", () => {
  // The first copy is 95.7 µs ahead. It overlaps with the last one if it takes more than 38.9 µs.
  const cases = [{ whole: 4.7e-3 }, { whole: 4.9e-3 }, { payload: 3900 }, { payload: 3800 }];
  assert.deepEqual(
    cases.map((one) => headStart(one).length),
    [1, 0, 1, 0],
  );
  for (const changes of [{ items: [ITEMS[0]] }, { items: [...ITEMS, ITEMS[1]] }, { isListed: false }])
    assert.deepEqual(headStart(changes), []);
});
