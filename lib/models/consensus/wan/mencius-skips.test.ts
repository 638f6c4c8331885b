import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../queueing/checks.fixture.ts";
import { menciusCommitLatency } from "../mencius-commit-latency.ts";
import { beside, equal } from "../regions.fixture.ts";
import { heldCommands, knownSkips, type Proposals } from "./mencius-skips.ts";

const among = (servers: number, rate: number, skipDelay: number): Proposals => ({
  shares: new Array<number>(servers).fill(1 / servers),
  rate,
  skipDelay,
});

test("with frequent heartbeats, a proposer needs the skips of half of its peers", () => {
  for (const servers of [3, 7]) near(knownSkips(among(servers, 1e-9, 1)), 1 / 2, 1e-6);
});

test("without heartbeats, a peer's skips are known only through an unbroken rotation from its own proposal", () => {
  // The nearer peer must have proposed last. The farther one may also have proposed just before the nearer one.
  near(knownSkips(among(3, 1, 1e9)), (1 / 3 + (1 / 3 + 1 / 9)) / 2, 1e-6);
  // With one proposal per heartbeat, a heartbeat follows the last proposal with a probability of 1 − 1/e.
  const reported = 1 - 1 / Math.E + 1 / Math.E / 3;
  near(knownSkips(among(3, 4, 0.25)), (1 / 3 + (1 + reported) / 3) / 2, 1e-9);
});

test("a lone proposer needs every skip, and holds no other server's command", () => {
  const alone = { shares: [0, 1, 0], rate: 100, skipDelay: 0.05 };
  assert.deepEqual([knownSkips(alone), heldCommands(alone)], [0, 0]);
});

test("without heartbeats, three servers hold a command until one of the other two proposes", () => {
  // On average, one command follows the last proposal of the server and of the third one. That one's skips are
  // known with a probability of 1/3 or 2/3, depending on the order of the turns.
  near(heldCommands(among(3, 1, 1e9)), 1 / 2, 0.01);
});

test("at a low rate, a command is held only until the next heartbeat", () => {
  // Two of three commands are another server's. Half of them lack a skip, for half of an interval.
  near(heldCommands(among(3, 0.01, 0.1)), (0.01 * 0.1 * (2 / 3)) / 4, 0.01);
});

test("all servers execute a write, and only its proposer executes a read", () => {
  const given = { oneWay: equal(3, 0.001), clients: beside(0, 1, 2), arrivalRate: 300, cpuExecute: 1e-3 };
  near(menciusCommitLatency({ ...given, reads: 0.75 }).cpuUtilisation, 0.3 * (0.25 + 0.75 / 3), 1e-9);
});
