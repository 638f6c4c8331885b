import assert from "node:assert/strict";
import { test } from "node:test";
import { gives, MODELS, REFERENCE_POINTS } from "./reference-models.fixture.ts";

test("every model matches its reference points, which cover all of its outputs", () => {
  assert.deepEqual(
    MODELS.map(({ id }) => id).sort((a, b) => (a < b ? -1 : 1)),
    Object.keys(REFERENCE_POINTS).sort((a, b) => (a < b ? -1 : 1)),
  );
  for (const model of MODELS) {
    const points = REFERENCE_POINTS[model.id];
    for (const point of points)
      if (!gives(model, point))
        assert.fail(`${model.id} at ${JSON.stringify(point)}: ${JSON.stringify(model(point.given))}`);
    const covered = new Set(points.flatMap((point) => Object.keys(point.gives)));
    assert.deepEqual(
      Object.keys(model.outputs).filter((name) => !covered.has(name)),
      [],
      `${model.id}: outputs without a reference`,
    );
  }
});
