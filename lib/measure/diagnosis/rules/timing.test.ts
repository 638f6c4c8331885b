import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { NO_CLIENTS } from "../../../core/spec/no-clients.ts";
import { startOf } from "../../planning/fault-cycles.ts";
import { evidenceOf } from "../evidence.ts";
import { findings } from "../rules.fixture.ts";
import { RECOVERY, runs, SCHEDULED, withFaults } from "../runs.fixture.ts";
import type { Runs } from "../state.ts";
import * as timing from "./timing.ts";

const earlyFaults = findings(timing.earlyFault);
const lateFaults = findings(timing.lateFault);
const staysFaulty = (given: Runs): boolean => evidenceOf(given).regime === "degraded";

const crash = (at: number) => fault.crash({ node: 1, at });
const pause = (at: number) => fault.pause({ node: 1, at, lasts: 2 });
const uneven = [{}, { profile: { from: 20, to: 140 } }];

test("a system stays faulty if all of its faults begin before the last run ends and never end", () => {
  assert.deepEqual(
    [139, 140].map((at) => staysFaulty(runs(uneven, withFaults(crash(at))))),
    [true, false],
  );
  for (const faults of [[], [pause(5)], [crash(5), pause(5)]])
    assert.ok(!staysFaulty(runs({}, withFaults(...faults))));
  assert.ok(!staysFaulty(runs({ load: null }, withFaults(crash(0.5)))));
});

test("lasting faults matter only in runs that measure a steady state", () => {
  const isFaulty = (more: Partial<Runs>): boolean =>
    staysFaulty(runs({}, { ...withFaults(crash(5)), ...more }));
  assert.deepEqual([{ workload: NO_CLIENTS }, SCHEDULED, RECOVERY, { operations: 9 }].filter(isFaulty), []);
  assert.ok(isFaulty({ operations: 10 }));
});

test("a lasting fault is late if it begins in the second half of the runs", () => {
  assert.deepEqual(lateFaults(runs(uneven, withFaults(crash(85)))), []);
  assert.match(
    lateFaults(runs(uneven, withFaults(crash(5), crash(86))))[0].message,
    /^the crash fault at 86 s/,
  );
});

test("a fault is early if it ends for good before the runs measure", () => {
  const early = withFaults(pause(7));
  assert.match(earlyFaults(runs({}, early))[0].message, /at 7 s ends during the warm-up, which lasts 10 s/);
  for (const other of [pause(8), crash(1), fault.pause({ node: 1, at: 1, lasts: 1, every: 5 })])
    assert.deepEqual(earlyFaults(runs({}, withFaults(other))), []);
  for (const more of [{ workload: NO_CLIENTS }, RECOVERY, { summaries: [] }])
    assert.deepEqual(earlyFaults(runs({}, { ...early, ...more })), []);
});

test("a random fault counts from the start", () => {
  assert.deepEqual(startOf(fault.crash({ node: 1, mttf: 10, mttr: 1 })), 0);
});
