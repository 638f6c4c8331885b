/**
 * The Universal Scalability Law: constrained fits to the bundled datasets, compared with those of the `usl`
 * package.
 */

import { publishedTable } from "../../input/published-table.ts";
import { usl } from "../../models/queueing/scalability.ts";
import { fitUsl } from "../../models/queueing/usl-fit.ts";
import { Cases, type Reproduction } from "./case.ts";

/** Maps each row of the table to its dataset in `usl_datasets`. */
const DATA: Readonly<Record<string, string>> = {
  specsdm91: "specsdm91",
  synthetic: "synthetic_alpha0.02_beta0.02",
};

export const uslFits: Reproduction = {
  table: "usl_fits",
  tried:
    "both datasets are fitted by least squares with α, β >= 0; the third row's peak is computed from the formula alone, without a fit",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1e-4 rel");
    const { rows } = publishedTable("usl_datasets");
    for (const row of cases.table.rows) {
      const name = String(row.dataset);
      // A cell such as "7.0 (=sqrt(.98/.02))" holds a number followed by its derivation.
      const peak = Number.parseFloat(String(row.N_peak_published));
      const contention = Number(row.alpha_contention);
      const coherency = Number(row.beta_coherency);
      if (!Object.hasOwn(DATA, name)) {
        const { peakNodes } = usl({ nodes: 1, contention, coherency });
        cases.formula(name, "peak, formula [nodes]", peak, peakNodes, tolerance);
        continue;
      }
      const points = rows
        .filter(({ dataset }) => dataset === DATA[name])
        .map(({ load, throughput }) => ({ nodes: Number(load), throughput: Number(throughput) }));
      const fit = fitUsl(points);
      const { low, high } = fit.intervals.contention;
      const note =
        name === "synthetic"
          ? `the data was generated with α = β = 0.02 and rounded to four decimals; the fit uses the rounded data, and its 95% confidence interval for α, ${low.toFixed(6)} to ${high?.toFixed(6)}, contains 0.02`
          : undefined;
      cases.formula(name, "α, fit", contention, fit.contention, tolerance, note);
      cases.formula(name, "β, fit", coherency, fit.coherency, tolerance, note);
      cases.formula(name, "λ, fit [1/s]", Number(row.gamma_X1), fit.single, tolerance, note);
      cases.formula(
        name,
        "peak, fit [nodes]",
        peak,
        fit.peakNodes ?? Number.POSITIVE_INFINITY,
        tolerance,
        note,
      );
    }
    return cases.list;
  },
};
