import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { allenCunneen } from "./allen-cunneen.ts";
import { kingman, kraemerLangenbachBelz, marchal } from "./gg1.ts";
import { mg1 } from "./mg1.ts";
import { mm1 } from "./mm1.ts";
import { mmc } from "./mmc.ts";

const near = (actual: number, expected: number, relative = 1e-11): void =>
  assert.ok(
    Math.abs(actual - expected) <= relative * Math.abs(expected),
    `got ${actual}, expected ${expected} within ${relative}`,
  );

const models = [kingman, marchal, kraemerLangenbachBelz];
const rhos = fc.double({ min: 0.01, max: 0.999, noNaN: true });
const scvs = fc.double({ min: 0, max: 20, noNaN: true }).map((scv) => (scv < 1e-6 ? 0 : scv));

/**
 * Returns the exact mean wait of GI/M/1 with unit service time, σ/(1 − σ). Bisection finds the root σ < 1 of
 * σ = A*(1 − σ), where A* is the Laplace transform of the interarrival time (Kleinrock 1975, §6.4).
 */
function exponentialServiceWait(transform: (s: number) => number): number {
  let low = 0;
  let high = 1 - 1e-9;
  for (let i = 0; i < 100; i++) {
    const middle = (low + high) / 2;
    if (transform(1 - middle) > middle) low = middle;
    else high = middle;
  }
  return low / (1 - low);
}

/** Returns the scv and Laplace transform of several interarrival distributions with rate rho. */
function arrivals(rho: number): readonly (readonly [scv: number, transform: (s: number) => number])[] {
  // A two-phase hyperexponential in which each phase contributes half of the mean.
  const scv = 4;
  const p = (1 + Math.sqrt((scv - 1) / (scv + 1))) / 2;
  return [
    [0, (s) => Math.exp(-s / rho)],
    [1 / 2, (s) => (1 + s / (2 * rho)) ** -2],
    [1 / 5, (s) => (1 + s / (5 * rho)) ** -5],
    [1, (s) => rho / (rho + s)],
    [scv, (s) => p / (1 + s / (2 * p * rho)) + (1 - p) / (1 + s / (2 * (1 - p) * rho))],
  ];
}

test("Marchal's formula matches three course examples, and Kingman's matches a queueing-network example", () => {
  // Examples from an operations research course, with a mean interarrival time of 10 and a mean service time
  // of 8. The values are quoted in the description of a student program (DentalQueueSim) and were not checked
  // against the book.
  for (const [arrivalScv, serviceScv, inQueue, waitingTime] of [
    [1, 1, 3.2, 32],
    [1, 1 / 192, 1.608, 16.08], // Service is uniform from 7 to 9.
    [0.2, 25 / 64, 0.801, 8.01], // The variances are 20 and 25.
  ]) {
    const ours = marchal({ arrivalRate: 0.1, serviceTime: 8, arrivalScv, serviceScv });
    near(ours.inQueue, inQueue, 5e-4 / inQueue);
    near(ours.waitingTime, waitingTime, 5e-3 / waitingTime);
    // Kraemer and Langenbach-Belz agree for Poisson arrivals. No published value was found for other cases.
    if (arrivalScv !== 1) continue;
    const theirs = kraemerLangenbachBelz({ arrivalRate: 0.1, serviceTime: 8, arrivalScv, serviceScv });
    near(theirs.waitingTime, waitingTime, 5e-3 / waitingTime);
  }
  // A server receives every second job of a Poisson stream. A test of the LINE solver's QNA method gives
  // 1.9250 jobs. The exact value is 1.8204 (see `renewal-queues.test.ts`).
  const dealt = kingman({ arrivalRate: 0.7, serviceTime: 1, arrivalScv: 1 / 2, serviceScv: 1 });
  near(0.7 * dealt.responseTime, 1.925);
});

