import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { Backlog } from "../../simulation/timed/load-watch.ts";
import { diagnose } from "./diagnose.ts";
import * as losses from "./rules/losses.ts";
import * as overload from "./rules/overload.ts";
import * as settling from "./rules/settling.ts";
import { findings, message } from "./rules.fixture.ts";
import { copies, observing, type RunParts, runs, sample, spread, startsAt } from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

const growingMetric = message(overload.growingMetric);
const outlastingMetric = message(settling.longDurations);
const lostWorkWarnings = findings(losses.lostWork);
const unsettledMetric = (given: Runs) => findings(settling.drift)(given)[0] ?? null;
const unfinishedOf = (given: Runs) => diagnose(given).unfinished;
const unfinishedWarnings = (given: Runs, isSteady: boolean) =>
  findings(losses.unfinishedMeasurements)(given, isSteady ? "steady" : "unstable");

const system = observing();
const waits = (each: RunParts | RunParts[], more: Partial<Runs> = {}): Runs =>
  runs(each, {
    system,
    measures: ["throughput", "wait"].map((measure) => ({ measure, statistic: "mean" })),
    ...more,
  });
const quarters = (...wait: number[]): RunParts => ({ quarters: { wait }, own: { wait: 10 } });
const open = (...wait: Backlog): RunParts => ({ profile: { open: { wait } } });

test("a metric grows if it rises evenly by a quarter from the first half to the second", () => {
  startsAt(14, (last) => growingMetric(waits(quarters(9.5, 10.5, 11, last))));
  assert.match(
    String(growingMetric(waits(quarters(1, 2, 3, 4)))),
    /from 1.5 s in the first half of a run to 3.5 s/,
  );
  assert.deepEqual(
    growingMetric(waits(quarters(1, 2, 3, 4), { system: observing({ isObserved: false }) })),
    null,
  );
});

test("if measurements are in progress, their number must grow with the metric", () => {
  const growth = (...each: RunParts[]) =>
    growingMetric(waits(each.map((one) => ({ ...quarters(1, 2, 3, 4), ...one }))));
  assert.ok(growth(open(50, 51, 52), open(50, 51, 52)));
  assert.ok(growth(open(5, 5, 0), open(5, 5, 0)));
  assert.deepEqual(growth(open(5, 5, 5), open(5, 5, 0)), null);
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
  assert.match(drift(2).message, /drifts from 8 s .* to 12 s/);
  assert.deepEqual(drift(2, 10, { measures: [{ measure: "throughput", statistic: "mean" }] }), null);
  assert.deepEqual(unsettledMetric(waits({ ...quarters(0, 0, 0, 0), own: { wait: 0 } })), null);
});

test("a requested duration outlasts the runs if it is unfinished and over a fifth of their length", () => {
  const lasting = (wait: number): RunParts => ({
    observed: { wait: sample([wait]) },
    unfinished: { wait: 1 },
  });
  startsAt(20, (wait) => outlastingMetric(waits([lasting(wait), { load: null }])));
  for (const fine of [
    waits(lasting(20)),
    waits({ own: { wait: 50 } }),
    waits({ ...lasting(50), load: null }),
    waits(lasting(50), { measures: [] }),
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

test("without a trend in every run, growth takes 100 unfinished measurements", () => {
  assert.match(String(growingMetric(waits(open(50, 75, 100)))), /unfinished measurements of the wait/);
  assert.deepEqual(
    [open(49, 74, 99), open(200, 200, 200)].map((one) => growingMetric(waits(one))),
    [null, null],
  );
});
