import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../../core/spec/faults.ts";
import { NO_CLIENTS } from "../../../core/spec/no-clients.ts";
import type { SystemSpec } from "../../../core/spec/system.ts";
import { readSystem } from "../../../scenario/systems.ts";
import { coveringCycles } from "../../planning/cycles.ts";
import { readRunOptions } from "../../planning/options.ts";
import { plannedLengths } from "../../planning/run-lengths.ts";
import { diagnose } from "../diagnose.ts";
import { evidenceOf } from "../evidence.ts";
import { findingsIn } from "../rule.ts";
import { findings, message } from "../rules.fixture.ts";
import {
  copies,
  endsAt,
  observing,
  PLAIN,
  RECOVERY,
  type RunParts,
  runs,
  SCHEDULED,
  spread,
  startsAt,
  stub,
  use,
} from "../runs.fixture.ts";
import type { Reported } from "../series.ts";
import type { Runs } from "../state.ts";
import { trendOf } from "../trend.ts";
import { growingQuantity } from "./processes.ts";
import * as relaxation from "./relaxation.ts";
import * as settling from "./settling.ts";

const fewRelaxations = findings(relaxation.fewBusyPeriods);

const ONCE = [fault.pause({ node: 0, at: 1, lasts: 1 })];
const RECURRING = [fault.pause({ node: 0, at: 1, lasts: 1, every: 10 })];
const paused = (system: SystemSpec = PLAIN, faults = RECURRING): { system: SystemSpec } => ({
  system: { ...system, faults },
});
const reasonOf = (given: Runs): string | undefined =>
  message(settling.longDurations, relaxation.coldQueue, settling.driftUnderFaults)(given) ?? undefined;

const trend = (...parts: number[][]) =>
  findings(settling.driftUnderFaults)(
    runs(
      parts.map((one) => ({ trend: one.map((ms) => ms / 1000) })),
      paused(),
    ),
  )[0] ?? null;
const twice = (means: number[]) => trend(means, means);
const line = (step: number): number[] => Array.from({ length: 8 }, (_, at) => 10 + step * (at - 3.5));

test("a trend counts once it moves the second half by the precision", () => {
  // The second half lies two steps from the mean of 10.
  startsAt(0.25, (step) => twice(line(step)));
  startsAt(0.25, (step) => twice(line(-step)));
  assert.match(twice(line(1)).message, /from 8 ms .* to 12 ms/);
  assert.deepEqual([twice(line(1))?.isImproving, twice(line(-1))?.isImproving], [false, true]);
});

test("a trend must exceed the noise between runs", () => {
  for (const sign of [1, -1]) startsAt(1.25, (step) => trend(...spread(sign * step, 1).map(line)));
});

test("a spike, a step, a sawtooth, or a recovery is no trend", () => {
  for (const means of [
    [1, 1, 1, 1, 1, 1, 1, 9],
    [9, 1, 1, 1, 1, 1, 1, 1],
    [1, 1, 1, 5, 9, 9, 9, 9],
    [2, 9, 8, 7, 6, 5, 4, 3],
    [1, 9, 7, 5, 3, 2, 1, 1],
  ])
    assert.equal(twice(means), null, String(means));
  assert.ok(twice([1, 2, 9, 4, 5, 6, 7, 8]));
});

test("a trend gets longer runs if the faults recur, and otherwise a warning", () => {
  const found = (more: Partial<Runs>): string[] => {
    const { state, warnings } = diagnose(runs({ trend: line(-0.5) }, { canLengthen: true, ...more }));
    const advice = warnings.filter(({ code }) => code === "too-short");
    return [state, ...advice.map(({ message }) => message.split("; ")[1])];
  };
  const longer = "measure more operations after a longer warm-up";
  assert.deepEqual(found(paused()), ["unsettled"]);
  assert.deepEqual(found({ ...paused(), canLengthen: false }), ["steady", longer]);
  for (const more of [paused(PLAIN, ONCE), { ...paused(), ...RECOVERY }])
    assert.deepEqual(found(more), ["steady", `${longer}, and schedule the faults after that`]);
  for (const more of [SCHEDULED, { workload: NO_CLIENTS }])
    assert.deepEqual(found({ ...paused(), canLengthen: false, ...more }), ["steady"]);
});

