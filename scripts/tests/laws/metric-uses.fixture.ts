/** The uses of a metric. Each must give the value of the sweep's rows, or refuse for a reason in the metric's meaning. */
import assert from "node:assert/strict";
import type { Study, StudyResult } from "protolab";
import { SI_UNIT } from "../../../lib/core/units.ts";
import type { Metric } from "../../../lib/measure/metrics/metric.ts";
import { assertAlike } from "./laws.fixture.ts";

export const RUN = { seed: 1, workers: 1, progress: false } as const;

type Point = Record<string, number>;

interface Bounds {
  readonly low: number;
  readonly high: number;
}

/** A metric, with a sweep of it over two values of a parameter. */
export interface Measured {
  readonly name: string;
  readonly record: Metric;
  readonly subject: Study<Point>;
  readonly parameter: string;
  readonly values: readonly [number, number];
  /** A parameter and two close values, which tell apart the sides of a crossover. */
  readonly sides: readonly [name: string, first: number, second: number];
  readonly result: StudyResult<Point>;
  readonly rows: readonly (Bounds & { readonly estimate: number })[];
}

export interface Use {
  check(measured: Measured): void | Promise<void>;
  /** Returns the error that the use must give, if the metric has no meaning in it. */
  refusal?(measured: Measured): RegExp | undefined;
  /** Returns an error that the use may give instead of a value. */
  excuse?(measured: Measured): RegExp | undefined;
}

/** Other runs give another estimate. Their intervals, at three times their width, must meet. */
function assertMeets(seen: Bounds | null | undefined, expected: Bounds): void {
  assert.ok(seen, "no value");
  const slack = seen.high - seen.low + expected.high - expected.low + 1e-9 * Math.abs(expected.high);
  const gap = Math.max(seen.low - expected.high, expected.low - seen.high);
  assert.ok(gap <= slack, `${seen.low} to ${seen.high}, against ${expected.low} to ${expected.high}`);
}

const withUnit = ({ record }: Measured, value: number): string =>
  record.dimension === "one" ? String(value) : `${value} ${SI_UNIT[record.dimension].replace("1/s", "Hz")}`;

/** Returns a formula that is twice the first row's value, or 1 if that is 0. */
const doubled = (one: Measured): string => `${one.name} = ${withUnit(one, 2 * one.rows[0].estimate || 1)}`;

function assertJudged({ rows }: StudyResult<Point>, { name, rows: [{ estimate }] }: Measured): void {
  const { error } =
    rows[0].comparisons.find(({ model, measure }) => model === "law" && measure === name) ?? {};
  assert.ok(Math.abs(Number(error) + (estimate === 0 ? 1 : 0.5)) < 1e-6, `the error is ${error}`);
}

const search = ({ name, parameter, values }: Measured) =>
  ({ ...RUN, measure: name, over: { [parameter]: values }, grid: 2, refine: 1 }) as const;

const hasSamples = ({ record }: Measured): boolean => record.source === "samples";

