import assert from "node:assert/strict";
import { test } from "node:test";
import {
  copies,
  interval,
  PLAIN,
  type RunParts,
  runs,
  sample,
  spread,
  stub,
  T_OF_TWO_RUNS,
} from "../../measure/diagnosis/runs.fixture.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { MEAN, P90, targets } from "./sizing.fixture.ts";
import { checkTargets, compare, type Evidence, type TargetVerdict } from "./target-verdict.ts";

function check(texts: string[], each: RunParts | RunParts[], more: Partial<Evidence> = {}): TargetVerdict[] {
  const { summaries, system, operations } = runs(each);
  return checkTargets(
    { summaries, system, operations, control: null, lateServices: () => null, ...more },
    targets(...texts),
  );
}
/** Returns 100 latencies, of which `count` exceed 1 s. */
const slow = (count: number): number[] => [...copies(count, 2), ...copies(100 - count, 0.5)];
/** The 97.5th percentile of Student's t with seven degrees of freedom. */
const T_OF_EIGHT_RUNS = 2.364624;

test("a limit at either end of an asymmetric 95% interval leaves a doubt of 2.5%", () => {
  for (const n of [2, 8])
    for (const limit of [9, 15]) near(compare({ ...interval(10, 9, 15), n }, limit, true).doubt, 0.025, 1e-6);
});

test("with two runs, a limit one standard error away leaves the Cauchy tail of 25%", () => {
  near(compare(interval(10, 9, 10 + T_OF_TWO_RUNS), 11, false).doubt, 0.25, 1e-6);
});

test("the mean decides the verdict, and may equal the limit", () => {
  const passing = (isUpper: boolean) =>
    [9.9, 10, 10.1].filter((limit) => compare(interval(10, 9, 15), limit, isUpper).isMet);
  assert.deepEqual(passing(true), [10, 10.1]);
  assert.deepEqual(passing(false), [9.9, 10]);
  assert.deepEqual(compare(interval(10), 10, true), { isMet: true, doubt: 0 });
});

test("a run without a success leaves a latency target undecided, but not a throughput target", () => {
  const [latency, throughput] = check([MEAN, "throughput >= 90/s"], [{}, { ok: 0 }]);
  assert.deepEqual([latency.isMet, latency.doubt, latency.estimate], [false, 0.5, undefined]);
  assert.deepEqual([throughput.isMet, throughput.estimate?.mean], [true, 100]);
});

test("a mean target gets a 95% interval over the runs", () => {
  const [{ isMet, doubt, late }] = check(
    [MEAN],
    spread(0.8, 0.2).map((mean) => ({ values: [mean], load: null })),
  );
  assert.deepEqual([isMet, late], [true, undefined]);
  near(doubt, 0.025, 1e-6);
});

test("a p90 target allows 10% of the requests to be late", () => {
  const passing = (target: string) =>
    [9, 11].filter((count) => check([target], { values: slow(count) })[0].isMet);
  assert.deepEqual([passing(P90), passing("clientLatency.p90 >= 1 s")], [[9], [11]]);
  near(Number(check([P90], { values: slow(20) })[0].estimate?.mean), 2, 0.01);
});

test("lost requests count as late, except rejections that have an upper limit of their own", () => {
  const late = (...others: string[]) =>
    Number(check([P90, ...others], { values: slow(20), failed: 2000, unknown: 500 })[0].late?.mean);
  // 80% of the 7500 successful requests are in time.
  near(late(), 1 - 6000 / 10_000);
  near(late("failedShare <= 0.5"), 1 - 6000 / 8000);
  near(late("failedShare >= 0.1"), 1 - 6000 / 10_000);
  assert.deepEqual(check([P90, "failedShare <= 1"], { values: [], failed: 10_000 })[0].late?.mean, 1);
});

test("the variance of the late fraction is at least binomial", () => {
  const lateOf = (...counts: number[]) =>
    check(
      [P90],
      counts.map((count) => ({ values: slow(count) })),
    )[0].late;
  near(Number(lateOf(5, 5)?.high), 0.05 + T_OF_TWO_RUNS * Math.sqrt(0.09 / 10_000 / 2), 1e-6);
  near(Number(lateOf(4, 6)?.low), 0.05 - T_OF_TWO_RUNS * 0.01, 1e-6);
  near(Number(check([P90], [{ failed: 1 }, {}])[0].late?.halfWidth), Number(lateOf(5, 5)?.halfWidth));
});

