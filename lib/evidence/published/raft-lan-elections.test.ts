/**
 * Counts the quantiles that the model misses when the 15 ms broadcast includes or excludes the candidate's
 * own write.
 */
import assert from "node:assert/strict";
import { publishedTable } from "../../input/published-table.ts";
import { slow } from "../../slow.fixture.ts";
import { electionModel, ONE_WAY, QUANTILES, WRITE } from "./raft-lan-elections.ts";

/** Counts, per timeout range, the quantiles that are off by more than the files' 15% tolerance. */
function missed(write?: number): Map<string, number> {
  const counts = new Map<string, number>();
  for (const name of ["raft_lan_election_randomness_cdf", "raft_lan_election_scale_cdf"]) {
    for (const row of publishedTable(name).rows) {
      if (row.timeout_ms === "150-150") continue;
      const [min, max] = String(row.timeout_ms)
        .split("-")
        .map((ms) => Number(ms) / 1e3);
      const { law } = electionModel(min, max, write);
      const off = QUANTILES.filter((p) => {
        const published = Number(row[`p${String(Math.round(100 * p)).padStart(2, "0")}`]);
        return Math.abs(1e3 * (law.quantile(p) + ONE_WAY) - published) > 0.15 * published;
      });
      counts.set(`${name} ${row.timeout_ms}`, off.length);
    }
  }
  return counts;
}

const total = (counts: Map<string, number>): number => [...counts.values()].reduce((sum, n) => sum + n, 0);

slow("4.8 ms writes miss 25 of 80 quantiles, and 7.1 ms writes miss 37", () => {
  assert.ok(Math.abs(WRITE - 0.0048) < 1e-5);
  const own = missed();
  assert.equal(total(own), 25);
  assert.equal(own.get("raft_lan_election_randomness_cdf 150-175"), 0);
  assert.equal(own.get("raft_lan_election_scale_cdf 50-100"), 0);
  assert.equal(total(missed(0.0071)), 37);
});
