import assert from "node:assert/strict";
import { test } from "node:test";
import { membersOf, readNodeSet, withRoles } from "./node-sets.ts";

test("a name selects one node, a role, or every node", () => {
  const roles = ["leader", "data node", "data node"];
  const of = (name: string): number[] => membersOf(readNodeSet(name), roles);
  assert.deepEqual(["x(node=1)", "x(node=3)", "x(role=data node)", "x(role=*)", "x"].map(of), [
    [1],
    [],
    [1, 2],
    [0, 1, 2],
    [0, 1, 2],
  ]);
  assert.deepEqual(withRoles(["x(role=a)", "y", "x(role=*)"], ["a", "b"]), ["x(role=a)", "y", "x(role=b)"]);
});
