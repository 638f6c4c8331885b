import assert from "node:assert/strict";
import { test } from "node:test";
import { commitRounds } from "./commit-rounds.ts";
import { twoPhaseCommitLatency } from "./two-phase-commit-latency.ts";

// Times whose sums say what they are made of.
const times = { roundTrip: 1, writeTime: 10, readTime: 100, clockTime: 1000 } as const;

test("Percolator: each key read and locked, a time stamp, the first key's record (Peng and Dabek 2010, figure 6)", () => {
  const prewrite = times.roundTrip + times.readTime + times.writeTime;
  const commit = times.roundTrip + times.writeTime;
  const percolator = { protocol: "percolator", writes: 3, ...times } as const;
  const of = commitRounds(percolator);
  assert.equal(of.commitLatency, 3 * prewrite + times.clockTime + commit);
  assert.deepEqual([of.storageReads, of.storageWrites], [3, 6]);
  const atOnce = commitRounds({ ...percolator, prewrites: "parallel" });
  assert.equal(atOnce.commitLatency, prewrite + times.clockTime + commit);
});

test("parallel commits save a round and cost a write (Taft et al. 2020, §3)", () => {
  const [both, after] = (["parallel", "two-phase"] as const).map((protocol) =>
    commitRounds({ protocol, writes: 3, ...times }),
  );
  assert.equal(after.commitLatency, 2 * both.commitLatency);
  assert.equal(both.storageWrites, after.storageWrites + 1);
});

test("two-phase commit with a coordinator that has no log of its own takes as long step by step", () => {
  // The coordinator's own record is a round here; there a write beside the coordinator, whose message to it is the other round trip.
  const [roundTrip, writeTime] = [0.01, 0.004];
  const steps = twoPhaseCommitLatency({
    participants: 2,
    roundTrip,
    logLatency: 0,
    slowestVote: roundTrip + writeTime,
    write: writeTime,
  });
  const { commitLatency } = commitRounds({ protocol: "two-phase", writes: 2, roundTrip, writeTime });
  assert.ok(Math.abs(steps.commitLatency - commitLatency) < 1e-12);
});
