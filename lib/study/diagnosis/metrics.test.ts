import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { Backlog } from "../../simulation/timed/load-watch.ts";
import {
  growingMetric,
  lostWorkWarnings,
  outlastingMetric,
  staysLevel,
  unfinishedOf,
  unfinishedWarnings,
  unsettledMetric,
} from "./metrics.ts";
import { copies, endsAt, observing, type RunParts, runs, sample, spread, startsAt } from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

const system = observing();
const waits = (each: RunParts | RunParts[], more: Partial<Runs> = {}): Runs =>
  runs(each, {
    system,
    measures: ["throughput", "wait"].map((measure) => ({ measure, statistic: "mean" })),
    ...more,
  });
const quarters = (...wait: number[]): RunParts => ({ quarters: { wait }, own: { wait: 10 } });
const open = (...wait: Backlog): RunParts => ({ profile: { open: { wait } } });

test("a metric grows if it rises evenly by 20% from the second quarter to the last", () => {
  startsAt(12, (last) => growingMetric(waits(quarters(1, 10, 11, last))));
  assert.match(String(growingMetric(waits(quarters(1, 2, 3, 4)))), /from 1 s in the first quarter to 4 s/);
  assert.deepEqual(
    growingMetric(waits(quarters(1, 2, 3, 4), { system: observing({ isObserved: false }) })),
    null,
  );
});

test("at a saturated worker, a significant rise need not be even", () => {
  const uneven = (last: number) => waits(spread(last, 1).map((one) => quarters(1, 10, 9, one)));
  startsAt(13, (last) => growingMetric(uneven(last), true));
  assert.deepEqual(growingMetric(uneven(20)), null);
});

test("if measurements are in progress, their number must grow with the metric", () => {
  const growth = (...each: RunParts[]) =>
    growingMetric(waits(each.map((one) => ({ ...quarters(1, 2, 3, 4), ...one }))));
  assert.ok(growth(open(50, 51, 52), open(50, 51, 52)));
  assert.ok(growth(open(5, 5, 0), open(5, 5, 0)));
  assert.deepEqual(growth(open(5, 5, 5), open(5, 5, 0)), null);
});

test("without a trend in every run, growth takes 100 unfinished measurements in each", () => {
  assert.match(String(growingMetric(waits(open(50, 75, 100)))), /unfinished measurements of the wait/);
  assert.deepEqual(growingMetric(waits([open(50, 75, 100), open(49, 74, 99)])), null);
  assert.deepEqual(growingMetric(waits(open(200, 200, 200))), null);
  assert.deepEqual(growingMetric(waits([...copies(2, quarters(1, 2, 3, 4)), {}])), null);
});

test("a metric stays level without a rise of 20% or a significant drift", () => {
  endsAt(12, (last) => staysLevel(waits(quarters(11, 10, 8, last)), "wait"));
  // The drift's lower bound is (third - 1 + 11 - 8 - 10) / 4, and the limit is 0.5.
  endsAt(10, (third) => staysLevel(waits(spread(third, 1).map((one) => quarters(8, 10, one, 11))), "wait"));
  assert.ok(staysLevel(waits(quarters(10, 10, 10, 12)), "wait"));
  assert.ok(!staysLevel(waits({}), "wait"));
  assert.ok(!staysLevel(waits([quarters(1, 1, 1, 1)]), "wait"));
});

test("a requested metric is unsettled if it clearly drifts by more than the precision", () => {
  const drift = (by: number, wait = 10, more: Partial<Runs> = {}) =>
    unsettledMetric(
      waits(
        spread(by, 0.1).map((one) => ({ ...quarters(9 - one, 11 - one, 8 + one, 12 + one), own: { wait } })),
        more,
      ),
    );
  startsAt(0.6, drift);
  startsAt(0.6, (fall) => drift(-fall));
  startsAt(0.6, (by) => drift(by, -10));
  assert.deepEqual([drift(0.8)?.isImproving, drift(-0.8)?.isImproving], [false, true]);
  assert.match(String(drift(2)?.reason), /drifts by 20% of its mean/);
  assert.deepEqual(drift(2, 10, { measures: [{ measure: "throughput", statistic: "mean" }] }), null);
  assert.deepEqual(unsettledMetric(waits({ ...quarters(0, 0, 0, 0), own: { wait: 0 } })), null);
});

test("a requested duration outlasts the runs if it is unfinished and over a fifth of their length", () => {
  const lasting = (wait: number): RunParts => ({ own: { wait }, unfinished: { wait: 1 } });
  startsAt(20, (wait) => outlastingMetric(waits([lasting(wait), { load: null }])));
  for (const fine of [
    waits(lasting(20)),
    waits({ own: { wait: 50 } }),
    waits({ ...lasting(50), load: null }),
    waits(lasting(50), { measures: [] }),
    waits(lasting(50), { system: observing({ dimension: "one" }) }),
  ])
    assert.deepEqual(outlastingMetric(fine), null);
});

test("unfinished measurements are summed over the runs, and zeros are omitted", () => {
  assert.deepEqual(unfinishedOf(waits([{ unfinished: { wait: 2 } }, {}, { unfinished: { wait: 5 } }])), {
    wait: 7,
  });
  assert.deepEqual(unfinishedOf(waits([{ unfinished: { wait: 1 } }])), { wait: 1 });
  assert.deepEqual(unfinishedOf(waits({})), {});
});

test("over 1% of unfinished measurements get a warning, after an allowance in a steady state", () => {
  const of1000 = (wait: number, more: RunParts = {}) =>
    waits({
      own: { wait: 0.5 },
      unfinished: { wait },
      observed: { wait: sample(copies(1000 - wait, 0.5)) },
      ...more,
    });
  const fewest = (isSteady: boolean, more: RunParts = {}) =>
    [...Array(40).keys()].find((count) => unfinishedWarnings(of1000(count, more), isSteady).length > 0);
  assert.deepEqual(fewest(false), 11);
  // Ten measurements per second of 0.5 s each leave 5 in progress. The allowance is twice that, plus 1.
  assert.deepEqual(fewest(true), 22);
  assert.deepEqual(fewest(true, { load: null, seconds: 50 }), 32);
  assert.deepEqual([fewest(true, { own: {} }), fewest(true, { load: null, seconds: 0 })], [12, 12]);
  assert.match(unfinishedWarnings(of1000(200), true)[0].message, /^20% of the measurements/);
  assert.deepEqual(unfinishedWarnings({ ...of1000(200), workload: NO_CLIENTS }, true), []);
});

test("lost work is averaged over all runs, and reported as a count or a percentage", () => {
  const lost = (wait: number, isShare: boolean, isLoss = true) => {
    const losing = observing({ isLoss, dimension: "one", of: Object.assign(() => 0, { isShare }) });
    return lostWorkWarnings(runs([{ own: { wait } }, {}], { system: losing }));
  };
  assert.match(lost(6, false)[0].message, /wait: 3 per run/);
  assert.match(lost(0.5, true)[0].message, /wait: 25%/);
  assert.deepEqual([lost(0, false), lost(6, false, false)], [[], []]);
});
