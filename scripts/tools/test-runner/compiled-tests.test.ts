import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { APPENDED, deferred } from "./compiled-tests.ts";

test("everything after a file's imports is deferred, including an import within a string", () => {
  const head = '/** a; b */\nimport a from "a";\n// c\nimport {\n  b,\n} from "b";';
  const body = '\n/** d */\nconst code = `\n/** e */\nimport f from "f";`;';
  assert.equal(deferred(head + body), `${head} export const declareTests = async () => {${body}\n};`);
});

test("the modules to which the runner appends code exist", () => {
  for (const file of Object.keys(APPENDED)) assert.ok(existsSync(file), file);
});
