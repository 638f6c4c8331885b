/**
 * Reproduces the stale block rates that Gervais et al. report for each block interval and relay scheme. The
 * simulation uses the paper's miners, and the model uses the propagation delays between them.
 */
import { networks } from "../../core/spec/networks.ts";
import { models } from "../../models/index.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { proofOfWork } from "../../protocols/ledger/proof-of-work/proof-of-work.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type ReproduceContext, type Reproduction, shifted, yieldOrAbort } from "./case.ts";

const build = systemBuilder(proofOfWork);

/** Hash power of the 16 miners by region, in percent (bitcoin-test.cc). */
const MINERS = [
  [28.9, 19.6, 15.9, 6.6],
  [13.3, 5.4, 1.2, 1.2, 1.2, 0.5, 0.5, 0.2, 0.2],
  [2.9, 1.6, 0.9],
];
/** One-way delays between Asia-Pacific, North America, and Europe, in ms (bitcoin-topology-helper.cc). */
const DELAYS = [
  [99.46, 310.11, 241.9],
  [310.11, 35.5, 119.49],
  [241.9, 119.49, 11.61],
];
const REGIONS = ["asia-pacific", "north-america", "europe"];
/** Block validation time, in seconds per byte (bitcoin-node.cc). */
const CHECK_TIME = 0.174 / 458_263;
/** Block bytes per second of block interval. Block size scales with the interval, so traffic is constant. */
const BYTES_PER_SECOND = 530_000 / 600;
const RUNS = 10;

/**
 * Number of non-mining peers in each region. Each simulated peer represents 8 of a miner's 734 connections,
 * so bandwidth is divided by 8.
 */
const OTHERS = { "asia-pacific": 7, "north-america": 36, europe: 49 } as const;

function networkOf(withOthers: boolean) {
  const minerSites = REGIONS.map((region, i): [string, number] => [region, MINERS[i].length]);
  const others = REGIONS.map((region): [string, number] => [
    `${region}, others`,
    OTHERS[region as keyof typeof OTHERS],
  ]);
  const place = Object.fromEntries(withOthers ? [...minerSites, ...others] : minerSites);
  const sites = Object.keys(place);
  const rtt = sites.map((_, i) => sites.map((__, j) => (2 * DELAYS[i % 3][j % 3]) / 1000));
  return networks.fromMatrix({ sites, rtt, place, bandwidth: withOthers ? 12.5e6 : 100e6 });
}

interface Chain {
  readonly interval: number;
  readonly blockBytes: number;
  readonly betweenMiners: "links" | "unasked" | "short-blocks";
  readonly withOthers?: boolean;
  readonly blocks: number;
}

/** Simulates a chain and returns the percentage of stale blocks. */
async function staleBlocks(
  { interval, blockBytes, betweenMiners, withOthers = false, blocks }: Chain,
  { seed, effort, signal }: Pick<ReproduceContext, "seed" | "effort" | "signal">,
) {
  const network = networkOf(withOthers);
  const links = withOthers ? { links: 1, minerLinks: network.placement.length - 1 } : {};
  const system = build({
    network,
    interval,
    blockBytes,
    betweenMiners,
    ...links,
    miners: MINERS.flat(),
    checkTime: CHECK_TIME * blockBytes,
  });
  const shares: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const options = { seed: seed + run, maxSeconds: (interval * blocks * effort) / RUNS };
    shares.push(simulateRun(protocolNamed("proof-of-work"), system, null, options).own.staleBlockShare);
    await yieldOrAbort(signal);
  }
  return shifted(replicationInterval(shares), 0, 100);
}

const RELAYS: Readonly<Record<string, Chain["betweenMiners"]>> = {
  Standard: "links",
  Unsolicited: "unasked",
  "Relay Network": "short-blocks",
};
/**
 * Block interval, in seconds, above which blocks are so large that a miner's uploads to non-mining peers
 * delay its uploads to other miners.
 */
const LONG_INTERVAL = 10;
const LONG_SIMULATED = [60, 600];
const MEASURE = "stale blocks, simulated [%]";

export const bitcoinStaleInterval: Reproduction = {
  table: "bitcoin_stale_interval",
  tried:
    "the stale block rate of three relay schemes at block intervals up to 10 s; also the standard scheme at intervals of 60 s and 600 s, where miners upload blocks to non-mining nodes too",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("20% on the stale rate above 1%");
    for (const row of cases.table.rows) {
      const interval = Number(row.interval_s);
      const published = Number(row.stale_percent);
      const betweenMiners = RELAYS[String(row.relay)];
      const withOthers = interval > LONG_INTERVAL;
      if (betweenMiners === undefined || published < 1 || (withOthers && !LONG_SIMULATED.includes(interval)))
        continue;
      const blocks = withOthers ? 12_000 : 80_000 / published;
      const chain = { interval, blockBytes: BYTES_PER_SECOND * interval, betweenMiners, withOthers, blocks };
      const name = `${row.relay}, every ${interval} s`;
      cases.simulated(name, MEASURE, published, await staleBlocks(chain, context), tolerance);
    }
    return cases.list;
  },
};

/**
 * Returns the mean time until another miner has validated a block, weighted by hash power. Each of the 16
 * miners is split into `parts` equal miners.
 */
function meanDelay(parts: number, checkTime: number): number {
  const miners = MINERS.flatMap((powers, region) => powers.map((power) => ({ power, region })));
  const total = miners.reduce((sum, { power }) => sum + power, 0);
  let delay = 0;
  for (const one of miners)
    for (const other of miners) {
      const apart = one === other ? 1 - 1 / parts : 1;
      const time = DELAYS[one.region][other.region] / 1000 + checkTime;
      delay += (one.power * other.power * apart * time) / total ** 2;
    }
  return delay;
}

export const bitcoinStaleMiners: Reproduction = {
  table: "bitcoin_stale_miners",
  tried:
    "all rows with a stale block rate above 1%, computed with the model from the delays between miners and the block validation time; the rows with 16 miners are also simulated",
  async run(context) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("20% on the stale rate above 1%");
    for (const row of cases.table.rows) {
      const [miners, interval, published] = [row.miners, row.interval_s, row.stale_percent].map(Number);
      if (published < 1) continue;
      const blockBytes = 1e6 * Number(row.block_MB);
      const name = `${miners} miners, ${row.block_MB} MB every ${interval} s`;
      const delay = meanDelay(miners / 16, CHECK_TIME * blockBytes);
      const { staleBlockShare } = models.chainForks({ interval, delay });
      cases.formula(name, "stale blocks, formula [%]", published, 100 * staleBlockShare, tolerance);
      if (miners !== 16) continue;
      const chain = { interval, blockBytes, betweenMiners: "short-blocks", blocks: 60_000 } as const;
      cases.simulated(name, MEASURE, published, await staleBlocks(chain, context), tolerance);
    }
    return cases.list;
  },
};
