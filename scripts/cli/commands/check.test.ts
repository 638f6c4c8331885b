import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../../../lib/slow.fixture.ts";
import { runCli } from "../cli.ts";
import { recordingTerminal } from "./recording-terminal.ts";

async function nodesChecked(...words: string[]): Promise<number> {
  const terminal = recordingTerminal();
  await runCli(["check", ...words, "--walks", "1", "--schedules", "0", "--workers", "1", "--json"], terminal);
  return (JSON.parse(terminal.written.out) as { readonly nodes: number }[])[0].nodes;
}

slow("by default, a BFT protocol is checked with enough nodes to tolerate a Byzantine one", async () => {
  assert.equal(await nodesChecked("hotstuff"), 4);
  assert.equal(await nodesChecked("hotstuff", "--nodes", "3"), 3);
  assert.equal(await nodesChecked("raft"), 3);
});

test("check takes settings as the other commands do, including nodes", async () => {
  assert.equal(await nodesChecked("raft", "nodes=5"), 5);
  assert.equal(await nodesChecked("etcd", "heartbeat-interval=50", "--set", "nodes=5"), 5);
});
