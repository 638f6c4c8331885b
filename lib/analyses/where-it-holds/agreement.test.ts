import assert from "node:assert/strict";
import { test } from "node:test";
import { UNDIAGNOSED } from "../../measure/diagnosis/diagnose.ts";
import { checkPoint, findingOf } from "./agreement.ts";
import { checked, claimFor, interval, running, runWith, STATION, UNUSED } from "./search.fixture.ts";
import { formula } from "./validity.fixture.ts";

type Outcome = Parameters<typeof findingOf>[2];

const { plan, prediction: TEN } = checked(100, "inside");
const UNSTABLE = { ...TEN, outputs: null, unstable: "rho >= 1" };
const outcome = (latency: number, diagnosis: Partial<Outcome["diagnosis"]> = {}, unknown = 0): Outcome => ({
  plan,
  warmUp: 0,
  summaries: [0, 1].map(() => runWith(latency, { ok: 1000 - unknown, unknown })),
  diagnosis: { ...UNDIAGNOSED, ...diagnosis },
  precisionReached: true,
  control: null,
});
const find = (one: Outcome, prediction = TEN, claim = claimFor()) => findingOf(claim, prediction, one, 0.99);
const THROUGHPUT = { ...claimFor(), reference: { measure: "throughput", statistic: "mean" } };

test("a steady point is inside if it is within the tolerance on either side", () => {
  assert.deepEqual(
    [8.9, 9.1, 10.9, 11.1].map((latency) => find(outcome(latency)).verdict),
    ["outside", "inside", "inside", "outside"],
  );
  const { error, reason, simulated } = find(outcome(8));
  assert.deepEqual([error, reason, simulated?.mean], [-0.2, null, 8]);
});

test("the interval of the control variates replaces the plain one", () => {
  const control = {
    stoppingInterval: () => ({ ...interval(10.5), halfWidth: 1 }),
  } as unknown as Outcome["control"];
  const { verdict, simulated } = find({ ...outcome(20), control });
  assert.deepEqual([verdict, simulated], ["undecided", interval(10.5, 1)]);
});

test("overload counts against a model unless the model predicts it", () => {
  for (const one of [outcome(10, { state: "unstable" }), outcome(10, { state: "partly answered" }, 11)])
    assert.deepEqual([find(one).verdict, find(one, UNSTABLE).verdict], ["outside", "overloaded"]);
  assert.equal(find(outcome(10, {}, 9)).verdict, "inside");
  assert.equal(find(outcome(10, {}, 11), TEN, THROUGHPUT).error, 9);
});

test("an unstable model fails only against a steady simulation", () => {
  const { verdict, simulated, error } = find(outcome(10), UNSTABLE);
  assert.deepEqual([verdict, simulated?.mean, error], ["outside", 10, null]);
  assert.equal(find(outcome(10, { state: "unsettled" }), UNSTABLE).verdict, "undecided");
});

test("a latency that is still rising can show only that the model is too low", () => {
  const state = "unsettled";
  assert.deepEqual(
    [5, 10.5, 12].map((latency) => find(outcome(latency, { state })).verdict),
    ["undecided", "undecided", "outside"],
  );
  assert.equal(find(outcome(12, { state, isImproving: true })).verdict, "undecided");
  assert.equal(find(outcome(12, { state }), TEN, THROUGHPUT).verdict, "undecided");
});

test("a point without a relative error states the reason", () => {
  assert.deepEqual(find(outcome(10, { state: "limit", reason: "too long" })), {
    verdict: "undecided",
    reason: "too long",
    simulated: null,
    error: null,
  });
  assert.equal(find(outcome(Number.NaN)).reason, "some runs had nothing to measure");
  const { verdict, reason, error } = find(outcome(1), { ...TEN, outputs: { commitLatency: 0 } });
  assert.deepEqual([verdict, reason, error], ["outside", "the model predicts 0", null]);
});

test("a point is not simulated if the model rejects it or its overload is proven", async () => {
  const claim = claimFor();
  for (const [one, verdict, state] of [
    [claim, "overloaded", "unstable"],
    [claimFor(formula("hopeful", "S", "rho < 9")), "outside", "unstable"],
    [{ ...claim, spec: { ...claim.spec, where: () => false } }, "inapplicable", null],
  ] as const) {
    const { row } = await checkPoint(UNUSED, one, { rate: 2000 }, null);
    assert.deepEqual([row.verdict, row.state, row.runs, row.operations], [verdict, state, 0, 0]);
  }
});

const BARE = claimFor(formula("bare", "S"));

test("runs are added until the point is decided or its interval is narrow", async () => {
  const check = async (ms: number, noise: number) => {
    const on = running((i) => runWith((ms + noise * [1, -1, 1, -1, 0][i % 5]) / 1000));
    const { row } = await checkPoint(on, BARE, { rate: 100 }, null);
    assert.equal(row.operations, 550 * row.runs);
    return `${row.verdict} ${row.runs > 5 ? "later" : "at once"}`;
  };
  // After five runs, the half-width is 4.6/√5 = 2.06 times the noise.
  assert.equal(await check(1, 0.04), "inside at once");
  assert.equal(await check(0.5, 0.04), "outside at once");
  assert.equal(await check(1, 0.06), "inside later");
  assert.equal(await check(1.1, 0.0047), "undecided at once");
  assert.equal(await check(1.1, 0.005), "undecided later");
});

test("until rare slow requests have occurred, only a model that is too low is decided", async () => {
  const system = STATION.systemAt({});
  const heavy = {
    ...STATION,
    systemAt: () => ({
      ...system,
      cpu: { ...system.cpu, delay: { distribution: "lognormal", mean: 0.001, scv: 1e6 } as const },
    }),
  };
  const check = async (latency: number) => {
    const on = { ...running(() => runWith(latency)), plan: () => UNUSED.plan({}, heavy) };
    const { row } = await checkPoint(on, BARE, {}, null);
    return `${row.verdict} after ${row.runs}`;
  };
  assert.equal(await check(0.002), "outside after 5");
  assert.equal(await check(0.00105), "undecided after 100");
  assert.equal(await check(0.0005), "undecided after 100");
});

test("runs that may miss busy periods refute only a model that is too low, and get no more runs", async () => {
  const check = async (latency: number, rate: number): Promise<string> => {
    const workload = { ...STATION.workloadAt({}), arrivals: { process: "poisson", rate } as const };
    const plan = () => UNUSED.plan({}, { ...STATION, workloadAt: () => workload });
    const { row } = await checkPoint({ ...running(() => runWith(latency)), plan }, BARE, {}, null);
    return `${row.verdict} after ${row.runs} at ${row.error?.toFixed(1)}`;
  };
  // At 70% utilization, a run of an M/D/1 queue needs 80/(1 − 0.7)² = 889 requests.
  assert.equal(await check(0.0005, 700), "undecided after 5 at -0.5");
  assert.equal(await check(0.0005, 100), "outside after 5 at -0.5");
  assert.equal(await check(0.002, 700), "outside after 5 at 1.0");
  assert.match(await check(0.00098, 700), /^inside after 5/);
});
