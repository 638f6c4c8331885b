import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { subjectFor } from "../structures.fixture.ts";
import type { Use } from "./ledger.ts";
import { keyOf, type Piece, Splitter, secondsIn } from "./pieces.ts";
import { bookedOf, use } from "./programs.fixture.ts";
import type { Point, Subject } from "./subject.ts";

const PER_BYTE = { bandwidth: 0.5, cpuPerByte: 0.25, diskBandwidth: 0.125, handlerPerByte: 0.002 };
const COSTS = {
  ...PER_BYTE,
  delay: 4,
  fsync: 8,
  cpuSend: 1,
  cpuReceive: 1,
  cpuRequest: 1,
  cpuReply: 1,
  cpuExecute: 3,
  effort: 2,
};
const POINT: Point = { shape: { nodes: 3 }, payload: 1200, reads: 0, costs: COSTS };

function splitterOf(...names: string[]): Splitter {
  const costs = names.map((name) => ({
    name,
    perByte: name in PER_BYTE,
    ...(name === "effort" && { setting: name }),
  }));
  const subject: Subject = {
    ...subjectFor(),
    costs,
    handler: { name: "handlerPerByte", value: 1, only: null },
  };
  return new Splitter(subject, POINT);
}

/** Lets a splitter learn from the uses of one request, and returns their pieces and the points that it traced. */
function split(splitter: Splitter, usesAt: (point: Point) => Use[]): { pieces: Piece[]; traced: Point[] } {
  const traced: Point[] = [];
  const uses = usesAt(POINT);
  splitter.learn([bookedOf(...uses)], POINT, (point) => {
    traced.push(point);
    return [bookedOf(...usesAt(point))];
  });
  return { pieces: uses.flatMap((one) => splitter.piecesOf(one, POINT)), traced };
}

const countsOf = (pieces: Piece[]): string[] =>
  pieces.map(({ cost, count }) => `${Number(count.toPrecision(6))} ${cost}`);
const sizesOf = (pieces: Piece[]): number[][] => pieces.map(({ payloads, bytes }) => [payloads, bytes]);
const sent = (bytes: number, kind = "data"): Use => use("send", { bytes, kind });

test("a piece takes its count or its bytes times its cost", () => {
  const piece = {
    activity: "out",
    kind: "data",
    cost: "bandwidth",
    hasPayload: true,
    count: 3,
    payloads: 2,
    bytes: 80,
  } as const;
  assert.deepEqual(
    [secondsIn(piece, POINT), secondsIn({ ...piece, cost: "delay", payloads: 0, bytes: 0 }, POINT)],
    [1240, 12],
  );
  assert.notEqual(keyOf(piece), keyOf({ ...piece, hasPayload: false }));
});

test("a client's message has its own CPU cost only if the system has one", () => {
  const uses = () => [
    use("receive", { peer: 2 }),
    use("receive", { peer: 3 }),
    use("send"),
    use("reply"),
    use("send", { seconds: 0 }),
  ];
  const costs = (...more: string[]) =>
    split(splitterOf("cpuSend", "cpuReceive", "cpuPerByte", ...more), uses).pieces.map(({ cost }) => cost);
  assert.deepEqual(costs(), ["cpuReceive", "cpuReceive", "cpuSend", "cpuSend"]);
  assert.deepEqual(costs("cpuRequest", "cpuReply"), ["cpuReceive", "cpuRequest", "cpuSend", "cpuReply"]);
});

test("delays and executions count multiples of their cost to three decimals, and need no second trace", () => {
  const uses = () => [
    use("delay", { seconds: 8.001 }),
    use("execute", { seconds: 1 }),
    use("disk", { seconds: 30 }),
  ];
  const { pieces, traced } = split(splitterOf("delay", "cpuExecute", "fsync"), uses);
  assert.deepEqual([countsOf(pieces), traced], [["2 delay", "0.333 cpuExecute", "1 fsync"], []]);
  assert.deepEqual([sizesOf(pieces)[0], pieces[0].hasPayload], [[0, 0], false]);
});

