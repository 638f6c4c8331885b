import assert from "node:assert/strict";
import { test } from "node:test";
import { declaredIn, withValue } from "./cell-parameters.ts";

const CODE = `// Try 7.
let nodes = 5; // servers of the group
let rtt: string = "0.5 ms";
const fixed = 3;
let full = false`;

test("finds each let declaration, and changes only the value of the named one", () => {
  assert.deepEqual(declaredIn(CODE), [
    { name: "nodes", value: "5", meaning: "servers of the group" },
    { name: "rtt", value: '"0.5 ms"', meaning: "" },
    { name: "full", value: "false", meaning: "" },
  ]);
  assert.equal(withValue(CODE, "nodes", "7"), CODE.replace("nodes = 5", "nodes = 7"));
  assert.equal(
    withValue(CODE, "rtt", '"$1 ms"'),
    CODE.replace('"0.5 ms"', () => '"$1 ms"'),
  );
  assert.equal(withValue(CODE, "fixed", "4"), CODE);
});

test("a value ends at a comment or a semicolon, unless that is in a string", () => {
  const code = 'let a = 5 // five\nlet b = "x://y;z" // it\'s text\nlet c = 1 / 2 ;\nlet d = [\n1];';
  assert.deepEqual(
    declaredIn(code).map(({ value }) => value),
    ["5", '"x://y;z"', "1 / 2"],
  );
  assert.equal(withValue(code, "a", "7"), code.replace("5", "7"));
});
