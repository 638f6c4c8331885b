import assert from "node:assert/strict";
import { test } from "node:test";
import { workload } from "../../../core/spec/workloads.ts";
import type { Holds } from "../../../simulation/processes/holds.ts";
import { evidenceOf } from "../evidence.ts";
import { findings } from "../rules.fixture.ts";
import { CLOSED, endsAt, runs, spread } from "../runs.fixture.ts";
import type { Runs } from "../state.ts";
import { heavyQueues, heavyTailOf, unseenHolds } from "./holds.ts";

const heavyIn = (given: Runs) => heavyQueues(evidenceOf(given));
const unseenIn = findings(unseenHolds);

const near = (value: unknown, exact: number): void =>
  assert.ok(Math.abs(Number(value) / exact - 1) < 1e-9, `${value} is not ${exact}`);

/** Builds 50 holds, of which the tenth lasts 10 s, and for which Hill's estimator gives the shape. */
const tail = (shape: number): number[] => [...Array(49).fill(10), 10 * Math.exp(-1 / shape)];

/** Builds two runs of 10,000 s with 5,000 holds of 1 s each. The first has all the longest holds. */
function held(shape: number, more: Partial<Holds> = {}, point: Partial<Runs> = {}, waits = [1, 1]): Runs {
  const parts = waits.map((wait, at) => {
    const longest = at === 0 ? tail(shape) : [1];
    const holds = {
      s: { peers: 1, slots: 1, count: 5000, held: 5000, waited: 5000 * wait, longest, ...more },
    };
    return { holds, measuredSeconds: 10_000, ok: 5000, values: [2] };
  });
  const measures = [{ measure: "clientLatency", statistic: "mean" }] as const;
  return runs(parts, { workload: workload.poisson(0.5), measures, ...point });
}

test("the tail of 1,000 holds is too short to fit, and one of equal or exponential times is light", () => {
  const shapeOf = (longest: number[], count = 10_000): number | undefined =>
    heavyTailOf([{ count, longest }])?.shape;
  near(shapeOf(tail(2.5)), 2.5);
  endsAt(3.5, (shape) => shapeOf(tail(shape)) !== undefined);
  assert.equal(shapeOf(Array(50).fill(10)), undefined);
  assert.equal(shapeOf([1, ...Array(49).fill(0)]), undefined);
  assert.equal(shapeOf(Array.from({ length: 50 }, (_, i) => Math.log(10_000 / (i + 0.5)))), undefined);
  const halving = Array.from({ length: 50 }, (_, i) => 2 ** -i);
  assert.equal(shapeOf(halving, 1999), undefined);
  near(shapeOf(halving, 2000), 1 / (10 * Math.LN2));
});

test("the unseen part is extrapolated from the tenth longest hold", () => {
  // The mean logarithm of these holds, relative to the last, is 25/70.
  const longest = Array.from({ length: 50 }, (_, i) => Math.exp(-i / 70));
  const shape = 70 / 25;
  const rarest = Math.exp(-9 / 70) * 10 ** (1 / shape);
  near(heavyTailOf([{ count: 10_000, longest }])?.unseen, (rarest ** 2 * shape) / (shape - 2) / 10_000);
});

test("each run adds ten holds to the tail, up to 200", () => {
  const sizeWith = (count: number): number => {
    const all = Array.from({ length: count }, (_, run) => ({
      count: 10_000,
      longest: Array.from({ length: 50 }, (_, i) => Math.exp(-(i * count + run) / 10)),
    }));
    return Math.round(20 / Number(heavyTailOf(all)?.shape));
  };
  assert.deepEqual([2, 8, 30].map(sizeWith), [50, 80, 200]);
});

/** For the shape 2.5, the rarest hold lasts 10^1.4 s, and those beyond it have five times its square. */
const UNSEEN = (5 * 10 ** 2.8) / 10_000;

test("unseen holds add their part of the Pollaczek-Khinchine wait, if the other slots cannot keep up", () => {
  const added = (more: Partial<Holds>): number | undefined => heavyIn(held(2.5, more))[0]?.added;
  near(added({}), (0.5 * UNSEEN) / (2 * 0.5));
  near(added({ peers: 2 }), (0.25 * UNSEEN) / (2 * 0.75));
  near(added({ slots: 2, held: 15_000 }), (0.5 * UNSEEN) / (2 * 3 * 0.5));
  assert.equal(added({ slots: 2 }), undefined);
  endsAt(9700, (seconds) => added({ held: seconds }) !== undefined);
});

test("a heavy tail matters only for a mean of an open loop, and only from a fifth of the precision", () => {
  const matters = (point: Partial<Runs>): boolean => heavyIn(held(2.5, {}, point)).length > 0;
  endsAt((5 * (UNSEEN / 2)) / 2, (precision) => matters({ precision }));
  assert.equal(matters(CLOSED), false);
  assert.equal(matters({ measures: [{ measure: "clientLatency", statistic: "p99" }] }), false);
  const far = held(2.5).summaries.map((run) => ({ ...run, ok: 100 * run.ok }));
  assert.equal(matters({ summaries: far }), false);
});

test("the warning needs an interval that is too narrow for the unseen holds, and names an infinite wait", () => {
  endsAt(UNSEEN, (halfWidth) => unseenIn(held(2.5, {}, {}, spread(1, halfWidth))).length > 0);
  assert.match(unseenIn(held(2.5))[0].message, /"s" .* shape about 2\.5\), so the mean wait may be higher/);
  endsAt(2.8 / (1 - 1 / Math.sqrt(50)), (shape) => unseenIn(held(shape)).length > 0);
  assert.match(unseenIn(held(1.9))[0].message, /may be infinite/);
});
