import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { repliesItself } from "./replying-node.ts";

test("a leader replies to its own clients, and the head of a chain does not", () => {
  const repliesIn = (name: string): boolean => {
    const one = study(scenario(name, { nodes: 3 }));
    return repliesItself(one.systemAt({}), one.workloadAt({}), 0);
  };
  assert.deepEqual(["raft", "chain"].map(repliesIn), [true, false]);
});
