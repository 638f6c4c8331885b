import assert from "node:assert/strict";
import { test } from "node:test";
import { staticSvg } from "../../charts/svg/svg.ts";
import { randomStreams } from "../../core/random/random.ts";
import { repeat } from "./repeat.ts";

const QUIET = { seed: 1, progress: false };
const near = (actual: number, expected: number): void =>
  assert.ok(Math.abs(actual - expected) < 1e-4 * expected, `${actual} instead of ${expected}`);

/** Gives waits of 9, 10, and 11 ms per node. */
const waits = () =>
  repeat({ nodes: [1, 2] }, (p, seed) => ({ wait: (p.nodes * (9 + (seed % 3))) / 1000, isLate: false }), {
    ...QUIET,
    runs: 3,
    units: { wait: "time" },
    model: { wait: () => 0.01 },
    tolerance: 0.3,
  });

test("numbers, booleans, and counts get the intervals of Student, Wilson, and Poisson", async () => {
  const { wait, isLate } = (await waits()).at({ nodes: 1 });
  near(wait.high, 0.01 + (4.3027 * 0.001) / Math.sqrt(3));
  near(isLate.high, 1.96 ** 2 / (3 + 1.96 ** 2));
  assert.equal(`${wait}, ${isLate}`, "10 ms, 0%");
  const counted = await repeat({}, async () => ({ crashes: 0 }), { ...QUIET, units: { crashes: "count" } });
  near(counted.at().crashes.high, -Math.log(0.025) / 10);
});

test("the intervals of consecutive seeds are independent, and cover the true mean", async () => {
  const covers: boolean[] = [];
  const values = new Set<number>();
  for (let seed = 0; seed < 400; seed++) {
    const draw = (_: object, own: number) => ({ x: randomStreams(own).stream("x").normal() });
    const { x } = (await repeat({}, draw, { ...QUIET, seed, runs: 4, level: 0.8 })).at();
    covers.push(x.low < 0 && x.high > 0);
    for (const value of x.values) values.add(value);
  }
  assert.equal(values.size, 1600);
  // The standard deviation of the count is 8.
  assert.ok(Math.abs(covers.filter(Boolean).length - 320) <= 24);
});

test("all points share their seeds, whatever their number of runs", async () => {
  const { rows } = await repeat([{ n: 2 }, { n: 3 }], (_, seed) => ({ seed }), {
    ...QUIET,
    runs: (p) => p.n,
  });
  assert.deepEqual(rows[0].seed.values, rows[1].seed.values.slice(0, 2));
});

test("verdicts, records, the table, and the chart show the same comparison", async () => {
  const result = await waits();
  assert.deepEqual(
    [result.agrees(), result.differs(), result.agrees({ where: { nodes: 1 } })],
    [false, true, true],
  );
  const [record] = result.records({ where: (p) => p.nodes > 1 });
  assert.deepEqual(
    [record.nodes, record.metric, record.unit, record.isAbove("15 ms")],
    [2, "wait", "s", true],
  );
  near(record.error, 1);
  assert.deepEqual(result.table().cells[1], ["2", "20.0 ± 5.0", "10", "differs", "none seen; at most 57%"]);
  const heights = result.plot().data.map((trace) => Reflect.get(trace, "y").map(Math.round).join());
  assert.ok(heights.includes("10,20") && heights.includes("10,10"), heights.join(" "));
  assert.throws(() => result.agrees({ metrics: "isLate" }), /no selected point has a prediction/);
  assert.throws(() => result.records({ where: { nodes: 3 } }), /no point and metric match/);
  assert.throws(() => result.at(), /must select 1 point, got 2/);
});

test("a mistake is reported by the first run at the latest", async () => {
  const cases: [unknown, object, RegExp][] = [
    [{ wait: 1 }, { runs: 1 }, /runs must be/],
    [{ wait: 1 }, { seed: undefined }, /needs a seed/],
    [{ wait: 1 }, { model: () => 1 }, /a function for each metric/],
    [{ wait: 1 }, { model: { wiat: () => 1 } }, /wiat.*wait/],
    [{ wait: 1 }, { model: { wait: () => Number.NaN } }, /model of wait .*"n":1/],
    [{ wait: 1 }, { units: { wait: "ms" } }, /dimension "ms"/],
    [{ wait: 2 }, { units: { wait: "fraction" } }, /from 0 to 1, got 2/],
    [{ wait: Number.POSITIVE_INFINITY }, {}, /wait must be a finite .*"n":1,"seed":\d+/],
    [{ n: 1 }, {}, /both a parameter and a metric/],
    [3, {}, /must return its metrics/],
  ];
  for (const [values, options, message] of cases) {
    const once = [values];
    await assert.rejects(
      repeat({ n: [1, 2] }, () => once.pop() as never, { ...QUIET, ...options }),
      message,
    );
  }
});

test("a timer can stop runs that never wait", async () => {
  const options = { ...QUIET, runs: 5e6, signal: AbortSignal.timeout(1) };
  await assert.rejects(
    repeat({}, () => ({ x: 1 }), options),
    { name: "TimeoutError" },
  );
});

test("a fraction that is 0 in every run refutes a large prediction, but not a small one", async () => {
  const result = await repeat({ predicted: [1e-6, 0.5] }, () => ({ late: 0 }), {
    ...QUIET,
    units: { late: "fraction" },
    model: { late: (p) => p.predicted },
  });
  assert.deepEqual(
    result.records().map(({ verdict }) => verdict),
    ["undecided", "differs"],
  );
});

test("equal runs get no interval of zero width, and zeros refute no model", async () => {
  const result = await repeat({ x: [1, 2] }, () => ({ wait: 0, hops: 4, half: 0.5 }), {
    ...QUIET,
    units: { half: "fraction" },
    model: { wait: (p) => (p.x === 1 ? 0.01 : 0), hops: (p) => (p.x === 1 ? 6 : Infinity) },
  });
  const [first, second] = result.rows;
  assert.deepEqual(
    [first.wait, second.wait, first.hops, second.hops].map(({ verdict }) => verdict),
    ["undecided", "agrees", "differs", "undecided"],
  );
  assert.equal(first.wait.isBelow(0.01), false);
  near(first.half.low, 0.5 * (10 / (10 + 1.96 ** 2)));
  assert.deepEqual(result.table().cells[1].slice(1, 6), [
    "0 in every run",
    "0",
    "agrees",
    "4 in every run",
    "∞",
  ]);
  assert.match(result.table().toString(), /0 in every run has no interval/);
  assert.doesNotMatch(staticSvg(result.plot({ y: ["wait", "hops"] })), /NaN|Infinity/);
});

test("a clipped interval shows both ends, and CSV has only numbers", async () => {
  // Runs of 0%, 10%, and 20% have the interval 10% ± 24.8%.
  const result = await repeat({ scale: [0.1, 0] }, (p, seed) => ({ late: p.scale * (seed % 3) }), {
    ...QUIET,
    runs: 3,
    units: { late: "fraction" },
  });
  assert.deepEqual(
    result.table().cells.map((row) => row[1]),
    ["10 (0 to 34.9)", "none seen; at most 57%"],
  );
  assert.deepEqual(result.table().csv().split("\r\n").slice(1, 3), ["0.1,10,0,34.9", "0,0,0,57"]);
});
