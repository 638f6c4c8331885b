/** Tests which states a story's text applies to. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { STORIES } from "./explore/stories.ts";
import { readState } from "./explore/table.ts";
import { isWithin } from "./story-setup.ts";

function applies(id: string, changes: string): boolean {
  const story = STORIES.find((one) => one.id === id) ?? assert.fail(id);
  const merged = Object.fromEntries(new URLSearchParams(`${story.state}&${changes}`));
  return isWithin(story, readState(String(new URLSearchParams(merged))));
}

test("a story applies to its own settings and to its experiment, in any unit, and beside other sections", () => {
  for (const { id, tried } of STORIES)
    for (const changes of ["", ...tried]) assert.ok(applies(id, changes), `${id} ${changes}`);
  assert.ok(applies("distance", "fsync=100us"));
  assert.ok(applies("distance", "crash=3s"));
});

test("a story does not apply to other settings", () => {
  for (const [id, changes] of [
    ["dead-leader", "place=here"],
    ["dead-leader", "nodes=5"],
    ["dead-leader", "down=2"],
    ["dead-leader", "system=multi-paxos"],
    ["retries", "load=60"],
    ["machines", "need=p99,30ms,900/s"],
    ["chain", "vs=system:pbft"],
    ["load", "servers=4&serviceTime=20ms"],
  ])
    assert.ok(!applies(id, changes), `${id} ${changes}`);
});
