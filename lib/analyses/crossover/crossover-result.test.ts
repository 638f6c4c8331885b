import assert from "node:assert/strict";
import { test } from "node:test";
import { CLIENT, duelOf, interval, RATE } from "../where-it-holds/search.fixture.ts";
import type { Matched } from "./crossings.ts";
import { CrossoverResult } from "./crossover-result.ts";
import type { Duel, Winner } from "./duel.ts";

type Found = ConstructorParameters<typeof CrossoverResult>[0];

const resultOf = (changes: Partial<Found>) =>
  new CrossoverResult({
    sides: ["A", "B"].map((name) => ({ name, key: name, point: {} })),
    models: ["a", "b"],
    protocols: ["raft"],
    axis: RATE,
    reference: null,
    crossings: [],
    duels: [],
    curve: [
      [100, [1, 2]],
      [900, [4, 3]],
    ],
    expected: [],
    warnings: [],
    operations: 9,
    level: 0.99,
    seed: 1,
    ...changes,
  });
const duels = (...list: Duel[]): Found["duels"] =>
  list.map((one, i) => ({
    ...one,
    value: 100 * (i + 1),
    predicted: [2, Number.POSITIVE_INFINITY],
    expected: 0,
  }));
const crossed = (changes: Partial<Matched>, axis = RATE) =>
  resultOf({
    axis,
    crossings: [
      { status: "confirmed", above: 1, predicted: 300, simulated: { low: 200, high: 574 }, ...changes },
    ],
  });

test("the headline states how the simulation relates to each crossing", () => {
  assert.equal(
    crossed({}).headline,
    "B beats A in capacity above rate = 300/s (the simulation agrees: its winner changes between 200/s and 574/s).",
  );
  assert.match(
    crossed({ status: "contradicted", above: 0 }).headline,
    /^The models predict that A beats B .* differs: its winner changes between/,
  );
  assert.match(
    crossed({ status: "undecided", simulated: null }).headline,
    /is undecided: the runs were too short to tell; raise operations\.$/,
  );
  assert.match(
    crossed({ status: "contradicted", simulated: null }).headline,
    /differs: it finds no such crossover/,
  );
  assert.match(
    crossed({ status: "unpredicted", predicted: null }).headline,
    /^In simulation, B beats A .* do not predict/,
  );
});

test("the crossing of a count includes its value", () => {
  const axis = { ...RATE, name: "n", dimension: "one" } as const;
  assert.match(crossed({ predicted: 7 }, axis).headline, /from n = 7 on/);
  assert.match(crossed({ predicted: 7.5 }, axis).headline, /above n = 7.5/);
});

test("without a crossing, the headline compares the predicted and the simulated winner", () => {
  const headline = (expected: Winner, winner: Winner) =>
    resultOf({ expected: [null, expected], duels: duels(duelOf(null), duelOf(winner), duelOf(winner)) })
      .headline;
  assert.equal(
    headline(0, 0),
    "No crossover from rate = 100/s to 900/s: A beats B in capacity (the simulation agrees at 2 of 3 simulated values).",
  );
  assert.match(headline(0, 1), /differs from the models: B beats A/);
  assert.match(headline(1, null), /predict that B beats A .* no clear difference/);
  assert.match(headline(null, null), /neither the models nor the simulation/);
});

test("rows, details, and the table distinguish overload from an undecided comparison", () => {
  const result = resultOf({
    reference: CLIENT,
    curve: [
      [100, [1, 2]],
      [700, [1, null]],
    ],
    duels: duels(
      duelOf(1, {
        simulated: [interval(5.25, 0.25), interval(3.25, 0.25)],
        difference: interval(-2.25, 0.75),
      }),
      duelOf(null, { overloaded: [true, false] }),
      duelOf(null, { overloaded: [false, true] }),
      duelOf(null, { overloaded: [true, true] }),
    ),
  });
  assert.deepEqual(
    [result.measure, result.rows[0].expected, result.rows[0].winner],
    ["clientLatency", "A", "B"],
  );
  assert.deepEqual(result.details, [
    "Models: a for A, and b for B.",
    "Both systems are overloaded at rate = 400/s.",
    "A model does not apply to part of the range, such as rate = 700/s.",
  ]);
  assert.deepEqual(result.table().cells.map(String), [
    "100,2,5.25 ± 0.25,none,3.25 ± 0.25,-2.25 ± 0.75,B",
    "200,2,overloaded,none,unsettled,,undecided",
    "300,2,unsettled,none,overloaded,,undecided",
    "400,2,overloaded,none,overloaded,,neither",
  ]);
  assert.equal(resultOf({}).details.length, 1);
});

test("the chart marks the simulated crossing only where it disagrees with the models", () => {
  const marks = (changes: Partial<Matched>) =>
    crossed(changes)
      .plot()
      .layout.shapes?.map(({ x0 }) => x0);
  assert.deepEqual(marks({}), [300]);
  assert.deepEqual(marks({ status: "undecided" }), [300]);
  assert.deepEqual(marks({ status: "contradicted" }), [300, 387]);
  assert.deepEqual(marks({ status: "contradicted", simulated: null }), [300]);
  assert.deepEqual(marks({ status: "unpredicted", predicted: null }), [387]);
  assert.throws(() => resultOf({ curve: [] }).plot(), /both systems are overloaded/);
});

test("the table converts values to the units of its columns", () => {
  const duel = {
    ...duelOf(0, { simulated: [interval(0.004), null] }),
    value: 2048,
    predicted: [0.003, null],
    expected: null,
  };
  const result = resultOf({ reference: CLIENT, axis: { ...RATE, dimension: "size" }, duels: [duel] });
  assert.deepEqual(result.table().cells[0].slice(0, 2), ["2", "3"]);
});
