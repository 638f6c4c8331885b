import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { slow } from "../../slow.fixture.ts";
import { deterministicOrder } from "./deterministic-order.ts";

const near = (value: number, expected: number, relative: number): void =>
  assert.ok(Math.abs(value - expected) <= relative * Math.abs(expected), `${value} is not ${expected}`);

/** Simulates the mean wait for one key whose Poisson arrivals are released at the end of each epoch. */
function simulatedWait(arrivalRate: number, epoch: number, holdTime: number, count: number): number {
  const random = new RandomStream(1, 2, 3, 4);
  let arrival = 0;
  let free = 0;
  let waited = 0;
  for (let i = 0; i < count; i++) {
    arrival -= Math.log(1 - random.uniform()) / arrivalRate;
    const ordered = Math.ceil(arrival / epoch) * epoch;
    const begins = Math.max(ordered, free);
    waited += begins - ordered;
    free = begins + holdTime;
  }
  return waited / count;
}

slow("the hot-key wait is within 2% of simulation, for epochs longer and shorter than a transaction", () => {
  for (const [utilisation, holdTime] of [
    [0.3, 0.001],
    [0.8, 0.0037],
    [0.8, 0.025],
  ]) {
    const hotRate = utilisation / holdTime;
    const { hotWaitingTime } = deterministicOrder({ arrivalRate: 100 * hotRate, holdTime, hotShare: 0.01 });
    near(hotWaitingTime, simulatedWait(hotRate, 0.01, holdTime, 2e6), 0.02);
  }
});

test("with very short epochs, the hot key is an M/D/1 queue", () => {
  const holdTime = 0.01;
  const utilisation = 0.6;
  const given = { arrivalRate: utilisation / holdTime, holdTime, hotShare: 1, epoch: 1e-6 };
  near(deterministicOrder(given).hotWaitingTime, (utilisation / (2 * (1 - utilisation))) * holdTime, 1e-3);
});

test("the throughput limit does not depend on the epoch length, and there is no steady state at the limit", () => {
  const given = { holdTime: 0.002, hotShare: 0.1 };
  const ceilings = [0.001, 0.1].map((epoch) => deterministicOrder({ arrivalRate: 1, epoch, ...given }));
  for (const { throughputMax } of ceilings) near(throughputMax, 5000, 1e-12);
  assert.equal(deterministicOrder.evaluate({ arrivalRate: 5000, ...given }).stable, false);
});
