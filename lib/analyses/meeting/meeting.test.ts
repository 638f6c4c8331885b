import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../../derive/algebra/read-term.ts";
import { textOf, valueAt } from "../../derive/algebra/terms.ts";
import { formula, scenario, study } from "../../index.ts";
import { readCompare } from "../../measure/comparison/read-compare.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import type { Expressed } from "./expansion.ts";
import { crossingEquation, type Meeting, optimumEquation } from "./meeting.ts";
import { meetingSentences } from "./meeting-text.ts";
import { solutionsOf } from "./solve.ts";

const VALUES = { x: 2, a: 3, b: 5, c: 7, n: 13 };
const solved = (left: string, right: string) =>
  solutionsOf([termOf(left), termOf(right)], "x", VALUES, (name) => name === "n");

test("linear and quadratic equations are solved in the form of a paper", () => {
  assert.deepEqual(solved("a * x + b", "c").map(textOf), ["(c - b) / a"]);
  assert.deepEqual(solved("a * x", "b / x").map(textOf), ["sqrt(b / a)", "-sqrt(b / a)"]);
  assert.equal(textOf(solved("x * a", "((n - 1) / x - 1) * a")[0]), "(sqrt(4 * n - 3) - 1) / 2");
});

test("a solution has no double negation, and common counts cancel", () => {
  const [left, right] = [2, 8].map(
    (k) => `((n - 1) / ${k} + 1) * a / 2 + (${k} + (n - 1) / ${k} - 1) * x / b`,
  );
  assert.deepEqual(solved(left, right).map(textOf), ["(n - 1) * a * b / (2 * (17 - n))"]);
});

test("every solution solves its equation", () => {
  for (const [left, right, count] of [
    ["a * x^2 + b * x", "c", 2],
    ["a / (x + 1)", "b / (x + 2) + c / (x + 2)", 1],
    ["c - a * x", "b * x^-1 / n", 2],
    ["a * x^3", "b * x^2", 1],
    ["a * b * x^2 + x", "b * a * x^2 + c", 1],
    ["1 / x + 1 / (x + a)", "b", 2],
  ] as const) {
    const all = solved(left, right).map((term) => ({ ...VALUES, x: valueAt(term, VALUES) }));
    assert.equal(all.length, count, left);
    for (const values of all) near(valueAt(termOf(left), values), valueAt(termOf(right), values), 1e-9);
  }
});

test("other equations have no solution", () => {
  for (const left of ["x^3 + x", "log(x)", "a^x", "x^0.5", "a"])
    assert.deepEqual(solved(left, "c"), [], left);
});

function expressed(text: string, settings: Record<string, string | number>): Expressed {
  const one = study(scenario("pig-paxos", settings));
  const model = formula(text);
  const at = { point: {}, system: one.systemAt({}), workload: one.workloadAt({}) };
  return { spec: readCompare(model, {}), output: Object.values(model.predicts ?? {})[0], at };
}

const GROUPS = { nodes: 31, groups: 5, payload: "1 kB" };
const AROUND = { name: "groups", low: 4, high: 6 };

test("an optimum between two demands has their equation, and its solution without the rounding", () => {
  const text =
    "m = (payload + 64 B) / bandwidth; g = ceil((nodes - 1) / groups) - 1; capacity = 1 / max(groups * m, g * m, cpuSend)";
  const found = optimumEquation(expressed(text, GROUPS), AROUND);
  assert.equal(found?.text, "g * m = groups * m");
  assert.deepEqual(
    found?.definitions.map(({ text }) => text),
    ["m = (payload + 64 B) / bandwidth", "g = ceil((nodes - 1) / groups) - 1"],
  );
  assert.deepEqual(found?.solution, {
    text: "groups = (sqrt(4 * nodes - 3) - 1) / 2",
    latex: "\\mathit{groups} = \\frac{\\sqrt{4\\, n-3}-1}{2}",
    definitions: [],
    value: 5,
    isUnrounded: true,
  });
});

test("an optimum has no equation unless a change of terms causes it, and no solution beyond a square", () => {
  const of = (text: string) => optimumEquation(expressed(`commitLatency = rtt * (${text})`, GROUPS), AROUND);
  assert.equal(of("groups + 25 / groups"), null);
  assert.equal(of("max(groups, 2 * groups - 5)"), null);
  assert.equal(of("groups > 5 ? groups : 10 - groups"), null);
  assert.deepEqual(
    [of("max(2^groups, 160 / groups)")?.text, of("max(2^groups, 160 / groups)")?.solution],
    ["160 / groups = 2^groups", null],
  );
  assert.equal(of("max(5, 25 / groups)")?.solution?.text, "groups = 5");
});

test("two formulas cross where they are equal, and a setting in which they differ is told apart", () => {
  const text = "commitLatency = rtt + (nodes - 1) * payload / bandwidth";
  const both = [
    expressed(text, { nodes: 5, rtt: "2 ms", payload: "1 kB" }),
    expressed(text, { nodes: 9, rtt: "1 ms", payload: "1 kB" }),
  ];
  const found = crossingEquation(both, { name: "payload", low: 31_000, high: 32_000 });
  assert.equal(found?.text, "rtt_1 + 4 * payload / bandwidth = rtt_2 + 8 * payload / bandwidth");
  near(Number(found?.solution?.value), 31_250, 1e-9);
  near(
    Number(crossingEquation(both, { name: "bandwidth", low: 3e7, high: 4e7 })?.solution?.value),
    3.2e7,
    1e-9,
  );
  assert.equal(crossingEquation(both, { name: "payload", low: 1000, high: 2000 }), null);
});

