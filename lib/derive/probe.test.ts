import assert from "node:assert/strict";
import { test } from "node:test";
import { scripted } from "./behaviors.fixture.ts";
import { inTurns, perTurn, probe, succeeded } from "./probe.ts";
import { subjectFor } from "./structures.fixture.ts";

test("latencies are in send order, and the wait for replies doubles a limited number of times", () => {
  const subject = subjectFor(scripted((i) => ({ trips: i === 1 ? 3 : 1 })));
  const { latencies, readings, events } = probe(subject, subject.at, {
    gaps: [1, 0.001],
    readAt: [0.5, 1.0005],
    latency: 0.001,
  });
  assert.deepEqual(
    latencies.map((latency) => Math.round(1000 * latency)),
    [6, 2],
  );
  assert.deepEqual([readings.map(({ messages }) => messages), subject.spent.events], [[0, 1], events]);
  assert.deepEqual(
    [2, 3].map((waits) =>
      Number.isNaN(probe(subject, subject.at, { gaps: [1], latency: 0.001, waits }).latencies[0]),
    ),
    [true, false],
  );
});

test("at least one request must succeed", () => {
  assert.deepEqual(succeeded(subjectFor(), [Number.NaN, 2]), [2]);
  assert.throws(() => succeeded(subjectFor(), [Number.NaN]), /must succeed/);
});

test("requests come in whole turns of all locations, and each turn has one mean", () => {
  assert.deepEqual([inTurns(7, 3), inTurns(6, 3), inTurns(0, 3), inTurns(1, 3, 2)], [9, 6, 3, 6]);
  assert.deepEqual(perTurn([1, 2, 3, 5, 6, 10, 99], 3), [2, 7]);
});
