import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../core/spec/faults.ts";
import { faultNotes } from "./fault-text.ts";

const crashing = (...nodes: number[]): never =>
  ({ system: { faults: nodes.map((node) => fault.crash({ node, at: 1 })) } }) as never;

test("nodes that crash at different points of a sweep are not described as crashing together", () => {
  assert.match(
    faultNotes([crashing(3, 4), crashing(3, 4)])[0],
    /^Faults: crash of nodes 3, 4 at 1 s[^;]*\. /,
  );
  assert.match(
    faultNotes([crashing(4), crashing(3, 4)])[0],
    /^Faults, by point: crash of node 4 at 1 s[^;]*; crash of nodes 3, 4 at 1 s/,
  );
});
