/**
 * Runs every docstring example. An example has the form `expression; // => value`, and all public names are
 * in scope.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as protolab from "../../../lib/index.ts";
import { type Source, sources } from "./sources.ts";

interface Example {
  readonly where: string;
  readonly code: string;
  readonly expected: string;
}

function examplesOf(source: Source): Example[] {
  const found: Example[] = [];
  for (const comment of source.text.matchAll(/\/\*\*[\s\S]*?\*\//g)) {
    if (!comment[0].includes("@example")) continue;
    const first = source.text.slice(0, comment.index).split("\n").length;
    const lines = comment[0].split("\n");
    const from = lines.findIndex((line) => line.includes("@example"));
    const body = lines.slice(from).map((line) =>
      line
        .replace(/^\s*\/?\*+\/?\s?/, "")
        .replace("@example", "")
        .replace(/\*\/\s*$/, "")
        .trim(),
    );
    let count = 0;
    body.forEach((line, i) => {
      const match = /^(.*?);?\s*\/\/ => (.*)$/.exec(line);
      if (match === null) return;
      count++;
      found.push({ where: `${source.path}:${first + from + i}`, code: match[1], expected: match[2] });
    });
    assert.ok(
      count > 0,
      `${source.path}:${first + from}: an example must have a line "expression; // => value"`,
    );
  }
  return found;
}

/** Asserts deep equality, with a relative tolerance of 1e-9 for numbers. */
function assertNear(actual: unknown, expected: unknown, where: string): void {
  if (typeof actual === "number" && typeof expected === "number") {
    const near =
      Object.is(actual, expected) ||
      Math.abs(actual - expected) <= 1e-9 * Math.max(1e-300, Math.abs(expected));
    assert.ok(near, `${where}: got ${actual}, the example says ${expected}`);
  } else if (
    typeof actual === "object" &&
    actual !== null &&
    typeof expected === "object" &&
    expected !== null
  ) {
    assert.deepEqual(Object.keys(actual), Object.keys(expected), where);
    for (const key of Object.keys(expected)) {
      assertNear((actual as Record<string, unknown>)[key], (expected as Record<string, unknown>)[key], where);
    }
  } else {
    assert.deepEqual(actual, expected, where);
  }
}

const names = Object.keys(protolab);
const evaluate = (code: string): unknown => {
  const waits = /\bawait\b/.test(code) ? "async " : "";
  const run = new Function(...names, `"use strict"; return (${waits}() => (${code}))();`);
  return run(...Object.values(protolab));
};

test("every docstring example evaluates to its stated value", async () => {
  const examples = sources("lib")
    .filter((source) => !source.path.endsWith(".test.ts"))
    .flatMap(examplesOf);
  assert.ok(examples.length >= 20, `only ${examples.length} examples found`);
  const wrong: string[] = [];
  for (const { where, code, expected } of examples) {
    try {
      assertNear(await evaluate(code), evaluate(expected), where);
    } catch (error) {
      wrong.push(`${where}: ${code}: ${(error as Error).message}`);
    }
  }
  assert.deepEqual(wrong, []);
});
