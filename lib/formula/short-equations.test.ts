import assert from "node:assert/strict";
import { test } from "node:test";
import katex from "katex";
import { formula } from "../index.ts";

/** Returns the value of each metric that some equations predict. */
function predictions(text: string): Record<string, number> {
  const model = formula("Test", text);
  const outputs = model({ rtt: 1 }) as Record<string, number>;
  return Object.fromEntries(
    Object.entries(model.predicts ?? {}).map(([metric, name]) => [metric, outputs[name]]),
  );
}

test("a floor division is rejected with the way to write it, and a comment may have one", () => {
  for (const text of [
    "q = nodes // 2 + 1\ncommitLatency = q * rtt",
    "commitLatency = rtt * (nodes // 2)",
    "q = nodes // 2; commitLatency = rtt * q",
    "// one round trip\ncommitLatency = rtt",
  ])
    assert.throws(
      () => formula("Quorum", text),
      /must not contain \/\/; write floor\(a \/ b\).* or # to start a comment/,
    );
  const quorum = formula("Quorum", "q = floor(nodes / 2) + 1 # nodes // 2 + 1\ncommitLatency = q * rtt");
  assert.deepEqual(quorum({ nodes: 9, rtt: "1 ms" }), { commitLatency: 0.005 });
});

const LABELS = [
  ["Москва", "Казань"],
  ["us-east-1", "us-east1", "us_east_1", "UsEast1"],
  ["Αθήνα", "Σπάρτη", "α", "alpha"],
  ["東京", "大阪", "1"],
  ["cache (EU)", "cache EU", "rack #1; row #2", "a//b", "a**b", "np.x", "2 ms", "x = ?", "$5 ≈ 4 €"],
];

test("each label keeps its own equation, text, and symbol", () => {
  for (const labels of LABELS) {
    const lines = labels.map((label, i) => `clientLatency(${label}) ${i === 0 ? "≈" : "="} ${i + 2} * rtt`);
    const text = ["clientLatency = rtt", ...lines].join("; ");
    const wanted = labels.map((label, i) => [`clientLatency(${label})`, i + 2]);
    assert.deepEqual(predictions(text), { clientLatency: 1, ...Object.fromEntries(wanted) });
    const model = formula("Test", text);
    assert.equal(model.text, text);
    assert.match(model.latex(`clientLatency(${labels[0]})`), /\\approx/);
    assert.equal(new Set(model.symbols().map(({ tex }) => tex)).size, labels.length + 2);
    assert.match(katex.renderToString(model.latex(), { output: "mathml", strict: false }), /<math/);
  }
});

test("a label has a comment, and other equations can read it", () => {
  const text = `clientLatency = (clientLatency(Москва) + clientLatency(Казань)) / 2
    clientLatency(Москва) = 2 * rtt # the capital
    clientLatency(Казань) = 3 * rtt`;
  assert.equal(predictions(text)["clientLatency"], 2.5);
  assert.equal(
    formula(text)
      .symbols()
      .find(({ tex }) => tex.includes("Москва"))?.meaning,
    "the capital",
  );
});

test("an output is named after its label if that is enough, and never after another name", () => {
  const outputsOf = (text: string): string[] => Object.keys(formula(text).outputs);
  assert.deepEqual(outputsOf("clientLatency(Tokyo) = rtt; commitLatency.p99 = rtt"), [
    "clientLatencyTokyo",
    "commitLatencyP99",
  ]);
  assert.deepEqual(outputsOf("clientLatency(東京) = rtt; clientLatency_1 = rtt"), [
    "clientLatency_2",
    "clientLatency_1",
  ]);
  const own = formula("Own", "commitLatency.p99 = 2 * commitLatencyP99", {
    units: { commitLatencyP99: "time" },
  });
  assert.deepEqual(own({ commitLatencyP99: 1 }), { commitLatencyP99_1: 2 });
});

test("percentiles with the same digits are different metrics", () => {
  const text = "commitLatency.p99.9 = 2 * rtt; commitLatency.p9.99 = 3 * rtt";
  assert.deepEqual(predictions(text), { "commitLatency.p99.9": 2, "commitLatency.p9.99": 3 });
  assert.match(formula(text).latex("commitLatency.p99.9"), /\\mathrm\{p99\.9\}/);
});

test("a second equation for a metric is rejected, under any of its names", () => {
  for (const name of ["commitLatency.p99", "clientLatency(Москва)", "utilization(role=cache (EU))"])
    assert.throws(() => formula(`${name} = 0; ${name} = 0`), /must define a new name/);
  for (const [one, other] of [
    ["commitLatency.p99", "p99"],
    ["commitLatency", "commitLatency.mean"],
  ])
    assert.throws(
      () => formula(`${one} = rtt; ${other} = 2 * rtt`),
      /must define a new metric, but .* both mean/,
    );
});

test("a superscript of several digits is one exponent", () => {
  assert.deepEqual(formula("keysInAll = nodes¹²")({ nodes: 2 }), { keysInAll: 4096 });
});
