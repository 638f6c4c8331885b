/**
 * Fan-out and hedging from Dean and Barroso: the probability of a slow request, and the extra load from
 * hedging.
 */
import { exponential, lognormal } from "../../core/distributions.ts";
import { models } from "../../models/index.ts";
import { asPrinted, Cases, type Reproduction } from "./case.ts";

export const tailAtScaleFanout: Reproduction = {
  table: "tail_at_scale_fanout",
  tried:
    "both fan-out examples and the extra load from hedging at the p95 are compared with the model; the BigTable measurement is omitted because its latencies are not published",
  async run({ progress }) {
    const cases = new Cases(this.table);
    const exact = cases.tolerance("exact for the binomial");
    for (const row of cases.table.rows) {
      if (row.p_slow === "" || row.servers === "") continue;
      const { slowRequests } = models.fanOutSlow({
        slowProbability: Number(row.p_slow),
        servers: Number(row.servers),
      });
      const name = String(row.case);
      const measure = "share of slow requests, formula";
      const text = String(row.published);
      const printed = asPrinted(slowRequests, 4);
      cases.formula(name, measure, Number(row.computed), printed, exact, `printed as "${text}"`);
      if (text.endsWith("%"))
        cases.formula(
          name,
          `${measure} [%]`,
          Number(text.slice(0, -1)),
          asPrinted(100 * slowRequests, 0),
          exact,
        );
    }
    const hedge = cases.table.rows.find((row) => String(row.case).startsWith("hedge at p95"));
    // Hedging at the p95 adds 5% load for any latency distribution, so check two of them.
    for (const [distributionName, response] of [
      ["exponential", exponential(0.01)],
      ["lognormal", lognormal({ p50: 0.005, p99: 0.02 })],
    ] as const) {
      const { extraRequests } = models.hedgedLatency({ response, hedgeDelay: response.quantile(0.95) });
      const measure = `added requests, ${distributionName} answers, formula`;
      cases.formula(
        String(hedge?.case),
        measure,
        Number(hedge?.computed),
        asPrinted(extraRequests, 9),
        exact,
      );
    }
    progress(1);
    return cases.list;
  },
};
