import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { copies, FINDER, form, roughly, subjectFor } from "../structures.fixture.ts";
import { formAt, formOf, isExact } from "./forms.ts";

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
