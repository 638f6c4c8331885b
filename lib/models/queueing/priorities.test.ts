/**
 * Checks M/G/1 priority queues against a published example, plain M/G/1, the conservation law, and solved
 * chains.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { type Jump, meanOver, stationary } from "./chain.fixture.ts";
import { holds, near, within } from "./checks.fixture.ts";
import { mg1 } from "./mg1.ts";
import { mg1Preemptive, mg1Priority } from "./mg1-priority.ts";

interface Classes {
  readonly arrivalRates: number[];
  readonly serviceTimes: number[];
  readonly serviceScvs: number[];
}

const classes: fc.Arbitrary<Classes> = fc
  .tuple(
    fc.array(
      fc.record({
        load: fc.double({ min: 0.01, max: 1, noNaN: true }),
        time: fc.double({ min: 0.01, max: 100, noNaN: true }),
        scv: fc.double({ min: 0, max: 9, noNaN: true }),
      }),
      { minLength: 1, maxLength: 5 },
    ),
    fc.double({ min: 0.05, max: 0.98, noNaN: true }),
  )
  .map(([list, rho]) => {
    const total = list.reduce((sum, { load }) => sum + load, 0);
    return {
      arrivalRates: list.map(({ load, time }) => (rho * load) / total / time),
      serviceTimes: list.map(({ time }) => time),
      serviceScvs: list.map(({ scv }) => scv),
    };
  });

test("matches a published example with two classes at one machine", () => {
  // An example based on Prabhu (1981), Table 4.4, taken from a secondary source. A workstation serves 12 lots
  // per hour and receives 1 urgent and 9 normal lots. Their response times are 9.545 and 32.27 minutes.
  const given = { arrivalRates: [1 / 60, 9 / 60], serviceTimes: [5, 5], serviceScvs: [1, 1] };
  within(mg1Priority(given).responseTime, 9.545, 1e-3);
  within(mg1Priority({ ...given, rank: 2 }).responseTime, 32.27, 5e-3);
  // No verifiable published value was found for preemption. The top class sees a plain M/M/1 queue, so use
  // Rossetti's pharmacy (open text, Example C.1), with a response time of half an hour.
  const window = { arrivalRates: [10, 1], serviceTimes: [1 / 12, 1 / 12], serviceScvs: [1, 1] };
  within(mg1Preemptive(window).responseTime, 0.5, 1e-12);
});

test("a single class is M/G/1, and so is the top class under preemption", async () => {
  await fc.assert(
    fc.property(classes, ({ arrivalRates, serviceTimes, serviceScvs }) => {
      const own = mg1({
        arrivalRate: arrivalRates[0],
        serviceTime: serviceTimes[0],
        serviceScv: serviceScvs[0],
      });
      const all = { arrivalRates, serviceTimes, serviceScvs };
      near(mg1Preemptive(all).responseTime, own.responseTime, 1e-11);
      const first = {
        arrivalRates: [arrivalRates[0]],
        serviceTimes: [serviceTimes[0]],
        serviceScvs: [serviceScvs[0]],
      };
      near(mg1Priority(first).waitingTime, own.waitingTime, 1e-11);
      near(
        mg1Preemptive(first).waitingTime,
        own.waitingTime,
        1e-11 * (1 + own.responseTime / own.waitingTime),
      );
    }),
    { numRuns: cases(1000), seed: 21 },
  );
});

test("priorities obey Kleinrock's conservation law, and lower priorities wait longer", async () => {
  await fc.assert(
    fc.property(classes, (given) => {
      const { arrivalRates, serviceTimes, serviceScvs } = given;
      const ranks = arrivalRates.map((_, i) => mg1Priority({ ...given, rank: i + 1 }));
      const rho = ranks[0].utilisation;
      const rest = arrivalRates.reduce(
        (sum, x, i) => sum + (x * serviceTimes[i] ** 2 * (1 + serviceScvs[i])) / 2,
        0,
      );
      const work = ranks.reduce(
        (sum, { waitingTime }, i) => sum + arrivalRates[i] * serviceTimes[i] * waitingTime,
        0,
      );
      near(work, (rho * rest) / (1 - rho), 1e-10);
      for (let i = 1; i < ranks.length; i++)
        holds(ranks[i].waitingTime >= ranks[i - 1].waitingTime, "a lower priority waits longer");
      const stretched = arrivalRates.map((_, i) => mg1Preemptive({ ...given, rank: i + 1 }));
      holds(
        stretched[0].responseTime <= ranks[0].responseTime * (1 + 1e-12),
        "preemption helps the top class",
      );
      near(stretched[0].inSystem, arrivalRates[0] * stretched[0].responseTime, 1e-12);
    }),
    { numRuns: cases(1000), seed: 22 },
  );
});

/** Number of states per class in the truncated Markov chains. */
const SIDE = 36;

