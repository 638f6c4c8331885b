/**
 * Balls into bins with d choices: the fraction of bins at each load, from the fluid limit and by simulation.
 */
import { randomStreams } from "../../core/random/random.ts";
import { models } from "../../models/index.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type ReproduceContext, type Reproduction } from "./case.ts";

const BINS = 1_000_000;
const REPLICATIONS = 40;
const LEVELS = [0, 1, 2, 3];

/**
 * Throws as many balls as there are bins, each into the emptiest of `d` random bins. Returns the fractions of
 * bins with 0, 1, 2, and 3 balls.
 */
export function throwBalls(bins: number, d: number, seed: number, runIndex: number): number[] {
  const stream = randomStreams(seed).child(`d ${d}`).child(runIndex).stream("bins");
  const loads = new Uint8Array(bins);
  for (let ball = 0; ball < bins; ball++) {
    let best = stream.integer(bins);
    for (let i = 1; i < d; i++) {
      const bin = stream.integer(bins);
      if (loads[bin] < loads[best]) best = bin;
    }
    loads[best]++;
  }
  const counts = LEVELS.map(() => 0);
  for (const load of loads) if (load < counts.length) counts[load]++;
  return counts.map((count) => count / bins);
}

async function runThrows(d: number, { seed, effort, signal }: ReproduceContext): Promise<number[][]> {
  const shares: number[][] = [];
  for (let i = 0; i < REPLICATIONS * effort; i++) {
    shares.push(throwBalls(BINS, d, seed, i));
    // Yield to the event loop, so that an abort can take effect.
    await new Promise((resolve) => setImmediate(resolve));
    signal.throwIfAborted();
  }
  return shares;
}

export const ballsBinsFluid: Reproduction = {
  table: "balls_bins_fluid",
  tried:
    "all 4 rows, computed from the fluid limit and also simulated in 40 runs, each of which throws a million balls into a million bins",
  async run(context) {
    const cases = new Cases(this.table);
    const fluid = cases.tolerance("1e-4 fluid");
    const simulation = cases.tolerance("sim n=1e6 +-5e-4");
    for (const [i, row] of cases.table.rows.entries()) {
      const choices = Number(row.d);
      const name = `d ${choices}`;
      const at = (level: number) => models.dChoicesFluid({ choices, ballsPerBin: 1, bins: BINS, level });
      const throws = await runThrows(choices, context);
      for (const load of LEVELS) {
        const published = Number(row[`frac_load${load}`]);
        const share = load === 0 ? at(1).emptyShare : at(load).exactly;
        cases.formula(name, `share of bins with ${load} balls, fluid limit`, published, share, fluid);
        const interval = replicationInterval(throws.map((shares) => shares[load]));
        cases.simulated(name, `share of bins with ${load} balls, thrown`, published, interval, simulation);
      }
      for (const level of [1, 2, 3])
        cases.formula(
          name,
          `share of bins with at least ${level}, fluid limit`,
          Number(row[`s${level}`]),
          at(level).atLeast,
          fluid,
        );
      context.progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};
