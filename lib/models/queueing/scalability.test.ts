/**
 * Checks Little's law, Amdahl's law, the USL, and their fits against published numbers and synthetic data.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { randomStreams } from "../../core/random/random.ts";
import { publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import { fitAmdahl } from "./amdahl-fit.ts";
import { holds, near, within } from "./checks.fixture.ts";
import { amdahl, little, usl } from "./scalability.ts";
import { fitUsl, type UslPoint } from "./usl-fit.ts";

const dataset = (name: string): UslPoint[] =>
  publishedTable("usl_datasets")
    .rows.filter((row) => row.dataset === name)
    .map((row) => ({ nodes: Number(row.load), throughput: Number(row.throughput) }));

slow("matches published examples of Little's and Amdahl's laws, and the fits of the usl package", () => {
  // Little and Graves, "Little's law" (2008), §5.1: a wine rack holds 160 bottles and gets 8 per month, so
  // each stays 20 months.
  near(little({ arrivalRate: 8, responseTime: 20 }).inSystem, 160);
  // Hennessy and Patterson, Computer Architecture (5th ed. 2012), §1.9: making 40% of the work ten times
  // faster gives a speedup of 1.56.
  within(amdahl({ nodes: 10, contention: 0.6 }).speedup, 1.56, 5e-3);
  const fit = fitUsl(dataset("specsdm91"));
  const [row] = publishedTable("usl_fits").rows;
  near(fit.single, Number(row.gamma_X1), 1e-4);
  near(fit.contention, Number(row.alpha_contention), 1e-4);
  near(fit.coherency, Number(row.beta_coherency), 1e-4);
  near(fit.peakNodes ?? 0, Number(row.N_peak_published), 1e-4);
  near(usl({ nodes: 1, contention: 0.001, coherency: 0.00001 }).peakNodes, 316.0696, 1e-6);
  for (const { nodes, throughput } of dataset("synthetic_alpha0.02_beta0.02"))
    within(usl({ nodes, contention: 0.02, coherency: 0.02 }).throughput, throughput, 6e-5);
});

const constants = fc.record({
  single: fc.double({ min: 0.1, max: 1e5, noNaN: true }),
  contention: fc.double({ min: 0, max: 0.5, noNaN: true }).map((a) => (a < 1e-4 ? 0 : a)),
  coherency: fc.double({ min: 1e-6, max: 0.05, noNaN: true }),
});
const NODES = [1, 2, 4, 8, 16, 32, 64];

test("the USL reduces to Amdahl's law without coherency, and to linear scaling without contention too", async () => {
  await fc.assert(
    fc.property(constants, fc.integer({ min: 1, max: 1000 }), ({ single, contention }, nodes) => {
      if (contention > 0)
        near(
          usl({ nodes, contention, coherency: 1e-300 }).speedup,
          amdahl({ nodes, contention }).speedup,
          1e-12,
        );
      near(usl({ nodes, single, contention: 0, coherency: 1e-300 }).throughput, single * nodes, 1e-12);
      near(usl({ nodes: 1, single, contention, coherency: 0.1 }).throughput, single, 1e-12);
    }),
    { numRuns: cases(300), seed: 61 },
  );
});

test("USL throughput never exceeds its peak, and Amdahl's speedup stays below 1/α", async () => {
  await fc.assert(
    fc.property(constants, fc.double({ min: 1, max: 1000, noNaN: true }), (given, nodes) => {
      const here = usl({ ...given, nodes });
      holds(here.throughput <= here.peakThroughput * (1 + 1e-12), "above the peak");
      near(usl({ ...given, nodes: here.peakNodes }).throughput, here.peakThroughput, 1e-12);
      const serial = amdahl({ nodes, contention: given.contention || 0.01 });
      holds(
        serial.speedup <= serial.limit * (1 + 1e-12) && serial.efficiency <= 1 + 1e-12,
        "beyond Amdahl's limit",
      );
    }),
    { numRuns: cases(1000), seed: 62 },
  );
});

slow("fitting exact data recovers the parameters, including at the constraints", async () => {
  await fc.assert(
    fc.property(constants, ({ single, contention, coherency }) => {
      const points = NODES.map((nodes) => ({
        nodes,
        throughput: usl({ nodes, single, contention, coherency }).throughput,
      }));
      const fit = fitUsl(points);
      near(fit.single, single, 1e-6);
      within(fit.contention, contention, 1e-6);
      near(fit.coherency, coherency, 1e-3);
      const serial = NODES.map((nodes) => ({
        nodes,
        throughput: (single * nodes) / (1 + contention * (nodes - 1)),
      }));
      holds(fitUsl(serial).coherency < 1e-8, "no coherency is found in data that follow Amdahl's law");
    }),
    { numRuns: cases(15), seed: 63 },
  );
  const line = fitUsl(NODES.map((nodes) => ({ nodes, throughput: 3 * nodes ** 1.02 })));
  assert.deepEqual(
    [line.atBound, line.contention, line.coherency, line.peakNodes],
    [["contention", "coherency"], 0, 0, null],
  );
});

slow(
  "the fit is the constrained minimum on a fine grid, and heavily weighted points pull it toward them",
  () => {
    const points = dataset("raytracer");
    const fit = fitUsl(points);
    assert.deepEqual(fit.atBound, ["coherency"]);
    const left = (single: number, a: number, b: number): number =>
      points.reduce(
        (sum, { nodes: n, throughput }) =>
          sum + (throughput - (single * n) / (1 + a * (n - 1) + b * n * (n - 1))) ** 2,
        0,
      );
    near(left(fit.single, fit.contention, fit.coherency), fit.residualSquares, 1e-12);
    for (let i = 0; i <= 100; i++)
      for (let j = 0; j <= 100; j++)
        for (const b of [0, 1e-6, 1e-5, 1e-4])
          holds(
            left(18 + i * 0.08, 0.03 + j * 0.0006, b) >= fit.residualSquares * (1 - 1e-9),
            "no grid point fits better",
          );
    const heavy = fitUsl(points.map((point) => ({ ...point, weight: point.nodes === 64 ? 1e9 : 1 })));
    within((heavy.single * 64) / (1 + heavy.contention * 63 + heavy.coherency * 64 * 63), 310, 1e-3);
    const doubled = fitUsl([...points, ...points]);
    const weighted = fitUsl(points.map((point) => ({ ...point, weight: 2 })));
    near(doubled.contention, weighted.contention, 1e-6);
  },
);

slow(
  "fitAmdahl recovers exact parameters, finds the constrained minimum, and agrees with the USL interval for β",
  () => {
    for (const [single, contention] of [
      [20, 0.03],
      [1, 0.5],
      [7, 0],
    ]) {
      const fit = fitAmdahl(
        NODES.map((nodes) => ({ nodes, throughput: (single * nodes) / (1 + contention * (nodes - 1)) })),
      );
      near(fit.single, single, 1e-8);
      within(fit.contention, contention, 1e-8);
      if (contention > 0) near(fit.limit ?? 0, single / contention, 1e-6);
      else assert.equal(fit.limit, null);
    }
    // If the USL fit has β = 0, the two fits coincide.
    const open = dataset("raytracer");
    const serial = fitAmdahl(open);
    const both = fitUsl(open);
    near(serial.residualSquares, both.residualSquares, 1e-12);
    near(serial.contention, both.contention, 1e-6);
    const left = (points: readonly UslPoint[], single: number, a: number): number =>
      points.reduce(
        (sum, { nodes: n, throughput }) => sum + (throughput - (single * n) / (1 + a * (n - 1))) ** 2,
        0,
      );
    const fallen = dataset("specsdm91");
    const best = fitAmdahl(fallen);
    near(left(fallen, best.single, best.contention), best.residualSquares, 1e-12);
    for (let i = -50; i <= 50; i++)
      for (let j = -50; j <= 50; j++)
        holds(
          left(fallen, best.single * (1 + i / 500), best.contention * (1 + j / 500)) >=
            best.residualSquares * (1 - 1e-9),
          "no grid point fits better",
        );
    // Seven points leave four degrees of freedom, so t = 2.776 at 97.5% (Abramowitz and Stegun 1964, Table
    // 26.10).
    const full = fitUsl(fallen);
    const worse = (best.residualSquares / full.residualSquares - 1) * 4 > 2.776 ** 2;
    assert.equal(worse, full.intervals.coherency.low > 0);
    assert.throws(
      () => fitAmdahl([]),
      /^DomainError: fitAmdahl: points must be a list of at least 4 measurements, got \[\]$/,
    );
  },
);

slow("a confidence interval ends where the sum of squares has grown by the fraction t²/(n − 3)", () => {
  const points = dataset("specsdm91");
  const fit = fitUsl(points);
  const left = (a: number, b: number): number => {
    const f = points.map(({ nodes: n }) => n / (1 + a * (n - 1) + b * n * (n - 1)));
    const single =
      points.reduce((sum, p, i) => sum + p.throughput * f[i], 0) / f.reduce((sum, x) => sum + x * x, 0);
    return points.reduce((sum, p, i) => sum + (p.throughput - single * f[i]) ** 2, 0);
  };
  /** Minimizes over the other parameter by ternary search. */
  const least = (of: (x: number) => number, from: number, to: number): number => {
    let low = from;
    let high = to;
    for (let i = 0; i < 120; i++) {
      const third = (high - low) / 3;
      if (of(low + third) < of(high - third)) high -= third;
      else low += third;
    }
    return of(low);
  };
  // Seven points leave four degrees of freedom, so t = 2.776 at 97.5% (Abramowitz and Stegun 1964, Table
  // 26.10).
  const limit = fit.residualSquares * (1 + 2.776 ** 2 / 4);
  const { contention, coherency } = fit.intervals;
  for (const a of [contention.low, contention.high ?? 0])
    near(
      least((b) => left(a, b), 0, 1e-3),
      limit,
      1e-3,
    );
  for (const b of [coherency.low, coherency.high ?? 0])
    near(
      least((a) => left(a, b), 0, 0.2),
      limit,
      1e-3,
    );
});

