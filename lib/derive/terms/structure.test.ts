import assert from "node:assert/strict";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { rounds, scripted } from "../behaviors.fixture.ts";
import { isExact } from "../laws/forms.ts";
import { count, MACHINES, roughly, screenedFor, subjectFor } from "../structures.fixture.ts";
import { epochs } from "../topologies.fixture.ts";
import { structureOf } from "./structure.ts";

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

slow(
  "a setting stays a variable, a count without a law is listed, and unserved reads are omitted",
  async () => {
    for (const [trips, expected] of [
      [(width: number) => width, true],
      [(width: number) => 1 + (width ** 3 % 5), false],
    ] as const) {
      const system = scripted(
        (_, { kind }, { width }) => ({ trips: trips(width), isDropped: kind === "read" }),
        { width: 3 },
      );
      const given = subjectFor(system);
      const free = { ...given.at.costs, cpuSend: 0, cpuReceive: 0, bandwidth: 0 };
      const subject = { ...given, costs: given.costs.slice(0, 1), at: { ...given.at, costs: free } };
      const { screened, write, read } = await structureOf(screenedFor(subject, { variables: ["width"] }));
      assert.deepEqual(
        [screened.subject.variables, read, isExact(write.paths[0])],
        [["width"], null, expected],
      );
      assert.equal(write.alone, write.saturated);
    }
  },
);

slow("a timed protocol has one kind of request, with an approximate fixed delay", async () => {
  const { write, read, screened } = await structureOf(
    screenedFor(subjectFor(epochs(MACHINES)), { behavior: "timed", latency: 0.00203 }),
  );
  assert.deepEqual([write.paths[0].fixedDelay, write.alone, read], [roughly(1), null, null]);
  near(screened.subject.at.costs.fixedDelay, 0.002, 0.05);
});
