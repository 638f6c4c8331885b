import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry } from "./entries.ts";
import { Includes } from "./includes.ts";

const NAMES = [
  ".a.conf",
  "!x.conf",
  "a.conf",
  "a+b.conf",
  "b.conf",
  "b.conf~",
  "old (1).conf",
  "{a,b}1",
  "東京.conf",
];

test("an include's wildcards are those of a shell, and all other characters are literal", () => {
  const expected = {
    "?.conf": "a.conf b.conf",
    "*.conf": "!x.conf a+b.conf a.conf b.conf old (1).conf 東京.conf",
    ".*": ".a.conf",
    "[!a].conf": "b.conf",
    "[a-b].conf": "a.conf b.conf",
    "!*": "!x.conf",
    "a+*": "a+b.conf",
    "old (1)*": "old (1).conf",
    "*(1).conf": "old (1).conf",
    "{a,b}*": "{a,b}1",
    "東?.conf": "東京.conf",
    "[*": "",
  };
  for (const [glob, names] of Object.entries(expected)) {
    const includes = new Includes({ list: () => NAMES, read: () => "" });
    const found = includes.follow({ file: "main" } as Entry, glob, ({ path }) => [path]);
    assert.equal(found.join(" "), names, glob);
  }
});
