import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import { modeledCapacity, requireRate, simulatedCapacity } from "./capacity.ts";
import { busyRun, LIMITED, STATION, sampling } from "./search.fixture.ts";
import type { Simulator } from "./simulator.ts";
import { type Subject, specOf } from "./subject.ts";
import { formula, MM1 } from "./validity.fixture.ts";

/** Searches a system whose known demand suggests 1000/s, and records the probed rates. */
async function search(limit: number, cost: number, on = LIMITED) {
  const rates: number[] = [];
  const sample: Simulator["sample"] = (plan, count) => {
    rates.push(Math.round(Number(plan.point.rate)));
    return on.sample(plan, count);
  };
  return { ...(await simulatedCapacity("test", { ...on, sample }, STATION, { limit, cost })), rates };
}

test("the utilization law gives the capacity once a rate 20% higher overloads the system", async () => {
  const { mean, rates } = await search(2000, 1 / 2000);
  near(mean, 2000);
  assert.deepEqual(rates, [100, 1700, 2400]);
});

test("the capacity is extrapolated only from a utilization of 75% or more", async () => {
  assert.deepEqual((await search(130, 1 / 130)).rates, [100, 156]);
  assert.deepEqual((await search(135, 1 / 135)).rates, [100, 115, 162]);
});

test("an earlier overload just above the extrapolated capacity confirms it", async () => {
  const { mean, rates } = await search(88, 1 / 88);
  near(mean, 88);
  assert.deepEqual(rates, [100, 25, 75]);
  assert.deepEqual((await search(80, 1 / 80)).rates, [100, 25, 68, 96]);
});

test("a limit in the protocol is bracketed to 3% by geometric bisection", async () => {
  for (const [limit, cost] of [
    [700, 0],
    [3, 0],
    [800, 0.001],
    [5000, 0.0002 / 3],
  ]) {
    const { low, mean, high } = await search(limit, cost);
    assert.ok(low < limit && limit <= high && high / low <= 1.03 && high / low > 1.014, `${low} to ${high}`);
    near(mean ** 2, low * high);
  }
  assert.deepEqual((await search(700, 0)).rates.slice(0, 5), [100, 3000, 548, 1282, 838]);
});

test("an extrapolation is discarded if the system sustains more", async () => {
  const batching = sampling(({ rate }) => [
    busyRun(Number(rate), Math.min(1, Number(rate) / 1000)),
    { state: Number(rate) < 1400 ? "steady" : "unstable" },
  ]);
  assert.deepEqual((await search(0, 0, batching)).rates, [100, 850, 1200, 1320, 1584]);
});

test("an unsettled run counts as sustained unless a resource never rests", async () => {
  const on = sampling(({ rate }) => [
    busyRun(1, 0),
    { state: "unsettled", isAtCapacity: Number(rate) > 400 },
  ]);
  near((await search(0, 0, on)).mean, 400, 0.015);
});

test("a system that sustains no rate, or every rate, has no capacity", async () => {
  // The last probes are at 100/4^6 and 100·30^4.
  await assert.rejects(search(0, 0), /no steady state even at 0.0244\/s/);
  await assert.rejects(search(2e9, 0), /no resource limits the system at 8/);
});

test("a probe has 2000 operations or twice the warm-up, but no more than a normal run", async () => {
  for (const [operations, warmUp, expected] of [
    [9000, 50, 2000],
    [9000, 1500, 3000],
    [500, 50, 500],
  ])
    await search(130, 1 / 130, {
      ...LIMITED,
      plan: (...given) => ({ ...LIMITED.plan(...given), operations, warmUp }),
      sample(plan, count) {
        assert.equal(plan.operations, expected);
        return LIMITED.sample(plan, count);
      },
    });
});

test("a model's capacity is its own output, or else the rate at which it becomes unstable", () => {
  const capacity = (stable: string, outputs = {}) =>
    Number(modeledCapacity(specOf("test", formula("limited", "S", stable, outputs)), STATION, {}));
  near(capacity("rho < 0.7"), 700, 5e-5);
  near(capacity("rho < 0.003"), 3, 5e-5);
  near(capacity("rho < 0.003", { capacity: "7 * S" }), 0.007);
  assert.deepEqual([capacity("rho < 0"), capacity("rho >= 0")], [0, Number.POSITIVE_INFINITY]);
  assert.equal(
    modeledCapacity({ ...specOf("test", MM1), protocols: [] }, STATION, {}),
    "mm1Latency does not model station",
  );
});

test("closed-loop clients have no rate to vary", () => {
  const closed: Subject = {
    ...STATION,
    workloadAt: () => ({
      ...STATION.workloadAt({}),
      arrivals: { process: "closed", clients: 1, think: { distribution: "deterministic", value: 0 } },
    }),
  };
  requireRate("test", STATION, {});
  assert.throws(() => requireRate("test", closed, {}), /needs an open-loop workload/);
});

test("the first probe is at a tenth of the capacity that the known demand allows", async () => {
  const on = sampling(({ rate }) => assert.fail(`probed ${rate}/s`));
  await assert.rejects(simulatedCapacity("test", on, STATION, { serviceTime: 0.005 }), /probed 20\/s/);
});
