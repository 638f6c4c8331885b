/**
 * Availability of a leader-based replicated service whose nodes crash and are repaired.
 *
 * The model is a Markov chain whose state is the number of nodes down and whether there is a leader. Each
 * node crashes at rate 1/MTTF, and each repair crew fixes nodes at rate 1/MTTR. While a quorum is up without
 * a leader, a new leader is elected at rate 1/failover.
 *
 * The birth-death part follows Trivedi, "Probability and Statistics with Reliability, Queuing, and Computer
 * Science Applications" (2nd ed. 2002), §8.2. The solver avoids subtraction, so it stays accurate even for
 * availabilities very close to 1 (Grassmann, Taksar, and Heyman, "Regenerative analysis and steady state
 * distributions for Markov chains", Operations Research 33(5), 1985).
 */
import { defineModel } from "../../formula/model.ts";
import { steadyState } from "./steady-state.ts";

/** Steady-state results: the fractions of time without a leader and without a quorum, and event rates. */
interface Chain {
  readonly leaderless: number;
  readonly quorumLost: number;
  readonly lossRate: number;
  readonly failoverRate: number;
}

function chainOf(n: number, q: number, mttf: number, mttr: number, crews: number, failover: number): Chain {
  const spare = n - q;
  // Treat a failover as instantaneous if it is so short that its rate, 1/failover, is infinite.
  const instant = !Number.isFinite(1 / failover);
  // The states with a leader come first: state k has k nodes down, for k from 0 to `spare`. The states
  // without a leader follow: state spare + 1 + k has k nodes down.
  const states = spare + 1 + n + 1;
  const leaderlessState = (down: number): number => spare + 1 + down;
  const rates = Array.from({ length: states }, () => new Float64Array(states));
  const busy = (down: number): number => (crews > 0 ? Math.min(down, crews) : down);
  for (let down = 0; down <= n; down++) {
    if (down < n) rates[leaderlessState(down)][leaderlessState(down + 1)] += (n - down) / mttf;
    if (down > 0) rates[leaderlessState(down)][leaderlessState(down - 1)] += busy(down) / mttr;
    if (down > spare) continue;
    if (!instant) rates[leaderlessState(down)][down] += 1 / failover;
    rates[down][leaderlessState(down + 1)] += 1 / mttf;
    // If only a bare quorum is up and a follower crashes, the leader loses its quorum and steps down.
    if (n > 1) rates[down][down < spare ? down + 1 : leaderlessState(down + 1)] += (n - down - 1) / mttf;
    if (down > 0) rates[down][down - 1] += busy(down) / mttr;
  }
  // If elections are instantaneous, the cluster is never leaderless while it has a quorum. Redirect each
  // transition into such a state to the corresponding state with a leader.
  if (instant) for (const row of rates) redirectToLedStates(row, spare, leaderlessState);
  const kept = instant
    ? rates.map((row, i) => (i > spare && i <= leaderlessState(spare) ? row.fill(0) : row))
    : rates;
  const share = steadyState(kept);
  let leaderless = 0;
  let quorumLost = 0;
  for (let down = n; down >= 0; down--) {
    leaderless += share[leaderlessState(down)];
    if (down > spare) quorumLost += share[leaderlessState(down)];
  }
  const edge = share[spare] + share[leaderlessState(spare)];
  let led = 0;
  for (let down = 0; down < spare; down++) led += share[down];
  return { leaderless, quorumLost, lossRate: (edge * q) / mttf, failoverRate: led / mttf };
}

function redirectToLedStates(
  row: Float64Array,
  spare: number,
  leaderlessState: (down: number) => number,
): void {
  for (let down = 0; down <= spare; down++) {
    row[down] += row[leaderlessState(down)];
    row[leaderlessState(down)] = 0;
  }
}

/** Declares a model function that reads one field of the solved chain. */
const part = (name: keyof Chain, tex: string, result: string, meaning: string) => ({
  tex,
  arguments: ["chain"],
  result,
  meaning,
  compute: (chain: Chain) => chain[name],
});

/**
 * Predicts a cluster's availability, with downtime and event rates for quorum loss and for leader failover.
 *
 * @example
 * models.clusterAvailability({ nodes: 1, mttf: 99, mttr: 1, failover: 0 }).availability; // => 0.99
 */
