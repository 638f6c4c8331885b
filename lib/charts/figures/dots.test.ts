import assert from "node:assert/strict";
import { test } from "node:test";
import { dotsFigure } from "./dots.ts";
import type { SeriesInput } from "./series-input.ts";

const points = [{ x: 0, y: 1 }];
const modelKeys = (...series: SeriesInput[]): string[] =>
  dotsFigure({ title: "T", name: "case", names: ["a"], x: { name: "stress" }, series }).data.flatMap(
    ({ name = "" }) => (name.endsWith("(vertical line)") ? [name] : []),
  );

test("a series that has only a model gets one legend entry", () => {
  const limit = { series: "limit", model: points };
  assert.deepEqual(modelKeys({ series: "runs", simulated: points }, limit), ["limit (vertical line)"]);
  assert.deepEqual(modelKeys({ model: points }), ["model (vertical line)"]);
  assert.deepEqual(modelKeys({ series: "runs", simulated: points, model: points }, limit), [
    "limit (vertical line)",
    "model (vertical line)",
  ]);
});
