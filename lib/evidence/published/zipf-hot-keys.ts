/**
 * Zipf-distributed keys: the fraction of traffic that goes to the hottest key, the top 100, and the top 0.1%.
 */
import { Cases, type Reproduction } from "./case.ts";

/**
 * Returns the fraction of traffic that goes to the k hottest keys, for each k in `tops`, which must be in
 * ascending order. Key i has probability proportional to i^(−s).
 */
export function zipfShares(s: number, keys: number, tops: readonly number[]): number[] {
  const sums = new Array<number>(tops.length).fill(0);
  let sum = 0;
  // Sum the smallest terms first for accuracy. The fraction for the k hottest keys is 1 minus the fraction
  // for all other keys.
  let t = tops.length - 1;
  for (let i = keys; i > 0; i--) {
    while (t >= 0 && i === tops[t]) sums[t--] = sum;
    sum += i ** -s;
  }
  return sums.map((beyond) => 1 - beyond / sum);
}

export const zipfHotKeys: Reproduction = {
  table: "zipf_hot_keys",
  tried: "all 12 rows are checked by summing the probabilities of the keys directly",
  async run({ progress }) {
    const cases = new Cases(this.table);
    const tolerance = cases.tolerance("1e-4");
    for (const [i, row] of cases.table.rows.entries()) {
      const s = Number(row.s);
      const keys = Number(row.N);
      const name = `s ${s}, ${keys} keys`;
      const thousandth = keys / 1000;
      // Sort, because with 10,000 keys, the top 0.1% is smaller than the top 100.
      const tops = [1, 100, thousandth].sort((a, b) => a - b);
      const shares = zipfShares(s, keys, tops);
      const share = (top: number): number => shares[tops.indexOf(top)];
      cases.formula(name, "share of the hottest key", Number(row.top1_share), share(1), tolerance);
      cases.formula(name, "share of the hottest 100", Number(row.top100_share), share(100), tolerance);
      cases.formula(
        name,
        "share of the hottest thousandth",
        Number(row["top0.1pct_share"]),
        share(thousandth),
        tolerance,
      );
      progress((i + 1) / cases.table.rows.length);
    }
    return cases.list;
  },
};
