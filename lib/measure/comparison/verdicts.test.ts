import assert from "node:assert/strict";
import { test } from "node:test";
import type { Warning } from "../../core/warning.ts";
import type { Comparison } from "./comparison.ts";
import { withDoubts } from "./verdicts.ts";

const DIFFERS: Comparison = {
  model: "m",
  measure: "clientLatency.p99",
  prediction: 1,
  error: -0.3,
  verdict: "differs",
  unstable: null,
  notRepresented: [],
};

const verdictWith = (warning: Omit<Warning, "message">, more: Partial<Comparison> = {}): string | null =>
  withDoubts({ ...DIFFERS, ...more }, { warnings: [{ ...warning, message: "" }] }).verdict;

test("missed busy periods excuse only a model that predicts more waiting than the runs show", () => {
  const missed = { kind: "short-run", code: "few-busy-periods" } as const;
  assert.equal(verdictWith(missed), "undecided");
  assert.equal(verdictWith(missed, { prediction: null, error: null, unstable: "full" }), "undecided");
  assert.equal(verdictWith(missed, { error: 0.3 }), "differs");
  assert.equal(verdictWith(missed, { measure: "throughput" }), "differs");
});

test("a quantity that still grows excuses only a higher prediction of that quantity", () => {
  const growing = { kind: "overload", code: "growing-quantity", metrics: ["clientLatency"] } as const;
  assert.equal(verdictWith(growing), "undecided");
  assert.equal(verdictWith(growing, { measure: "clientLatency", error: null }), "undecided");
  assert.equal(verdictWith(growing, { error: 0.3 }), "differs");
  assert.equal(verdictWith(growing, { measure: "clientLatencyOfReads" }), "differs");
});

test("any other warning about the length excuses an error in either direction, and no other kind does", () => {
  assert.equal(verdictWith({ kind: "short-run", code: "short-warm-up" }, { error: 0.3 }), "undecided");
  assert.equal(verdictWith({ kind: "assumption", code: "few-runs" }), "differs");
});

test("a backlog that no client waits for does not refute a model that predicts an overload", () => {
  const backlog = { kind: "overload", code: "backlog" } as const;
  assert.equal(verdictWith(backlog, { prediction: null, error: null, unstable: "full" }), "undecided");
  assert.equal(verdictWith(backlog), "differs");
});
