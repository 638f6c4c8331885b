import assert from "node:assert/strict";
import { test } from "node:test";
import { type Batch, type RunnerEvent, resultOf, summarize } from "./results.ts";

const batch: Batch = { files: ["a.test.ts", "b.test.ts"] };
const USUAL = { maySkip: true, mayBePartial: false };
const PASSES = "enqueue dequeue complete pass";

/** Returns the events of one test. */
const events = (steps: string, name: string, data: RunnerEvent["data"] = {}): RunnerEvent[] =>
  steps.split(" ").map((step) => ({ type: `test:${step}`, data: { name, nesting: 1, ...data } }));
const fileEvents = (steps: string, file: string): RunnerEvent[] =>
  events(steps, file, { nesting: 0, details: { type: "suite" } });
const bothFiles = batch.files.flatMap((file) => fileEvents(PASSES, file));

test("a timeout fails the running test, and lists the files that were still waiting", () => {
  const all = [
    ...fileEvents("enqueue dequeue", "a.test.ts"),
    ...events(PASSES, "first"),
    ...events("enqueue dequeue", "hangs"),
  ];
  assert.deepEqual(summarize([batch], [resultOf(batch, all, "timed out")], USUAL), {
    lines: [
      "not run to its end: b.test.ts",
      "failed: a.test.ts: hangs (timed out)",
      "incomplete: 1 passed, 1 failed, 0 skipped",
    ],
    isSuccess: false,
  });
});

test("a process that fails outside its tests fails its batch", () => {
  assert.deepEqual(resultOf(batch, [], "crashed").failed, [
    "a.test.ts b.test.ts: before the first test (crashed)",
  ]);
  assert.match(resultOf(batch, bothFiles, "crashed").failed.join(), /outside any test/);
});

test("a suite is not counted as a test, but its failure or its being skipped is reported", () => {
  const details = { type: "suite" };
  const { passed, failed, skipped } = resultOf(batch, [
    ...fileEvents("enqueue", "a.test.ts"),
    ...events(PASSES, "fine", { details }),
    ...events("enqueue dequeue complete fail", "its hook throws", { details }),
    ...events(PASSES, "pages", { details, skip: "no browser" }),
  ]);
  assert.deepEqual(
    [passed, failed, skipped],
    [0, ["a.test.ts: its hook throws"], ["a.test.ts: pages: no browser"]],
  );
});

test("a skipped test fails the run where skipping is not allowed, unless a name pattern excluded it", () => {
  const succeeds = (skip: string, maySkip: boolean): boolean => {
    const result = resultOf(batch, [
      ...bothFiles,
      ...events(PASSES, "one"),
      ...events(PASSES, "two", { skip }),
    ]);
    return summarize([batch], [result], { ...USUAL, maySkip }).isSuccess;
  };
  assert.equal(succeeds("no browser", true), true);
  assert.equal(succeeds("no browser", false), false);
  assert.equal(succeeds("test name does not match pattern", false), true);
});

test("a run that leaves out a batch, or runs no test, does not succeed", () => {
  const batches = [batch, { files: ["c.test.ts"] }];
  const results = [resultOf(batch, [...bothFiles, ...events(PASSES, "one")])];
  const { lines, isSuccess } = summarize(batches, results, USUAL);
  assert.deepEqual([lines[0], isSuccess], ["not run to its end: c.test.ts", false]);
  assert.equal(summarize(batches, results, { ...USUAL, mayBePartial: true }).isSuccess, true);
  assert.equal(summarize([batch], [resultOf(batch, bothFiles)], USUAL).isSuccess, false);
});