export const USES: Readonly<Record<string, Use>> = {
  table: {
    check({ name, result }) {
      for (const cells of result.table({ measures: [name] }).cells) assert.match(cells[1], /\d/);
    },
  },
  figure: {
    check({ name, result, rows }) {
      const [{ unit }] = result.records({ metrics: name });
      const traces = result.plot({ y: name, yUnit: unit, models: false }).data as {
        name?: string;
        y: unknown;
      }[];
      const drawn = traces.filter((trace) => trace.name?.endsWith("simulated")).at(-1);
      assertAlike(
        drawn?.y,
        rows.map(({ estimate }) => estimate),
        "as drawn",
      );
    },
  },
  CDF: {
    check({ name, result }) {
      assert.ok(result.cdfPlot({ y: name.replace(/\.p\d+$/, "") }).data.length > 0);
    },
    refusal: ({ record }) => (record.hasQuantiles ? undefined : /must have a value for each request/),
  },
  "over time": {
    check(one) {
      const { name, result, parameter, values, rows } = one;
      const series = result.overTime(name, { where: { [parameter]: values[0] }, runs: 5 });
      // A count is a total in a run, and a rate over time.
      const isCount = series[0].unit !== result.records({ metrics: name })[0].unit;
      const seconds = isCount ? series[0].time + series[series.length - 1].time : 1;
      const estimates = series.map(({ estimate }) => seconds * estimate).filter(Number.isFinite);
      const range = { low: Math.min(...estimates), high: Math.max(...estimates) };
      assert.ok(estimates.length > 0);
      // An interval has few samples, so its percentile is no estimate of the run's.
      if (!hasSamples(one) || !/\.p\d+$/.test(name)) assertMeets(range, rows[0]);
    },
    refusal: ({ record }) => (record.source === "run" ? /no course over time|one value per run/ : undefined),
  },
  "formula before the run": {
    async check(one) {
      const swept = one.subject.sweep({ [one.parameter]: [...one.values] });
      const options = { ...RUN, runs: 5, measure: one.name };
      assertJudged(await swept.compareWith(doubled(one), { name: "Law" }).run(options), one);
    },
  },
  "formula after the run": {
    check: (one) => assertJudged(one.result.compareWith(doubled(one), { name: "Law" }), one),
  },
  column: {
    check({ name, result, rows }) {
      const twice = result.withColumn(`twice = 2 * ${name}`).records({ metrics: "twice" });
      assertAlike(
        twice.map(({ estimate }) => estimate),
        rows.map(({ estimate }) => 2 * estimate),
        "doubled",
      );
    },
  },
  difference: {
    async check({ name, subject, sides: [side, first, second], parameter, values, rows }) {
      const designs = {
        a: { [side]: first, [parameter]: values[0] },
        b: { [side]: second, [parameter]: values[0] },
      };
      const found = await subject.difference(designs, { ...RUN, runs: 5, measure: name });
      const [a, b] = found.designs.map(({ measures }) => measures[name]);
      assertMeets(a, rows[0]);
      assertMeets(found.differences[0].difference, { low: b.low - a.high, high: b.high - a.low });
    },
  },
  sensitivity: {
    async check({ name, subject, parameter, values, rows }) {
      const found = await subject.sensitivity({ [parameter]: values }, { ...RUN, runs: 5, measure: name });
      assertMeets(found.rows[0].from.value, rows[0]);
      assertMeets(found.rows[0].to.value, rows[1]);
    },
  },
  crossover: {
    async check(one) {
      const [side, ...both] = one.sides;
      const better = one.record.better ?? "lower";
      const { rows } = await one.subject.sweep({ [side]: both }).crossover({ ...search(one), better });
      assertMeets(rows[0].first.simulated, one.rows[0]);
      for (const { difference, winner } of rows.filter((row) => row.winner !== null))
        assert.equal(
          winner,
          `${side} = ${both[Number(Number(difference?.mean) > 0 === (better === "higher"))]}`,
        );
    },
  },
  best: {
    async check(one) {
      const { name, subject, parameter, values, rows } = one;
      const scale = `${values[0]} ${SI_UNIT[subject.unitOf(parameter)]}`;
      const model = `${name} = ${withUnit(one, rows[0].estimate || 1)} * ${parameter} / (${scale})`;
      const found = await subject.best(
        { [parameter]: { values } },
        { ...RUN, runs: 5, measure: name, model, better: "lower" },
      );
      const [row] = found.rows;
      const tried = [row, ...row.neighbors];
      assert.equal(row.preferred, values[0]);
      for (const i of [0, 1])
        assertMeets(tried.find(({ value }) => value === values[i])?.simulated ?? null, rows[i]);
    },
  },
  size: {
    async check(one) {
      const { name, subject, parameter, values, rows } = one;
      const far = withUnit(one, one.record.isShare ? 1 : 10 * Math.max(rows[0].high, rows[1].high) || 1);
      const candidates = values.map((value) => `${value} ${SI_UNIT[subject.unitOf(parameter)]}`);
      const below = await subject.size(
        { [parameter]: candidates.join(",") },
        { ...RUN, meet: `${name} <= ${far}` },
      );
      const [{ measured, point }] = below.tried;
      assertMeets(Object.values(measured)[0], rows[candidates.indexOf(String(point[parameter]))]);
      assert.notEqual(below.answer, null);
    },
  },
  whereItHolds: {
    async check(one) {
      const { rows } = await one.subject.compareWith(doubled(one)).whereItHolds(search(one));
      assertMeets(rows[0].simulated, one.rows[0]);
    },
  },
  calibration: {
    async check(one) {
      const { name, subject, parameter, rows } = one;
      const fitted = subject.calibrate(parameter, { [name]: rows[1].estimate });
      const [record] = (await fitted.run({ ...RUN, runs: 5, measure: name })).records({ metrics: name });
      assertMeets(record, { low: 0.95 * rows[1].low, high: 1.05 * rows[1].high });
    },
    refusal: ({ rows }) => (rows[1].estimate === 0 ? /must be > 0/ : undefined),
    // A metric that the parameter barely changes cannot determine it.
    excuse: ({ rows: [a, b] }) =>
      Math.max(a.low, b.low) <= 1.02 * Math.min(a.high, b.high)
        ? /does not determine|no value of|equals the rate/
        : undefined,
  },
};