test("two capacities cross where their demands do", () => {
  const both = ["groups * cpuSend", "nodes * cpuSend / groups"].map((demand) =>
    expressed(`D = max(${demand}, cpuSend); capacity = 1 / D`, GROUPS),
  );
  const found = crossingEquation(both, AROUND);
  assert.equal(found?.text, "groups * cpuSend = nodes * cpuSend / groups");
  assert.equal(found?.solution?.text, "groups = sqrt(nodes)");
});

/** Evaluates the printed solution from its text and the text of all definitions. */
function printedValue(
  { definitions, solution }: Meeting,
  settings: Readonly<Record<string, number>>,
): number {
  assert.ok(solution !== null);
  const values = { ...settings };
  let last = Number.NaN;
  for (const { text } of [...definitions, ...solution.definitions, solution]) {
    const [name, right] = text.split(" = ");
    last = valueAt(termOf(right), values);
    values[name] = last;
  }
  return last;
}

const WAIT = "rate * D^2 / (2 * (1 - rate * D))";
const COSTS = { rtt: 1e-4, cpuSend: 5e-6, cpuReceive: 5e-6 };
const QUEUES = [
  `D = 7 * cpuSend / 3; clientLatency = 3 * rtt + 5 * (cpuSend + cpuReceive) + 1.5 * cpuSend + ${WAIT}`,
  `D = 3 * (cpuSend + cpuReceive); clientLatency = 2 * rtt + 3 * (cpuSend + cpuReceive) + ${WAIT}`,
];
const NEAR_SATURATION = { name: "rate", low: 29_000, high: 31_000 };

test("the solution of two queues keeps their demands' names, and evaluates to its number", () => {
  const found = crossingEquation(
    QUEUES.map((text) => expressed(text, { ...COSTS, rate: 1 })),
    NEAR_SATURATION,
  );
  assert.ok(found?.solution);
  const [equation, solution] = meetingSentences([["", found]], "They meet", "rate");
  assert.match(
    solution.text,
    /^rate = \(c - sqrt\(c\^2 - 8 \* b \* a\)\) \/ \(2 \* b\)\n {2}where a = rtt \+ /,
  );
  assert.match(solution.latex, /^\\begin\{gathered\}\n.*\\sqrt.* \\\\\na = /);
  assert.match(
    equation.text,
    /\n {2}where D_1 = 7 \* cpuSend \/ 3\n {8}D_2 = 3 \* \(cpuSend \+ cpuReceive\)$/,
  );
  assert.equal(found.hasIndexes, true);
  near(found.solution.value, 29_900, 0.002);
  near(printedValue(found, COSTS), found.solution.value, 1e-9);
});

test("a name is shared if it means the same in both formulas, and an index avoids their other names", () => {
  const both = [
    "c = 2 * cpuSend; D = 3 * c; D_1 = rtt; commitLatency = D_1 + groups * D",
    "c = 2 * cpuSend; D = 5 * c; commitLatency = groups * D",
  ].map((text) => expressed(text, { ...GROUPS, ...COSTS }));
  const found = crossingEquation(both, AROUND);
  assert.ok(found !== null);
  assert.equal(found.text, "D_1 + groups * D_1_1 = groups * D_2");
  assert.equal(found.definitions.filter(({ text }) => text.startsWith("c")).length, 1);
  near(printedValue(found, COSTS), 5, 1e-9);
});

test("an optimum between named demands has their names, and letters for the long parts of its solution", () => {
  const text = [
    "D_leader = groups * (3 * cpuSend + 2 * cpuReceive + rtt / 100) + 2 * cpuSend + 4 * cpuReceive + rtt / 50",
    "D_relay = (nodes - 1) * (2 * cpuSend + 3 * cpuReceive + rtt / 25) / groups + cpuSend",
    "D_follower = cpuSend + cpuReceive",
    "capacity = 1 / max(D_leader, D_relay, D_follower)",
  ].join("; ");
  const found = optimumEquation(expressed(text, { ...GROUPS, ...COSTS }), AROUND);
  assert.ok(found?.solution);
  assert.ok(found.solution.text.length < 80, found.solution.text);
  assert.equal(found.text, "D_relay = D_leader");
  // The positive root of 26 g^2 + 27 g - 870, with times in microseconds.
  near(
    printedValue(found, { ...COSTS, nodes: 31, groups: 1 }),
    (Math.sqrt(27 ** 2 + 4 * 26 * 870) - 27) / 52,
    1e-9,
  );
});

test("a solution that stays long is left out", () => {
  const long = Array.from({ length: 16 }, (_, i) => `cpuSend / nodes^${i + 2}`).join(" + ");
  const both = [`commitLatency = rtt + ${long}`, "commitLatency = 4 * groups * cpuSend"].map((text) =>
    expressed(text, { ...GROUPS, ...COSTS }),
  );
  const found = crossingEquation(both, AROUND);
  assert.match(String(found?.text), /= 4 \* groups \* cpuSend$/);
  assert.equal(found?.solution, null);
});