test("two exponential classes match their Markov chains, with and without preemption", () => {
  const first = 0.2;
  const second = 0.15;
  const fast = 1;
  const slow = 0.8;
  const given = { arrivalRates: [first, second], serviceTimes: [1 / fast, 1 / slow], serviceScvs: [1, 1] };
  const index = (a: number, b: number): number => a * SIDE + b;
  const interrupting = stationary(SIDE * SIDE, SIDE, (state): readonly Jump[] => {
    const a = Math.floor(state / SIDE);
    const b = state % SIDE;
    return [
      ...(a + 1 < SIDE ? [[index(a + 1, b), first] as const] : []),
      ...(b + 1 < SIDE ? [[index(a, b + 1), second] as const] : []),
      ...(a > 0 ? [[index(a - 1, b), fast] as const] : b > 0 ? [[index(a, b - 1), slow] as const] : []),
    ];
  });
  near(
    mg1Preemptive(given).inSystem,
    meanOver(interrupting, (s) => Math.floor(s / SIDE)),
  );
  near(
    mg1Preemptive({ ...given, rank: 2 }).inSystem,
    meanOver(interrupting, (s) => s % SIDE),
  );
  // Without preemption, the state is (n1, n2, class in service). The class is 0 if the system is empty.
  const place = (a: number, b: number, who: number): number => 2 * index(a, b) + (a + b === 0 ? 0 : who);
  const waiting = stationary(2 * SIDE * SIDE, 2 * SIDE + 1, (state): readonly Jump[] => {
    const a = Math.floor(state / 2 / SIDE);
    const b = Math.floor(state / 2) % SIDE;
    const who = state % 2;
    // Impossible states are never entered. Give them an exit so that the solver can eliminate them.
    if (a + b === 0)
      return who === 1
        ? [[0, 1]]
        : [
            [place(1, 0, 0), first],
            [place(0, 1, 1), second],
          ];
    if ((who === 0 && a === 0) || (who === 1 && b === 0)) return [[place(a, b, 1 - who), 1]];
    const [left, right] = who === 0 ? [a - 1, b] : [a, b - 1];
    return [
      ...(a + 1 < SIDE ? [[place(a + 1, b, who), first] as const] : []),
      ...(b + 1 < SIDE ? [[place(a, b + 1, who), second] as const] : []),
      [place(left, right, left > 0 ? 0 : 1), who === 0 ? fast : slow],
    ];
  });
  near(
    mg1Priority(given).inSystem,
    meanOver(waiting, (s) => Math.floor(s / 2 / SIDE)),
  );
  near(
    mg1Priority({ ...given, rank: 2 }).inSystem,
    meanOver(waiting, (s) => Math.floor(s / 2) % SIDE),
  );
});

test("is finite near saturation, keeps a preemptive class stable when lower ones overload, and rejects invalid lists", () => {
  const given = { arrivalRates: [0.5, 0.5 - 1e-6], serviceTimes: [1, 1], serviceScvs: [4, 0] };
  near(mg1Priority({ ...given, rank: 2 }).waitingTime, 1.5 / 0.5 / 1e-6, 1e-5);
  const over = { ...given, arrivalRates: [0.5, 3] };
  near(mg1Preemptive(over).responseTime, 1 + (0.5 * 2.5) / 0.5);
  const low = mg1Preemptive.evaluate({ ...over, rank: 2 });
  assert.equal(!low.stable && low.reason, "unstable: upTo 3.500 must be < 1");
  const none = mg1Priority.evaluate(over);
  assert.equal(!none.stable && none.reason, "unstable: utilisation 3.500 must be < 1");
  const many = Array.from({ length: 10_000 }, () => 1);
  holds(
    Number.isFinite(
      mg1Priority({
        arrivalRates: many.map(() => 9.9e-5),
        serviceTimes: many,
        serviceScvs: many,
        rank: 10_000,
      }).waitingTime,
    ),
    "10,000 classes",
  );
  const refused = (input: object, message: string): void => {
    assert.throws(
      () => mg1Priority({ ...given, ...input }),
      (e) => e instanceof Error && e.message === message,
    );
  };
  refused({ arrivalRates: [0.5, -1] }, "mg1Priority: arrivalRates[1] must be > 0 1/s, got -1");
  refused(
    { serviceScvs: [1] },
    "mg1Priority: serviceScvs must have as many entries as arrivalRates (2), got 1",
  );
  refused({ rank: 3 }, "mg1Priority: rank must be at most the number of classes, 2, got 3");
  assert.throws(() => mg1Preemptive({ ...given, rank: 3 }), {
    message: "mg1Preemptive: rank must be at most the number of classes, 2, got 3",
  });
  refused({ serviceTimes: [] }, "mg1Priority: serviceTimes must be a list of 1 to 10000 numbers, got []");
});
