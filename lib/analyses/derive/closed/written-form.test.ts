import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../../../derive/algebra/read-term.ts";
import { systemFor } from "../../../derive/bases.fixture.ts";
import { subjectFor } from "../../../derive/structures.fixture.ts";
import { symbolsFor } from "../../../derive/trace/inputs.ts";
import { namedWaits } from "../../../derive/waits/wait-terms.ts";
import { scenario, study } from "../../../index.ts";
import { type WrittenForm, writtenForm } from "./written-form.ts";

const RESULTS = ["capacity", "utilization", "commitLatency"];
const WAITS = ["cpu", "link"].map((index) => ({
  index,
  meaning: `wait at the ${index}`,
  term: termOf("0"),
  rarity: 0,
}));

/** Writes equations for Raft at round trips of 4 ms and 2 ms. */
function written(texts: Record<string, string>): WrittenForm {
  const cases = ["4 ms", "2 ms"].map((rtt) => {
    const one = study(scenario("raft", { rtt, rate: 100, cpuSend: "20 us" }));
    return { system: one.systemAt({}), workload: one.workloadAt({}), point: { rtt } };
  });
  const forms = {
    system: systemFor(texts),
    symbols: { ...symbolsFor(subjectFor(cases[0].system)), ...namedWaits(WAITS).symbols },
    inputs: [0.002, 0.001].map((delay) => ({ delay, rate: 100, cpuSend: 20e-6 })),
    counts: [],
    capacityRatio: 1,
    idleRatio: 1,
    considered: [],
    leftOut: [],
    refused: {},
  };
  return writtenForm(
    forms,
    cases,
    Object.keys(texts).filter((name) => RESULTS.includes(name)),
    { name: "derived", taken: [], labelOf: () => "" },
  );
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

const namesOf = ({ text }: WrittenForm): string[] => text.split("\n").map((line) => line.split(" ")[0]);

test("the parts of a wait have names only if there are several, and a fitted factor always has one", () => {
  const wait1 = "rate * cpuSend ^ 2";
  const commitLatency = "2 * delay + wait";
  const single = written({ wait1, wait: "wait1", commitLatency });
  assert.deepEqual(namesOf(single), ["W", "commitLatency"]);
  assert.equal(single.symbols.find(({ name }) => name === "W")?.meaning, "wait at the cpu");
  const several = written({
    fitted1: "1.5",
    wait1,
    wait2: "rate * delay ^ 2",
    wait: "wait1 + fitted1 * wait2",
    commitLatency,
  });
  assert.deepEqual(
    [namesOf(several), several.fitted],
    [["a_1", "W_cpu", "W_link", "W", "commitLatency"], { a_1: 1.5 }],
  );
  assert.match(String(several.symbols.find(({ name }) => name === "a_1")?.meaning), /, fitted as 1\.5$/);
});

test("an intermediate value is written out, unless it is used twice or is a demand", () => {
  const idleLatency = "2 * delay + cpuSend";
  assert.equal(namesOf(written({ idleLatency, commitLatency: "idleLatency + cpuSend" })).length, 1);
  assert.equal(
    namesOf(written({ idleLatency, commitLatency: "idleLatency + rate * idleLatency ^ 2" })).length,
    2,
  );
  assert.equal(namesOf(written({ cpuDemand: idleLatency, commitLatency: "cpuDemand + cpuSend" })).length, 2);
  assert.equal(namesOf(written({ cpuDemand: "3 * cpuSend", commitLatency: "cpuDemand + delay" })).length, 1);
});

test("slots count as fitted unless there is one, or as many as a setting says", () => {
  const fittedWith = (slots: string): unknown[] =>
    Object.values(written({ slots, capacity: "slots / delay" }).fitted ?? {});
  assert.deepEqual(["1", "100", "7"].map(fittedWith), [[], [], [7]]);
});
