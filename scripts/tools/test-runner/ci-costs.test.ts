import assert from "node:assert/strict";
import { test } from "node:test";
import { ciCostLines, type PartCost, partCosts, type StepCost } from "./ci-costs.ts";
import type { BatchResult } from "./results.ts";

const step = (name: string, wall: number, user: number, system = 0): StepCost => ({
  step: name,
  wall,
  user,
  system,
});

test("a long-running part costs the sum of its tests, and any other file is a part of its own", () => {
  const costs = [
    { file: "a.test.ts", test: "first", seconds: 1 },
    { file: "b.test.ts", test: "first", seconds: 2 },
    { file: "a.test.ts", seconds: 4 },
  ];
  const files = ["a.test.ts", "b.test.ts"];
  const untitled: BatchResult = { batch: { files }, passed: 2, failed: [], skipped: [], notRun: [], costs };
  assert.deepEqual(partCosts([untitled, { ...untitled, batch: { title: "both", files } }]), [
    { part: "a.test.ts", seconds: 5 },
    { part: "b.test.ts", seconds: 2 },
    { part: "both", seconds: 7 },
  ]);
});

test("the total is that of the steps, and a step without tests is one part", () => {
  const log = [
    step("check", 20, 30, 5),
    { part: "a.test.ts", seconds: 8 },
    step("quick", 10, 11, 1),
    { part: "a.test.ts", seconds: 40 },
    { part: "b.test.ts", seconds: 9 },
    step("slow", 30, 50, 3),
  ];
  assert.deepEqual(ciCostLines(log, 63), [
    "ci: costliest parts, by CPU time:",
    "   40.0 s  a.test.ts (slow)",
    "   35.0 s  check",
    "    9.0 s  b.test.ts (slow)",
    "    8.0 s  a.test.ts (quick)",
    "ci: 20 s, and 35 s of CPU time, for check",
    "ci: 10 s, and 12 s of CPU time, for quick",
    "ci: 30 s, and 53 s of CPU time, for slow",
    "ci: passed in 63 s, and 100 s of CPU time",
  ]);
});

test("only the ten costliest parts are listed", () => {
  const parts = Array.from({ length: 12 }, (_, i): PartCost => ({ part: `part ${i}`, seconds: i }));
  const listed = ciCostLines([...parts, step("all", 1, 1)], 1).filter((line) => line.endsWith("(all)"));
  assert.equal(listed.length, 10);
  assert.equal(listed[9], "    2.0 s  part 2 (all)");
});
