/**
 * Blockchain models: Nakamoto's double-spend probability, Decker and Wattenhofer's fork rate, and selfish
 * mining, which is also simulated.
 */
import { networks } from "../../core/spec/networks.ts";
import { models } from "../../models/index.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { proofOfWork } from "../../protocols/ledger/proof-of-work/proof-of-work.ts";
import { systemBuilder } from "../../protocols/system.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

export const nakamotoDoubleSpend: Reproduction = {
  table: "nakamoto_double_spend",
  tried: "all rows are computed with Nakamoto's approximation",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1e-7");
    for (const row of cases.table.rows) {
      const attackerShare = Number(row.q);
      const confirmations = Number(row.z);
      const { nakamotoRisk } = models.doubleSpend({ attackerShare, confirmations });
      const name = `attacker ${attackerShare}, ${confirmations} blocks`;
      cases.formula(
        name,
        "probability of a double spend, formula",
        Number(row.p_published),
        nakamotoRisk,
        tolerance,
      );
    }
    return cases.list;
  },
};

export const nakamotoConfirmations: Reproduction = {
  table: "nakamoto_confirmations",
  tried: "all rows are computed with Nakamoto's approximation",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("exact");
    for (const row of cases.table.rows) {
      const { nakamotoConfirmations: ours } = models.confirmationsNeeded({ attackerShare: Number(row.q) });
      cases.formula(
        `attacker ${row.q}`,
        "confirmations needed, formula",
        Number(row.z_published),
        ours,
        tolerance,
      );
    }
    return cases.list;
  },
};

const MODEL_TOO_HIGH = "not explained: the paper's own model also gives 1.78%";

export const forkRateDecker: Reproduction = {
  table: "fork_rate_decker",
  tried:
    "the fork rate is computed with the paper's model and compared with both the paper's computed rate and its observed rate",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("5%");
    // Both inputs are measurements from the paper. `interval` is the block interval. `delay` is the mean
    // propagation delay: the integral over time of the fraction of nodes that lack the block.
    const ours = 100 * models.chainForks({ interval: 633.68, delay: 11.37 }).forkShare;
    const published = (quantity: string): number =>
      Number(cases.table.rows.find((row) => row.quantity === quantity)?.value);
    const measure = "fork rate, formula [%]";
    cases.formula("model", measure, published("model fork rate published"), ours, tolerance);
    cases.formula("observed", measure, published("observed fork rate"), ours, tolerance, MODEL_TOO_HIGH);
    return cases.list;
  },
};

const build = systemBuilder(proofOfWork);
/**
 * The attacker's fraction of the hash power in the simulated rows. Above this fraction, selfish mining pays
 * off if half of the honest miners build on the attacker's block in a tie.
 */
const SIMULATED_ATTACKER_SHARE = 0.25;
const RUNS = 10;
const BLOCKS = 250_000;

export const selfishMiningRevenue: Reproduction = {
  table: "selfish_mining_revenue",
  tried:
    "all rows are computed with the model; the rows in which the attacker has a quarter of the hash power are also simulated",
  async run({ seed, effort, signal }) {
    const cases = new Cases(this.table);
    const formula = cases.tolerance("1e-4");
    const simulation = cases.tolerance("sim 0.3pp");
    for (const row of cases.table.rows) {
      const [attackerShare, followers, published] = [row.alpha, row.gamma, row.relative_revenue].map(Number);
      const name = `attacker ${attackerShare}, followers ${followers}`;
      const { attackerRevenue } = models.selfishMining({ attackerShare, followers });
      cases.formula(name, "attacker's share of the chain, formula", published, attackerRevenue, formula);
      if (attackerShare !== SIMULATED_ATTACKER_SHARE) continue;
      const network = networks.lan({ nodes: 2, rtt: 0.002 });
      const system = build({ network, attackerShare, tieSwitch: followers, checkTime: 0 });
      const shares: number[] = [];
      for (let run = 0; run < RUNS; run++) {
        const options = { seed: seed + run, maxSeconds: 600 * BLOCKS * effort };
        shares.push(simulateRun(protocolNamed("proof-of-work"), system, null, options).own.attackerRevenue);
        await yieldOrAbort(signal);
      }
      const measure = "attacker's share of the chain, simulated";
      cases.simulated(name, measure, published, replicationInterval(shares), simulation);
    }
    return cases.list;
  },
};
