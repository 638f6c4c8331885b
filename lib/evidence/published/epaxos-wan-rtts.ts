/**
 * Commit latency across three sites. A leader-based protocol needs a round trip to the leader, plus a round
 * trip from the leader to its nearest peer. EPaxos needs a round trip to the nearest peer, and Mencius needs
 * a round trip to the farthest peer.
 *
 * The table gives the RTTs and these rules. Each combination of leader site and client site is both modeled
 * and simulated. The table also has two measured values that no rule predicts: the lowest and highest
 * per-site median latency of EPaxos when all commands interfere.
 *
 * Generalized Paxos is omitted because Protolab does not implement it. The five-site setup is omitted because
 * the table has only four of the ten RTTs between those sites.
 */
import { cpu } from "../../core/spec/machines.ts";
import type { NetworkSpec, SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { workload } from "../../core/spec/workloads.ts";
import { us } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import type { Estimate } from "../../measure/estimation/estimates.ts";
import { models } from "../../models/index.ts";
import { epaxos } from "../../protocols/consensus/epaxos/epaxos.ts";
import { mencius } from "../../protocols/consensus/mencius/mencius.ts";
import { multiPaxos } from "../../protocols/consensus/multi-paxos/multi-paxos.ts";
import { raft } from "../../protocols/consensus/raft/raft.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { sampleQuantile } from "../../statistics/quantiles.ts";
import { study } from "../../study/study.ts";
import { Cases, type ReproduceContext, type Reproduction, shifted } from "./case.ts";

type Median = Estimate["quantiles"][string];

const SITES = ["CA", "VA", "EU"] as const;
const SETTING = "3 sites";
/** Operations per second, low enough that nothing queues. */
const RATE = 10;
/** Enough keys that concurrent operations almost never conflict. */
const KEYS = 10_000;
const leaderBased = { "multi-paxos": systemBuilder(multiPaxos), raft: systemBuilder(raft) } as const;
const multiLeader = { epaxos: systemBuilder(epaxos), mencius: systemBuilder(mencius) } as const;
const MS = 1000;
const RULE =
  "the reference value is computed from the data file's RTTs, using the latency rule that the file states";
const LEADER_RULE = `${RULE} (client to leader, plus leader to its nearest peer); the file has no measured median for Multi-Paxos`;
/**
 * Two interpretations of the setup in Moraru et al. (2013, §7.2), where ten clients per replica "generate
 * requests simultaneously". If a site's clients stay in lockstep, they act as one client. If not, each
 * command has more dependencies to wait for.
 */
const READINGS = [
  { clients: "in step", users: 1 },
  { clients: "independent", users: 10 },
] as const;
/**
 * Assumed jitter of the link delays. With constant delays, the three sites would fall into lockstep, and
 * every command would wait for the slowest link.
 */
const JITTER = 0.05;
const INTERFERENCE_NOTE =
  "the published value is the execution latency on EC2, with ten clients per site that send requests 'simultaneously'. The simulation uses closed-loop clients on one key, replies after execution, and assumes 5% jitter. A command waits until its dependencies are known to be committed. The number of dependencies depends on whether a site's clients stay in lockstep, which the paper does not state";

export const epaxosWanRtts: Reproduction = {
  table: "epaxos_wan_rtts",
  tried:
    "latency across 3 sites: Multi-Paxos and Raft for each leader site and client site, EPaxos and Mencius for each client site, and EPaxos when all commands interfere. Generalized Paxos is omitted because Protolab does not implement it. The 5-site setup is omitted because the data file has only four of the ten RTTs",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("+-5 ms");
    const rtt = roundTrips(cases);
    const links = {
      sites: SITES,
      rtt: rtt.map((row) => row.map((time) => time / MS)),
      place: { CA: 1, VA: 1, EU: 1 },
    };
    const net = network.fromMatrix(links);
    const others = (site: number): number[] => rtt[site].filter((_, other) => other !== site);
    const parts = SITES.length ** 2 + SITES.length + 1;
    let done = 0;
    for (const [l, leader] of SITES.entries()) {
      for (const [c, client] of SITES.entries()) {
        const rule = rtt[c][l] + Math.min(...others(l));
        const name = `leader ${leader}, client ${client}`;
        const load = workload.poisson(RATE, { clients: client });
        const inputs = models.leaderCommitLatency.fromSystem?.(
          leaderBased["multi-paxos"]({ network: net, leaderIn: leader }),
          load,
        );
        const predicted =
          inputs === undefined ? Number.NaN : models.leaderCommitLatency(inputs).clientLatency;
        cases.formula(name, "client latency, model [ms]", rule, predicted * MS, tolerance, LEADER_RULE);
        for (const [protocol, builder] of Object.entries(leaderBased)) {
          const median = await medianOf(builder({ network: net, leaderIn: leader }), load, context);
          simulated(name, protocol, rule, median, LEADER_RULE);
        }
        context.progress(++done / parts);
      }
    }
    for (const [c, client] of SITES.entries()) {
      const name = `client ${client}`;
      const rule = { epaxos: Math.min(...others(c)), mencius: Math.max(...others(c)) };
      const roundTripTimes = rtt.map((row) => row.map((time) => time / MS));
      const model = models.wanCommit({ roundTrips: roundTripTimes, client: c, leader: c });
      const predicted = { epaxos: model.leaderlessLatency, mencius: model.farthestLatency };
      for (const protocol of ["epaxos", "mencius"] as const) {
        const note = `${RULE} (${protocol === "epaxos" ? "nearest" : "farthest"} peer)`;
        const measure = `client latency, ${protocol} model [ms]`;
        cases.formula(name, measure, rule[protocol], predicted[protocol] * MS, tolerance, note);
        const load = workload.poisson(RATE, { clients: client, keys: KEYS });
        const median = await medianOf(multiLeader[protocol]({ network: net }), load, context);
        simulated(name, protocol, rule[protocol], median, note);
      }
      context.progress(++done / parts);
    }
    const varying = network.fromMatrix({ jitter: JITTER, ...links });
    for (const { clients, users } of READINGS) {
      const medians = interfering(varying, users, context);
      for (const [which, site, bySite] of [
        ["min", "least", medians.least],
        ["max", "largest", medians.largest],
      ] as const) {
        const setting = `${SETTING} 100% interference`;
        const published = numberOf(cases, setting, `EPaxos execution latency median ${which}`) ?? Number.NaN;
        const measure = `${site} median of a site, epaxos simulated [ms]`;
        const name = `${setting}, clients ${clients}`;
        cases.simulated(name, measure, published, shifted(bySite, 0, MS), tolerance, INTERFERENCE_NOTE);
      }
    }
    context.progress(1);
    return cases.list;

    function simulated(
      name: string,
      protocol: string,
      rule: number,
      median: Median | null,
      note: string,
    ): void {
      const measure = `median latency, ${protocol} simulated [ms]`;
      if (median !== null) cases.simulated(name, measure, rule, shifted(median, 0, MS), tolerance, note);
    }
  },
};

