/** The warnings of a search for placements, on hand-made rows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ALL_CLIENTS, type CheckedLatency, type SiteLatency } from "../derive/sites.ts";
import { PlacementResult, type PlacementRow } from "./placement.ts";

function rowWith(seconds: number, changes: Partial<PlacementRow> = {}): PlacementRow {
  const simulated = {
    mean: seconds,
    low: seconds,
    high: seconds,
    halfWidth: 0,
  } as CheckedLatency["simulated"];
  const latency = { predicted: 0.1, simulated, error: seconds / 0.1 - 1 };
  const sites: SiteLatency[] = [{ site: ALL_CLIENTS, mean: latency, p50: latency, p99: latency }];
  const search = { failure: null, critical: [], evaluated: 10, exhaustive: true };
  return { system: "raft", rank: 1, placement: ["A", "B"], leader: "B", sites, ...search, ...changes };
}

const warningsOf = (...rows: PlacementRow[]): string[] =>
  new PlacementResult(rows, "mean", [], 1).warnings.map(({ message }) => message);

test("only a miss at the best placement casts doubt on the search", () => {
  assert.deepEqual(warningsOf(rowWith(0.104), rowWith(0.2, { rank: 2 })), []);
  assert.match(warningsOf(rowWith(0.106)).join(), /another placement may be better/);
});

test("a partial search and a region that no placement survives are named", () => {
  const [critical, partial] = warningsOf(rowWith(0.1, { critical: ["A", "B"], exhaustive: false }));
  assert.match(critical, /without A or B/);
  assert.match(partial, /10 placements evaluated/);
});
