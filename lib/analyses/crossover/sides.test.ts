import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { CLIENT, COMMIT, STATION } from "../where-it-holds/search.fixture.ts";
import { type Subject, specOf } from "../where-it-holds/subject.ts";
import { formula, MM1 } from "../where-it-holds/validity.fixture.ts";
import { checkModels, modelOf, readSides } from "./sides.ts";

const SIDE = { name: "A", key: "A", point: {} };
const POINTS = [{ rate: 100 }, { rate: 500 }];
const [QUEUE, BARE] = [MM1, formula("bare", "S", "rho < 1", { clientLatency: "3 * S" })].map((model) =>
  specOf("test", model),
);

test("the sides are the two values of the swept parameter that is not searched", () => {
  const sides = (points: Subject["points"], between?: string) =>
    readSides({ ...STATION, points }, "rate", between);
  assert.deepEqual(
    sides([
      { rate: 1, keys: 9, n: 3 },
      { rate: 2, keys: 9, n: "many" },
    ]),
    [
      { name: "n = 3", key: "3", point: { keys: 9, n: 3 } },
      { name: "many", key: "many", point: { keys: 9, n: "many" } },
    ],
  );
  assert.throws(() => sides([{ n: 3 }]), /must sweep two systems/);
  assert.throws(() => sides([{}], "n"), /must sweep two systems/);
  assert.throws(() => sides([{ n: 3 }], "n"), /must have two values/);
  assert.throws(() => sides([{ n: 3 }, { n: 4 }, { n: 5 }]), /must have two values/);
  assert.throws(() => sides([{ n: 3 }], "m"), /unknown swept parameter/);
});

test("models must be given by side", () => {
  checkModels([SIDE], { A: MM1 });
  for (const models of [null, "mm1", []])
    assert.throws(() => checkModels([SIDE], models as never), /must give a model for A/);
});

test("a side uses its stated model, the compared one that applies, or the default", () => {
  const pick = (compared: Subject["compared"], stated?: Parameters<typeof modelOf>[4]) =>
    modelOf({ ...STATION, compared, defaultModels: () => [BARE] }, SIDE, POINTS, COMMIT, stated).spec;
  const nowhere = { ...QUEUE, where: () => false };
  for (const stated of [MM1, MM1.id]) assert.equal(pick([BARE, QUEUE], stated), QUEUE);
  assert.equal(pick([nowhere, QUEUE]), QUEUE);
  assert.equal(pick([nowhere]), BARE);
  assert.throws(() => pick([BARE, QUEUE]), /must have one model/);
  assert.throws(() => pick([nowhere], MM1), /applies in this range: /);
  assert.equal(modelOf(STATION, SIDE, POINTS, COMMIT, undefined).spec, null);
});

test("a prediction is infinite if the model is unstable, and null if it does not apply", () => {
  const from: Subject = {
    ...STATION,
    compared: [{ ...QUEUE, where: ({ rate, off }) => rate !== 500 && !off }],
  };
  const latency = modelOf(from, SIDE, POINTS, CLIENT, undefined);
  assert.deepEqual(
    [750, 500, 2000].map((rate) => latency.valueAt({ rate })),
    [0.004, null, Number.POSITIVE_INFINITY],
  );
  const capacity = modelOf(from, SIDE, POINTS, null, undefined);
  near(Number(capacity.valueAt({})), 1000, 1e-4);
  assert.deepEqual(
    [capacity.valueAt({ off: true }), capacity.usesCommitLatency, latency.usesCommitLatency],
    [null, false, true],
  );
});

test("a model's own client latency takes precedence, and a mean does not predict a quantile", () => {
  const { usesCommitLatency, valueAt } = modelOf(STATION, SIDE, POINTS, CLIENT, BARE.model);
  assert.deepEqual([usesCommitLatency, valueAt({})], [false, 0.003]);
  assert.throws(
    () => modelOf(STATION, SIDE, POINTS, { ...CLIENT, statistic: "p99" }, MM1),
    /must predict clientLatency.p99/,
  );
});
