/**
 * Compares the intervals of `simulateDay` with a plain full simulation of 20 random days.
 *
 * The criteria:
 * - On at least 17 days, all intervals cover the full simulation. With a true coverage of 95%, this fails with
 *   a probability of 2%. A day that was cut short counts as a miss.
 * - At least 15 days are sampled, so that the test does not merely compare full simulations.
 * - No interval has zero width, and the median half-width of the mean latency is at most 25%.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { networks } from "../../core/spec/networks.ts";
import { workload } from "../../core/spec/workloads.ts";
import { balancer } from "../../protocols/builders.ts";
import { PIECE, plainRun, randomDay } from "./random-days.fixture.ts";
import { simulateDay } from "./simulate-day.ts";

const FIRST_SEED = 2001;
const DAYS = 20;

test("on at least 17 of 20 random days, all intervals cover a full simulation", async (context) => {
  const byMetric = new Map<string, { covered: number; days: number }>();
  const widths: number[] = [];
  let covered = 0;
  let sampled = 0;
  let cut = 0;
  for (let seed = FIRST_SEED; seed < FIRST_SEED + DAYS; seed++) {
    const day = randomDay(seed);
    const { label, ...options } = day;
    const { measures, warnings, isFull } = await simulateDay({
      ...options,
      piece: PIECE,
      seed,
      workers: 1,
      progress: false,
    });
    const isCut = warnings.some(({ kind }) => kind === "short-run" || kind === "unfinished");
    let isCovered = !isCut;
    for (const [name, truth] of Object.entries(plainRun(day, 1e6 + seed))) {
      if (Number.isNaN(truth)) continue;
      const { low, high } = measures[name];
      assert.ok(high > low, `seed ${seed}: ${name} has no width`);
      const holds = !isCut && low <= truth && truth <= high;
      const counts = byMetric.get(name) ?? { covered: 0, days: 0 };
      byMetric.set(name, { covered: counts.covered + Number(holds), days: counts.days + 1 });
      if (!holds) context.diagnostic(`seed ${seed} (${label}): ${name} is ${truth}, not ${low} to ${high}`);
      isCovered &&= holds;
    }
    covered += Number(isCovered);
    sampled += Number(!isFull);
    cut += Number(isCut);
    widths.push(measures["clientLatency"].halfWidth / measures["clientLatency"].mean);
  }
  const width = widths.sort((a, b) => a - b)[DAYS / 2];
  for (const [name, counts] of byMetric) context.diagnostic(`${name}: ${counts.covered} of ${counts.days}`);
  const summary = `${covered} days covered, ${sampled} sampled, ${cut} cut short; median half-width ${width}`;
  context.diagnostic(summary);
  assert.ok(covered >= 17 && sampled >= 15 && width <= 0.25, summary);
});

test("the intervals hold for a large autoscaled fleet, whose size depends on the load of earlier hours", async () => {
  const hours = Array.from({ length: 24 }, (_, hour) => ({
    at: 3600 * hour,
    rate: 60 - 45 * Math.cos((2 * Math.PI * hour) / 24),
  }));
  const day = {
    system: balancer({
      network: networks.lan({ nodes: 61, rtt: 0 }),
      policy: "random",
      serviceTime: 0.3,
      autoscaler: "kubernetes",
      scaleDelay: 60,
    }),
    workload: workload.schedule(hours, { every: "24 h" }),
    within: 4,
    effort: 0.05,
  };
  const { measures } = await simulateDay({ ...day, piece: PIECE, seed: 3, workers: 1, progress: false });
  const truths = plainRun({ ...day, label: "" }, 7);
  for (const name of ["clientLatency", "clientLatency.p99", "inTimeShare", "machineTime"]) {
    const { low, high } = measures[name];
    assert.ok(
      low <= truths[name] && truths[name] <= high,
      `${name} is ${truths[name]}, not ${low} to ${high}`,
    );
  }
});
