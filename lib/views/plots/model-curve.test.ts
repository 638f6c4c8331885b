import assert from "node:assert/strict";
import { test } from "node:test";
import { mm1 } from "../../models/queueing/mm1.ts";
import { AS_FAST, QUICK, twoServers } from "../../results/two-systems.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { denseSamples, type Sample } from "./model-curve.ts";

function sampled(curve: (x: number) => number, dimension: "rate" | "one" = "rate"): number[] {
  const at = (x: number): Sample[] => [{ x, prediction: { outputs: { y: curve(x) }, unstable: null } }];
  return denseSamples([1, 49].flatMap(at), { dimension, log: false, reach: [] }, at).map(({ x }) => x);
}

test("a curve is sampled densely only where it bends, and stays within 0.5%", () => {
  const curve = (x: number): number => 1 / (60 - x);
  const xs = sampled(curve);
  assert.ok(xs.length < 30, `${xs.length}`);
  for (const [i, x] of xs.slice(1).entries())
    assert.ok((curve(xs[i]) + curve(x)) / 2 / curve((xs[i] + x) / 2) < 1.005, `${x}`);
  assert.equal(sampled(() => 2).length, 13);
  assert.equal(sampled((x) => x % 2, "one").length, 49);
});

slow("the charts of a result share their evaluations of a model", async () => {
  let between = 0;
  const inputs = (point: { readonly rate?: number }): object => {
    between += Number(![100, 200, 700].includes(Number(point.rate)));
    return AS_FAST.inputs(point);
  };
  const result = await twoServers.compareWith(mm1, { ...AS_FAST, inputs }).run(QUICK);
  const [first, second] = [1, 2].map(() => result.plot({ y: "commitLatency" }) && between);
  assert.ok(first > 0 && second === first, `${first}, ${second}`);
});