slow("confidence intervals have about their nominal coverage, and are one-sided at a constraint", () => {
  const stream = randomStreams(64).stream("noise");
  const single = 100;
  const contention = 0.03;
  const coherency = 0.0005;
  const runs = cases(100);
  let held = 0;
  for (let k = 0; k < runs; k++) {
    const points = [1, 4, 8, 16, 24, 32, 48, 64].map((nodes) => ({
      nodes,
      throughput: usl({ nodes, single, contention, coherency }).throughput + 15 * stream.normal(),
    }));
    const { low, high } = fitUsl(points).intervals.contention;
    if (low <= contention && (high === null || contention <= high)) held++;
  }
  // The expected count is 95 of 100, with a standard deviation of 2.2. Allow four standard deviations.
  const least = Math.floor(0.95 * runs - 4 * Math.sqrt(0.95 * 0.05 * runs));
  holds(held >= least && held < 100, `${held} of ${runs} intervals contain the true value`);
  const { intervals } = fitUsl(dataset("raytracer"));
  assert.equal(intervals.coherency.low, 0);
  assert.equal(intervals.peakNodes.high, null);
  holds(
    (intervals.coherency.high ?? 0) > 0 && intervals.peakNodes.low > 64,
    "the data allow β > 0 and only a peak beyond 64 nodes",
  );
});

