import assert from "node:assert/strict";
import { test } from "node:test";
import { exponential, pareto } from "../../../core/distributions.ts";
import { fault } from "../../../core/spec/faults.ts";
import { cpu, disk } from "../../../core/spec/machines.ts";
import type { CpuSpec, WorkloadSpec } from "../../../core/spec/system.ts";
import { workload } from "../../../core/spec/workloads.ts";
import { readSystem } from "../../../scenario/systems.ts";
import type { ResourceUse } from "../../../simulation/timed/load-watch.ts";
import { evidenceOf } from "../evidence.ts";
import { findings, message } from "../rules.fixture.ts";
import {
  CLOSED,
  copies,
  endsAt,
  GROWING,
  halves,
  lan,
  PLAIN,
  type RunParts,
  rising,
  runs,
  spread,
  startsAt,
  use,
  withFaults,
} from "../runs.fixture.ts";
import type { Runs } from "../state.ts";
import * as overload from "./overload.ts";
import * as settling from "./settling.ts";

const growingLatency = message(overload.growingLatency);
const starvation = message(overload.littleServed);
const infiniteWait = message(overload.infiniteWait);
const manyTimeouts = message(overload.manyTimeouts);
const suspectedGrowth = message(settling.suspectedGrowth);
const stillFilling = message(settling.longDurations);
const cutShort = message(settling.cutShort);
const fewIndependent = message(settling.fewIndependent);

const queues = (servers: number): Partial<Runs> => ({
  system: { ...PLAIN, settings: { servers }, network: lan(servers + 1) },
});

test("latency grows if the lower bound of its slope exceeds 1.4 / √n", () => {
  startsAt(0.014 + 0.005, (slope) => growingLatency(runs(spread(slope, 0.005).map(rising))));
  assert.match(
    String(growingLatency(runs(spread(0.05, 0.0195).map(rising)))),
    /by 50 ms per second \(30 to 70 ms\)/,
  );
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
  for (const check of [growingLatency, suspectedGrowth, stillFilling])
    assert.deepEqual(check(runs({ ...rising(1), values: [100] }, CLOSED)), null);
  assert.deepEqual(starvation(runs({ cut: true }, CLOSED)), null);
});

test("growth is suspected if 80% of the runs rise and the mean slope exceeds 0.5 / √n", () => {
  const among20 = (count: number) =>
    suspectedGrowth(runs([...copies(count, rising(1)), ...copies(20 - count, {})]));
  startsAt(0.005, (slope) => suspectedGrowth(runs([slope / 2, 1.5 * slope].map(rising))));
  assert.match(String(among20(16)), /in 16 of 20 runs/);
  assert.deepEqual(among20(15), null);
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
    manyTimeouts(
      runs(spread(mean, width).map((unknown) => ({ unknown, failed: 50, resources: [use("CPU", 1)] }))),
    );
  startsAt(300, (count) => timeouts(count, 100));
  assert.deepEqual(timeouts(200, 0), null);
  assert.deepEqual(
    timeouts(9000, 2000),
    "90% of the requests timed out (confidence interval 70% to 100%); the bottleneck is the CPU of node 0, 100% busy",
  );
});

