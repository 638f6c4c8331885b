/**
 * Checks GI/M/1, E_k/M/1, and D/M/1 against published tables, M/M/1, each other, and solved Markov chains.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { distributionFrom, toDistribution } from "../../core/distributions.ts";
import { publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import { type Jump, meanOver, stationary } from "./chain.fixture.ts";
import { holds, near, within } from "./checks.fixture.ts";
import { dM1, ekM1 } from "./ek-m1.ts";
import { kingman } from "./gg1.ts";
import { giM1 } from "./gi-m1.ts";
import { laplaceComplement } from "./laplace.ts";
import { mm1 } from "./mm1.ts";

const rhos = fc.double({ min: 0.02, max: 0.999, noNaN: true });
const levels = fc.double({ min: 0, max: 0.9999, noNaN: true });

test("round robin and paced arrivals match every row of the rr_vs_random table", () => {
  const { rows } = publishedTable("rr_vs_random");
  assert.ok(rows.length >= 5, "rows of the table");
  for (const row of rows) {
    const given = { arrivalRate: Number(row.rho), serviceTime: 1 };
    within(ekM1({ ...given, stages: 1 }).waitingTime, Number(row.Wq_random_MM1), 6e-5);
    within(ekM1({ ...given, stages: 2 }).waitingTime, Number(row.Wq_RR_2_servers_E2M1), 6e-5);
    within(ekM1({ ...given, stages: 5 }).waitingTime, Number(row.Wq_RR_5_E5M1), 6e-5);
    within(ekM1({ ...given, stages: 10 }).waitingTime, Number(row.Wq_RR_10_E10M1), 6e-5);
    within(dM1(given).waitingTime, Number(row.Wq_DM1), 6e-5);
  }
});

test("Erlang arrivals match Hillier and Yu's tables and a round-robin example with two servers", () => {
  // Both values come from the tests of the LINE solver. The first is E3/M/1 at ρ = 0.99, from Hillier and Yu,
  // Queueing Tables and Graphs (1981), not checked against the book. The second splits a Poisson stream of
  // rate 1.4 over two E2/M/1 servers.
  for (const [stages, rho, measure, printed] of [
    [3, 0.99, "inQueue", 65.1206],
    [2, 0.7, "inSystem", 1.8204],
  ] as const) {
    const interarrival = distributionFrom({ distribution: "erlang", shape: stages, mean: 1 / rho });
    within(giM1({ interarrival, serviceTime: 1 })[measure], printed, 5e-5);
    within(ekM1({ arrivalRate: rho, serviceTime: 1, stages })[measure], printed, 5e-5);
  }
});

test("E_k/M/1 reduces to M/M/1 and D/M/1, agrees with GI/M/1, and matches the closed form for two stages", async () => {
  await fc.assert(
    fc.property(rhos, levels, fc.integer({ min: 1, max: 50 }), (rho, probability, stages) => {
      const given = { arrivalRate: rho * 500, serviceTime: 0.002, probability };
      const erlang = ekM1({ ...given, stages: 1 });
      const poisson = mm1(given);
      near(erlang.waitingTime, poisson.waitingTime);
      within(erlang.waitingTimeQuantile, poisson.waitingTimeQuantile, 1e-10 * poisson.responseTime);
      near(
        erlang.responseTimeQuantile,
        poisson.responseTimeQuantile,
        1e-10 / (1 - rho) + 1e-300 / (probability + 1e-300),
      );
      near(ekM1({ ...given, stages: 1e6 }).responseTime, dM1(given).responseTime, 1e-5);
      const spec = { distribution: "erlang", shape: stages, mean: 1 / given.arrivalRate } as const;
      const general = giM1({ interarrival: distributionFrom(spec), serviceTime: 0.002, probability });
      near(general.responseTime, ekM1({ ...given, stages }).responseTime, 1e-11 / (1 - rho));
      // Dividing the root 1 out of σ = (2ρ/(2ρ + 1 − σ))² leaves σ² − (1 + 4ρ)σ + 4ρ² = 0.
      const b = 1 + 4 * rho;
      const sigma = (8 * rho * rho) / (b + Math.sqrt(b * b - 16 * rho * rho));
      near(ekM1({ ...given, stages: 2 }).waitProbability, sigma, 1e-10);
    }),
    { numRuns: cases(300), seed: 31 },
  );
});

test("the wait falls with more regular arrivals and rises with load, and Kingman's bound and Little's law hold", async () => {
  await fc.assert(
    fc.property(
      rhos,
      fc.integer({ min: 1, max: 60 }),
      fc.double({ min: 0.5, max: 0.99, noNaN: true }),
      (rho, stages, less) => {
        const given = { arrivalRate: rho, serviceTime: 1 };
        const here = ekM1({ ...given, stages });
        const smoother = ekM1({ ...given, stages: stages + 1 });
        holds(
          smoother.waitingTime <= here.waitingTime * (1 + 1e-12),
          "an extra stage does not increase the wait",
        );
        holds(
          dM1(given).waitingTime <= smoother.waitingTime * (1 + 1e-12),
          "paced arrivals have the shortest wait",
        );
        holds(
          ekM1({ ...given, arrivalRate: rho * less, stages }).waitingTime < here.waitingTime,
          "less load reduces the wait",
        );
        const bound = kingman({ ...given, arrivalScv: 1 / stages, serviceScv: 1 }).waitingTimeBound;
        holds(here.waitingTime <= bound * (1 + 1e-9), "the wait is within Kingman's bound");
        near(here.inSystem - here.inQueue, rho, 1e-9 / (1 - rho));
      },
    ),
    { numRuns: cases(1000), seed: 32 },
  );
});

test("GI/M/1 matches its Markov chain for hyperexponential and Erlang arrivals", () => {
  const SIZE = 400;
  // State 2n + i has n requests and arrival phase i. The phase ends at rate rates[i] with an arrival, and the
  // next phase is 0 with probability p.
  const p = 0.3;
  const rates = [0.4, 1.9];
  const mean = p / rates[0] + (1 - p) / rates[1];
  const serviceTime = 0.75 * mean;
  const chain = stationary(2 * SIZE, 3, (state): readonly Jump[] => {
    const n = Math.floor(state / 2);
    const i = state % 2;
    const up = Math.min(n + 1, SIZE - 1);
    return [
      [2 * up, rates[i] * p],
      [2 * up + 1, rates[i] * (1 - p)],
      ...(n > 0 ? [[state - 2, 1 / serviceTime] as const] : []),
    ];
  });
  const ours = giM1({
    interarrival: { distribution: "hyperexponential", p: [p, 1 - p], means: rates.map((r) => 1 / r) },
    serviceTime,
  });
  near(
    ours.inSystem,
    meanOver(chain, (s) => Math.floor(s / 2)),
  );
  // To get the distribution that arrivals see, weight each state by its arrival rate.
  const flow = meanOver(chain, (s) => rates[s % 2]);
  near(ours.waitProbability, meanOver(chain, (s) => (s > 1 ? rates[s % 2] : 0)) / flow);
  // For Erlang arrivals, the state is 4n + stage.
  const erlang = stationary(4 * SIZE, 4, (state): readonly Jump[] => {
    const next = state % 4 === 3 ? Math.min(state + 1, 4 * SIZE - 4) : state + 1;
    return [[next, 4 * 0.8], ...(state >= 4 ? [[state - 4, 1] as const] : [])];
  });
  near(
    ekM1({ arrivalRate: 0.8, serviceTime: 1, stages: 4 }).inSystem,
    meanOver(erlang, (s) => Math.floor(s / 4)),
  );
});

test("the D/M/1 waiting-time quantile inverts the distribution that arrivals see", () => {
  // An arrival finds n requests with probability (1 − σ)σⁿ, and then waits for n exponential service times.
  const given = { arrivalRate: 0.85, serviceTime: 1, probability: 0.97 };
  const { waitProbability: sigma, waitingTimeQuantile: t } = dM1(given);
  near(Math.exp(-(1 - sigma) / 0.85), sigma, 1e-12);
  let above = 0;
  let term = Math.exp(-t);
  let sum = 0;
  for (let n = 1; n < 400; n++) {
    // P(n exponentials last longer than t) = P(fewer than n events by t).
    sum += term;
    term *= t / n;
    above += (1 - sigma) * sigma ** n * sum;
  }
  near(above, 0.03);
});

slow("the numerical Laplace transform matches closed forms and averages over quantiles", () => {
  for (const s of [1e-6, 0.01, 1, 30, 1e4]) {
    // A Weibull with shape 1 is exponential, so the quadrature can be compared with a closed form.
    near(laplaceComplement({ distribution: "weibull", shape: 1, scale: 2 }, s), (2 * s) / (1 + 2 * s), 1e-10);
    const of = { distribution: "exponential", mean: 2 } as const;
    near(laplaceComplement({ distribution: "shifted", of, by: 1 }, s), 1 - Math.exp(-s) / (1 + 2 * s), 1e-9);
  }
  for (const text of [
    "lognormal(p50=1 s, p99=6 s)",
    "uniform(min=0 ms, max=2000 ms)",
    "pareto(minimum=1 s, shape=2.5)",
  ]) {
    const law = toDistribution("test", text);
    for (const s of [0.1, 1, 5]) {
      // Approximate E[e^(−sX)] by the mean over 200,000 equally spaced quantiles.
      let sum = 0;
      for (let i = 0; i < 200_000; i++) sum += Math.exp(-s * law.quantile((i + 0.5) / 200_000));
      within(laplaceComplement(law.spec, s), 1 - sum / 200_000, 1e-5);
    }
  }
});

test("results are finite near saturation, and invalid input is rejected", () => {
  const edge = { arrivalRate: 1 - 1e-6, serviceTime: 1 };
  near(dM1(edge).waitingTime, 0.5e6, 1e-4);
  near(ekM1({ ...edge, stages: 10_000 }).waitingTime, 0.5e6, 1e-3);
  near(
    giM1({ interarrival: { distribution: "exponential", mean: 1 + 1e-6 }, serviceTime: 1 }).waitingTime,
    1e6,
    1e-4,
  );
  const rare = dM1({ arrivalRate: 1e-9, serviceTime: 1 });
  assert.deepEqual([rare.waitProbability, rare.waitingTime, rare.waitingTimeQuantile], [0, 0, 0]);
  const over = ekM1.evaluate({ arrivalRate: 1.2, serviceTime: 1, stages: 3 });
  assert.equal(!over.stable && over.reason, "unstable: utilisation 1.200 must be < 1");
  assert.throws(
    () => giM1({ interarrival: "pareto(minimum=1 s, shape=0.9)", serviceTime: 1 }),
    /interarrival must be >= 0 s with a finite mean/,
  );
});
