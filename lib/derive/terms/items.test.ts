import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { number, textOf } from "../algebra/terms.ts";
import { CountLaws } from "../laws/count-laws.ts";
import { screenedFor, subjectFor } from "../structures.fixture.ts";
import type { Piece } from "../trace/pieces.ts";
import { itemFor, labelFor, shapesAt, talliedFor, tallyFor, textsOf } from "./items.fixture.ts";
import type { Tallied } from "./items.ts";
import { formOfItems, itemsOf, scaledItems, secondsOf, tallyOf } from "./items.ts";

const SIZES = [5, 3, 4, 6, 7, 9, 12];

test("a tally has the mean count per request and node, and the mean size of each use", () => {
  const copy = (times: number, bytes: number): Piece => ({
    ...labelFor("out", "a"),
    count: times,
    payloads: 2 * times,
    bytes,
  });
  const vote = { ...labelFor("send", "b"), count: 1, payloads: 0, bytes: 0 };
  const samples = [
    [copy(2, 80), vote],
    [copy(4, 300), copy(2, 100)],
  ];
  const [sent, votes] = tallyOf(samples, true, 2).values();
  assert.deepEqual(
    [sent.count, sent.payloads, sent.bytes, votes.count.value],
    [{ value: 2, error: 1 }, 2, 60, 0.25],
  );
  assert.deepEqual([...tallyOf(samples, false).values()][0].count, { value: 4, error: 0 });
});

test("only a cost per byte grows with the size of a message", () => {
  const subject = subjectFor();
  near(secondsOf(subject, { ...talliedFor("out", "a", 3), payloads: 2 }, subject.at), 3 * 2040e-8);
  near(secondsOf(subject, { ...talliedFor("send", "a", 3), payloads: 2 }, subject.at), 60e-6);
});

/** Finds the laws of some tallies, within a whole that takes `whole` seconds. */
function lawsOf(talliesAt: (nodes: number, index: number) => Tallied[], whole = 1) {
  const shapes = shapesAt(screenedFor(), SIZES);
  const { subject } = shapes.screened;
  const tallies = new Map(shapes.regular.map((shape, i) => [shape, tallyFor(...talliesAt(shape.nodes, i))]));
  const items = itemsOf(subject, new CountLaws(shapes), {
    tallies,
    wholeAt: () => whole,
    point: subject.at,
    where: "here",
  });
  return { items, names: [...subject.counts.all.values()] };
}

test("each item gets the laws of its count and its size, and one that never occurs is dropped", () => {
  const { items } = lawsOf((nodes) => [
    { ...talliedFor("out", "a", nodes - 1), payloads: 2, bytes: 8 * nodes },
    talliedFor("send", "b", 0),
    ...(nodes > 3 ? [talliedFor("receive", "c", nodes - 3)] : []),
  ]);
  assert.deepEqual(
    items.map((one) => [one.kind, ...[one.count, one.payloads, one.bytes].map(textOf)]),
    [
      ["a", "nodes - 1", "2", "8 * nodes"],
      ["c", "nodes - 3", "0", "0"],
    ],
  );
});

/** No law gives these values. Each is within 1 of the median. */
const LAWLESS = [7, 6, 8, 8, 6, 7, 6];

test("a count without a law becomes its median if that changes the whole by less than 1.5%", () => {
  const within = (whole: number) => lawsOf((_, i) => [talliedFor("send", "a", LAWLESS[i])], whole);
  // One send takes 20 µs, which is 1.5% of 1.33 ms.
  assert.equal(textOf(within(1.4e-3).items[0].count), "7");
  const { items, names } = within(1.3e-3);
  assert.deepEqual([textOf(items[0].count), names[0].meaning], ["K_a", "a messages sent here, as traced"]);
});

test("a size without a law is weighed by the bytes of all its uses", () => {
  const sizeWithin = (part: "payloads" | "bytes", whole: number): string =>
    textOf(lawsOf((_, i) => [{ ...talliedFor("out", "a", 2), [part]: LAWLESS[i] }], whole).items[0][part]);
  // In two copies, one more payload takes 20 µs, and one more byte 20 ns.
  assert.deepEqual(
    [1.4e-3, 1.3e-3].map((whole) => sizeWithin("payloads", whole)),
    ["7", "P_a"],
  );
  assert.deepEqual(
    [1.4e-6, 1.3e-6].map((whole) => sizeWithin("bytes", whole)),
    ["7", "X_a"],
  );
});

test("items add up by cost, in the order of the costs, and bytes divide into payloads, headers, and fields", () => {
  const items = [
    itemFor("send", "a", "nodes"),
    itemFor("out", "a", 3, { bytes: number(56) }),
    itemFor("reply", "b"),
    itemFor("delay", "a", 2),
  ];
  assert.deepEqual(Object.entries(textsOf(formOfItems(subjectFor(), scaledItems(items, number(2))))), [
    ["delay", "4"],
    ["bandwidth:payload", "6"],
    ["bandwidth:header", "6"],
    ["bandwidth:field", "12"],
    ["cpuSend", "2 * nodes + 2"],
  ]);
});
