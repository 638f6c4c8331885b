/**
 * Tied requests in BigTable (Dean and Barroso). A latency distribution is fitted to the percentiles that were
 * measured without tied requests. The effect of sending a second request 1 ms later is then predicted,
 * assuming that the two servers are independent.
 */
import { lognormal } from "../../core/distributions.ts";
import { ms } from "../../core/units.ts";
import { models } from "../../models/index.ts";
import { Cases, type Reproduction } from "./case.ts";

/** Delay before the tied request is sent (Dean and Barroso 2013, p. 79). */
const DELAY = ms(1);
const MS = 1000;
const FITTED = ["50", "99"];

export const tailTiedRequests: Reproduction = {
  table: "tail_tied_requests",
  tried:
    "both published loads are checked. Without tied requests, a lognormal distribution is fitted to the median and p99 and compared with the other percentiles. With tied requests, the percentiles are compared with a model of two independent replies",
  async run() {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("+-15% on quantiles");
    for (const load of ["idle", "terasort"]) {
      const cell = (percentile: string, column: string): number => {
        const row = cases.table.rows.find((one) => String(one.percentile) === percentile);
        return Number(row?.[`${load}_${column}_ms`]);
      };
      const [p50, p99] = FITTED.map((percentile) => ms(cell(percentile, "nohedge")));
      const response = lognormal({ p50, p99 });
      for (const row of cases.table.rows) {
        const percentile = String(row.percentile);
        const probability = Number(percentile) / 100;
        const at = models.hedgedLatency({ response, hedgeDelay: DELAY, probability });
        const name = `${load}, p${percentile}`;
        const plain = cell(percentile, "nohedge");
        const add = FITTED.includes(percentile) ? "calibrated" : "formula";
        cases[add](name, "without ties, lognormal [ms]", plain, at.plainResponseTimeQuantile * MS, tolerance);
        const tied = cell(percentile, "tied");
        // Estimate how much more often both servers are slow than the fitted distribution predicts under
        // independence.
        const both = response.survival(ms(tied)) * response.survival(ms(tied) - DELAY);
        const times = ((1 - probability) / both).toPrecision(2);
        const note =
          load === "idle"
            ? undefined
            : `both replies are slow ${times} times as often as independent replies would be at p${percentile}; the model assumes independence, but here all replicas work on the same sort at the same time`;
        cases.formula(
          name,
          "tied after 1 ms, formula [ms]",
          tied,
          at.responseTimeQuantile * MS,
          tolerance,
          note,
        );
      }
    }
    return cases.list;
  },
};
