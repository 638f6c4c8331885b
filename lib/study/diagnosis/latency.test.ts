import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential, pareto } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import type { CpuSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { readSystem } from "../../scenario/systems.ts";
import {
  cutShort,
  fewIndependent,
  growingLatency,
  growingThroughFaults,
  hiddenFilling,
  infiniteWait,
  latencyDrift,
  lossDrift,
  manyTimeouts,
  mayLevelOff,
  oscillates,
  risingLatency,
  starvation,
  stillFilling,
  suspectedGrowth,
} from "./latency.ts";
import {
  CLOSED,
  copies,
  endsAt,
  halves,
  lan,
  PLAIN,
  type RunParts,
  rising,
  runs,
  spread,
  startsAt,
  withFaults,
} from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

const queues = (servers: number): Partial<Runs> => ({
  system: { ...PLAIN, settings: { servers }, network: lan(servers + 1) },
});

test("latency grows if the lower bound of its slope exceeds 1.4 / √n", () => {
  startsAt(0.014 + 0.005, (slope) => growingLatency(runs(spread(slope, 0.005).map(rising))));
  assert.match(
    String(growingLatency(runs(spread(0.05, 0.0195).map(rising)))),
    /by 50 ms per second \(30 to 70 ms\)/,
  );
  startsAt(0.014, (slope) => growingLatency(runs([rising(slope), { ...rising(slope / 4), ok: 2500 }])));
});

test("parallel queues share the requests, and need 200 each to show growth", () => {
  startsAt(1.4 / 50, (slope) => growingLatency(runs(rising(slope), queues(4))));
  assert.ok(growingLatency(runs({ ...rising(1), ok: 400 }, queues(2))));
  assert.deepEqual(growingLatency(runs({ ...rising(1), ok: 399 }, queues(2))), null);
  assert.ok(growingLatency(runs({ ...rising(1), ok: 100 })));
});

test("growth falls back from arrival order to completion order, and then to the halves", () => {
  const eighths = halves(1, 3);
  assert.deepEqual(growingLatency(runs({ eighths })), null);
  for (const gap of [{ cut: true }, { load: null }, { lost: halves(0, 1) }])
    assert.match(String(growingLatency(runs({ eighths, ...gap }))), /by 40 ms/);
  assert.match(String(growingLatency(runs({ load: null, halves: [1, 4] }))), /by 60 ms/);
  assert.deepEqual(growingLatency(runs({ load: null, halves: null })), null);
});

test("a mixed load with closed-loop clients arrives at the measured throughput", () => {
  for (const [clients, threshold] of [
    [1, 0.014],
    [0, 0.028],
  ]) {
    const load: WorkloadSpec = { ...workload.poisson(1), arrivals: { process: "mixed", rate: 50, clients } };
    startsAt(threshold, (slope) => growingLatency(runs(rising(slope), { workload: load })));
  }
});

test("a closed loop cannot build a backlog", () => {
  for (const check of [growingLatency, suspectedGrowth, growingThroughFaults, stillFilling])
    assert.deepEqual(check(runs({ ...rising(1), values: [100] }, CLOSED)), null);
  assert.deepEqual(starvation(runs({ cut: true }, CLOSED)), null);
});

test("growth is suspected if 80% of the runs rise and the mean slope exceeds 0.5 / √n", () => {
  const among20 = (count: number) =>
    suspectedGrowth(runs([...copies(count, rising(1)), ...copies(20 - count, {})]));
  startsAt(0.005, (slope) => suspectedGrowth(runs([slope / 2, 1.5 * slope].map(rising))));
  assert.match(String(among20(16)?.reason), /in 16 of 20 runs/);
  assert.deepEqual(among20(15), null);
});

test("latency keeps rising if the last quarter is significantly above the third", () => {
  const ending = (last: number): RunParts => ({ trend: [9, 9, 9, 9, 1, 3, last - 1, last + 1] });
  startsAt(2.5, (last) => risingLatency(runs(spread(last, 0.5).map(ending))));
  assert.deepEqual(risingLatency(runs({ load: null })), null);
});

test("growth through faults must be fast, even, and significant in each of the last three steps", () => {
  const steps = (a: number, b: number, c: number): RunParts => ({
    trend: [9, 9, 9, 9, 0, a, a + b, a + b + c],
  });
  startsAt(1.4 / Math.sqrt(5000), (slope) =>
    growingThroughFaults(runs([rising(slope), { ...rising(slope / 4), ok: 2500 }])),
  );
  // Steps of 1, 4, and 4 average 3, so the smallest is exactly a third of the average.
  startsAt(1, (step) => growingThroughFaults(runs(steps(step, 4, 4))));
  startsAt(1, (step) => growingThroughFaults(runs(steps(4, 4, step))));
  endsAt(4, (width) => growingThroughFaults(runs(spread(4, width).map((step) => steps(4, step, 4)))));
  assert.deepEqual(growingThroughFaults(runs([rising(1), { load: null }])), null);
});

test("runs starve if all are cut short and clearly serve less than half of the load", () => {
  const serving = (throughput: number): RunParts => ({ cut: true, scalars: { throughput } });
  endsAt(40, (rate) => starvation(runs(spread(rate, 10).map(serving))));
  assert.deepEqual(
    starvation(runs(spread(30, 10).map(serving))),
    "only 30/s of the offered 100/s are served",
  );
  assert.deepEqual(starvation(runs(serving(50))), null);
  assert.deepEqual(starvation(runs([serving(1), { ...serving(1), cut: false }])), null);
});

test("timeouts are many if clearly more than 2% of all requests time out", () => {
  const timeouts = (mean: number, width: number) =>
    manyTimeouts(runs(spread(mean, width).map((unknown) => ({ unknown, failed: 50 }))));
  startsAt(300, (count) => timeouts(count, 100));
  assert.deepEqual(timeouts(200, 0), null);
  assert.deepEqual(timeouts(9000, 2000), "90% of the requests timed out (confidence interval 70% to 100%)");
});

test("losses drift if they clearly change by 0.5 points and by twice the precision", () => {
  const drift = (change: number, failed = 0): number =>
    lossDrift(runs(spread(change, 0.002).map((one) => ({ lost: halves(0.3, 0.3 + one), failed }))));
  startsAt(0.007, drift);
  startsAt(0.007, (fall) => drift(-fall));
  startsAt(2 * 0.05 * 0.3 + 0.002, (change) => drift(change, 3000));
  near(drift(-0.1), -0.1);
  near(lossDrift(runs({ lost: [0.1, 0, 0, 0, 0.5, 0, 0, 0] })), 0.1);
  assert.deepEqual(lossDrift(runs({ load: null })), 0);
});

test("infinite variance makes the wait infinite only on one core, with clients that wait forever", () => {
  const heavy = pareto({ minimum: 0.001, shape: 1.5 });
  const waitWith = (costs: CpuSpec, load = workload.poisson(1)) =>
    infiniteWait(runs({}, { system: { ...PLAIN, cpu: costs }, workload: load }));
  assert.match(String(waitWith(cpu({ receive: heavy }))), /to receive a message/);
  assert.match(String(waitWith(cpu({ send: heavy }))), /to send a message/);
  assert.deepEqual(waitWith(cpu({ send: exponential(0.001) })), null);
  assert.deepEqual(waitWith(cpu({ send: heavy, cores: 2 })), null);
  for (const load of [
    CLOSED.workload,
    workload.poisson(1, { timeout: 1 }),
    workload.poisson(1, { retry: 1 }),
  ])
    assert.deepEqual(waitWith(cpu({ send: heavy }), load), null);
});

test("a service time with an infinite variance makes only the mean wait infinite, and only if jobs block", () => {
  const isInfinite = (words: string, statistic = "mean", shape = 1.5): boolean => {
    const settings = [`serviceTime=pareto(shape=${shape}, minimum=1ms)`, "rate=10/s", ...words.split(" ")];
    const { system, workload: load } = readSystem("x", "station", settings);
    const measures = [{ measure: "clientLatency", statistic }] as Runs["measures"];
    return infiniteWait(runs({}, { system, workload: load, measures })) !== null;
  };
  const blocking = ["servers=1", "discipline=priority", "readTime=1ms readShare=0.5", "readShare=1"];
  const others = ["servers=2", "discipline=sharing", "places=9", "readTime=1ms readShare=1"];
  assert.deepEqual(
    [...blocking, ...others].filter((words) => isInfinite(words)),
    blocking,
  );
  assert.deepEqual([isInfinite("servers=1", "p99"), isInfinite("servers=1", "mean", 2.1)], [false, false]);
});

test("latency may level off if it grows by less than 70% of what a steady rise from the start gives", () => {
  // Requests take 1.2 s longer than the fastest. Rising steadily, the halves would differ by 10/12 of that.
  const grown = (growth: number, more: Partial<Runs> = {}): boolean =>
    mayLevelOff(runs({ values: [1, 3.4], trend: halves(2, 2 + growth) }, more));
  endsAt(0.7, grown);
  assert.equal(grown(0.1, { system: readSystem("x", "raft", []).system }), false);
});

test("latency may also level off if only a few slow requests outlast a run", () => {
  const outlasted = (open: number, cut = true, more: Partial<Runs> = {}): boolean =>
    mayLevelOff(
      runs({ values: [1, 3], trend: halves(1, 9), halves: [1, 9], cut, ok: 10_000 - open, open }, more),
    );
  endsAt(200, outlasted);
  assert.equal(outlasted(1, false), false);
  assert.equal(outlasted(1, true, { system: readSystem("x", "raft", []).system }), false);
});

test("a slight rise matters only while a twentieth of the warm-up's requests wait", () => {
  const rises = (wait: number, rise: number, more: Partial<Runs> = {}): boolean =>
    hiddenFilling(runs({ values: [2 - wait, 2 + wait], trend: halves(2, 2 + rise) }, more)) !== null;
  startsAt(0.5, (wait) => rises(wait, 1));
  startsAt(0.02, (rise) => rises(1, rise));
  assert.equal(rises(1, 1, CLOSED), false);
  assert.equal(hiddenFilling(runs([{ values: [0] }, { values: [0, 9] }])), null);
  assert.equal(rises(1, 1, { system: readSystem("x", "raft", []).system, warmUp: 0 }), false);
});

test("a run that is cut short is unsettled, unless a fault took its earliest requests", () => {
  const crashed = withFaults(fault.crash({ node: 1, at: 0 }));
  const early = { cut: true, lost: [0.1, ...copies(7, 0)] };
  assert.match(String(cutShort(runs([early, {}, {}]))?.reason), /^in 1 of 3 runs/);
  assert.deepEqual(cutShort(runs(early, crashed)), null);
  assert.deepEqual(cutShort(runs({ cut: true, lost: halves(0, 0.1) }, crashed))?.state, "unsettled");
});

const driftOf = (shift: number, more: Partial<Runs> = {}) =>
  latencyDrift(
    runs(
      spread(shift, 0.002).map((one) => ({ trend: halves(0.2 - one, 0.2 + one) })),
      more,
    ),
  );

test("latency drifts if the second half clearly differs from the mean by more than the precision", () => {
  startsAt(0.012, driftOf);
  startsAt(0.012, (fall) => driftOf(-fall));
  assert.deepEqual([driftOf(0.05)?.isImproving, driftOf(-0.05)?.isImproving], [false, true]);
  assert.match(String(driftOf(0.05)?.reason), /by 25%/);
});

test("the limit on drift is ten times stricter for parallel queues whose runs can be lengthened", () => {
  startsAt(0.003, (shift) => driftOf(shift, { ...queues(2), canLengthen: true }));
  startsAt(0.012, (shift) => driftOf(shift, queues(2)));
  startsAt(0.012, (shift) => driftOf(shift, { canLengthen: true }));
});

test("imprecise runs need an effective sample size of 10, or 100 if they can be lengthened, or 25 if they are also many", () => {
  // The means have a variance of 4. A variance of 4 (size - 1) within each run gives that effective size.
  const withSize = (size: number, more: Partial<Runs> = {}) =>
    fewIndependent(
      runs(
        [23, 25, 27].map((mean) => ({ values: [-2, 2].map((side) => mean + side * Math.sqrt(size - 1)) })),
        more,
      ),
    );
  endsAt(10, withSize);
  assert.deepEqual(withSize(10), null);
  endsAt(100, (size) => withSize(size, { canLengthen: true }));
  endsAt(25, (size) => withSize(size, { canLengthen: true, areMany: true }));
  endsAt(10, (size) => withSize(size, { areMany: true }));
  endsAt(2 / 25, (precision) => withSize(5, { precision }));
  assert.match(String(withSize(5)?.reason), /of only 5;/);
});

test("a system is still filling if the requests in flight exceed the warm-up and a tenth of the run", () => {
  const filling = (latency: number, warmUp: number) => stillFilling(runs({ values: [latency] }, { warmUp }));
  startsAt(30, (latency) => filling(latency, 3000));
  startsAt(10, (latency) => filling(latency, 50));
  assert.deepEqual([filling(30, 3000), filling(10, 50)], [null, null]);
  assert.match(String(filling(20, 50)), /^about 2000 requests .* of 50$/);
});

test("latency oscillates if it falls by more than the precision in all runs", () => {
  const withDip = (dip: number): RunParts => ({ trend: [1, 2, 3, 4, 4 * (1 - dip), 6, 7, 8] });
  startsAt(0.05, (dip) => oscillates(runs(withDip(dip), { precision: 0.05 })));
  assert.equal(oscillates(runs([withDip(0.5), withDip(0)])), false);
});