test("losses drift if they clearly change by 0.5 points and by twice the precision", () => {
  const drift = (change: number, level = 0.02): boolean =>
    overload.lossesDrift(
      evidenceOf(
        runs(spread(change, 0.002).map((one) => ({ lost: halves(level - one / 2, level + one / 2) }))),
      ),
    );
  startsAt(0.007, drift);
  startsAt(0.007, (fall) => drift(-fall));
  startsAt(2 * 0.05 * 0.3 + 0.002, (change) => drift(change, 0.3));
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

test("a run that is cut short is unsettled, unless a fault took its earliest requests", () => {
  const crashed = withFaults(fault.crash({ node: 1, at: 0 }));
  const early = { cut: true, lost: [0.1, ...copies(7, 0)] };
  assert.match(String(cutShort(runs([early, {}, {}]))), /^in 1 of 3 runs/);
  assert.deepEqual(cutShort(runs(early, crashed)), null);
  assert.ok(cutShort(runs({ cut: true, lost: halves(0, 0.1) }, crashed)));
});

const driftOf = (shift: number, more: Partial<Runs> = {}) =>
  findings(settling.drift)(
    runs(
      spread(shift, 0.002).map((one) => ({ trend: halves(0.2 - one, 0.2 + one) })),
      more,
    ),
  )[0];

test("latency drifts if the second half clearly differs from the mean by more than the precision", () => {
  startsAt(0.012, driftOf);
  startsAt(0.012, (fall) => driftOf(-fall));
  assert.deepEqual([driftOf(0.05)?.isImproving, driftOf(-0.05)?.isImproving], [false, true]);
  assert.match(driftOf(0.05).message, /from 150 ms .* to 250 ms/);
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
  assert.match(String(withSize(5)), /of only 5$/);
});

test("many runs replace longer ones if each has an effective size of 25, and their means vary by 1.5 times the precision", () => {
  // The means have a standard deviation of 8%.
  const withSize = (size: number, more: Partial<Runs> = {}): Runs =>
    runs(
      [23, 25, 27].map((mean) => ({ values: [-2, 2].map((side) => mean + side * Math.sqrt(size - 1)) })),
      { canLengthen: true, mayBeMany: true, precision: 0.06, ...more },
    );
  endsAt(25, (size) => fewIndependent(withSize(size)));
  endsAt(0.08 / 1.5, (precision) => fewIndependent(withSize(50, { precision })));
  assert.notEqual(fewIndependent(withSize(50, { mayBeMany: false })), null);
  const needsMany = (size: number, more?: Partial<Runs>): boolean =>
    settling.needsManyRuns(evidenceOf(withSize(size, more)));
  assert.deepEqual([needsMany(24), needsMany(26), needsMany(99), needsMany(101)], [false, true, true, false]);
  assert.equal(needsMany(50, { precision: 0.081 }), false);
});

test("runs that agree must still be many if their parts show a small effective size at a busy queue", () => {
  // Each part has a variance of 8, so a run's mean of 25 has a standard deviation of 1, or 4%.
  const withParts = (size: number, busy: number, more: Partial<Runs> = {}): Runs => {
    const run = { values: [-1, 1].map((side) => 25 + side * Math.sqrt(size)), resources: [use("CPU", busy)] };
    const given = runs([run, run, run], { canLengthen: true, mayBeMany: true, precision: 0.05, ...more });
    const summaries = given.summaries.map((summary, i) => ({
      ...summary,
      eighths: Array.from({ length: 8 }, (_, part) => 25 + (-1) ** part * (i - 1) * Math.sqrt(8)),
    }));
    return { ...given, summaries };
  };
  const needsMany = (...given: Parameters<typeof withParts>): boolean =>
    settling.needsManyRuns(evidenceOf(withParts(...given)));
  // Below a size of 25, they are lengthened once, however precise they are.
  assert.notEqual(fewIndependent(withParts(24, 0.8, { precision: 0.5 })), null);
  assert.equal(fewIndependent(withParts(26, 0.8, { precision: 0.5 })), null);
  assert.equal(fewIndependent(withParts(24, 0.8, { precision: 0.5, areMany: true })), null);
  assert.deepEqual([needsMany(99, 0.8), needsMany(101, 0.8)], [true, false]);
  assert.deepEqual([needsMany(50, 0.5), needsMany(50, 0.49)], [true, false]);
  assert.equal(needsMany(50, 0.8, { precision: 0.079 }), true);
  assert.equal(needsMany(50, 0.8, { precision: 0.081 }), false);
  assert.equal(needsMany(50, 0.8, { canLengthen: false }), false);
  assert.equal(needsMany(50, 0.8, { mayBeMany: false }), false);
});

test("at a light load, runs may differ by an fsync if their disks keep their phases", () => {
  // The means have a standard deviation of 2 s.
  const withFsync = (fsync: number, busy = 0.4) =>
    fewIndependent(
      runs(
        [23, 25, 27].map((mean) => ({ values: [mean], resources: [use("CPU", busy)] })),
        { system: { ...PLAIN, disk: disk.fsync(fsync) } },
      ),
    );
  endsAt(2, withFsync);
  startsAt(0.5, (busy) => withFsync(3, busy));
});

test("a system is still filling if the requests in flight exceed the warm-up and a tenth of the run", () => {
  const filling = (latency: number, warmUp: number) =>
    stillFilling(
      runs(
        {
          values: [latency],
          trend: copies(8, latency),
          profile: { from: warmUp / 100, to: 100 + warmUp / 100 },
        },
        { warmUp },
      ),
    );
  startsAt(30, (latency) => filling(latency, 3000));
  startsAt(10, (latency) => filling(latency, 50));
  assert.deepEqual([filling(30, 3000), filling(10, 50)], [null, null]);
  assert.match(String(filling(20, 50)), /^about 2000 requests .* of 50$/);
});

test("without an overloaded resource, each further queue needs 200 requests before growth counts", () => {
  startsAt(600, (ok) => growingLatency(runs({ ...rising(1), ok }, queues(4))));
  assert.ok(
    growingLatency(
      runs({ ...rising(1), ok: 100, resources: [use("CPU", 1, { backlog: GROWING })] }, queues(4)),
    ),
  );
});

test("growth is read in the order of completion only if requests are missing", () => {
  const eighths = [1, 2, 3, 4, 5, 6, 7, 8];
  assert.deepEqual(growingLatency(runs({ eighths })), null);
  for (const gap of [{ cut: true }, { lost: halves(0, 1) }])
    assert.match(String(growingLatency(runs({ eighths, ...gap }))), /by 80 ms/);
});

test("latency may level off if it grows by less than 70% of what a steady rise from the start gives", () => {
  // Requests take 12 s longer than the fastest. Rising steadily, the halves would differ by 10 s, at a slope of 0.2.
  startsAt(0.14, (slope) => growingLatency(runs({ ...rising(slope), values: [1, 25] })));
});

test("if few requests decide the latency, a slower growth counts", () => {
  // One request in 50 counts as a fraction of 0.04.
  startsAt(0.014 * 0.2, (slope) => growingLatency(runs({ ...rising(slope), values: [1, ...copies(49, 0)] })));
});

test("below a confirmed capacity, growth does not show an overload", () => {
  const growsAt = (
    load: Partial<NonNullable<WorkloadSpec["load"]>>,
    timeout: number | null = null,
  ): boolean => {
    const own = { ...workload.poisson(100), timeout, load: { fraction: 0.7, capacity: 143, ...load } };
    return Boolean(growingLatency(runs(spread(0.05, 0.005).map(rising), { workload: own })));
  };
  assert.deepEqual([growsAt({}), growsAt({ fraction: 0.99 })], [false, false]);
  assert.deepEqual(
    [growsAt({ fraction: 1 }), growsAt({ doubt: "collapses" }), growsAt({}, 60)],
    [true, true, true],
  );
});

const atLoad = (fraction: number, more: object = {}): Partial<Runs> => ({
  workload: { ...workload.poisson(100), load: { fraction, capacity: 100 / fraction, ...more } },
});

test("below a confirmed capacity, a rise is suspect only if it exceeds the precision", () => {
  // The halves differ by 50 s times the slope, and the latency is 20 s.
  const rises = (slope: number): RunParts => ({ ...rising(slope), values: [20] });
  startsAt(0.02, (slope) => suspectedGrowth(runs(rises(slope), atLoad(0.5))));
  startsAt(0.005, (slope) => suspectedGrowth(runs(rises(slope), atLoad(1))));
});

test("a resource that is full far below the confirmed capacity is not near its own", () => {
  const isNear = (more: Partial<Runs>, own: Partial<ResourceUse> = {}): boolean => {
    const resources = [use("pool", 1, { backlog: [300, 100, 300], ...own })];
    return message(settling.nearCapacity)(runs({ resources }, more)) !== null;
  };
  startsAt(0.95, (fraction) => isNear(atLoad(fraction)));
  const ofMany = { pool: { size: 100, utilization: 0.7 } };
  assert.deepEqual([isNear({}), isNear(atLoad(0.7), ofMany)], [true, true]);
});

test("under 2% of unfinished requests in every run are stragglers, unless a resource is busy", () => {
  const areFew = (open: number, mean = 0.89, cut = true): boolean => {
    const run = { ok: 1000 - open, failed: 0, unknown: 0, open, cut };
    const facts = { summaries: [{ ...run, cut: true }, run], resources: [{ utilization: { mean } }] };
    return overload.hasStragglers(facts as unknown as Parameters<typeof overload.hasStragglers>[0]);
  };
  assert.deepEqual(
    [0, 1, 19, 20].map((open) => areFew(open)),
    [false, true, true, false],
  );
  assert.deepEqual([areFew(19, 0.9), areFew(19, 0.5, false)], [false, false]);
});
