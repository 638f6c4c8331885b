/** Checks `forkJoin` against the published table, M/M/1, its bounds, and a solved two-queue Markov chain. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { cases } from "../../cases.fixture.ts";
import { publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import { type Jump, meanOver, stationary } from "./chain.fixture.ts";
import { holds, near, within } from "./checks.fixture.ts";
import { forkJoin } from "./fork-join.ts";
import { mm1 } from "./mm1.ts";

const rhos = fc.double({ min: 0.01, max: 0.999, noNaN: true });

test("matches every row of the published table, including the upper bound", () => {
  const { rows } = publishedTable("queue_forkjoin_nelson_tantawi");
  assert.ok(rows.length >= 15, "rows of the table");
  for (const row of rows) {
    const ours = forkJoin({ arrivalRate: Number(row.rho), serviceTime: 1, servers: Number(row.n) });
    within(ours.responseTime, Number(row.nelson_tantawi), 6e-5);
    within(ours.upperBound, Number(row.independent_upper_bound_Hn_T1), 6e-5);
  }
});

test("reduces to M/M/1 for one server, and to the mean maximum of n exponentials without load", async () => {
  await fc.assert(
    fc.property(rhos, fc.integer({ min: 2, max: 1000 }), (rho, servers) => {
      const given = { arrivalRate: rho * 50, serviceTime: 0.02 };
      near(forkJoin({ ...given, servers: 1 }).responseTime, mm1(given).responseTime, 1e-12);
      // The series Σ (−1)^(k+1) C(n, k)/k suffers cancellation, so integrate 1 − (1 − e^−t)ⁿ by Simpson's
      // rule.
      const idle = forkJoin({ arrivalRate: 1e-12, serviceTime: 1, servers });
      let sum = 0;
      for (let i = 0; i <= 4000; i++) {
        const f = -Math.expm1(servers * Math.log1p(-Math.exp(-i / 100)));
        sum += f * (i === 0 || i === 4000 ? 1 : i % 2 === 1 ? 4 : 2);
      }
      near(idle.responseTime, sum / 300, servers < 200 ? 1e-7 : 1e-5);
    }),
    { numRuns: 100, seed: 41 },
  );
});

test("the response time lies between its bounds and grows with servers and load", async () => {
  await fc.assert(
    fc.property(
      rhos,
      fc.integer({ min: 1, max: 31 }),
      fc.double({ min: 0.3, max: 0.99, noNaN: true }),
      (rho, n, less) => {
        const at = (arrivalRate: number, servers: number) =>
          forkJoin({ arrivalRate, serviceTime: 1, servers });
        const here = at(rho, n);
        holds(here.lowerBound <= here.responseTime * (1 + 1e-12), "below its lower bound");
        holds(here.responseTime <= here.upperBound * (1 + 1e-12), "above its upper bound");
        holds(here.responseTime < at(rho, n + 1).responseTime, "an extra server reduced the response time");
        holds(at(rho * less, n).responseTime < here.responseTime, "less load increased the response time");
        near(here.inSystem, rho * here.responseTime, 1e-12);
      },
    ),
    { numRuns: cases(1000), seed: 42 },
  );
});

slow("is exact for two servers, where the number of unfinished jobs is the longer queue's length", () => {
  const SIDE = 70;
  for (const rho of [0.2, 0.5, 0.65]) {
    const chain = stationary(SIDE * SIDE, SIDE + 1, (state): readonly Jump[] => {
      const a = Math.floor(state / SIDE);
      const b = state % SIDE;
      return [
        ...(a + 1 < SIDE && b + 1 < SIDE ? [[state + SIDE + 1, rho] as const] : []),
        ...(a > 0 ? [[state - SIDE, 1] as const] : []),
        ...(b > 0 ? [[state - 1, 1] as const] : []),
      ];
    });
    const inside = meanOver(chain, (s) => Math.max(Math.floor(s / SIDE), s % SIDE));
    near(forkJoin({ arrivalRate: rho, serviceTime: 1, servers: 2 }).inSystem, inside, 1e-9);
  }
});

test("is finite near saturation and reports instability at it", () => {
  const edge = forkJoin({ arrivalRate: 1 - 1e-6, serviceTime: 1, servers: 10_000 });
  holds(edge.responseTime > 1e6 && edge.responseTime <= edge.upperBound, "within bounds near saturation");
  const over = forkJoin.evaluate({ arrivalRate: 1, serviceTime: 1, servers: 2 });
  assert.equal(!over.stable && over.reason, "unstable: utilisation 1.000 must be < 1");
});
