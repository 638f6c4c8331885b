import assert from "node:assert/strict";
import { test } from "node:test";
import { pareto } from "../../core/distributions.ts";
import { fault } from "../../core/spec/faults.ts";
import { cpu } from "../../core/spec/machines.ts";
import { NO_CLIENTS } from "../../core/spec/no-clients.ts";
import type { WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import type { Backlog, ResourceUse } from "../../simulation/timed/load-watch.ts";
import { diagnose, UNDIAGNOSED } from "./diagnose.ts";
import {
  asProduct,
  copies,
  demanding,
  deployment,
  endsAt,
  GROWING,
  halves,
  interval,
  observing,
  PLAIN,
  type RunParts,
  rising,
  runs,
  SCHEDULED,
  sample,
  startsAt,
  stub,
  use,
  withFaults,
} from "./runs.fixture.ts";
import type { Runs } from "./state.ts";

function stateOf(...given: Parameters<typeof runs>): string {
  const { state, reason } = diagnose(runs(...given));
  return reason === null ? state : `${state}: ${reason}`;
}
const kindsOf = (...given: Parameters<typeof runs>) =>
  diagnose(runs(...given)).warnings.map(({ kind }) => kind);
/** Describes a run with one busy resource and one that is almost idle. */
const busy = (name: string, utilization: number, backlog: Backlog = [0, 0, 0]): RunParts => ({
  resources: [use(name, utilization, { backlog }), use("incoming link", 0.01)],
});

const FILLING = { values: [20], trend: copies(8, 20) };
const LONGER = { canLengthen: true };
const PAUSED = withFaults(fault.pause({ node: 1, at: 20, lasts: 1 }));
const CRASHED = withFaults(fault.crash({ node: 1, at: 20 }));
const STARVED = { cut: true, scalars: { throughput: 10 } };
const WAITS: Partial<Runs> = { system: observing(), measures: [{ measure: "wait", statistic: "mean" }] };
const LOSES_WORK = { system: observing({ isLoss: true }) };
const GROWING_WAIT = { quarters: { wait: [1, 2, 3, 4] } };
const bounded = (utilization: number) => ({
  system: stub({
    demands: () => [
      { resource: "pool", utilization, isBounded: true },
      { resource: "link", utilization: 0.1 },
    ],
  }),
});

test("healthy runs are steady, and name their busiest resource", () => {
  assert.deepEqual(diagnose(runs(busy("CPU", 0.25))), {
    ...UNDIAGNOSED,
    bottleneck: { resource: "CPU of node 0", utilization: interval(0.25), demand: null },
  });
  assert.ok(diagnose(runs(busy("CPU", 1))).isAtCapacity);
});

test("a proven overload is unstable, unless a few requests all finished", () => {
  const system = demanding(2);
  assert.match(stateOf({}, { system, operations: 10 }), /^unstable: demand on the pool is at least 200%/);
  assert.deepEqual(stateOf(rising(1), { system, operations: 9 }), "steady");
  assert.deepEqual(kindsOf([{ failed: 500 }], { system, operations: 9 }), ["overload"]);
  assert.deepEqual(diagnose(runs({}, { system, operations: 9 }), "too many events").state, "unstable");
});

test("a crash during the run proves an overload only if all faults last", () => {
  const system = stub({ demands: (_, { down }) => [{ resource: "pool", utilization: 0.5 + down.length }] });
  const crash = fault.crash({ node: 1, at: 20 });
  assert.match(stateOf({}, { system: { ...system, faults: [crash] } }), /^unstable: .* 150%/);
  assert.deepEqual(
    stateOf({}, { system: { ...system, faults: [crash, fault.pause({ node: 2, at: 20, lasts: 1 })] } }),
    "steady",
  );
});

test("each state has its own kind of warning", () => {
  const { state, warnings } = diagnose(runs([]), "too many events");
  assert.deepEqual(
    [state, warnings],
    ["limit", [{ kind: "unfinished", code: "limit", message: "too many events" }]],
  );
  assert.deepEqual(kindsOf({ ...rising(1), ...busy("pool", 1, GROWING) }), ["overload"]);
  assert.deepEqual(kindsOf({ cut: true, values: [20] }), ["short-run"]);
  assert.deepEqual(kindsOf({ unknown: 10_000 }), ["losses"]);
  assert.match(stateOf({ unknown: 10_000 }), /^no answers: no request succeeded/);
  assert.deepEqual(kindsOf({ ok: 0, load: null, ...busy("pool", 1, GROWING) }, { workload: NO_CLIENTS }), []);
});

test("losses get a warning above 0.1%, and change the state above 1%", () => {
  assert.deepEqual([kindsOf({ failed: 10 }), kindsOf({ failed: 11 })], [[], ["losses"]]);
  assert.deepEqual(stateOf({ failed: 100 }), "steady");
  assert.match(stateOf({ failed: 101 }), /^partly answered: 1.01%/);
  assert.deepEqual(kindsOf({ own: { wait: 1 } }, LOSES_WORK), ["losses"]);
});

test("the bottleneck is the root cause of a growing backlog, even if another resource is busier", () => {
  const resources = [
    use("CPU", 1),
    use("threads", 0.99, { backlog: GROWING, layers: 1 }),
    use("pool", 0.97, { backlog: [1, 1, 1] }),
  ];
  assert.deepEqual(diagnose(runs({ resources })).bottleneck?.resource, "pool of node 0");
  assert.match(stateOf({ resources }), /^unstable: the threads .* keeps growing; the bottleneck is the pool/);
  startsAt(0.5, (utilization) => diagnose(runs({ ...rising(1), ...busy("CPU", utilization) })).bottleneck);
});

test("a proven bottleneck gets the measured utilization of its own service", () => {
  const resources = [
    use("CPU", 0.4, { role: "web" }),
    use("CPU", 0.25, { role: "db" }),
    use("CPU", 0, { role: "idle" }),
  ];
  const of = (more: { role?: string }) => diagnose(runs({ resources }, { system: demanding(2, more) }));
  assert.deepEqual(of({ role: "db" }).bottleneck, {
    resource: "pool",
    utilization: interval(0.25),
    demand: 2,
  });
  assert.deepEqual(
    [{}, { role: "web" }, { role: "idle" }].map((one) => of(one).bottleneck?.utilization?.mean),
    [0.4, 0.4, undefined],
  );
  assert.deepEqual(of({}).isolated, []);
});

test("runs collapse if only some are silent, and those have a resource that is 90% busy", () => {
  const silent = (utilization: number): RunParts => ({ halves: null, ok: 1, ...busy("CPU", utilization) });
  assert.match(
    stateOf([silent(0.9), silent(0.9), busy("CPU", 0.1)]),
    /^unstable: 2 of 3 runs collapsed.* 90% busy$/,
  );
  assert.deepEqual(
    stateOf([{}, silent(0.9), silent(0.899)]),
    "no answers: fewer than 2 requests succeeded in run 1",
  );
  assert.match(
    stateOf({ ...silent(1), failed: 3 }),
    /^no answers: .* run 0 \(3 were rejected\); the bottleneck/,
  );
  assert.match(stateOf({ ...silent(1), ...STARVED }), /^unstable: only 10\/s/);
});

test("with a transient fault or a changing load, only sustained growth counts", () => {
  const jump = { trend: halves(1, 9) };
  for (const more of [PAUSED, SCHEDULED]) {
    assert.deepEqual(stateOf({ ...jump, ...busy("pool", 1, [90, 50, 90]) }, more), "steady");
    assert.match(stateOf(rising(1), more), /^unstable: latency grows/);
    assert.match(stateOf(STARVED, more), /^unstable: only/);
    assert.match(stateOf({ unknown: 500, ...busy("CPU", 1) }, more), /^unstable: 5% .* timed out/);
    assert.match(stateOf({ unknown: 500 }, more), /^partly answered/);
  }
  assert.match(stateOf(jump, withFaults(fault.crash({ node: 1, at: 0 }))), /^unsettled: the latency drifts/);
});

test("after a lasting fault, the degraded system must sustain the load", () => {
  assert.match(
    stateOf({ ...rising(0.001), ...busy("CPU", 1, GROWING) }, CRASHED),
    /^unstable: .* keeps growing/,
  );
  assert.match(stateOf(busy("pool", 1, [90, 50, 90]), CRASHED), /^unsettled: .* keeps up/);
  assert.match(stateOf(rising(1), CRASHED), /^unstable/);
  assert.deepEqual(stateOf(rising(0.001), CRASHED), "steady");
});

test("timeouts show overload with a growing backlog, rising losses, or a saturated unbounded queue", () => {
  const isOverload = (parts: RunParts, more: Partial<Runs> = {}) =>
    /^unstable: 5%/.test(stateOf({ unknown: 500, ...parts }, more));
  assert.ok(isOverload(busy("CPU", 1, GROWING), bounded(0.9)));
  assert.ok(isOverload({ lost: halves(0, 0.1) }));
  assert.ok(isOverload(busy("CPU", 1), bounded(0.899)));
  assert.ok(!isOverload(busy("CPU", 1), bounded(0.9)));
  assert.ok(!isOverload({ lost: halves(0.1, 0) }));
  assert.ok(!isOverload(busy("CPU", 0.96)));
});

test("growth in a bounded queue gets longer runs first", () => {
  assert.match(stateOf(rising(1), { ...bounded(0.9), ...LONGER }), /^unsettled/);
  assert.match(stateOf(rising(1), bounded(0.9)), /^unstable/);
  assert.match(stateOf(rising(1), { system: demanding(0.9), ...LONGER }), /^unstable/);
  assert.deepEqual(stateOf({}, { ...bounded(0.9), ...LONGER }), "steady");
});

test("a growing metric is an overload if a resource is saturated or the runs cannot be lengthened", () => {
  assert.match(stateOf(GROWING_WAIT, WAITS), /^unstable: the wait grows/);
  assert.match(stateOf(GROWING_WAIT, { ...WAITS, ...LONGER }), /^unsettled: the wait/);
  assert.match(stateOf({ ...GROWING_WAIT, ...busy("CPU", 1) }, { ...WAITS, ...LONGER }), /^unstable/);
});

test("a backlog that clients do not notice gets one warning", () => {
  const hardware = { resources: ["CPU", "outgoing link"].map((name) => use(name, 1, { backlog: GROWING })) };
  assert.deepEqual([stateOf(hardware, LONGER), kindsOf(hardware)], ["steady", ["overload"]]);
  assert.deepEqual(kindsOf(GROWING_WAIT, { ...WAITS, ...SCHEDULED }), ["overload"]);
  assert.deepEqual(kindsOf(GROWING_WAIT, { ...WAITS, ...LONGER }), ["short-run"]);
});

test("an infinite variance has an infinite mean wait if a fault recurs, but not in the run around a single fault", () => {
  const stateWith = (timing: { every?: number }, more: Partial<Runs> = {}): string => {
    const faults = [fault.pause({ node: 0, at: 1, lasts: 1, ...timing })];
    const system = { ...PLAIN, faults, cpu: cpu({ send: pareto({ minimum: 0.001, shape: 1.5 }) }) };
    return stateOf({}, { system, ...more });
  };
  assert.match(stateWith({ every: 4 }), /^unstable: the mean wait is infinite/);
  assert.deepEqual([stateWith({}), stateWith({ every: 4 }, SCHEDULED)], ["steady", "steady"]);
});

test("each symptom alone rules out a steady state", () => {
  const heavy = { ...PLAIN, cpu: cpu({ send: pareto({ minimum: 0.001, shape: 1.5 }) }) };
  assert.match(stateOf({}, { system: heavy }), /^unstable: the mean wait is infinite/);
  assert.match(stateOf(STARVED), /^unstable: only/);
  assert.match(stateOf({ cut: true }), /^unsettled: .* still in flight/);
  assert.match(stateOf({ trend: halves(0.17, 0.23) }), /^unsettled: the latency drifts/);
  assert.match(stateOf([{ values: [1] }, { values: [2] }]), /^unsettled: .* correlated/);
  assert.match(
    stateOf({ quarters: { wait: [4, 3, 2, 1] }, own: { wait: 2.5 } }, WAITS),
    /^unsettled: the wait drifts/,
  );
  assert.match(stateOf({ ...rising(0.006), values: [5] }), /^unsettled: latency rises/);
  assert.deepEqual(
    [halves(0, 0.1), halves(0.1, 0)].map((lost) => diagnose(runs({ lost })).isImproving),
    [false, true],
  );
});

test("a long queue near capacity is unsettled, unless the system drops work", () => {
  const queued = busy("pool", 0.975, [90, 50, 90]);
  assert.match(stateOf({ ...queued, failed: 10 }), /^unsettled: the pool of node 0 is 97.5% busy/);
  assert.deepEqual(diagnose(runs(queued)).isImproving, false);
  assert.deepEqual(
    [stateOf({ ...queued, failed: 11 }), stateOf({ ...queued, own: { wait: 1 } }, LOSES_WORK)],
    ["steady", "steady"],
  );
});

test("runs that look too short are lengthened, or else get a warning", () => {
  for (const parts of [FILLING, { observed: { wait: sample([50]) }, unfinished: { wait: 1 } }]) {
    assert.match(stateOf(parts, { ...WAITS, ...LONGER }), /^unsettled/);
    assert.deepEqual([stateOf(parts, WAITS), kindsOf(parts, WAITS)[0]], ["steady", "short-run"]);
  }
  assert.deepEqual(
    [{ operations: 10 }, { operations: 9 }].map((more) => kindsOf({ ...FILLING }, more).length),
    [1, 0],
  );
  assert.deepEqual(kindsOf({ ...FILLING, failed: 500 }), ["short-run", "losses"]);
  assert.deepEqual(kindsOf({}, { system: stub({ fills: () => [{ warmUp: 5000, cycle: 0 }] }) }), [
    "short-run",
  ]);
});

test("a trace that is served in full, mostly after its last arrival, is a batch and not an overload", () => {
  const trace: WorkloadSpec = {
    ...workload.poisson(1),
    arrivals: { process: "replay", rate: 2, instants: [0, 0.5, 1, 2] },
  };
  const served = { ok: 4, scalars: { throughput: 0.5 }, ...busy("pool", 1, GROWING) };
  const isBatch = (parts: RunParts) =>
    !kindsOf([served, { ...served, ...parts }], { workload: trace }).includes("overload");
  endsAt(1, (throughput) => isBatch({ scalars: { throughput } }));
  assert.deepEqual(
    [{ cut: true }, { unknown: 1 }, { failed: 1 }, { scalars: { throughput: 1 } }].filter(isBatch),
    [],
  );
  assert.deepEqual(stateOf({ ...served, ...rising(1) }, { workload: trace }), "steady");
});

test("an unstable point gets no allowance for measurements in progress", () => {
  const open = { unfinished: { wait: 1 }, own: { wait: 0.1 } };
  assert.deepEqual(
    [kindsOf(open, WAITS), kindsOf({ ...open, ...rising(1) }, WAITS)],
    [[], ["overload", "unfinished"]],
  );
});

test("the warnings include those on the setup, the product, and the deployment", () => {
  const system = asProduct(stub({ deployment: deployment() }));
  assert.deepEqual(
    kindsOf({ ok: 100_000, postponedTimeouts: 1, ...busy("CPU", 0.95) }, { system }),
    copies(3, "assumption"),
  );
});

test("runs that differ only by the phases of a protocol's cycle are not lengthened", () => {
  const system = stub({ cycle: () => 30 });
  // The effective sample size is 26.
  const stateWith = (resource: ResourceUse, more: Partial<Runs> = {}): string => {
    const each = [18, 20, 22].map((mean) => ({ values: [mean - 10, mean + 10], resources: [resource] }));
    return diagnose(runs(each, { system, duration: 60, warmUp: 5000, canLengthen: true, ...more })).state;
  };
  assert.equal(stateWith(use("CPU", 0.4)), "steady");
  assert.equal(stateWith(use("disk", 0.6, { batches: true })), "steady");
  assert.equal(stateWith(use("CPU", 0.6)), "unsettled");
  assert.equal(stateWith(use("CPU", 0.4), { duration: 45 }), "unsettled");
  const stalling = cpu({ receive: 0, stalls: { lasts: "30 ms", every: "1 s" } });
  assert.equal(stateWith(use("CPU", 0.4), { system: { ...system, cpu: stalling } }), "unsettled");
});
