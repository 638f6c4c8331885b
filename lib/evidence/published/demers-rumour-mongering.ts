/**
 * Rumor mongering (Demers et al. 1987, Tables 1 to 3): the residue of uninformed sites, the traffic, and the
 * delay.
 */
import { networks } from "../../core/spec/networks.ts";
import { models } from "../../models/index.ts";
import { rumourMongering } from "../../protocols/builders.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { simulateRun } from "../../simulation/timed/run.ts";
import { replicationInterval } from "../../statistics/interval.ts";
import { Cases, type Reproduction, yieldOrAbort } from "./case.ts";

const SITES = 1000;
const RUNS = 300;

const VARIANTS = {
  "feedback and counter": { feedback: true, removal: "counter" },
  "pull, feedback and counter": { mode: "pull", feedback: true, removal: "counter" },
  "blind and coin": { feedback: false, removal: "coin" },
} as const;

/**
 * The residue is the fraction of sites that never hear the rumor. It is compared with the paper only if at
 * least this many such sites are expected across all runs.
 */
const MIN_UNINFORMED = 30;

const MEASURES = [
  ["residue", "residue", "residue, simulation"],
  ["traffic", "traffic", "messages for each site, simulation"],
  ["t_last", "lastToHear", "rounds until the last site has heard, simulation"],
  ["t_ave", "timeToHear", "mean rounds to reach a site, simulation"],
] as const;

const MEAN_DELAY_NOTE =
  "where it differs: not explained. With push gossip, the last site is informed at the published time, but the average site is informed up to three rounds earlier than published. With pull gossip, both times match the paper. Averaging the delay over all messages, or over the messages that each site receives, does not reduce the difference";

const RESIDUE_NOTE =
  "where it differs: the paper has 8 uninformed sites per 1000, and both the model and the simulation have 7";

export const demersRumourMongering: Reproduction = {
  table: "demers_rumour_mongering",
  tried: `all 13 configurations are simulated with ${SITES} sites. One residue (fraction of sites never informed) is too small to measure, at four sites per million, and is skipped. For the paper's blind variant, which uses no feedback, the model also computes the residues`,
  async run({ seed, effort, signal, progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("10%");
    const network = networks.lan({ nodes: SITES, rtt: 1e-6 });
    const { rows } = cases.table;
    for (const [done, row] of rows.entries()) {
      const interest = Number(row.k);
      const variant = VARIANTS[row.variant as keyof typeof VARIANTS];
      const system = rumourMongering({ network, interest, ...variant });
      const runs = Array.from(
        { length: RUNS * effort },
        (_, run) => simulateRun(protocolNamed(system.protocol), system, null, { seed: seed + run }).own,
      );
      const name = `${row.variant}, k = ${interest}`;
      for (const [column, measure, text] of MEASURES) {
        if (Number(row[column]) * SITES * runs.length < MIN_UNINFORMED) continue;
        const ours = replicationInterval(runs.map((own) => own[measure]));
        const note = column === "t_ave" ? MEAN_DELAY_NOTE : undefined;
        cases.simulated(name, text, Number(row[column]), ours, tolerance, note);
      }
      if (!variant.feedback) {
        const { residue } = models.rumourResidue({ interest, feedback: "no" });
        cases.formula(name, "residue, formula", Number(row.residue), residue, tolerance, RESIDUE_NOTE);
      }
      progress((done + 1) / rows.length);
      await yieldOrAbort(signal);
    }
    return cases.list;
  },
};
