import assert from "node:assert/strict";
import { test } from "node:test";
import { systemFor } from "../../../derive/closed/bases.fixture.ts";
import { CLOSED_SYMBOLS } from "../../../derive/closed/symbols.ts";
import { symbolsFor } from "../../../derive/definition.ts";
import { subjectFor } from "../../../derive/structures.fixture.ts";
import { scenario, study } from "../../../index.ts";
import { type WrittenForm, writtenForm } from "./written-form.ts";

/** Writes equations for Raft at round trips of 4 ms and 2 ms. */
function written(texts: Record<string, string>): WrittenForm {
  const cases = ["4 ms", "2 ms"].map((rtt) => {
    const one = study(scenario("raft", { rtt, rate: 100, cpuSend: "20 us" }));
    return { system: one.systemAt({}), workload: one.workloadAt({}), point: { rtt } };
  });
  const forms = {
    system: systemFor(texts),
    symbols: { ...symbolsFor(subjectFor(cases[0].system)), ...CLOSED_SYMBOLS },
    inputs: [0.002, 0.001].map((delay) => ({ delay, rate: 100, cpuSend: 20e-6 })),
    capacityRatio: 1,
    idleRatio: 1,
    leftOut: [],
  };
  return writtenForm(forms, cases, Object.keys(texts), { name: "derived", taken: [], labelOf: () => "" });
}

const LATENCY = { utilization: "rate * cpuSend", commitLatency: "2 * delay / (1 - utilization)" };

test("the condition for a steady state precedes the latency, and each input has its range", () => {
  const { text, symbols, metrics, missing } = written(LATENCY);
  assert.deepEqual(text.split("\n"), [
    "utilization = rate * cpuSend",
    "utilization < 1",
    "commitLatency = rtt / (1 - utilization)",
  ]);
  const rangeOf = (name: string): string | undefined =>
    symbols.find((one) => one.name === name)?.range.replaceAll(" ", "");
  assert.deepEqual(["rtt", "rate", "utilization"].map(rangeOf), ["2msto4ms", "100/s", ""]);
  assert.deepEqual([metrics, missing], [["utilization", "commitLatency"], []]);
});

test("a capacity is a condition of its own only if it depends on the delay", () => {
  assert.match(written({ capacity: "1 / (2 * delay)", ...LATENCY }).text, /rate < capacity/);
  assert.doesNotMatch(written({ capacity: "1 / cpuSend", ...LATENCY }).text, /rate < capacity/);
});