test("a larger payload shows which bytes of each message are payloads, or fragments of one", () => {
  const { pieces, traced } = split(splitterOf("cpuPerByte", "delay"), ({ payload }) => [
    sent(40 + payload),
    sent(40 + 2 * payload),
    sent(5000, "digest"),
    sent(48 + Math.ceil(payload / 13), "fragment"),
  ]);
  assert.deepEqual(sizesOf(pieces), [
    [1, 40],
    [2, 40],
    [0, 5000],
    [1 / 13, 49],
  ]);
  assert.deepEqual(
    pieces.map(({ hasPayload }) => hasPayload),
    [true, true, false, true],
  );
  // A message takes as long as before, so that the order of events stays the same.
  const [{ costs, payload }] = traced;
  near(costs["cpuPerByte"] * (payload + 40), 0.25 * 1240);
  assert.deepEqual([traced.length, costs["delay"]], [1, 4]);
});

test("a message that a larger payload replaces or inflates has as many payloads as fit into it", () => {
  const { pieces } = split(splitterOf("cpuPerByte"), ({ payload }) =>
    payload === 1200
      ? [sent(2500), sent(1300, "split"), sent(40, "padded")]
      : [sent(100, "split"), sent(payload, "padded")],
  );
  assert.deepEqual(sizesOf(pieces), [
    [2, 100],
    [1, 100],
    [0, 40],
  ]);
});

test("a new size needs another trace only if its kind of message may have another number of payloads", () => {
  const splitter = splitterOf("cpuPerByte");
  const traces = (payloads: number, bytes: number, kind: string) =>
    split(splitter, ({ payload }) => [sent(payloads * payload + bytes, kind)]).traced.length;
  assert.deepEqual([traces(0, 40, "vote"), traces(0, 3000, "vote")], [1, 0]);
  assert.deepEqual([traces(1, 40, "data"), traces(1, 90, "data"), traces(2, 40, "data")], [1, 0, 1]);
  assert.deepEqual([traces(1, 40, "data"), traces(1, 50, "data")], [0, 1]);
});

test("a slower link counts the bytes several times, and a record is sized apart from its message", () => {
  const { pieces } = split(splitterOf("bandwidth", "diskBandwidth"), ({ payload }) => [
    use("out", { bytes: payload + 40, seconds: 620 }),
    use("in", { bytes: payload + 40, seconds: 1860 }),
    use("disk", { bytes: 1240 }),
  ]);
  assert.deepEqual(
    [sizesOf(pieces), countsOf(pieces)],
    [
      [
        [1, 40],
        [3, 120],
        [0, 1240],
      ],
      ["1 bandwidth", "1 bandwidth", "1 diskBandwidth"],
    ],
  );
});

test("a duration counts the setting that it grows with, and is traced again only once", () => {
  const splitter = splitterOf("effort", "delay");
  const usesAt = ({ costs }: Point) => [
    use("compute", { seconds: 3 * costs["effort"] }),
    use("timer", { seconds: 5 }),
  ];
  const { pieces, traced } = split(splitter, usesAt);
  assert.deepEqual([countsOf(pieces), sizesOf(pieces)], [["3 effort"], [[0, 0]]]);
  assert.deepEqual(
    traced.map(({ costs }) => costs),
    [mapValues(COSTS, (value, name) => (name === "effort" ? 2 + 1 / 128 : value))],
  );
  assert.deepEqual(split(splitter, usesAt).traced, []);
});

test("a setting within 2% of a whole duration gets all of it, and one below 0.1% or beyond it gets none", () => {
  const countWith = (rest: number) =>
    countsOf(
      split(splitterOf("effort"), ({ costs }) => [use("work", { seconds: costs["effort"] + rest })]).pieces,
    ).join();
  assert.deepEqual([0.03, -0.03, 0.06, -0.06, 1500, 2500].map(countWith), [
    "1.015 effort",
    "0.985 effort",
    "1 effort",
    "",
    "1 effort",
    "",
  ]);
});

test("handler time per byte counts payloads", () => {
  const [{ count, payloads, hasPayload }] = split(splitterOf("handlerPerByte"), ({ costs, payload }) => [
    use("compute", { seconds: 2 * payload * costs["handlerPerByte"] }),
  ]).pieces;
  assert.deepEqual([count, hasPayload], [1, true]);
  near(payloads, 2);
});
