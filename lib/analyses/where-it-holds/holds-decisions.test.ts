import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import type { Checked } from "./agreement.ts";
import { claimOf, findValidity, isOpen, searchGrid, traceBoundaries, type ValidityOptions } from "./holds.ts";
import type { Line } from "./regions.ts";
import {
  CLIENT,
  COMMIT,
  checked,
  claimFor,
  lineOf,
  lineThrough,
  OPTIONS,
  RATE,
  STATION,
  tracing,
} from "./search.fixture.ts";
import { type Subject, specOf } from "./subject.ts";
import { formula, MM1 } from "./validity.fixture.ts";

function assertOpen(a: Checked, b: Checked, expected: boolean): void {
  assert.deepEqual([isOpen(a, b), isOpen(b, a)], [expected, expected]);
}

test("an interval is bisected if the model holds at one end, or may hold in between", () => {
  const inside = checked(1, "inside", 0.01);
  const above = checked(1, "outside", 0.5);
  const below = checked(1, "outside", -0.3);
  assertOpen(inside, above, true);
  assertOpen(inside, checked(1, "overloaded"), true);
  assertOpen(above, below, true);
  assertOpen(below, below, false);
  assertOpen(below, checked(1, "outside"), false);
  assertOpen(above, checked(1, "overloaded"), false);
  assertOpen(inside, checked(1, "inside", -0.01), false);
});

test("next to an undecided point, bisection continues only if the neighbor was easy to decide", () => {
  const undecided = checked(1, "undecided", 0.1, { runs: 100 });
  assertOpen(undecided, checked(1, "outside", 0.5, { runs: 10 }), true);
  assertOpen(undecided, checked(1, "inside", 0, { runs: 11 }), false);
  assertOpen(undecided, checked(1, "overloaded"), false);
});

test("a grid is searched along both parameters", async () => {
  const lines = await searchGrid([RATE, { ...RATE, grid: [100, 500] }], async (x, y) =>
    checked(x, x + 2 * y < 750 ? "inside" : "outside"),
  );
  assert.deepEqual(
    lines.map(({ at, samples }) => `${at}: ${samples.map(([x]) => x)}`),
    [
      "100: 100,500,600,700,900",
      "500: 100,500,900",
      "100: 100,300,400,500",
      "500: 100,200,300,500",
      "900: 100,500",
    ],
  );
});

test("up to three boundaries are traced against the best fit, or else the closest miss", async () => {
  const on = tracing(({ rate }) => ({ cpu: 5, cpuWait: Number(rate) }));
  const traced = async (line: Line) =>
    (await traceBoundaries(on, claimFor(), [line])).map(
      ({ point, baseline }) => `${point.rate} from ${baseline}`,
    );
  assert.deepEqual(await traced(lineOf("=++=++=+")), ["200 from 100", "500 from 100", "800 from 100"]);
  assert.deepEqual(await traced(lineOf("=+=!")), ["200 from 100"]);
  assert.deepEqual(await traced(lineOf("==")), []);
  assert.deepEqual(
    await traced(
      lineThrough(
        checked(100, "inside", -0.05),
        checked(200, "inside", 0.01),
        checked(300, "outside", 0.5),
        checked(400, "outside", 0.3),
      ),
    ),
    ["300 from 200"],
  );
  assert.deepEqual(
    await traced(
      lineThrough(
        checked(100, "outside", -0.6),
        checked(200, "outside", 0.5),
        checked(300, "outside", -0.7),
        checked(400, "outside"),
      ),
    ),
    ["200 from 0"],
  );
});

const SPEC = { ...specOf("test", MM1), tolerance: 0.2 };
const claim = (from: Partial<Subject>, options: Partial<ValidityOptions> = {}) =>
  claimOf({ ...STATION, ...from }, [{ rate: 100 }, { rate: 200 }], { ...OPTIONS, ...options });

test("the tolerance is the stated one, the compared one, or 5%, and the precision is a tenth of it", () => {
  const compared = [SPEC];
  const mapped = claim({
    compared: [{ ...SPEC, map: [{ reference: CLIENT, output: "commitLatency", tolerance: 0.3 }] }],
  });
  assert.deepEqual(
    [mapped.reference, mapped.tolerance, claim({ compared }).reference],
    [CLIENT, 0.3, COMMIT],
  );
  for (const model of [MM1, MM1.id]) assert.equal(claim({ compared }, { model }).tolerance, 0.2);
  assert.equal(claim({ defaultModels: () => compared }).tolerance, 0.05);
  assert.deepEqual(
    [{}, { tolerance: { relative: 0.5 } }, { tolerance: { absolute: 1 } }, { precision: 0.3 }].map(
      (options) => claim({ compared }, options).precision,
    ),
    [0.02, 0.05, 0, 0.3],
  );
});

test("exactly one model must apply somewhere in the range", () => {
  const other = specOf("test", formula("bare", "S"));
  const nowhere = { ...other, where: () => false };
  assert.equal(
    claim({ compared: [nowhere, { ...SPEC, where: ({ rate }) => rate === 200 }] }).spec.model,
    MM1,
  );
  assert.throws(() => claim({ compared: [nowhere] }), /must apply somewhere/);
  assert.throws(() => claim({ compared: [other, SPEC] }), /must name one of/);
  assert.throws(() => claim({}), /no default model/);
});

slow("an automatic range covers 1% to 95% of the simulated capacity", async () => {
  // Without randomness, no request queues, so the relative error of M/M/1 is minus the utilization.
  const span = { name: "rate", unit: undefined, values: [], isList: false };
  const { rows, boundaries, assumptions } = await findValidity(STATION, [span], {
    ...OPTIONS,
    operations: 100,
    model: MM1,
    tolerance: 0.3,
  });
  assert.deepEqual([rows[0].load, rows.at(-1)?.load], [0.01, 0.95]);
  for (const { load, point } of rows) assert.ok(Math.abs(Number(point.rate) / Number(load) - 1000) < 20);
  const [inside, outside] = [boundaries[0].inside.rate, boundaries[0].outside?.rate].map(Number);
  assert.ok(inside <= 300 && outside >= 300 && outside - inside < 11, `${inside} to ${outside}`);
  assert.match(assumptions.join(), /grid of 9 points/);
});
