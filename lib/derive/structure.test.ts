import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../models/queueing/checks.fixture.ts";
import { slow } from "../slow.fixture.ts";
import { rounds, scripted } from "./behaviors.fixture.ts";
import { isExactKind, structureOf } from "./structure.ts";
import {
  count,
  form,
  kind,
  LEADER,
  load,
  MACHINES,
  role,
  roughly,
  screenedFor,
  subjectFor,
  WRITE,
} from "./structures.fixture.ts";
import { epochs } from "./topologies.fixture.ts";

slow(
  "a batching protocol has a separate load at saturation, except for reads that the workload lacks",
  async () => {
    const { write, read } = await structureOf(screenedFor(subjectFor(rounds({ ...MACHINES, batch: 2 }))));
    assert.deepEqual(
      [write.alone?.messages, write.saturated.messages, write.toClient],
      [count({ 1: 2 }), count({ 1: 1 }), {}],
    );
    assert.deepEqual([read?.saturated.messages, read?.toClient], [count({ 1: 2 }), null]);
  },
);

slow("a setting stays a variable only if its counts are exact, and unserved reads are omitted", async () => {
  for (const [trips, expected] of [
    [(width: number) => width, ["width"]],
    [(width: number) => 1 + (width ** 3 % 5), []],
  ] as const) {
    const system = scripted(
      (_, { kind }, { width }) => ({ trips: trips(width), isDropped: kind === "read" }),
      { width: 3 },
    );
    const given = subjectFor(system);
    const free = { ...given.at.costs, cpuSend: 0, cpuReceive: 0, bandwidth: 0 };
    const subject = { ...given, costs: given.costs.slice(0, 1), at: { ...given.at, costs: free } };
    const { screened, write, read } = await structureOf(screenedFor(subject, { variables: ["width"] }));
    assert.deepEqual([screened.subject.variables, read], [expected, null]);
    assert.equal(write.alone, write.saturated);
  }
});

slow("a timed protocol has one kind of request, with an approximate fixed delay", async () => {
  const { write, read, screened } = await structureOf(
    screenedFor(subjectFor(epochs(MACHINES)), { behavior: "timed", latency: 0.00203 }),
  );
  assert.deepEqual([write.paths[0].fixedDelay, write.alone, read], [roughly(1), null, null]);
  near(screened.subject.at.costs.fixedDelay, 0.002, 0.05);
});

test("a kind of request is exact if its critical path and all of its loads are", () => {
  const rough = { cpuSend: roughly(1) };
  const kinds = [
    { ...WRITE, paths: [...WRITE.paths, form(rough)] },
    kind(load(LEADER), rough),
    kind(load(LEADER, role("follower", { cpu: rough }))),
  ];
  assert.deepEqual(kinds.map(isExactKind), [true, false, false]);
});