function numberOf(cases: Cases, setting: string, link: string): number | undefined {
  const row = cases.table.rows.find((r) => r.setting === setting && r.link_or_metric === link);
  return row === undefined ? undefined : Number(row.value_ms);
}

/**
 * Returns the table's RTT matrix in milliseconds. The RTT within a site is the typical RTT of an EC2 cluster.
 */
function roundTrips(cases: Cases): number[][] {
  const within = numberOf(cases, "EC2 cluster", "typical RTT") ?? Number.NaN;
  const between = (a: string, b: string): number =>
    numberOf(cases, SETTING, `${a}-${b}`) ?? numberOf(cases, SETTING, `${b}-${a}`) ?? Number.NaN;
  return SITES.map((a) => SITES.map((b) => (a === b ? within : between(a, b))));
}

/** Simulates a lightly loaded system and returns the median client latency. */
async function medianOf(
  system: SystemSpec,
  load: WorkloadSpec,
  context: ReproduceContext,
): Promise<Median | null> {
  const result = await study({ system, workload: load }).run({
    seed: context.seed,
    minRuns: 5,
    maxRuns: 5,
    operations: 100,
    warmUp: { rule: "fixed", operations: 10 },
    quantiles: [0.5],
    workers: 1,
    signal: context.signal,
    progress: false,
  });
  context.signal.throwIfAborted();
  return result.rows[0].measures.clientLatency?.quantiles["p50"] ?? null;
}

const REPLICATIONS = 10;

/**
 * Returns the lowest and highest per-site median latency of EPaxos when every operation writes the same key.
 *
 * With three replicas, the command leader contacts only one peer and accepts any reply. That is how
 * conflicting commands still commit in one round (§4.4), and it matches the authors' code when it contacts
 * only a fast quorum.
 */
function interfering(
  net: NetworkSpec,
  users: number,
  context: ReproduceContext,
): { least: Median; largest: Median } {
  const system = multiLeader.epaxos({ network: net, cpu: cpu({ receive: us(50) }), fastVotes: "named" });
  const load = workload.closed(users * SITES.length, { clients: SITES });
  const least: number[] = [];
  const largest: number[] = [];
  for (let i = 0; i < REPLICATIONS; i++) {
    context.signal.throwIfAborted();
    const operations = 3000 * context.effort;
    const { history } = simulateRun(protocolNamed("epaxos"), system, load, {
      seed: context.seed + i,
      warmUp: 300,
      operations,
      history: "keep",
    });
    const medians = SITES.map((_, site) => {
      const own = history.filter((row) => row.outcome === "ok" && Math.floor(row.client / users) === site);
      return sampleQuantile(
        own.map((row) => row.completed - row.invoked).sort((a, b) => a - b),
        0.5,
      );
    });
    least.push(Math.min(...medians));
    largest.push(Math.max(...medians));
  }
  return { least: replicationInterval(least), largest: replicationInterval(largest) };
}
