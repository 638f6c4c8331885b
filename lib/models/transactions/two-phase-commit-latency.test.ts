import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../core/random/random.ts";
import { workload } from "../../core/spec/workloads.ts";
import { ms } from "../../core/units.ts";
import { network } from "../../input/rtt/matrix.ts";
import { twoPhaseCommit } from "../../protocols/builders.ts";
import { twoPhaseCommitLatency } from "./two-phase-commit-latency.ts";

const near = (a: number, b: number): void => assert.ok(Math.abs(a - b) < 1e-12, `${a} is not ${b}`);

test("matches Gray and Lamport: 3N - 1 messages, and four message delays if writes take no time", () => {
  const delay = ms(5);
  for (const [participants, messages] of [
    [2, 5],
    [5, 14],
  ]) {
    const free = { roundTrip: 2 * delay, logLatency: 0, slowestVote: 2 * delay, write: 0 };
    const of = twoPhaseCommitLatency({ participants, ...free });
    assert.equal(of.messages, messages);
    near(of.commitLatency, 4 * delay);
  }
});

test("the latency matches a step-by-step trace with random delays", () => {
  const random = new RandomStream(1, 2, 3, 4);
  for (let i = 0; i < 100; i++) {
    const votes = Array.from({ length: 1 + random.integer(5) }, () => [random.uniform(), random.uniform()]);
    const roundTrip = random.uniform();
    const logLatency = random.uniform();
    const write = random.uniform();
    // The coordinator receives the commit request and then each vote. After the last, it logs and sends its
    // decision.
    const asked = logLatency + roundTrip / 2;
    const heard = votes.map(([way, log]) => asked + way / 2 + log + way / 2);
    const answered = Math.max(...heard) + write + roundTrip / 2;
    const slowestVote = Math.max(...votes.map(([way, log]) => way + log));
    const participants = votes.length + 1;
    const of = twoPhaseCommitLatency({ participants, roundTrip, logLatency, slowestVote, write });
    near(of.commitLatency, answered);
  }
});

test("all participants must vote yes, and a single participant commits in one phase", () => {
  const alone = { participants: 1, roundTrip: ms(10), logLatency: ms(1), slowestVote: 0, write: ms(1) };
  near(twoPhaseCommitLatency(alone).commitLatency, ms(1));
  assert.equal(twoPhaseCommitLatency({ ...alone, logMessages: 4 }).messagesInAll, 4);
  near(twoPhaseCommitLatency({ ...alone, participants: 3, noVotes: 0.5 }).commitShare, 1 / 8);
  // With three participants on three-node Raft groups: 8 messages, 3 acknowledgments, and 6 entries of 4
  // messages.
  assert.equal(twoPhaseCommitLatency({ ...alone, participants: 3, logMessages: 4 }).messagesInAll, 35);
});

test("the slowest vote is averaged over random choices of participants at different distances", () => {
  // The three other groups are 2, 4, and 8 ms away. Of two chosen at random, the slower is 4 ms one time in
  // three.
  const system = twoPhaseCommit({
    network: network.star({ rtts: [2, 4, 8, 0].map(ms) }),
    participants: 3,
    coordinator: "one",
  });
  const inputs = twoPhaseCommitLatency.fromSystem?.(system, workload.poisson(1));
  near(Number(inputs?.slowestVote), ms((4 + 8 + 8) / 3));
  // A coordinating site also needs the vote of the key's group. For the first key, that is its own group.
  const bySite = { ...system, settings: { ...system.settings, coordinator: "site" } };
  const asked = twoPhaseCommitLatency.fromSystem?.(bySite, workload.poisson(1));
  near(Number(asked?.slowestVote), ms((4 + 8 + 8) / 3));
  assert.equal(twoPhaseCommitLatency(asked as never).messages, 6);
});
