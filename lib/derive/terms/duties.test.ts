import assert from "node:assert/strict";
import { test } from "node:test";
import { termOf } from "../algebra/read-term.ts";
import { number, textOf } from "../algebra/terms.ts";
import type { Activity, Booked, Use } from "../trace/ledger.ts";
import { heaviestDuty, itemsOfDuty } from "./duties.ts";
import type { Item } from "./items.ts";

const use = (node: number, activity: Activity, kind: string, seconds = 1): Use => ({
  activity,
  node,
  peer: 0,
  kind,
  bytes: 0,
  seconds,
  ready: 0,
  end: 0,
  cause: null,
});

/** One of the nodes 1 to 3 relays a write to the two others, and all three then hear of its commit. */
function relayedBy(relay: number): Booked {
  const members = [1, 2, 3].filter((node) => node !== relay);
  const uses = [
    use(0, "receive", "request", 50),
    use(relay, "receive", "relay"),
    ...members.flatMap((node) => [
      use(relay, "send", "forward"),
      use(node, "receive", "forward"),
      use(node, "send", "vote"),
      use(node, "delay", "vote", 100),
    ]),
    use(relay, "send", "votes"),
    ...[1, 2, 3].map((node) => use(node, "receive", "commit")),
  ];
  return { place: 0, start: uses[0], reply: null, uses };
}

const RELAYING = { opener: "relay", work: new Set(["receive relay", "send forward", "send votes"]) };

test("the heaviest duty is the longest for one node, and has the work that other duties mostly lack", () => {
  assert.deepEqual(heaviestDuty([1, 2, 3].map(relayedBy), [1, 2, 3]), RELAYING);
});

test("nodes that do the same in every request take no turns", () => {
  const booked = [1, 1].map(relayedBy);
  assert.deepEqual(
    [[1], [2, 3], []].map((nodes) => heaviestDuty(booked, nodes)),
    [null, null, null],
  );
});

test("a node on duty does the mean work divided by how often it has the duty", () => {
  const item = (activity: Activity, kind: string, count: string): Item => ({
    activity,
    kind,
    cost: "cpuSend",
    hasPayload: false,
    count: termOf(count),
    payloads: number(0),
    bytes: number(0),
  });
  const items = [
    item("send", "forward", "(nodes - 2) / (nodes - 1)"),
    item("send", "vote", "(nodes - 2) / (nodes - 1)"),
    item("receive", "relay", "1 / (nodes - 1)"),
  ];
  const counts = (own: readonly Item[]): string[] =>
    itemsOfDuty(own, RELAYING).map(({ count }) => textOf(count));
  assert.deepEqual(counts(items), ["nodes - 2", "1"]);
  assert.deepEqual(counts(items.slice(0, 2)), []);
});
