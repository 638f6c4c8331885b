import assert from "node:assert/strict";
import { test } from "node:test";
import { FAR_OVERDUE, OVERDUE } from "../../simulation/timed/clients/unserved.ts";
import { slow } from "../../slow.fixture.ts";
import { starvedIn } from "./starved.ts";

/** Counts the starved clients of runs in which one user each is overdue by the given multiple. */
function starvedCounts(multiples: readonly number[]): number[] {
  const user = { at: "node 1", users: 1, fraction: 0.1, seconds: 1, fromWarmUp: 0 };
  const runs = multiples.map((overdue) => ({ ok: 100, unserved: [{ ...user, overdue }] }));
  return starvedIn(runs).map((clients) => clients.length);
}

const LATE = OVERDUE + 1;

test("an overdue client starves only if more than half of the runs have one", () => {
  // One and two of four runs are at most half, and three are more.
  assert.deepEqual(starvedCounts([LATE, 1, 1, 1]), [0, 0, 0, 0]);
  assert.deepEqual(starvedCounts([LATE, LATE, 1, 1]), [0, 0, 0, 0]);
  assert.deepEqual(starvedCounts([LATE, LATE, LATE, 1]), [1, 1, 1, 0]);
});

slow("a far overdue client starves even in a single run", () => {
  assert.deepEqual(starvedCounts([FAR_OVERDUE + 1, LATE, 1, 1]), [1, 0, 0, 0]);
});
