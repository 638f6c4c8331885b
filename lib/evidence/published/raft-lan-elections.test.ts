/** Two readings of a broadcast of 15 ms, with the candidate's own write and without: how many quantiles the formula misses. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { publishedTable } from "../../input/published-table.ts";
import { electionModel, ONE_WAY, QUANTILES, WRITE } from "./raft-lan-elections.ts";

/** Quantiles off by more than the 15 % that the files state. */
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

test("writes of 4.8 ms miss 25 of 80 quantiles, writes of 7.1 ms 37", () => {
  assert.ok(Math.abs(WRITE - 0.0048) < 1e-5);
  const own = missed();
  assert.equal(total(own), 25);
  assert.equal(own.get("raft_lan_election_randomness_cdf 150-175"), 0);
  assert.equal(own.get("raft_lan_election_scale_cdf 50-100"), 0);
  assert.equal(total(missed(0.0071)), 37);
});
