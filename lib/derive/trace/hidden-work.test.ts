import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { scripted } from "../behaviors.fixture.ts";
import { subjectFor } from "../structures.fixture.ts";
import { handlerCostOf, rareEffect } from "./hidden-work.ts";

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
