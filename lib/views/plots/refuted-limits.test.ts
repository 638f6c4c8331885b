import assert from "node:assert/strict";
import { test } from "node:test";
import { limitsOf, type ModelPoint } from "../../charts/figures/series-input.ts";
import { formula, scenario, study } from "../../index.ts";
import { slow } from "../../slow.fixture.ts";
import { type Witness, withoutRefutedLimits } from "./refuted-limits.ts";

const SWEPT = [500, 950, 1050, 2000];
const MODEL: ModelPoint[] = [
  ...[500, 950, 999.9].map((x) => ({ x, y: 1 })),
  ...[1000, 1050, 2000].map((x) => ({ x, unstable: "full" })),
];
const limitsBeside = (witness: Witness): number[] => limitsOf(withoutRefutedLimits(MODEL, [witness], SWEPT));

test("a limit goes if a point far from it is on its other side, or serves another rate", () => {
  assert.deepEqual(limitsBeside({ x: 500, isOverloaded: true }), []);
  assert.deepEqual(limitsBeside({ x: 2000, isOverloaded: false }), []);
  assert.deepEqual(limitsBeside({ x: 2000, isOverloaded: true, served: 430 }), []);
});

test("a limit stays if the points confirm it within the tolerance", () => {
  for (const witness of [
    { x: 500, isOverloaded: false, served: 500 },
    { x: 950, isOverloaded: true },
    { x: 1050, isOverloaded: false },
    { x: 2000, isOverloaded: true },
    { x: 2000, isOverloaded: true, served: 950 },
  ])
    assert.deepEqual(limitsBeside(witness), [1000]);
});

slow("a figure marks the saturation of a model only if the overloaded point serves that rate", async () => {
  const result = await study(scenario("station", { serviceTime: "1 ms" }))
    .sweep({ rate: [200, 400, 4000] })
    .run({ seed: 1, runs: 3, operations: 1000, warmUp: 100, workers: 1, progress: false });
  const queue = formula("Queue", "commitLatency = 1 / (2000/s - rate)");
  const { shapes = [] } = result.compareWith(queue).plot().layout;
  // The default model's mark remains.
  assert.deepEqual(
    shapes.flatMap(({ name, x0 }) => (name === "saturation" ? Math.round(Number(x0)) : [])),
    [1000],
  );
});