export const clusterAvailability = defineModel({
  id: "clusterAvailability",
  title: "Availability of a replicated service with a leader",
  cites: ["Trivedi 2002, §8.2", "Grassmann, Taksar, Heyman 1985"],
  assumes: [
    "nodes crash independently, with exponentially distributed lifetimes",
    "repair and failover times are exponential, and repair time includes catching up",
    "the leader steps down when the quorum is lost, so an election follows when the quorum returns",
  ],
  inputs: {
    nodes: { tex: "n", dimension: "one", integer: true, min: 1, max: 150, meaning: "number of nodes" },
    quorum: {
      tex: "q",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "number of nodes that must be up; 0 means a majority",
    },
    mttf: {
      tex: "\\mathit{MTTF}",
      dimension: "time",
      above: 0,
      meaning: "mean time to failure of one node",
    },
    mttr: { tex: "\\mathit{MTTR}", dimension: "time", above: 0, meaning: "mean time to repair one node" },
    crews: {
      tex: "c",
      dimension: "one",
      integer: true,
      min: 0,
      default: 0,
      meaning: "maximum number of concurrent repairs; 0 means unlimited",
    },
    failover: {
      tex: "F",
      dimension: "time",
      min: 0,
      meaning: "time without a leader per failover, including detection, election, and recovery",
    },
  },
  between: {
    needed: { tex: "q'", dimension: "one", meaning: "effective quorum size" },
    chain: { tex: "\\pi", type: "chain", meaning: "steady state of the Markov chain" },
  },
  outputs: {
    availability: { tex: "A", dimension: "one", meaning: "fraction of time with both a quorum and a leader" },
    unavailability: {
      tex: "U",
      dimension: "one",
      meaning: "fraction of time without a quorum or without a leader",
    },
    quorumUnavailability: { tex: "U_q", dimension: "one", meaning: "fraction of time without a quorum" },
    failoverUnavailability: {
      tex: "U_F",
      dimension: "one",
      meaning: "fraction of time with a quorum but no leader",
    },
    quorumLossRate: { tex: "f_q", dimension: "rate", meaning: "quorum losses per second" },
    failoverRate: {
      tex: "f_F",
      dimension: "rate",
      meaning: "failovers per second (leader crashes after which a quorum remains)",
    },
    failoversPerYear: { tex: "f_y", dimension: "one", meaning: "failovers per year of 365.25 days" },
    downPerYear: { tex: "d", dimension: "time", meaning: "downtime per year" },
  },
  functions: {
    solve: {
      tex: "\\pi",
      arguments: ["one", "one", "time", "time", "one", "time"],
      result: "chain",
      meaning:
        "steady state of the Markov chain, computed with Grassmann-Taksar-Heyman (GTH) elimination, which avoids subtraction",
      compute: chainOf,
    },
    leaderless: part("leaderless", "\\pi_{\\mathrm{open}}", "one", "fraction of time without a leader"),
    quorumLost: part("quorumLost", "\\pi_{<q}", "one", "fraction of time without a quorum"),
    lossRate: part("lossRate", "f_{<q}", "rate", "rate of crashes that break the quorum"),
    leaderLoss: part("failoverRate", "f_l", "rate", "rate of leader crashes after which a quorum remains"),
    year: {
      tex: "\\mathrm{year}",
      arguments: ["one"],
      result: "time",
      meaning: "length of n years, each of 365.25 days",
      compute: (count: number) => count * 365.25 * 86_400,
    },
  },
  equations: [
    "needed = quorum > 0 ? quorum : floor(nodes / 2) + 1",
    "chain = solve(nodes, needed, mttf, mttr, crews, failover)",
    "unavailability = leaderless(chain)",
    "availability = max(0, 1 - unavailability)",
    "quorumUnavailability = quorumLost(chain)",
    "failoverUnavailability = max(0, unavailability - quorumUnavailability)",
    "quorumLossRate = lossRate(chain)",
    "failoverRate = leaderLoss(chain)",
    "failoversPerYear = failoverRate * year(1)",
    "downPerYear = year(unavailability)",
  ],
  requires: ["quorum <= nodes"],
});
