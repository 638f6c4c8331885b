import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { clientsAt as clientsOf, subjectFor } from "../structures.fixture.ts";
import { inTurns, type ProbePlan, perTurn, probe, succeeded } from "./probe.ts";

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

test("a probe of reads first writes a few keys, and leaves that work out of its readings", () => {
  const found = (keys: number, reads: number, probed = 1): number[] => {
    let writes = 0;
    const system = scripted((_, { kind }) => {
      if (kind !== "read") writes++;
      return { notices: 1 };
    });
    const subject = subjectFor(system, { keys, reads });
    const { readings } = probe(
      subject,
      { ...subject.at, reads: probed },
      { gaps: [1, 1], readAt: [1.5], latency: 0.01 },
    );
    near(readings[0].nodes[0].cpu, 50e-6, 1e-6);
    return [writes, readings[0].messages];
  };
  assert.deepEqual(
    [found(16, 0.5), found(1, 0.5), found(16, 0.5, 0)],
    [
      [16, 1],
      [1, 1],
      [2, 1],
    ],
  );
  for (const result of [found(17, 0.5), found(16, 1), found(16, 0)]) assert.deepEqual(result, [0, 1]);
});

test("locations take turns, unless the plan names them", () => {
  const subject = subjectFor(scripted(() => ({})));
  const { clients } = clientsOf("leader", "lan");
  const trips = (plan: Partial<ProbePlan>): number[] =>
    probe(subject, subject.at, { gaps: [1, 1, 1], latency: 0.01, clients, ...plan }).clientLatencies.map(
      (one) => Math.round(1000 * one),
    );
  assert.deepEqual(
    [trips({}), trips({ places: [1, 1, 0] })],
    [
      [0, 2, 0],
      [2, 2, 0],
    ],
  );
});

test("by default, a probe waits 4095 times the expected latency", () => {
  const isAnswered = (compute: number) => {
    const subject = subjectFor(scripted(() => ({ compute, trips: 1 })));
    return Number.isFinite(probe(subject, subject.at, { gaps: [1], latency: 1 }).latencies[0]);
  };
  assert.deepEqual([4090, 4100].map(isAnswered), [true, false]);
});
