/**
 * Anti-entropy on Xerox's network (Demers et al. 1987, Tables 4 and 5), limited to the results that do not
 * depend on its topology.
 */
import { networks } from "../../core/spec/networks.ts";
import { gossip as build } from "../../protocols/builders.ts";
import { gossip } from "../../protocols/membership/gossip.ts";
import { timeUntil } from "../../simulation/custom-metrics.ts";
import { erased } from "../../simulation/protocol.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { type Interval, replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const RUNS = 100;
const FITTING_RUNS = 20;
/**
 * Evenly spaced fractions of the sites. The simulation records when the update has reached each fraction, and
 * the average of those times approximates the mean delivery time.
 */
const SHARES = Array.from({ length: 25 }, (_, i) => (i + 0.5) / 25);

/** Gossip with extra metrics for the time at which each fraction of the sites has the update. */
const timed = erased({
  ...gossip,
  measures: {
    last: timeUntil(1, ({ knows }: { readonly knows: number }) => knows === 1, {
      title: "last",
      meaning: "last",
    }),
    ...Object.fromEntries(
      SHARES.map((share, i) => [
        `share${i}`,
        timeUntil(share, ({ knows }: { readonly knows: number }) => knows === 1, {
          title: "t",
          meaning: "t",
        }),
      ]),
    ),
  },
});

/**
 * Returns the number of rounds until the last site has the update, and the mean number of rounds until a site
 * has it. Each site contacts one peer per round.
 */
function rounds(
  nodes: number,
  runs: number,
  seed: number,
): { readonly last: Interval; readonly mean: Interval } {
  const system = build({ network: networks.lan({ nodes, rtt: 1e-6 }), mode: "push-pull", aligned: true });
  const found = Array.from(
    { length: runs },
    (_, r) => simulateRun(timed, system, null, { seed: seed + r }).own,
  );
  return {
    last: replicationInterval(found.map(({ last }) => last)),
    mean: replicationInterval(
      found.map((own) => SHARES.reduce((sum, _, i) => sum + own[`share${i}`], 0) / SHARES.length),
    ),
  };
}

export const demersAntiEntropyCin: Reproduction = {
  table: "demers_anti_entropy_cin",
  tried:
    "only the row with uniform peer selection and no connection limit is simulated. All other rows and all traffic figures depend on the network topology, which is unpublished. The number of sites is also unpublished, so that number is chosen to match the published time until the last site is updated",
  async run({ seed, effort, signal }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10%");
    const [row] = cases.table.rows;
    // Convergence slows with more sites, so find the first site count that reaches the published time.
    let nodes = 100;
    while (rounds(nodes, FITTING_RUNS, seed).last.mean < Number(row.t_last)) {
      nodes = Math.round(1.3 * nodes);
      await yieldOrAbort(signal);
    }
    const { last, mean } = rounds(nodes, RUNS * effort, seed);
    const name = `uniform, no limit, ${nodes} sites`;
    cases.calibrated(name, "rounds until the last site has heard", Number(row.t_last), last, tolerance);
    cases.simulated(name, "mean rounds to reach a site, simulated", Number(row.t_ave), mean, tolerance);
    return cases.list;
  },
};
