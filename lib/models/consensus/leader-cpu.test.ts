import { test } from "node:test";
import { near } from "../queueing/checks.fixture.ts";
import { leaderCpu } from "./leader-cpu.ts";
import type { Round } from "./quorums/quorum-round.ts";

test("if the leader's own write is late, the deciding vote waits behind one more vote", () => {
  const votes: readonly number[] = [10, 10, 10, 10];
  const round = { votes, quorum: 3, byFollower: 0.75, late: 0.25 } as Round;
  const rate = 0;
  const takeIn = 1;
  const request = 2;
  const vote = 1;
  const { deciding } = leaderCpu(round, "mg1", rate, takeIn, request, 0, vote, 0, 0, 1, 1, 1);
  // The votes arrive together. The second waits 1 s and decides half of the time, the third 2 s and a quarter.
  near(deciding, 0.5 * 1 + 0.25 * 2);
});
