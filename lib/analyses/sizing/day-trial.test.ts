import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { workload } from "../../core/spec/workloads.ts";
import { lan, startsAt } from "../../measure/diagnosis/runs.fixture.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { station } from "../../protocols/builders.ts";
import { inThisThread } from "../../runs/executor.ts";
import { slow } from "../../slow.fixture.ts";
import { longScheduleOf, runDayTrial } from "./day-trial.ts";
import type { SizingProblem } from "./decide.ts";
import { NO_FAILURE } from "./scenarios.ts";
import { crashOf, MEAN, P90, problem, source, targets } from "./sizing.fixture.ts";
import type { Trial } from "./trials.ts";

/** A queue in which no request waits, so that latencies are exponential with a mean of 10 ms. */
const queue = station({ network: lan(1), servers: 50, serviceTime: 0.01 });
const flat = (rate: number, seconds: number) =>
  workload.schedule([
    { at: 0, rate },
    { at: seconds, rate },
  ]);
const long = (requests: number, more: Partial<SizingProblem> = {}, system = queue) =>
  longScheduleOf(problem({ from: source(() => system, flat(requests / 100_000, 100_000)), ...more }));

/** Simulates a "day" of 200 requests. */
function dayOf(texts: string[], timeout: number | null = null, system = queue, load = 1): Promise<Trial> {
  const from = source(() => system, { ...flat(0.25, 800), timeout });
  return runDayTrial(
    from,
    {},
    { ...NO_FAILURE, load },
    targets(...texts),
    { meet: texts, seed: 1, workers: 1 },
    () => inThisThread,
  );
}

test("a schedule is long above two million requests", () => {
  startsAt(2e6, long);
  assert.deepEqual([long(2e6), longScheduleOf(problem())], [null, null]);
  assert.match(String(long(2.5e6)?.note), /all 2.5 million requests .* checked on samples/);
});

test("sampling needs targets that a day reports, no deadline, and no fault during the day", () => {
  assert.ok(long(3e6, { requirements: targets(MEAN, P90), failures: [() => [crashOf(0)]] })?.isSampled);
  for (const other of ["clientLatency.p95 <= 1 s", "commitLatency <= 1 s"])
    assert.match(String(long(3e6, { requirements: targets(MEAN, other) })?.note), /^Every run/);
  assert.deepEqual(
    long(3e6, { failures: [() => [crashOf(0)], () => [crashOf(0), { ...crashOf(0), within: 5 }]] })
      ?.isSampled,
    false,
  );
  for (const requests of [2.1e6, 4e8])
    assert.deepEqual(
      long(requests, {}, { ...queue, faults: [fault.crash({ node: 0, at: 60 })] })?.isSampled,
      false,
    );
});

slow(
  "the first upper limit on a percentile is decided by the fraction of late or lost requests",
  async () => {
    const { judgements, isMet } = await dayOf(
      [MEAN, "clientLatency.p50 >= 1 ms", "clientLatency.p90 <= 10 ms"],
      0.02,
    );
    assert.deepEqual([isMet, ...judgements.map((one) => one.isMet)], [false, true, true, false]);
    const { late } = judgements[2];
    assert.ok(late && late.low < late.mean && late.mean < late.high);
    near(late.mean, Math.exp(-1), 0.3);
    assert.ok(late.low > 0 && late.high < 1);
  },
);

test("without such a target, a day may lose 0.5% of its requests", async () => {
  const { judgements, isMet, lost } = await dayOf([MEAN], 0.02);
  assert.deepEqual([isMet, judgements[1].requirement.limit], [false, 0.005]);
  near(Number(lost), Math.exp(-2), 0.3);
});

test("a passing day's cost is scaled to a month", async () => {
  const { judgements, isMet, isWhole, monthlyCost } = await dayOf([MEAN], null, {
    ...queue,
    prices: { machineHour: 2 },
  });
  assert.deepEqual([isMet, isWhole, judgements.length], [true, true, 1]);
  near(Number(monthlyCost), 2 * 730, 0.01);
});

slow("a metric that a day does not report is an error, unless no request succeeded", async () => {
  await assert.rejects(dayOf(["throughput >= 1/s"]), /unknown day metric/);
  assert.deepEqual((await dayOf([MEAN], 1e-9)).isMet, false);
});

slow("the headroom check simulates a second day only if the first is inconclusive", async () => {
  const withLimit = (seconds: number, load: number) =>
    dayOf([`clientLatency <= ${seconds} s`], null, queue, load);
  for (const [load, days] of [
    [1, 1],
    [1.1, 2],
  ]) {
    const clear = await withLimit(1, load);
    const { mean } = clear.judgements[0].estimate ?? assert.fail();
    near((await withLimit(mean, load)).operations / clear.operations, days, 0.2);
  }
});

test("a proven overload takes no simulation", async () => {
  const from = source(() => queue, workload.poisson(6000));
  const { isMet, operations } = await runDayTrial(
    from,
    {},
    NO_FAILURE,
    targets(MEAN),
    { meet: MEAN, seed: 1 },
    () => assert.fail(),
  );
  assert.deepEqual([isMet, operations], [false, 0]);
});
