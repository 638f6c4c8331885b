import assert from "node:assert/strict";
import { test } from "node:test";
import type { SpaceTime, TraceMessage } from "../../core/trace.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { textOf, valueAt, ZERO } from "../algebra/terms.ts";
import { scripted } from "../behaviors.fixture.ts";
import { MACHINES, screenedFor, structureFor, subjectFor } from "../structures.fixture.ts";
import { costInputs } from "../terms/situation.ts";
import { epochs } from "../topologies.fixture.ts";
import { criticalPath, cut } from "./critical-path.ts";

const message = (from: number, to: number, sent: number, handled: number | null): TraceMessage => ({
  from,
  to,
  kind: "any",
  bytes: 0,
  sent,
  left: sent,
  arrived: handled,
  handled,
});

test("a cut shifts and stretches time, and keeps the disk writes that overlap it", () => {
  const span = (from: number, to: number) => ({ process: 0, kind: "writes", from, to, label: "" }) as const;
  const trace: SpaceTime = {
    title: "",
    processes: [],
    from: 0,
    to: 99,
    messages: [],
    marks: [],
    cuts: [],
    quorumEdges: [],
    spans: [span(1, 10), span(5, 12), span(18, 25), span(20, 30), { ...span(11, 12), kind: "leads" }],
  };
  assert.deepEqual(
    cut(trace, [message(0, 1, 11, 20), message(0, 1, 12, 21), message(0, 1, 13, null)], 10, 20, 2),
    {
      ...trace,
      from: -1,
      to: 20,
      messages: [message(0, 1, 2, 20), message(0, 1, 4, null), message(0, 1, 6, null)],
      spans: [span(0, 4), span(16, 20)],
    },
  );
});

test("the terms along a ring add up to the time at which each hop arrives", () => {
  const structure = structureFor();
  const { steps, trace } = criticalPath(structure, 0);
  assert.deepEqual(
    steps.map((step) => trace.messages[step.message].to),
    [1, 2, 3, 4, 0, 5],
  );
  assert.equal(trace.messages.length, 7);
  assert.equal(textOf(steps[2].term), "delay + (payload + header) / bandwidth + cpuSend + cpuReceive");
  let total = 0;
  for (const { term, waits, message: index } of steps) {
    total += valueAt(term, costInputs(structure.screened.subject, structure.screened.typical, 0));
    near(Number(trace.messages[index].arrived), total, 1e-3);
    assert.equal(waits, false);
  }
  near(total, 5 * (1e-3 + 10.4e-6) + 6 * 30e-6);
  near(trace.to, 1.05 * total, 1e-3);
  assert.equal(criticalPath(structure, 1).steps.length, 1);
});

test("a step that waits for a timer says so", () => {
  const screened = screenedFor(subjectFor(epochs(MACHINES)), { behavior: "timed" });
  assert.deepEqual(
    criticalPath(structureFor({ screened }), 0).steps.map(({ term, waits }) => [term, waits]),
    [[ZERO, true]],
  );
});

test("the third request is followed, so that the first two can warm the protocol up", () => {
  const { trace } = criticalPath(structureFor({}, subjectFor(scripted((i) => ({ trips: i })))), 0);
  assert.equal(trace.messages.filter((one) => one.kind === "hop").length, 6);
});
