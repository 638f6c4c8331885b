/**
 * Checks M/G/1 percentiles against published values, M/M/1, M/D/1, and a phase-type chain. Also measures the
 * error of the gamma approximation.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { distributionFrom, exponential, mixture } from "../../core/distributions.ts";
import { publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import { holds, near, within } from "./checks.fixture.ts";
import { md1 } from "./md1.ts";
import { mg1 } from "./mg1.ts";
import { mg1GammaQuantile, mg1Quantiles } from "./mg1-quantiles.ts";
import { mg1WaitDistribution } from "./mg1-wait.ts";
import { mm1 } from "./mm1.ts";

/** A hyperexponential with phase means 1/2 and 3, which gives mean 1 and scv 3. */
const TWO = distributionFrom({ distribution: "hyperexponential", p: [0.8, 0.2], means: [0.5, 3] });
/** A hyperexponential with balanced means and scv 4. */
const SCV4 = (() => {
  const p = (1 + Math.sqrt(3 / 5)) / 2;
  return distributionFrom({
    distribution: "hyperexponential",
    p: [p, 1 - p],
    means: [0.5 / p, 0.5 / (1 - p)],
  });
})();

/**
 * Integrates an exponentially decaying survival function over [0, ∞) with piecewise five-point
 * Gauss–Legendre.
 */
function area(survival: (t: number) => number, piece: number): number {
  const nodes = [0.04691007703066802, 0.23076534494715845, 0.5, 0.7692346550528415, 0.9530899229693319];
  const weights = [
    0.11846344252809454, 0.2393143352496832, 0.28444444444444444, 0.2393143352496832, 0.11846344252809454,
  ];
  let sum = 0;
  for (let i = 0; i < 2000; i++) {
    const part = nodes.reduce((all, x, k) => all + weights[k] * survival((i + x) * piece), 0) * piece;
    sum += part;
    if (part < 1e-13 * sum) break;
  }
  return sum;
}

slow("the waiting-time distribution integrates to the published Pollaczek–Khinchine means", () => {
  for (const row of publishedTable("queue_mg1_pk").rows.filter((r) => Number(r.rho) <= 0.9)) {
    const rho = Number(row.rho);
    within(area(mg1WaitDistribution("test", rho, SCV4).wait, 0.5), Number(row.Wq_MG1_cv2_4), 6e-6);
    within(area(mg1WaitDistribution("test", rho, exponential(1)).wait, 0.5), Number(row.Wq_MM1), 6e-6);
  }
});

slow("matches Tijms' conditional waiting-time percentiles for E2 and H2 service", () => {
  // Tijms, A First Course in Stochastic Models (2003), Table 9.2.2, p. 353, rows "exa". His η(p) is
  // conditional on waiting, so the overall level is 1 − (1 − p)ρ. The H2 phases follow his appendix, with scv
  // 2 and E[S³] = 15.
  const e2 = distributionFrom({ distribution: "erlang", shape: 2, mean: 1 });
  const h2 = distributionFrom({
    distribution: "hyperexponential",
    p: [0.5, 0.5],
    means: [1 / (2 + Math.SQRT2), 1 / (2 - Math.SQRT2)],
  });
  const printed = [
    { rho: 0.2, service: e2, eta: [0.25, 0.7, 2.06, 3.9, 5.73] },
    { rho: 0.5, service: e2, eta: [0.39, 1.09, 3.34, 6.54, 9.75] },
    { rho: 0.8, service: e2, eta: [0.91, 2.64, 8.52, 16.9, 25.4] },
    { rho: 0.2, service: h2, eta: [0.32, 1.2, 4.53, 9.3, 14.1] },
    { rho: 0.5, service: h2, eta: [0.54, 2.0, 7.12, 14.5, 21.8] },
    { rho: 0.8, service: h2, eta: [1.53, 5.14, 17.49, 35.2, 52.8] },
  ];
  for (const { rho, service, eta } of printed)
    for (const [i, p] of [0.2, 0.5, 0.9, 0.99, 0.999].entries()) {
      const probability = 1 - (1 - p) * rho;
      const { waitingTimeQuantile } = mg1Quantiles({ arrivalRate: rho, service, probability });
      within(waitingTimeQuantile, eta[i], eta[i] >= 10 ? 0.051 : 0.0051);
    }
});

