import assert from "node:assert/strict";
import { test } from "node:test";
import type { SystemSpec } from "../../core/spec/system.ts";
import { constant, RING, WORKLOAD, withCpu } from "../../derive/structures.fixture.ts";
import { ignoredFeatures, warningsOf } from "../../study/derive-study.ts";
import { AT, derivationOf, PASSED } from "./derivation.fixture.ts";

const warnings = (at: Partial<typeof AT>, validation = PASSED, ignored: string[] = []): string =>
  warningsOf({ ...AT, ...at }, validation, ignored)
    .map(({ kind, message }) => `${kind}: ${message}`)
    .join("\n");

test("an error of over 5% at the user's settings causes a warning", () => {
  for (const error of [0.05, -0.05, null]) assert.equal(warnings({ error }), "");
  for (const error of [0.051, -0.051])
    assert.match(warnings({ error }), /formula gives 2 s, but the simulation gives 2.02 s/);
});

test("a utilization above 80% is not validated, and one of 100% is overload", () => {
  assert.equal(warnings({ utilization: 0.8 }), "");
  for (const utilization of [0.81, 0.99])
    assert.match(warnings({ utilization }), /^assumption: .* above the validated 80%$/);
  assert.equal(warnings({ utilization: 1 }), "overload: the request rate is 100% of the derived capacity");
  assert.match(warnings({ rate: null, utilization: null }), /^assumption: closed-loop clients.*$/);
});

test("a failed validation and ignored features each cause their own warning", () => {
  assert.match(warnings({}, { ...PASSED, fits: false, total: 4 }), /^.*at only 1 of 4 unseen points$/);
  assert.match(
    warnings({}, { ...PASSED, capacity: { ...PASSED.capacity, fits: false } }),
    /^.*capacity was not confirmed.*$/,
  );
  assert.equal(warnings({}, PASSED, ["jitter"]), "assumption: the formula ignores jitter");
});

test("random CPU and fsync times are reported as ignored", () => {
  const { model } = derivationOf();
  const ignored = (system: SystemSpec) =>
    ignoredFeatures(model, system, WORKLOAD).filter((name) => /spread|faults/.test(name));
  const random = { distribution: "exponential", mean: 0.001 } as const;
  assert.deepEqual(ignored({ ...RING, disk: { fsync: constant(1), bandwidth: null } }), []);
  assert.deepEqual(ignored({ ...RING, disk: { fsync: random, bandwidth: null } }), [
    "the spread of fsync times",
  ]);
  for (const name of ["send", "receive", "request", "reply", "delay"])
    assert.deepEqual(ignored(withCpu({ [name]: random })), ["the spread of CPU times"]);
});