test("a backlog that drains, or the protocol's own cycle, is no trend", () => {
  const falling = (first: number, last: number, system = PLAIN) => {
    const trend = Array.from({ length: 8 }, (_, at) => first + ((last - first) * at) / 7);
    return reasonOf(runs({ trend }, paused(system)));
  };
  // The runs last 100 s.
  endsAt(1, (first) => falling(first, 0.1));
  endsAt(8, (first) => falling(first, 4));
  assert.equal(falling(0.5, 0.1, stub({ cycle: () => 50 })), undefined);
});

test("the trend of a requested metric counts only if the faults recur", () => {
  const found = (faults: typeof ONCE, measure: string): string | undefined =>
    reasonOf(
      runs(
        { quarters: { wait: [13, 11, 9, 7] } },
        { ...paused(observing(), faults), measures: [{ measure, statistic: "mean" }] },
      ),
    );
  assert.match(String(found(RECURRING, "wait")), /^the wait drifts from 12 s/);
  assert.deepEqual([found(ONCE, "wait"), found(RECURRING, "throughput")], [undefined, undefined]);
});

const station = (load: number, parts: RunParts = {}, more: Partial<Runs> = {}): Runs => {
  const settings = ["serviceTime=1ms", "serviceScv=1", `rate=${1000 * load}/s`];
  const { system, workload } = readSystem("x", "station", settings);
  const { warmUp = 1000, operations = 10_000 } = more;
  const profile = { from: warmUp / (1000 * load), to: (warmUp + operations) / (1000 * load) };
  const each = { profile, values: [0.001], resources: [use("CPU", load)], ...parts };
  return runs(copies(5, each), { ...paused(system), workload, ...more });
};

test("a queue's empty start may lower the latency by a fifth of the precision", () => {
  // At 90%, the relaxation time is 162 requests. Without a warm-up, n requests lack 81/n of the wait,
  // which is 9 ms of the latency of 10 ms.
  endsAt(7290, (operations) => reasonOf(station(0.9, {}, { warmUp: 0, operations })));
  endsAt(162 * Math.log(3.645), (warmUp) => reasonOf(station(0.9, {}, { warmUp, operations: 2000 })));
  assert.match(String(reasonOf(station(0.98))), /utilization of 98% starts empty, .* of 19000 requests/);
});

test("each of four queues gets a quarter of the warm-up", () => {
  const { system, workload } = readSystem("x", "balancer", ["servers=4", "serviceTime=1ms", "rate=3920/s"]);
  assert.match(String(reasonOf(station(0.98, {}, { ...paused(system), workload }))), / of 76000 requests/);
});

test("a queue's empty start does not matter beside a slow fault, except to a median", () => {
  const asking = (statistic: string): boolean => {
    const measures = [
      { measure: "clientLatency", statistic },
      { measure: "messagesPerOperation", statistic: "mean" },
    ];
    return reasonOf(station(0.98, { values: [...copies(99, 0.01), 500] }, { measures })) !== undefined;
  };
  assert.deepEqual(["mean", "p50"].map(asking), [false, true]);
});

test("runs with faults must span 400 relaxation times together", () => {
  const warns = (count: number): boolean => {
    const short = station(0.9, { ok: 1000 });
    return fewRelaxations({ ...short, summaries: copies(count, short.summaries[0]) }).length > 0;
  };
  assert.deepEqual([79, 81].map(warns), [true, false]);
});

test("requests that only a fault holds up do not count as in flight", () => {
  const found = (trend: number[]) => reasonOf(runs({ values: [50], trend }, paused()));
  assert.match(String(found(copies(8, 50))), /^about 5000 requests are in flight/);
  for (let calm = 0; calm < 8; calm++) {
    const trend = copies(8, 50).map((latency, at) => (at === calm ? 1 : latency));
    assert.equal(found(trend), undefined);
  }
});

const CACHED = stub({ fills: () => [{ warmUp: 30_000, cycle: 0 }] });
const SCALED = stub({ adapts: { seconds: () => 400, to: () => ({}) } });

test("a fault does not hide a cold cache or an autoscaler that has not settled", () => {
  const warned = (more: Partial<Runs>): boolean =>
    diagnose(runs({}, more)).warnings.some(({ code }) => code === "short-warm-up");
  for (const system of [CACHED, SCALED]) {
    const cases = [paused(system), paused(system, ONCE), { ...paused(system), warmUp: 40_000 }];
    assert.deepEqual([...cases, { system, ...SCHEDULED }].map(warned), [true, true, false, false]);
  }
});

