/**
 * The number of shopping cart versions that Dynamo requests saw over 24 hours in production (DeCandia et
 * al.).
 *
 * The paper gives neither the write rate per cart nor the number or length of partitions, so the system
 * cannot be simulated. The data can still test whether conflicting writes are independent. If they were, the
 * number of extra versions would follow a Poisson distribution. The fraction of requests that saw two
 * versions would then predict the fractions that saw three and four.
 */
import { Cases, type Reproduction } from "./case.ts";

const CORRELATION_NOTE =
  "conflicting writes are not independent: the authors attribute the conflicts to many concurrent writers, mostly automated clients, rather than to failures";
const MISSING_NOTE =
  "the published fractions sum to 0.99941, so six requests in ten thousand are unaccounted for";

export const dynamoDivergence: Reproduction = {
  table: "dynamo_divergence",
  tried:
    "whether conflicting versions arise independently; the write rates and partitions that a simulation would need are not published",
  async run() {
    const cases = new Cases(this.table);
    const whole = cases.tolerance("1e-3 abs");
    const other = cases.tolerance("10%");
    const shares = cases.table.rows.map((row) => Number(row.fraction_of_requests));
    // For events this rare, the Poisson mean is almost exactly the fraction of requests with two versions.
    const mean = shares[1];
    let poisson = Math.exp(-mean);
    for (const [extraVersions, share] of shares.entries()) {
      if (extraVersions > 0) poisson *= mean / extraVersions;
      const name = `${extraVersions + 1} version${extraVersions === 0 ? "" : "s"}`;
      const measure = "share of requests, formula";
      if (extraVersions === 1) cases.calibrated(name, measure, share, poisson, other);
      else if (extraVersions === 0) cases.formula(name, measure, share, poisson, whole, MISSING_NOTE);
      else cases.formula(name, measure, share, poisson, other, CORRELATION_NOTE);
    }
    return cases.list;
  },
};
