import assert from "node:assert/strict";
import { test } from "node:test";
import { hopKey, stepsOf } from "./hops.ts";
import type { Booked } from "./ledger.ts";
import { inSequence, use } from "./programs.fixture.ts";

const ROLES = ["leader", "follower", "follower"];
const delay = (node: number, peer: number, kind: string) => use("delay", { node, peer, kind });
const ROUND = [
  use("send"),
  delay(0, 1, "propose"),
  use("receive", { node: 1 }),
  delay(1, 0, "vote"),
  use("reply"),
];
const described = (booked: Booked): string[] =>
  stepsOf(booked, ROLES).steps.map(
    ({ hop, uses }) =>
      `${hop.from} to ${hop.to}, ${hopKey(hop)}: ${uses.map(({ activity }) => activity).join(" ")}`,
  );

test("a step ends with each delay, and the last one with the reply", () => {
  assert.deepEqual(described(inSequence(...ROUND)), [
    "leader to follower, propose false: send delay",
    "follower to leader, vote false: receive delay",
    "leader to client, reply false: reply",
  ]);
});

test("the trips of a remote client are steps of their own", () => {
  const booked = inSequence(
    delay(3, 0, "request"),
    use("reply", { kind: "reply" }),
    use("out", { kind: "reply" }),
    delay(0, 3, "reply"),
  );
  assert.deepEqual(described(booked), [
    "client to leader, request true: delay",
    "leader to client, reply false: reply",
    "leader to client, reply true: out delay",
  ]);
});

test("a hop is a broadcast if its sender sent the same kind to another node", () => {
  const isBroadcast = (other: ReturnType<typeof use>) => {
    const booked = inSequence(...ROUND);
    booked.uses.push(other);
    return stepsOf(booked, ROLES).steps[0].hop.isBroadcast;
  };
  assert.deepEqual(
    [delay(0, 2, "propose"), delay(0, 1, "propose"), delay(0, 2, "commit"), delay(1, 2, "propose")].map(
      isBroadcast,
    ),
    [true, false, false, false],
  );
});
