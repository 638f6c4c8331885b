import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../models/queueing/checks.fixture.ts";
import { rounds, scripted } from "./behaviors.fixture.ts";
import { structureOf } from "./structure.ts";
import { count, MACHINES, roughly, screenedFor, subjectFor } from "./structures.fixture.ts";
import { epochs } from "./topologies.fixture.ts";

test("a batching protocol has a separate load at saturation, except for reads that the workload lacks", async () => {
  const { write, read } = await structureOf(screenedFor(subjectFor(rounds({ ...MACHINES, batch: 2 }))));
  assert.deepEqual(
    [write.alone?.messages, write.saturated.messages, write.toClient],
    [count({ 1: 2 }), count({ 1: 1 }), {}],
  );
  assert.deepEqual([read?.saturated.messages, read?.toClient], [count({ 1: 2 }), null]);
});

test("a setting stays a variable only if its counts are exact, and unserved reads are omitted", async () => {
  for (const [trips, expected] of [
    [(width: number) => width, ["width"]],
    [(width: number) => 1 + (width ** 3 % 5), []],
  ] as const) {
    const system = scripted(
      (_, { kind }, { width }) => ({ trips: trips(width), isDropped: kind === "read" }),
      { width: 3 },
    );
    const { screened, write, read } = await structureOf(
      screenedFor(subjectFor(system), { variables: ["width"] }),
    );
    assert.deepEqual([screened.subject.variables, read], [expected, null]);
    assert.equal(write.alone, write.saturated);
  }
});

test("a timed protocol has one kind of request, with an approximate fixed delay", async () => {
  const { write, read, screened } = await structureOf(
    screenedFor(subjectFor(epochs(MACHINES)), { behavior: "timed", latency: 0.00203 }),
  );
  assert.deepEqual([write.paths[0].fixedDelay, write.alone, read], [roughly(1), null, null]);
  near(screened.subject.at.costs.fixedDelay, 0.002, 0.05);
});