test("the default warm-up passes faults that recur, but not a single one or that of a recovery time", () => {
  const warmUpOf = (system: SystemSpec, faults: typeof ONCE, options: object, moments: string[] = []) => {
    const plan = { ...paused(system, faults), workload: runs().workload, point: {}, moments };
    return plannedLengths(plan, readRunOptions({ seed: 1, ...options }), [], 100).warmUp;
  };
  const timed = (faults: typeof ONCE) =>
    [CACHED, SCALED, PLAIN].map((one) => warmUpOf(one, faults, { duration: 100 }));
  assert.deepEqual(timed(RECURRING), [30_000, 40_000, 50]);
  assert.deepEqual(timed(ONCE), [50, 50, 50]);
  assert.deepEqual([warmUpOf(SCALED, RECURRING, {}), warmUpOf(SCALED, ONCE, {})], [40_000, 50]);
  assert.equal(warmUpOf(SCALED, RECURRING, {}, ["recoveredAfterPause"]), 1000);
  assert.equal(warmUpOf(SCALED, RECURRING, {}, ["everyoneServedAfterPause"]), 40_000);
});

test("the warm-up lasts until the last recurring fault is about to begin, unless another does not recur", () => {
  const late = fault.pause({ node: 1, at: 50, lasts: 2, every: 10 });
  const untilOf = (...faults: typeof ONCE) =>
    coveringCycles({ warmUp: 0, operations: 10 }, { ...PLAIN, faults }, 100).warmUpUntil;
  // That is a quarter of the gap of 8 s before its start.
  assert.deepEqual([untilOf(...RECURRING, late), untilOf(...ONCE, late)], [48, undefined]);
});

test("a metric that still falls at the end is improving, even if its halves are alike", () => {
  const asked = { system: observing(), measures: [{ measure: "wait", statistic: "mean" }] };
  const found = (fall: number) =>
    findings(settling.drift)(runs({ quarters: { wait: [1, 19, 10 + fall / 2, 10 - fall / 2] } }, asked));
  startsAt(1, (fall) => found(fall)[0]?.isImproving);
});

test("a quantity that a few regular pauses decide does not count as growing", () => {
  const e = evidenceOf(runs());
  const rising = {
    ...e.latency,
    ...trendOf(copies(2, [1, 2, 3, 4]), 0.95),
    kind: "sample",
    canGrow: true,
    isOfPool: false,
  } as const;
  const slow = { what: "", longest: 60, period: 60, error: 0, mayBeIdle: false, isRegular: true };
  startsAt(0.5, (visits) => growingQuantity.check({ ...e, reported: [rising], slow, visits }, "steady"));
});

test("a quantity that is mostly 0 grows only beyond all doubt, and an almost empty queue never does", () => {
  const e = evidenceOf(runs());
  /** Five runs whose halves rise by a factor of about 3. The rise is clear at 95%, and at 99.9% only if it is even. */
  const rising = (name: string, second: number, more: Partial<Reported> = {}, noise = 0.3): Reported => ({
    ...e.latency,
    ...trendOf(
      [-2, -1, 0, 1, 2].map((step) => [second / 3, second * (1 + (step * noise) / 2)]),
      0.95,
    ),
    name,
    kind: "level",
    canGrow: true,
    isOfPool: false,
    ...more,
  });
  const grown = (...reported: Reported[]): unknown[] =>
    findingsIn(growingQuantity.check({ ...e, reported }, "steady")).flatMap(({ metrics }) => metrics ?? []);
  const automatic = { isAutomatic: true } as const;
  const wait = rising("pool.wait", 5, { ...automatic, kind: "sample", decisive: 5 }, 0);
  startsAt(1, (jobs) => grown(rising("pool.waiting", jobs, automatic, 0), wait));
  assert.deepEqual(grown(rising("pool.waiting", 2, automatic), wait), ["pool.waiting", "pool.wait"]);
  startsAt(1, (depth) => grown(rising("depth", depth, { peak: 10 })));
  startsAt(1, (mean) => grown(rising("wait", mean, { kind: "sample", decisive: 10 })));
  assert.deepEqual(grown(rising("wait", 0.01, { kind: "sample", decisive: 10 }, 0.01)), ["wait"]);
});
