import assert from "node:assert/strict";
import { test } from "node:test";
import { commitRounds } from "./commit-rounds.ts";
import { twoPhaseCommitLatency } from "./two-phase-commit-latency.ts";

// Powers of ten, so that each digit of a sum counts one kind of step.
const times = { roundTrip: 1, writeTime: 10, readTime: 100, clockTime: 1000 } as const;

test("Percolator reads and locks each key, gets a timestamp, and commits the primary (Peng and Dabek 2010, figure 6)", () => {
  const prewrite = times.roundTrip + times.readTime + times.writeTime;
  const commit = times.roundTrip + times.writeTime;
  const percolator = { protocol: "percolator", writes: 3, ...times } as const;
  const of = commitRounds(percolator);
  assert.equal(of.commitLatency, 3 * prewrite + times.clockTime + commit);
  assert.deepEqual([of.storageReads, of.storageWrites], [3, 6]);
  const atOnce = commitRounds({ ...percolator, prewrites: "parallel" });
  assert.equal(atOnce.commitLatency, prewrite + times.clockTime + commit);
});

test("parallel commit saves a round and costs an extra write (Taft et al. 2020, §3)", () => {
  const [both, after] = (["parallel", "two-phase"] as const).map((protocol) =>
    commitRounds({ protocol, writes: 3, ...times }),
  );
  assert.equal(after.commitLatency, 2 * both.commitLatency);
  assert.equal(both.storageWrites, after.storageWrites + 1);
});

test("two-phase commit matches twoPhaseCommitLatency with an unreplicated coordinator", () => {
  // `commitRounds` counts the transaction record as a round. `twoPhaseCommitLatency` counts it as the
  // coordinator's write plus the round trip to the coordinator.
  const roundTrip = 0.01;
  const writeTime = 0.004;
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
