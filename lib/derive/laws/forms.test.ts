import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { copies, FINDER, form, roughly, subjectFor } from "../structures.fixture.ts";
import { formAt, formOf, isCovered, isExact, undominated } from "./forms.ts";

const subject = subjectFor();
const identify = (at: (nodes: number) => Record<string, number>) =>
  formOf(
    subject,
    FINDER,
    FINDER.shapes.map(({ nodes }) => mapValues(at(nodes), (value) => ({ value, error: 0 }))),
  );

test("a form omits zero counts, writes a fraction of a header as fields, and distrusts negative counts", () => {
  assert.deepEqual(
    identify((n) => ({ delay: n, fsync: 0, "b:payload": 2, "b:header": 1.4 })),
    form({ delay: "nodes", "b:payload": 2, "b:header": 1, "b:field": 2 }),
  );
  assert.deepEqual(
    identify((n) => ({ "b:payload": 5, "b:header": n })),
    form({ "b:payload": 5, "b:header": "nodes" }),
  );
  assert.deepEqual(
    identify(() => ({ delay: -1, fsync: 1.25 })),
    form({ delay: roughly(-1), fsync: roughly(1.25) }),
  );
  assert.deepEqual(
    [2, roughly(2)].map((fsync) => isExact(form({ delay: 1, fsync }))),
    [true, false],
  );
});

test("a form's value is the sum of its counts times their costs", () => {
  near(formAt(subject, FINDER, form({ delay: 2, ...copies("nodes") }), subject.at), 0.002 + 5 * 1040e-8);
});

test("a count of headers follows that of payloads if they differ by a rounding error, and may be a half", () => {
  assert.deepEqual(
    identify(() => ({ "b:payload": 1.4, "b:header": 1.5 }))["b:header"],
    form({ half: 1.5 })["half"],
  );
  assert.deepEqual(
    identify(() => ({ "b:payload": 2.0018, "b:header": 2.0026 })),
    form({ "b:payload": 2, "b:header": 2 }),
  );
});

test("a form is covered if none of its counts is higher at any shape", () => {
  const covers = form({ delay: "nodes", fsync: 1 });
  assert.deepEqual(
    [{ delay: 3 }, { delay: 4 }, { cpuSend: 1 }].map((counts) => isCovered(FINDER, form(counts), covers)),
    [true, false, false],
  );
});

test("of items that cover each other, the first is kept", () => {
  const isBelow = (a: string, b: string): boolean => [...a].every((letter) => b.includes(letter));
  assert.deepEqual(undominated(["a", "ab", "c", "ba"], isBelow), ["ab", "c"]);
});
