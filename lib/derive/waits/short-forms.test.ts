import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { solved } from "../algebra/shorten.ts";
import { nearValues, singleQueue, systemFor } from "../bases.fixture.ts";
import { atRate } from "../structures.fixture.ts";
import { shortForms, spaced, targetAt } from "./short-forms.ts";

test("of many points, a hundred evenly spaced ones remain, and the extremes of each input", () => {
  const all = Array.from({ length: 300 }, (_, x) => ({ x, y: x === 7 ? -1 : 0 }));
  const kept = spaced(all).map(({ x }) => x);
  assert.deepEqual(kept, [...Array.from({ length: 100 }, (_, i) => 3 * i), 299, 7]);
});

test("an overloaded point counts at half of its capacity", () => {
  const system = systemFor({ capacity: "100", latency: "1 / (capacity - rate)" });
  const latencyAt = (rate: number): number =>
    targetAt(system, ["latency"], { rate }, 0.01).results["latency"];
  assert.deepEqual([0, 90, 100, 400].map(latencyAt), [0.01, 0.1, 0.02, 0.02]);
});

test("the short form of a single queue is M/D/1, with its inputs in the user's units", async () => {
  const structure = singleQueue(atRate(1e4));
  const { subject } = structure.screened;
  const forms = await shortForms(structure, null, [{ subject, point: subject.at }], ["commitLatency"]);
  const [inputs] = forms.inputs;
  nearValues(inputs, { bandwidth: 8e8, rate: 1e4 });
  nearValues(solved(forms.system, { ...inputs, rate: 2e4 }), { commitLatency: 52.5e-6, utilization: 0.6 });
  near(forms.idleRatio, 1, 1e-6);
  assert.deepEqual([forms.capacityRatio, forms.leftOut, "clientLatency" in forms.system], [1, [], false]);
});