test("reduces to M/M/1 and M/D/1, and treats a one-part mixture like its part", async () => {
  await fc.assert(
    fc.property(
      fc.double({ min: 0.02, max: 0.995, noNaN: true }),
      fc.double({ min: 0, max: 0.9999, noNaN: true }),
      (rho, probability) => {
        const given = { arrivalRate: rho * 100, probability };
        const one = mg1Quantiles({ ...given, service: exponential(0.01) });
        const poisson = mm1({ ...given, serviceTime: 0.01 });
        within(one.waitingTimeQuantile, poisson.waitingTimeQuantile, 1e-9 * poisson.responseTime);
        within(one.responseTimeQuantile, poisson.responseTimeQuantile, 1e-9 * poisson.responseTime);
        const constant = mg1Quantiles({ ...given, service: "10 ms" });
        near(constant.responseTimeQuantile, md1({ ...given, serviceTime: 0.01 }).responseTimeQuantile, 1e-9);
        near(constant.waitingTime, md1({ ...given, serviceTime: 0.01 }).waitingTime, 1e-12);
        const mixed = mg1Quantiles({ ...given, service: mixture([{ weight: 2, of: exponential(0.01) }]) });
        assert.deepEqual(mixed, one);
        // The gamma approximation is also exact for M/M/1.
        const gamma = mg1GammaQuantile({ ...given, service: exponential(0.01) });
        within(gamma.waitingTimeQuantile, poisson.waitingTimeQuantile, 1e-6 * poisson.responseTime);
      },
    ),
    { numRuns: 100, seed: 81 },
  );
});

/**
 * Returns P(W > t) for hyperexponential service with phase probabilities `p` and phase means `means`. The
 * wait is a geometric sum of residual service times, and so is phase-type (Neuts 1981, §3.2). Its chain is
 * solved by uniformization.
 */
function phaseSurvival(rho: number, p: readonly number[], means: readonly number[], t: number): number {
  const mean = p.reduce((sum, x, i) => sum + x * means[i], 0);
  const residual = p.map((x, i) => (x * means[i]) / mean);
  const top = Math.max(...means.map((m) => 1 / m));
  let state = residual.map((x) => rho * x);
  let weight = Math.exp(-top * t);
  let sum = 0;
  for (let k = 0; k < 4000; k++) {
    sum += weight * state.reduce((a, b) => a + b, 0);
    weight *= (top * t) / (k + 1);
    const ended = state.reduce((all, x, i) => all + x / means[i] / top, 0);
    state = state.map((x, i) => x * (1 - 1 / means[i] / top) + rho * ended * residual[i]);
  }
  return sum;
}

test("the inverted transform matches the phase-type waiting-time distribution far into the tail", () => {
  for (const rho of [0.1, 0.5, 0.9])
    for (const t of [0.05, 1, 7, 30, 100]) {
      const exact = phaseSurvival(rho, [0.8, 0.2], [0.5, 3], t);
      near(mg1WaitDistribution("test", rho, TWO).wait(t), exact, 1e-9);
    }
});