test("all G/G/1 approximations are exact for M/G/1, and grow with load and arrival variability", async () => {
  await fc.assert(
    fc.property(
      rhos,
      scvs,
      scvs,
      fc.double({ min: 0.5, max: 0.999, noNaN: true }),
      (rho, arrivalScv, serviceScv, less) => {
        const given = { arrivalRate: rho * 1000, serviceTime: 0.001, arrivalScv, serviceScv };
        const exact = mg1({ arrivalRate: rho * 1000, serviceTime: 0.001, serviceScv }).waitingTime;
        for (const model of models) {
          near(model({ ...given, arrivalScv: 1 }).waitingTime, exact);
          const here = model(given);
          near(here.inQueue, given.arrivalRate * here.waitingTime);
          near(here.responseTime, here.waitingTime + 0.001);
          const not = (what: string, other: number): void =>
            assert.ok(
              other <= here.waitingTime * (1 + 1e-12),
              `${model.id}: less ${what} increased the wait`,
            );
          not("load", model({ ...given, arrivalRate: given.arrivalRate * less }).waitingTime);
          not("arrival variability", model({ ...given, arrivalScv: arrivalScv * less }).waitingTime);
          assert.ok(here.waitingTime >= 0);
        }
        const plain = kingman(given);
        assert.ok(kraemerLangenbachBelz(given).waitingTime <= plain.waitingTime * (1 + 1e-12));
        assert.ok(marchal(given).waitingTime <= plain.waitingTimeBound * (1 + 1e-12));
      },
    ),
    { numRuns: cases(400), seed: 1 },
  );
});

test("Kingman's bound holds for GI/M/1, and Marchal's formula is a scaled version of it", () => {
  for (const rho of [0.1, 0.3, 0.5, 0.7, 0.9, 0.99]) {
    for (const [arrivalScv, transform] of arrivals(rho)) {
      const given = { arrivalRate: rho, serviceTime: 1, arrivalScv, serviceScv: 1 };
      const exact = exponentialServiceWait(transform);
      const { waitingTimeBound } = kingman(given);
      assert.ok(waitingTimeBound >= exact * (1 - 1e-9), `${waitingTimeBound} < ${exact}`);
      // Kingman states the bound in terms of the variances of interarrival and service times.
      near(waitingTimeBound, (rho * (arrivalScv / (rho * rho) + 1)) / (2 * (1 - rho)));
      near(marchal(given).waitingTime, (waitingTimeBound * 2) / (1 / (rho * rho) + 1));
      if (arrivalScv === 1) near(exact, mm1({ arrivalRate: rho, serviceTime: 1 }).waitingTime, 1e-6);
      // In heavy traffic, all approximations converge to the exact value.
      if (rho === 0.99) for (const model of models) near(model(given).waitingTime, exact, 0.02);
    }
  }
});

test("at loads from 0.5, Kraemer and Langenbach-Belz are within 1% of D/M/1 and 9% of other GI/M/1, unlike Kingman", () => {
  for (const rho of [0.5, 0.7, 0.9]) {
    for (const [arrivalScv, transform] of arrivals(rho)) {
      const given = { arrivalRate: rho, serviceTime: 1, arrivalScv, serviceScv: 1 };
      const exact = exponentialServiceWait(transform);
      near(kraemerLangenbachBelz(given).waitingTime, exact, arrivalScv === 0 ? 0.01 : 0.09);
      if (rho === 0.5 && arrivalScv === 0) assert.ok(kingman(given).waitingTime > 1.5 * exact);
    }
  }
  // Check both branches of the correction at ρ = 1/2: −2/3·(1 − C²)²/(C² + 1) and −(C² − 1)/2/(C² + 4).
  const half = { arrivalRate: 0.5, serviceTime: 1, serviceScv: 1 };
  near(
    kraemerLangenbachBelz({ ...half, arrivalScv: 0.25 }).waitingTime,
    0.625 * Math.exp((-2 / 3) * (0.5625 / 1.25)),
  );
  near(kraemerLangenbachBelz({ ...half, arrivalScv: 4 }).waitingTime, 2.5 * Math.exp(-3 / 16));
});

