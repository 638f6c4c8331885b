/**
 * Lifeguard's measurements (Dadgar, Phillips, and Currey 2018, §V), simulated by `swim` with memberlist's
 * settings and 128 members. Each Lifeguard extension is tested alone and in combination.
 */

import { randomStreams } from "../../core/random/random.ts";
import { fault } from "../../core/spec/faults.ts";
import { networks } from "../../core/spec/networks.ts";
import { swim } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { quantileInterval } from "../../statistics/quantiles.ts";
import { verdict } from "../../statistics/verdict.ts";
import { Cases, type ReproduceContext, type Reproduction, yieldOrAbort } from "./case.ts";
import { type FalsePositives, withSlowMembers } from "./slow-members.ts";

const probe = { localHealthMax: 8 };
const suspicion = { suspicionMaxMultiplier: 6 };
const buddy = { buddySystem: true };
const CONFIGURATIONS: Readonly<Record<string, object>> = {
  SWIM: {},
  "LHA-Probe": probe,
  "LHA-Suspicion": suspicion,
  "Buddy System": buddy,
  Lifeguard: { ...probe, ...suspicion, ...buddy },
};

/** Builds the paper's cluster: α = 5, an extra gossip round every 200 ms, and about 20 updates per packet. */
const groupOf = (configuration: string, more: object = {}) =>
  swim({
    network: networks.lan({ nodes: 128, rtt: 1e-3 }),
    suspicionMultiplier: 5,
    gossipInterval: 0.2,
    piggyback: 20,
    ...CONFIGURATIONS[configuration],
    ...more,
  });

const CRASHES = 100;
/** Minimum number of crashes for a confidence interval on the p99. */
const MIN_CRASHES_FOR_P99 = 368;
const MOMENTS = { first: "failureDetectedAfterCrash", full: "failureKnownAfterCrash" } as const;
const SHARES = { p50: 0.5, p99: 0.99 } as const;

export const lifeguardLatency: Reproduction = {
  table: "lifeguard_latency",
  onlySimulated: true,
  tried:
    "the median times of all rows are compared, each from 100 simulated crashes; the 99th percentiles are compared only with --effort 4, and the 99.9th percentiles are not compared",
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("5%");
    const random = randomStreams(seed).stream("crash");
    for (const [i, row] of cases.table.rows.entries()) {
      const name = String(row.configuration);
      const times: Record<keyof typeof MOMENTS, number[]> = { first: [], full: [] };
      for (let crash = 0; crash < CRASHES * effort; crash++) {
        const faults = [fault.crash({ node: 7, at: 5 + random.uniform() })];
        const options = { seed: seed + crash, maxSeconds: 200, moments: Object.values(MOMENTS) };
        const { own } = simulateRun(protocolNamed("swim"), groupOf(name, { faults }), null, options);
        for (const which of ["first", "full"] as const) times[which].push(own[MOMENTS[which]]);
        if (crash % 10 === 0) await yieldOrAbort(signal);
        progress((i + crash / CRASHES / effort) / cases.table.rows.length);
      }
      for (const which of ["first", "full"] as const)
        for (const [label, share] of Object.entries(SHARES)) {
          if (label === "p99" && times[which].length < MIN_CRASHES_FOR_P99) continue;
          const sorted = Float64Array.from(times[which]).sort((a, b) => a - b);
          const interval = quantileInterval(sorted, share);
          const column = which === "first" && label === "p50" ? "first_p50_s" : `${which}_${label}`;
          const measure = `${which === "first" ? "first detection" : "known to all"}, ${label} [s]`;
          cases.simulated(name, measure, Number(row[column]), interval, tolerance);
        }
    }
    return cases.list;
  },
};

/**
 * A subset of the paper's experiments with slow members. Each entry gives the number of slow members, the
 * seconds for which they are blocked, and the seconds between one blocked period and the next.
 */
const GRID = [4, 16, 32].flatMap((members) =>
  [8.192, 32.768].flatMap((blocked) => [0.001, 0.064].map((free) => ({ members, blocked, free, from: 15 }))),
);
const BLOCKING_MODEL_NOTE =
  "not explained. The simulation models a slow member by blocking specific protocol loops. This approach was chosen after a first attempt, which delayed all of the slow member's messages and produced false positives mostly at healthy members";
const TOO_FEW_NOTE =
  "60 runs produce too few false positives for a reliable percentage; --effort 4 produces more";
const REPLICATIONS = 5;
const SECONDS = 120;

/** Sums the false positives of one protocol configuration over all slow-member experiments in `GRID`. */
async function falsePositives(
  configuration: string,
  seed: number,
  signal: AbortSignal,
): Promise<FalsePositives> {
  const sum = { all: 0, byHealthy: 0 };
  for (const slow of GRID) {
    const protocol = withSlowMembers(slow, ({ all, byHealthy }) => {
      sum.all += all;
      sum.byHealthy += byHealthy;
    });
    simulateRun(protocol, groupOf(configuration), null, { seed, maxSeconds: 15 + SECONDS });
    await yieldOrAbort(signal);
  }
  return sum;
}

export const lifeguardFalsePositives: Reproduction = {
  table: "lifeguard_false_positives",
  onlySimulated: true,
  tried:
    "false positives are compared as a percentage of plain SWIM's, using 5 runs for each of 12 of the paper's slow-member experiments; message counts are not compared, because the published counts include TCP traffic",
  async run({ seed, effort, signal, progress }: ReproduceContext) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10 points");
    const found: Record<string, FalsePositives[]> = {};
    const names = Object.keys(CONFIGURATIONS);
    for (const [i, name] of names.entries()) {
      found[name] = [];
      for (let r = 0; r < REPLICATIONS * effort; r++) {
        found[name].push(await falsePositives(name, seed + 1000 * r, signal));
        progress((i + r / REPLICATIONS / effort) / names.length);
      }
    }
    for (const row of cases.table.rows.filter(({ configuration }) => configuration !== "SWIM")) {
      const name = String(row.configuration);
      for (const [which, column, label] of [
        ["all", "fp_pct", "false positives"],
        ["byHealthy", "fp_healthy_pct", "false positives at healthy members"],
      ] as const) {
        const shares = found[name].map((one, r) => (100 * one[which]) / Math.max(1, found.SWIM[r][which]));
        const interval = replicationInterval(shares);
        const published = Number(row[column]);
        const caseVerdict = verdict(interval, published, tolerance);
        const note =
          caseVerdict === "differs"
            ? BLOCKING_MODEL_NOTE
            : caseVerdict === "undecided"
              ? TOO_FEW_NOTE
              : undefined;
        cases.simulated(name, `${label}, share of SWIM's [%]`, published, interval, tolerance, note);
      }
    }
    return cases.list;
  },
};
