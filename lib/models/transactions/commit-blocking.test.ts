import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { commitBlocking } from "./commit-blocking.ts";

const near = (a: number, b: number, relative = 1e-9): void =>
  assert.ok(Math.abs(a - b) <= relative * Math.abs(b), `${a} is not ${b}`);

test("with one coordinator, a transaction in its uncertainty window blocks for one repair time", () => {
  const of = commitBlocking({
    uncertaintyWindow: 0.01,
    timeToFailure: 1000,
    timeToRepair: 10,
    arrivalRate: 100,
  });
  near(of.unavailability, 10 / 1010);
  near(of.outageRate, 1 / 1000);
  near(of.blockedTime, 10);
  near(of.blockedShare, 1e-5, 1e-5);
  near(of.timeBlocked, (1 - Math.exp(-1)) * (10 / 1010));
});

/**
 * Returns the mean time to go from F + 1 nodes down to F, in the birth-death chain of failures and repairs.
 */
function untilDecided(f: number, fails: number, repairs: number): number {
  const n = 2 * f + 1;
  // With all nodes down, the next event is a repair. In other states, another failure may come first.
  let back = 1 / (n * repairs);
  for (let down = n - 1; down > f; down--) {
    const worse = (n - down) * fails;
    const better = down * repairs;
    back = (1 + worse * back) / better;
  }
  return back;
}

test("with several acceptors, the outage duration matches the chain of failures and repairs", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let i = 0; i < 50; i++) {
    const toleratedFaults = random.integer(6);
    const timeToFailure = 0.1 + 10 * random.uniform();
    const timeToRepair = 0.1 + random.uniform();
    const of = commitBlocking({ uncertaintyWindow: 0.01, timeToFailure, timeToRepair, toleratedFaults });
    near(of.blockedTime, untilDecided(toleratedFaults, 1 / timeToFailure, 1 / timeToRepair));
  }
});

test("tolerating more faults makes blocking rarer if nodes are mostly up", () => {
  const shares = [0, 1, 2, 5].map(
    (toleratedFaults) =>
      commitBlocking({ uncertaintyWindow: 0.01, timeToFailure: 1000, timeToRepair: 10, toleratedFaults })
        .blockedShare,
  );
  for (let i = 1; i < shares.length; i++) assert.ok(shares[i] < shares[i - 1] / 5, `${shares}`);
});
