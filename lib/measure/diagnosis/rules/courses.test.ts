import assert from "node:assert/strict";
import { test } from "node:test";
import type { Course } from "../../metrics/metric.ts";
import type { Evidence } from "../evidence.ts";
import { copies, endsAt, PLAIN, startsAt } from "../runs.fixture.ts";
import { censoredSamples, growingCourses, keepsRising, missingSamples, risingCourse } from "./courses.ts";

const RUNS = { from: 0, seconds: 10, regime: "constant", level: 0.95 } as const;
const LEVEL: Course = { means: [0.5, 0.5, 0.5], peaks: [1, 1, 1], last: 0.5 };
const endingAt = (last: number, peak = last): Course => ({ ...LEVEL, peaks: [0.9, 1, peak], last });

test("a value rises if most runs end clearly above their earlier peak, and near their last one", () => {
  startsAt(1.1, (last) => keepsRising([endingAt(last), endingAt(last), LEVEL], RUNS));
  endsAt(2 / 0.9, (peak) => keepsRising([endingAt(2, peak)], RUNS));
  assert.equal(keepsRising([endingAt(5), LEVEL], RUNS), false);
});

test("after a long warm-up, a smaller rise counts", () => {
  startsAt(1 + 0.1 / 8, (last) => keepsRising([endingAt(last)], { ...RUNS, from: 90 }));
});

test("under a fault, one run that ends far above its earlier peak decides", () => {
  for (const regime of ["degraded", "disturbed"] as const)
    startsAt(2, (last) => keepsRising([endingAt(last), LEVEL, LEVEL], { ...RUNS, regime }));
  assert.equal(keepsRising([endingAt(5), LEVEL, LEVEL], { ...RUNS, regime: "recurring" }), false);
});

test("an even rise of the means counts if the runs end above the peak of their first half", () => {
  const rising = (rise: number, last: number): Course[] =>
    copies(2, { means: [1, 1 + rise / 2, 1 + rise], peaks: [2, 3, 3], last });
  startsAt(0.25, (rise) => keepsRising(rising(rise, 2.5), RUNS));
  startsAt(2, (last) => keepsRising(rising(1, last), RUNS));
});

test("a fault that raises a value in one step is no growth", () => {
  const stepped = (last: number): Course[] => copies(2, { means: [1, 2, 3], peaks: [2, 4, 9], last });
  startsAt(4 * 1.05, (last) => keepsRising(stepped(last), { ...RUNS, regime: "degraded" }));
});

test("after a long warm-up, the means need to rise by a quarter of the measured fraction", () => {
  const rising = (rise: number): Course[] =>
    copies(2, { means: [2, 2 + rise, 2 + 2 * rise], peaks: [2, 3, 3], last: 2.5 });
  startsAt(0.1 / 4, (rise) => keepsRising(rising(rise), { ...RUNS, from: 90 }));
});

const evidenceWith = (summary: object, more: object = {}): Evidence =>
  ({ ...RUNS, system: PLAIN, summaries: copies(2, summary), ...more }) as unknown as Evidence;
const GROWN = { courses: { replicaLag: { means: [1, 2, 3], peaks: [2, 3, 4], last: 4 } } };

test("a growing value is reported with its early peak and its end, but under a schedule only with an overload", () => {
  assert.match(
    growingCourses(evidenceWith(GROWN))[0].message,
    /replica lag .* at most 2(\.0+)? s .* to 4(\.0+)? s/,
  );
  const counts = [{}, { overloaded: {} }].map(
    (more) => growingCourses(evidenceWith(GROWN, { regime: "changing", ...more })).length,
  );
  assert.deepEqual(counts, [0, 1]);
  const lengthens = (more: object): boolean =>
    Boolean(risingCourse.check(evidenceWith(GROWN, { canLengthen: true, ...more }), "steady"));
  assert.deepEqual([{}, { overloaded: {} }].map(lengthens), [true, false]);
});

test("samples that had not ended make a lower bound, unless the value grows", () => {
  const censored = { censored: { replicaLag: 5 }, observed: { replicaLag: { moments: { count: 20 } } } };
  assert.match(JSON.stringify(censoredSamples.check(evidenceWith(censored), "steady")), /"fraction":0\.25,/);
  assert.deepEqual(censoredSamples.check(evidenceWith({ ...censored, ...GROWN }), "steady"), []);
});

test("a delay without samples says whether the log, the node, or a write is missing", () => {
  const reasonOf = (protocol: string, measure: string): string => {
    const more = { system: { ...PLAIN, protocol }, measures: [{ measure, statistic: "mean" }] };
    return JSON.stringify(missingSamples.check(evidenceWith({}, more), "steady"));
  };
  assert.match(reasonOf(PLAIN.protocol, "replicationDelay"), /no single replicated log/);
  assert.match(reasonOf("raft", "replicationDelay(node=3)"), /there is no node 3/);
  assert.match(reasonOf("raft", "replicationDelay(node=2)"), /no write reached/);
  assert.equal(reasonOf("raft", "replicaLag"), "[]");
});
