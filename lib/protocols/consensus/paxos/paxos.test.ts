import assert from "node:assert/strict";
import { test } from "node:test";
import { runOnce, scenario } from "../../../index.ts";

test("a lone proposer needs one ballot, even if its accepts overtake its prepares", () => {
  const links = { oneWay: "exponential(mean=5 ms)", order: "datagram", transport: "ideal" } as const;
  const alone = scenario("paxos", { ...links, clients: "node 0", users: 1, nodes: 5, retryDelay: "10 s" });
  const runs = Array.from({ length: 100 }, (_, seed) => runOnce(alone, { seed, operations: 1 }));
  assert.ok(runs.some(({ messages }) => messages.byKind.refused > 0));
  assert.deepEqual(new Set(runs.map(({ outcome }) => outcome.attempts)), new Set([1]));
});