test("runs that a search added leave the late fraction fewer degrees of freedom", () => {
  const counts = [4, 6, 4, 6, 4, 6, 4, 6, 5];
  const parts = counts.map((count, i) => ({
    values: slow(count),
    ...(i >= 5 && { isAdded: true as const }),
  }));
  // The standard deviation is 1%, and t(4) is 2.776445.
  near(Number(check([P90], parts)[0].late?.halfWidth), (2.776445 * 0.01) / 3, 1e-6);
});

test("from eight runs on, a control variate removes the noise that it explains", () => {
  const counts = [300, 901, 500, 1100, 700, 399, 1000, 700];
  const lateOf = (length: number, noise: (count: number) => number) => {
    const used = counts.slice(0, length);
    return check(
      [P90],
      used.map((failed) => ({ failed })),
      { lateServices: () => used.map(noise) },
    )[0].late;
  };
  const aboveFivePercent = (count: number): number => Math.round(count / 100) / 100 - 0.05;
  near(Number(lateOf(8, aboveFivePercent)?.mean), 0.05, 0.01);
  assert.ok(
    Number(lateOf(8, aboveFivePercent)?.halfWidth) < 0.5 * T_OF_EIGHT_RUNS * Math.sqrt(0.09 / 80_000),
  );
  near(Number(lateOf(7, aboveFivePercent)?.mean), 0.07);
  near(Number(lateOf(8, () => 0.01)?.mean), 0.07);
  const [constant] = check([P90], copies(8, {}), { lateServices: () => counts.map(aboveFivePercent) });
  near(Number(constant.late?.halfWidth), T_OF_EIGHT_RUNS * Math.sqrt(0.09 / 80_000), 1e-5);
});

test("all lost requests count against an endpoint, whose own count bounds the variance", () => {
  const lateOf = (parts: RunParts, ...others: string[]) =>
    check(["latency(cart).p90 <= 1 s", ...others], parts)[0].late;
  const cart = { observed: { "latency(cart)": sample(slow(20)) }, failed: 40, unknown: 60 };
  near(Number(lateOf(cart)?.mean), 1 - 80 / 200);
  near(Number(lateOf(cart, "failedShare <= 0.5")?.mean), 1 - 80 / 160);
  near(Number(lateOf(cart)?.halfWidth), T_OF_TWO_RUNS * Math.sqrt(0.09 / 100 / 2), 1e-6);
  assert.deepEqual([lateOf({})?.mean, lateOf({ unknown: 1 })?.mean], [0, 1]);
});

const lossOf = (texts: string[], system = PLAIN) =>
  check(texts, [{ failed: 100, unknown: 40 }, {}], { system }).at(texts.length);
const OTHER = "throughput <= 500/s";

test("losses are limited to 0.5% with a target on the mean latency, and to 1% otherwise", () => {
  assert.deepEqual([lossOf([MEAN])?.requirement.limit, lossOf([MEAN])?.isMet], [0.005, false]);
  for (const target of [OTHER, "clientLatency.p90 >= 1 ms"])
    assert.deepEqual([lossOf([target])?.requirement.limit, lossOf([target])?.isMet], [0.01, true]);
});

test("there is no implicit limit if nothing is lost or a target already penalizes losses", () => {
  assert.deepEqual([lossOf([MEAN, P90]), lossOf([MEAN, "throughput >= 1/s"])], [undefined, undefined]);
  assert.deepEqual(check([MEAN], {}).length, 1);
});

test("the implicit limit skips losses that have their own target or are normal replies", () => {
  const lost = (...given: Parameters<typeof lossOf>) => Number(lossOf(...given)?.estimate?.mean);
  const aborting = stub({ refuses: true });
  near(lost([OTHER]), 0.007);
  near(lost([MEAN, "failedShare <= 0.5"]), 0.002);
  near(lost([MEAN, "unansweredShare <= 0.5"]), 0.005);
  near(lost([OTHER], aborting), 0.002);
  near(lost([MEAN], aborting), 0.007);
});

test("the control variates of the runs estimate mean latencies only", () => {
  const control = { intervalOf: () => interval(7) } as unknown as Evidence["control"];
  const found = check([MEAN, P90, OTHER], { values: slow(0) }, { control });
  assert.deepEqual(
    found.map(({ estimate }) => estimate?.mean),
    [7, 0.5, 100],
  );
});

test("a percentile of a protocol's own metric is compared directly, and leaves losses to the implicit limit", () => {
  const requirement = { ...targets(P90)[0], reference: { measure: "wait", statistic: "p90" } } as const;
  const evidence = {
    ...runs({ observed: { wait: sample(slow(0)) }, own: { wait: 0.5 }, failed: 50 }),
    control: null,
    lateServices: () => null,
  };
  const [{ isMet, late }] = checkTargets(evidence, [requirement]);
  assert.deepEqual([isMet, late], [true, undefined]);
});
