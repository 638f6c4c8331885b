/**
 * Checks three ways to compute the time that a leader needs to send a message to its n − 1 followers: the NIC
 * time, the CPU time, and the sum of the two. Each is a variant of the formula d = t(n − 1)/b, corrected so
 * that the result has the unit of time.
 */
import { models } from "../../models/index.ts";
import { asPrinted, Cases, type Reproduction } from "./case.ts";

const MICRO = 1e6;
const ROUNDED = "rounded to the table's 2 decimals";

export const seedFormulaWellposed: Reproduction = {
  table: "seed_formula_wellposed",
  tried: "the NIC time, the CPU time, and their sum in all 12 rows, computed with the analytical model",
  async run() {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact");
    for (const row of cases.table.rows) {
      const nodes = Number(row.n);
      const messageSize = Number(row.msg_bytes);
      const bandwidth = Number(row.bandwidth_bit_s);
      const messageTime = Number(row.t_cpu_per_msg_us) / MICRO;
      const nicTime = models.nicBound({ nodes, messageSize, bandwidth }).delay * MICRO;
      const cpuTime = models.cpuBound({ nodes, messageTime }).delay * MICRO;
      const name = `n ${nodes}, ${messageSize} B, ${bandwidth / 1e9} Gbit/s`;
      const compare = (measure: string, column: string, ours: number): void =>
        cases.formula(name, `${measure} [us]`, Number(row[column]), asPrinted(ours, 2), exact, ROUNDED);
      compare("time of the port, formula", "nic_us=(n-1)s/b", nicTime);
      compare("time of the processor, formula", "cpu_us=(n-1)t", cpuTime);
      compare("both, formula", "sum_us", nicTime + cpuTime);
    }
    return cases.list;
  },
};
