import assert from "node:assert/strict";
import { test } from "node:test";
import { onLine, quorumGraph, sentFrom } from "./graphs.fixture.ts";
import { Scorer } from "./scoring.ts";
import { compareScores, type Goal, PlacementSearch } from "./search.ts";

const GOAL: Goal = {
  servers: 3,
  masters: 0,
  allowed: [0, 1, 2, 3],
  required: [],
  minRegions: 3,
  statistic: "mean",
  survives: false,
};
const LINE = onLine([0, 1, 2]);

/** Places three nodes for a client at site d. `placements` is the most that an exhaustive search may score. */
function search(goal: Partial<Goal>, { placements = 1000, system = LINE, needed = 1 } = {}) {
  const scorer = new Scorer(system, sentFrom({ d: 1 }), () => [quorumGraph(3, needed)]);
  return new PlacementSearch(scorer, { ...GOAL, ...goal }).run(async () => {}, placements * scorer.work);
}

test("the first criterion that differs by more than a rounding error orders two scores", () => {
  assert.equal(compareScores([1, 5, 0], [1, 3, 9]), 2);
  assert.equal(compareScores([0.8e-7, 3], [0, 5]), -2);
  assert.equal(compareScores([1.2e-7, 3], [0, 5]), 1.2e-7);
  assert.equal(compareScores([1, 5], [1, 3], 1), 0);
});

test("the search lists each latency once, with its most compact placement", async () => {
  const { best } = await search({});
  assert.deepEqual(best[0], {
    sites: [3, 1, 2],
    worst: null,
    critical: [],
    score: [0, 8, 8, 8, 2 * (6 + 4 + 2)],
  });
  assert.deepEqual(
    best.map(({ sites, score }) => `${sites.join("")} ${score[1]}`),
    ["312 8", "201 12", "102 14", "012 16", "023 20"],
  );
});

test("the search is exhaustive if the budget covers the placements that differ by more than their followers' order", async () => {
  for (const [goal, placements] of [
    [{}, 4 * 3],
    [{ minRegions: 1 }, 4 * 10],
    [{ required: [0] }, 3 * 3],
    [{ required: [0, 3] }, 2 * 3],
  ] as const) {
    const { exhaustive, evaluated } = await search(goal, { placements });
    assert.deepEqual([exhaustive, evaluated], [true, placements]);
    assert.equal((await search(goal, { placements: placements - 1 })).exhaustive, false);
  }
});

test("nodes share a site only as far as the goal allows", async () => {
  const { best, evaluated } = await search({ minRegions: 2, required: [2] });
  // Site c has one of three partners in four ways, or two of them with any of three leaders.
  assert.deepEqual([best[0].sites, best[0].score[1], evaluated], [[3, 2, 3], 0, 3 * 4 + 3 * 3]);
});

test("a master joins the first server's site", async () => {
  const { best } = await search({ servers: 2, masters: 1, minRegions: 2 }, { needed: 2 });
  assert.deepEqual([best[0].sites, best[0].score[1]], [[3, 2, 3], 8]);
});

test("a placement that must survive is scored by its worst failure", async () => {
  const { best } = await search({ survives: true }, { system: { ...LINE, protocol: "raft" } });
  assert.deepEqual(best[0], {
    sites: [3, 1, 2],
    worst: { sites: [1, 3, 2], failed: 3, latency: 12 + 4 },
    critical: [],
    score: [0, 16, 8, 8, 24],
  });
});

test("the site of a leader that cannot be replaced is critical", async () => {
  const [{ critical, worst, score }] = (await search({ survives: true })).best;
  assert.deepEqual([critical, worst?.failed, score], [[3], 2, [1 / 3, 12, 8, 8, 24]]);
});

const POSITIONS = [1000, 2, 50, 0, 290, 13, 611, 131];
const WIDE = { system: onLine([0, 1, 2], POSITIONS) };
const allowed = [...POSITIONS.keys()];

test("of many placements, the 16 lowest latencies are kept", async () => {
  const latencies = POSITIONS.flatMap((leader) =>
    POSITIONS.flatMap((a) =>
      POSITIONS.filter((b) => new Set([leader, a, b]).size === 3).map(
        (b) => 2 * leader + 2 * Math.min(Math.abs(a - leader), Math.abs(b - leader)),
      ),
    ),
  );
  assert.deepEqual(
    (await search({ allowed }, WIDE)).best.map(({ score }) => score[1]),
    [...new Set(latencies)].sort((a, b) => a - b).slice(0, 16),
  );
});

test("a local search descends to the best placement that has the required site and enough regions", async () => {
  const { best, exhaustive } = await search({ allowed, required: [0] }, { ...WIDE, placements: 60 });
  assert.deepEqual([exhaustive, best[0].sites[0], best[0].score[1]], [false, 3, 4]);
  for (const { sites } of best) assert.deepEqual([sites.includes(0), new Set(sites).size], [true, 3]);
});

test("a local search restarts until it has scored its budget divided by the number of servers", async () => {
  const evaluated = async (maxWork: number) => {
    // Only the roles differ between placements, so that no move or swap helps.
    const latency = (sites: number[]) => (sites[0] < 8 ? 1 : sites[0] + 3 * sites[1]);
    const scorer = { work: 1, delays: allowed.map(() => new Float64Array(8)), latency };
    const found = await new PlacementSearch(scorer as never, { ...GOAL, allowed }).run(
      async () => {},
      maxWork,
    );
    return found.evaluated;
  };
  // A descent scores its start, and six moves and three swaps of each node.
  const descent = 1 + 3 * (6 + 3);
  assert.deepEqual([await evaluated(3 * descent - 1), await evaluated(3 * descent)], [descent, 2 * descent]);
});