test("with Erlang service, wait and response match a calculation that counts exponential stages", () => {
  // Each job has three exponential stages, so the stage count is an M^[3]/M/1 queue. Its level-crossing
  // equation is λ·(p(n − 2) + p(n − 1) + p(n)) = μ·p(n + 1).
  const rho = 0.7;
  const arrival = rho;
  const piece = 3;
  const chance = [1 - rho];
  for (let n = 0; n < 400; n++) {
    let flow = 0;
    for (let k = Math.max(0, n - 2); k <= n; k++) flow += chance[k];
    chance.push((arrival * flow) / piece);
  }
  const later = (pieces: number, t: number): number => {
    let term = Math.exp(-piece * t);
    let sum = 0;
    for (let k = 0; k < pieces; k++) {
      sum += term;
      term *= (piece * t) / (k + 1);
    }
    return sum;
  };
  const law = mg1WaitDistribution(
    "test",
    rho,
    distributionFrom({ distribution: "erlang", shape: 3, mean: 1 }),
  );
  for (const t of [0.1, 1, 4, 12]) {
    near(
      law.wait(t),
      chance.reduce((sum, p, n) => sum + p * later(n, t), 0),
    );
    near(
      law.response(t),
      chance.reduce((sum, p, n) => sum + p * later(n + 3, t), 0),
    );
  }
});

test("quantiles grow with level and load, the response is at least the wait, and means match M/G/1", async () => {
  const shapes = fc.integer({ min: 1, max: 8 });
  await fc.assert(
    fc.property(
      fc.double({ min: 0.02, max: 0.97, noNaN: true }),
      fc.double({ min: 0, max: 0.99, noNaN: true }),
      shapes,
      (rho, probability, shape) => {
        const service = distributionFrom({ distribution: "erlang", shape, mean: 2 });
        const at = (p: number, load: number) =>
          mg1GammaQuantile({ arrivalRate: load / 2, service, probability: p });
        const here = at(probability, rho);
        holds(
          at(probability + 0.009, rho).waitingTimeQuantile >= here.waitingTimeQuantile,
          "a higher level gave a lower quantile",
        );
        holds(
          at(probability, rho * 1.02).waitingTimeQuantile >= here.waitingTimeQuantile * (1 - 1e-9),
          "more load gave a lower quantile",
        );
        near(
          here.waitingTime,
          mg1({ arrivalRate: rho / 2, serviceTime: 2, serviceScv: 1 / shape }).waitingTime,
          1e-12,
        );
        if (shape > 3) return;
        const exact = mg1Quantiles({ arrivalRate: rho / 2, service, probability });
        holds(exact.responseTimeQuantile >= exact.waitingTimeQuantile, "the response time is below the wait");
        const law = mg1WaitDistribution("test", rho / 2, service);
        near(law.response(exact.responseTimeQuantile), 1 - probability, 1e-8);
      },
    ),
    { numRuns: cases(1000), seed: 82 },
  );
});

test("the gamma approximation is within 4% of the exact 99th percentile for scv 1/8 to 4 and ρ 0.3 to 0.95", () => {
  for (const rho of [0.3, 0.6, 0.8, 0.95])
    for (const service of [distributionFrom({ distribution: "erlang", shape: 8, mean: 1 }), TWO, SCV4]) {
      const given = { arrivalRate: rho, service };
      const exact = mg1Quantiles(given).waitingTimeQuantile;
      const gamma = mg1GammaQuantile(given).waitingTimeQuantile;
      near(gamma, exact, 0.04);
    }
});

test("is finite near saturation, and rejects unsupported distributions by name", () => {
  const edge = mg1Quantiles({ arrivalRate: 1 - 1e-6, service: exponential(1) });
  near(edge.waitingTimeQuantile, edge.waitingTime * Math.log(100), 1e-5);
  assert.equal(mg1Quantiles({ arrivalRate: 1e-9, service: TWO }).waitingTimeQuantile, 0);
  const over = mg1Quantiles.evaluate({ arrivalRate: 2, service: TWO });
  assert.equal(!over.stable && over.reason, "unstable: utilisation 2.000 must be < 1");
  assert.throws(
    () => mg1Quantiles({ arrivalRate: 0.5, service: "pareto(minimum=1 s, shape=2.5)" }),
    /service must be exponential, erlang, hyperexponential, lognormal, or a mixture of them, got pareto/,
  );
  assert.throws(
    () => mg1GammaQuantile({ arrivalRate: 0.1, service: "pareto(minimum=1 s, shape=2.5)" }),
    /must have a finite third moment/,
  );
});
