/** Checks every state that Paxos can reach from two proposals. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { campaignSystem } from "../../fuzzing/campaign.ts";
import { protocolNamed } from "../../protocols/index.ts";
import { explore } from "./exhaustive.fixture.ts";
import type { WalkAction } from "./walk-action.ts";

const write = (node: number): WalkAction => ({ verb: "write", node, key: 0, client: node });

test("Paxos with 2 proposers and 3 acceptors has no violation in any reachable state", () => {
  const paxos = protocolNamed("paxos");
  const system = { nodes: 3, settings: campaignSystem(paxos, 3).settings };
  for (const order of ["breadth", "depth"] as const) {
    const { states, transitions, violation } = explore(paxos, system, { start: [write(0), write(1)], order });
    assert.deepEqual([states, transitions, violation], [25_832, 110_950, null]); // Both orders agree.
  }
});