test("there is no wait without variability, and all approximations agree near saturation", () => {
  for (const model of models) {
    const none = model({ arrivalRate: 0.7, serviceTime: 1, arrivalScv: 0, serviceScv: 0 });
    assert.deepEqual([none.waitingTime, none.inQueue, none.responseTime], [0, 0, 1]);
    const edge = model({ arrivalRate: 1 - 1e-6, serviceTime: 1, arrivalScv: 3, serviceScv: 2 });
    near(edge.waitingTime, 2.5e6, 1e-5);
  }
});

test("allenCunneen reduces to M/M/c, to M/G/1 and Kingman for one server, and to half of M/M/c for constant service", async () => {
  await fc.assert(
    fc.property(rhos, scvs, scvs, fc.integer({ min: 1, max: 64 }), (rho, arrivalScv, serviceScv, servers) => {
      const many = { arrivalRate: rho * servers, serviceTime: 1, servers };
      const approximate = allenCunneen({ ...many, arrivalScv: 1, serviceScv: 1 });
      const exact = mmc(many);
      near(approximate.waitProbability, exact.waitProbability);
      near(approximate.waitingTime, exact.waitingTime);
      near(approximate.inSystem, exact.inSystem);
      near(allenCunneen({ ...many, arrivalScv: 1, serviceScv: 0 }).inQueue, exact.inQueue / 2);
      const one = { arrivalRate: rho, serviceTime: 1 };
      near(
        allenCunneen({ ...one, servers: 1, arrivalScv: 1, serviceScv }).waitingTime,
        mg1({ ...one, serviceScv }).waitingTime,
      );
      near(
        allenCunneen({ ...one, servers: 1, arrivalScv, serviceScv }).waitingTime,
        kingman({ ...one, arrivalScv, serviceScv }).waitingTime,
        1e-10,
      );
      const all = { arrivalScv, serviceScv, servers, serviceTime: 1 };
      const here = allenCunneen({ ...all, arrivalRate: rho * servers });
      assert.ok(allenCunneen({ ...all, arrivalRate: rho * servers * 0.9 }).waitingTime <= here.waitingTime);
      near(here.inSystem, here.inQueue + rho * servers);
    }),
    { numRuns: cases(300), seed: 2 },
  );
});

test("allenCunneen scales M/M/c correctly with 100,000 servers at utilization 1 - 1e-6", () => {
  const many = { arrivalRate: 1e5 * (1 - 1e-6), serviceTime: 1, servers: 100_000 };
  near(
    allenCunneen({ ...many, arrivalScv: 3, serviceScv: 2 }).waitingTime,
    2.5 * mmc(many).waitingTime,
    1e-12,
  );
});

test("overload is reported as unstable, and errors name the invalid input", () => {
  const over = { arrivalRate: 1.2, serviceTime: 1, arrivalScv: 1, serviceScv: 1 };
  for (const answer of [
    ...models.map((model) => model.evaluate(over)),
    allenCunneen.evaluate({ ...over, servers: 1 }),
  ]) {
    assert.equal(!answer.stable && answer.reason, "unstable: utilisation 1.200 must be < 1");
  }
  const fine = { arrivalRate: 0.5, serviceTime: 1, arrivalScv: 1, serviceScv: 1 };
  const refused = (call: () => unknown, message: string): void => {
    assert.throws(call, (error) => error instanceof Error && error.message === message);
  };
  refused(() => kingman({ ...fine, arrivalScv: -0.1 }), "kingman: arrivalScv must be >= 0, got -0.1");
  refused(() => marchal({ ...fine, serviceTime: 0 }), "marchal: serviceTime must be > 0 s, got 0");
  refused(
    () => kraemerLangenbachBelz({ ...fine, arrivalRate: Number.NaN }),
    "kraemerLangenbachBelz: arrivalRate must be > 0 1/s, got NaN",
  );
  refused(
    () => allenCunneen({ ...fine, servers: 0 }),
    "allenCunneen: servers must be an integer >= 1 and <= 1000000, got 0",
  );
  refused(
    () => allenCunneen({ ...over, servers: 1 }),
    "allenCunneen: unstable, utilisation 1.200 must be < 1",
  );
});
