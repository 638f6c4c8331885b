import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { saga } from "./saga.ts";

const near = (value: number, expected: number): void =>
  assert.ok(Math.abs(value - expected) <= 1e-12 * Math.abs(expected), `${value} is not ${expected}`);

test("the means match an enumeration of all outcomes", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let run = 0; run < 50; run++) {
    const list = () => Array.from({ length: 1 + (run % 6) }, () => 0.01 + random.uniform() * 0.9);
    const stepTimes = list();
    const failureShares = list();
    const compensationTimes = list();
    let commits = 0;
    let took = 0;
    let undoing = 0;
    for (let failed = 0; failed <= stepTimes.length; failed++) {
      const done = failureShares.slice(0, failed).reduce((share, p) => share * (1 - p), 1);
      const share = done * (failureShares[failed] ?? 1);
      const sum = (times: readonly number[]): number => times.reduce((a, b) => a + b, 0);
      const back = failed === stepTimes.length ? 0 : sum(compensationTimes.slice(0, failed));
      if (failed === stepTimes.length) commits = share;
      took += share * (sum(stepTimes.slice(0, failed + 1)) + back);
      undoing += share * back;
    }
    const of = saga({ stepTimes, failureShares, compensationTimes });
    near(of.commitShare, commits);
    near(of.sagaTime, took);
    near(of.compensationTime, undoing);
    near(of.timeToSuccess, took / commits);
  }
});

test("running the riskiest step first shortens the saga", () => {
  const alike = { stepTimes: [1, 1, 1], compensationTimes: [1, 1, 1] };
  const [first, last] = [
    [0.3, 0, 0],
    [0, 0, 0.3],
  ].map((failureShares) => saga({ ...alike, failureShares }).sagaTime);
  assert.ok(first < last);
});

test("rejects lists of different lengths and names them", () => {
  assert.throws(
    () => saga({ stepTimes: [1, 1], failureShares: [0], compensationTimes: [1, 1] }),
    /saga: failureShares must have as many entries as stepTimes \(2\), got 1/,
  );
});
