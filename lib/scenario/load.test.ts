import assert from "node:assert/strict";
import { test } from "node:test";
import { LoadSchedule } from "../core/spec/load-schedule.ts";
import type { ScheduleSpec } from "../core/spec/system.ts";
import { scheduleNotes } from "../measure/diagnosis/schedule-notes.ts";
import { protocolNamed } from "../protocols/index.ts";
import { readSimulateInput, type SimulateInput } from "./input.ts";

const HOUR = 3600;
const OFFICE = "schedule=0 h=5/s,9 h=5/s,9 h=15/s,17 h=15/s,17 h=5/s";
const read = (...settings: string[]): SimulateInput => readSimulateInput(protocolNamed("raft"), settings);

test("a time that is listed twice makes a step", () => {
  for (const settings of [
    [OFFICE, "every=24h"],
    [`${OFFICE},24 h=5/s`],
    [`${OFFICE},24 h=5/s`, "every=24h"],
  ]) {
    const day = new LoadSchedule(read(...settings).workload.arrivals as ScheduleSpec);
    assert.deepEqual([day.length, day.whole], [24 * HOUR, (16 * 5 + 8 * 15) * HOUR]);
    assert.deepEqual(
      [8.99, 9.01, 16.99, 17.01].map((hour) => day.at(hour * HOUR).rate),
      [5, 15, 15, 5],
    );
    assert.deepEqual(
      [45, 60, 165, 170, 205].map((count) => day.timeOf(count * HOUR) / HOUR),
      [9, 10, 17, 18, 25],
    );
  }
  assert.throws(() => read(`${OFFICE},17 h=1/s`), /at of point 5 must be > /);
  assert.throws(() => read("schedule=0 h=1/s,0 h=2/s"), /at of point 1 must be > /);
});

test("a result says whether a schedule ramps, and how long it lasts", () => {
  assert.deepEqual(scheduleNotes([read("schedule=0 h=1/s,12 h=2/s"), read(OFFICE, "every=24h"), read()]), [
    "The schedule lasts 12 h, up to its last listed time. Its rate ramps linearly between the listed times (list a time twice for a step).",
    "The schedule repeats every 1 d. Its rate is constant between steps.",
  ]);
});
