/** Compares `Observations` with a plain map of start times. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { few } from "../cases.fixture.ts";
import { randomStreams } from "../core/random/random.ts";
import { Observations } from "./observations.ts";

test("durations are correct for IDs that collide, are reused, or never end", () => {
  for (const seed of few([1, 2, 3, 4, 5])) {
    const draw = randomStreams(seed).stream("ids");
    const seen: number[] = [];
    const expected: number[] = [];
    const open = new Map<number, number>();
    const observations = new Observations("mine", ["wait", "other"], true, (name, value) => {
      if (name === "wait") seen.push(value);
    });
    for (let time = 0; time < 5000; time++) {
      const id = draw.integer(3) * 1024 + draw.integer(5);
      observations.began("other", id, time);
      if (draw.integer(2) === 0) {
        observations.began("wait", id, time);
        if (!open.has(id)) open.set(id, time);
      } else {
        observations.ended("wait", id, time);
        const since = open.get(id);
        if (since !== undefined) expected.push(time - since);
        open.delete(id);
      }
    }
    assert.deepEqual(seen, expected);
    assert.ok(seen.length > 1000);
    assert.deepEqual(observations.unfinished, { wait: open.size, other: 15 });
    assert.throws(() => observations.ended("", 1, 1), /unknown observed metric ""/);
  }
});
