import assert from "node:assert/strict";
import { test } from "node:test";
import { failureTexts, lineText, toleranceText } from "./holds-text.ts";
import { checked, interval, lineOf, lineThrough, RATE } from "./search.fixture.ts";

test("a tolerance names its nonzero parts", () => {
  assert.deepEqual(
    [0.05, 0, { absolute: 0.002 }, { relative: 0.1, absolute: 2 }].map((one) => toleranceText(one, "time")),
    ["5%", "0%", "2 ms", "10% or 2 s"],
  );
});

test("a line is described by its regions and their boundaries", () => {
  for (const [marks, text] of Object.entries({
    "===": "over the whole range, from rate = 100/s to rate = 300/s",
    "=?+": "up to rate = 100/s (the boundary lies between 100/s and 300/s)",
    "?==": "from rate = 200/s (undecided below that) up to the end of the range, 300/s",
    "?==?": "from rate = 200/s (undecided below that) up to rate = 300/s (undecided above that)",
    "+-!": "nowhere from rate = 100/s to 300/s",
    "+?+": "at no decided point from rate = 100/s to 300/s (1 of 3 points are undecided)",
  }))
    assert.equal(lineText(lineOf(marks)), text);
  assert.match(lineText(lineOf("=+=")), /^up to rate = 100.*, and again from rate = 300/);
});

test("the utilization comes first only along the rate", () => {
  const line = lineThrough(
    checked(100, "inside", 0, {
      point: { rate: 100, polls: 3 },
      bottleneck: { resource: "CPU", utilization: interval(0.724, 0.1), demand: null },
    }),
  );
  assert.match(lineText(line), /to 72% utilization of the CPU \(rate = 100\/s\)$/);
  assert.match(
    lineText({ ...line, axis: { ...RATE, name: "polls" } }),
    /to polls = 3\/s \(72% utilization of the CPU\)$/,
  );
});

test("the failure beyond each boundary is explained, or only the first with two parameters", () => {
  const lines = [lineOf("+-=+=!")];
  assert.deepEqual(failureTexts([RATE], lines, []), [
    "At rate = 200/s, the simulation is 25% below the model.",
    "At rate = 400/s, the simulation is 50% above the model.",
    "At rate = 600/s, the system is overloaded, as the model predicts.",
  ]);
  assert.match(failureTexts([RATE, RATE], lines, []).join("\n"), /^At rate = 200.*model\.$/);
});

test("without a boundary, the traced point or the first failure is explained", () => {
  const after = (verdict: "outside" | "inapplicable") =>
    failureTexts(
      [RATE],
      [lineThrough(checked(1, "undecided"), checked(2, verdict, null, { reason: "it rains" }))],
      [],
    );
  assert.deepEqual(after("outside"), ["At rate = 2/s, it rains."]);
  assert.deepEqual(after("inapplicable"), ["At rate = 2/s, the model does not apply: it rains."]);
  assert.deepEqual(failureTexts([RATE], [lineOf("=?")], []), []);
  const line = lineOf("++");
  const missed = {
    point: line.samples[1][1].row.point,
    component: "cpu",
    basis: "size",
    simulated: 5,
    baseline: 0,
    missing: 5,
  } as const;
  assert.match(
    failureTexts([RATE], [line], [missed]).join("\n"),
    /^At rate = 200.*model\. The missing 5 s.*$/,
  );
});