test("results are finite at extreme inputs, and errors explain why data cannot be fitted", () => {
  const far = usl({ nodes: 1e12, contention: 1, coherency: 1e-300 });
  near(far.speedup, 1, 1e-9);
  assert.equal(usl({ nodes: 5, contention: 0.2, coherency: 10 }).peakNodes, 1);
  near(amdahl({ nodes: 1e12, contention: 0.05 }).speedup, 20, 1e-9);
  assert.equal(little({ arrivalRate: 1e9, responseTime: 0 }).inSystem, 0);
  const refused = (points: UslPoint[], message: string): void => {
    assert.throws(
      () => fitUsl(points),
      (error) => error instanceof Error && error.message === message,
    );
  };
  refused(
    NODES.slice(0, 4).map((nodes) => ({ nodes, throughput: -nodes })),
    "fitUsl: points[0].throughput must be > 0, got -1",
  );
  refused(
    [1, 1, 2, 2].map((nodes) => ({ nodes, throughput: nodes })),
    "fitUsl: points must include at least 3 different node counts, got 2",
  );
  refused([], "fitUsl: points must be a list of at least 4 measurements, got []");
  assert.throws(
    () => usl({ nodes: 2, contention: -0.1, coherency: 0.1 }),
    /usl: contention must be >= 0 and <= 1, got -0.1/,
  );
});
