import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { subjectFor } from "../structures.fixture.ts";
import { handlerCostOf, rareEffect } from "./hidden-work.ts";
import { asShipped } from "./programs.fixture.ts";

type Script = Parameters<typeof scripted>[0];

function cost(script: Script): string | null {
  const subject = subjectFor(scripted(script));
  const found = handlerCostOf(subject, subject.at, 0.01);
  return found && `${found.name} ${found.value}`;
}

test("handler time is the common unit of a few durations, and otherwise the mean", () => {
  assert.equal(
    cost(() => ({})),
    null,
  );
  assert.equal(
    cost((i) => ({ compute: i % 4 === 0 ? 10 : 0 })),
    "handlerTime 10",
  );
  assert.equal(
    cost((i) => ({ compute: 1 + (i % 10) })),
    "handlerTime 5.5",
  );
  assert.equal(
    cost((i) => ({ compute: i % 2 === 0 ? 10 : 4 })),
    "handlerTime 2",
  );
});

test("handler time is per byte only if it doubles with the payload", () => {
  assert.equal(
    cost((_, { bytes }) => ({ compute: bytes + 8 })),
    "handlerPerByte 1.008",
  );
  assert.equal(
    cost((_, { bytes }) => ({ compute: bytes + 12 })),
    "handlerTime 1012",
  );
});

slow("rare work counts once it shifts the mean latency by 2% or a node's load by 3%", () => {
  const effect = (period: number, rare: ReturnType<Script>) => {
    const subject = subjectFor(scripted((i) => (i % period === 0 ? rare : { trips: 1, notices: 1 })));
    return rareEffect(subject, subject.at);
  };
  for (const trips of [0, 2])
    assert.deepEqual(
      [40, 60].map((period) => effect(period, { trips, notices: 1 })),
      ["latency", null],
    );
  assert.deepEqual(
    [30, 40].map((period) => effect(period, { trips: 1, notices: 2 })),
    ["load", null],
  );
});

test("up to eight durations have a unit, of which the longest has at most twenty", () => {
  assert.deepEqual(
    [8, 9].map((period) => cost((i) => ({ compute: 1 + (i % period) }))?.slice(0, 15)),
    ["handlerTime 1", "handlerTime 4.9"],
  );
  assert.deepEqual(
    [20, 21].map((long) => cost((i) => ({ compute: i % 2 === 0 ? 1 : long }))),
    ["handlerTime 1", "handlerTime 21"],
  );
});

test("without a count among the settings, work of less than a quarter of the requests is a mean", () => {
  const valueFor = (period: number) => {
    const given = subjectFor(scripted((i) => ({ compute: i % period === 0 ? 10 : 0 })));
    return handlerCostOf(asShipped(given), given.at, 0.01)?.value;
  };
  assert.deepEqual([4, 5].map(valueFor), [10, 2]);
});

test("a rare request counts if it shifts the mean latency by 2%, or a node's load by 3%", () => {
  const effect = (script: Script) => {
    const subject = subjectFor(scripted(script));
    return rareEffect(subject, { ...subject.at, costs: { ...subject.at.costs, delay: 1e-9 } });
  };
  // A round trip without a delay triples the latency.
  assert.deepEqual(
    [80, 120].map((period) => effect((i) => ({ trips: Number(i % period === 0) })) === "latency"),
    [true, false],
  );
  assert.deepEqual(
    [effect((i) => ({ notices: i % 30 === 0 ? 2 : 1 })), effect((i) => ({ notices: i % 40 === 0 ? 2 : 1 }))],
    ["load", null],
  );
});
