import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../../core/random/random.ts";
import type { FaultSpec, ScheduledTimes } from "../../../core/spec/fault-types.ts";
import { fault } from "../../../core/spec/faults.ts";
import { networks } from "../../../core/spec/networks.ts";
import type { SystemSpec } from "../../../core/spec/system.ts";
import { near } from "../../../models/queueing/checks.fixture.ts";
import { TimerPhases } from "./timer-phases.ts";

const network = networks.lan({ nodes: 3, rtt: 0.1 });
const phasesOf = (...faults: FaultSpec[]): TimerPhases =>
  new TimerPhases({ network, faults } as unknown as SystemSpec, randomStreams(1));
const crash = fault.crash({ node: 1, at: 9 });

test("each timer's first period before a crash is shorter, and no other is", () => {
  const phases = phasesOf(fault.crash({ node: 2, at: 20 }), crash);
  const firsts = [
    phases.delayOf(0, "beat", 2, 0),
    phases.delayOf(1, "beat", 2, 0),
    phases.delayOf(0, "check", 2, 8),
  ];
  assert.ok(firsts.every((delay) => delay > 0 && delay < 2));
  assert.equal(new Set(firsts).size, 3);
  assert.deepEqual([phases.delayOf(0, "beat", 2, 1), phases.delayOf(2, "beat", 2, 9)], [2, 2]);
});

test("a fault at time 0, or one that no timer detects, leaves the phases alone", () => {
  for (const other of [fault.crash({ node: 1, at: 0 }), fault.slowNode({ node: 1, at: 9, factor: 2 })])
    assert.equal(phasesOf(other).delayOf(0, "beat", 2, 0), 2);
});

test("in the worst phase, a timer fires a little over a round trip before the crash, despite its drift", () => {
  const phases = phasesOf({ ...crash, when: { ...(crash.when as ScheduledTimes), phase: "worst" } });
  near(phases.delayOf(0, "beat", 2, 0), 0.88);
  near(phases.delayOf(0, "beat", 2, 0.9), 1.98);
  assert.equal(phases.delayOf(0, "beat", 0.5, 2.9), 0.5);
});
