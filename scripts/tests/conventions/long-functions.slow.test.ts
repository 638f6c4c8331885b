/** Limits functions to 70 lines of code. The listed exceptions may shrink but not grow. */
import assert from "node:assert/strict";
import { test } from "node:test";
import ts from "typescript";
import { codeLines, sources } from "./sources.ts";

const LIMIT = 70;

/** The exceptions, with their maximum lengths. Remove an entry once its function fits the limit. */
const STILL_LONGER: Readonly<Record<string, number>> = {
  "lib/evidence/published/epaxos-wan-rtts.ts run": 83,
  "lib/evidence/published/jump-hash-uniformity.ts run": 76,
};

/**
 * Returns a file's functions that exceed the limit. An anonymous function takes the name of its enclosing
 * declaration.
 */
function longFunctions(path: string, text: string): [string, number][] {
  const options = {
    languageVersion: ts.ScriptTarget.Latest,
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  };
  const file = ts.createSourceFile(path, text, options);
  const found: [string, number][] = [];
  const visit = (node: ts.Node, outer: string): void => {
    const own = (node as ts.NamedDeclaration).name?.getText(file) ?? outer;
    if (ts.isFunctionLike(node) && (node as ts.FunctionLikeDeclaration).body !== undefined) {
      const lines = codeLines(node.getText(file));
      if (lines > LIMIT) found.push([`${path} ${own}`, lines]);
    }
    ts.forEachChild(node, (child) => visit(child, own));
  };
  visit(file, "");
  return found;
}

test(`no function is longer than ${LIMIT} lines, except the listed ones`, () => {
  const now = new Map(
    sources("lib", "scripts")
      .filter(({ path, text }) => !path.endsWith(".test.ts") && text.split("\n").length > LIMIT)
      .flatMap(({ path, text }) => longFunctions(path, text)),
  );
  const grown = [...now].filter(([name, lines]) => lines > (STILL_LONGER[name] ?? LIMIT));
  assert.deepEqual(grown, [], "these functions are too long: split them");
  const gone = Object.keys(STILL_LONGER).filter((name) => !now.has(name));
  assert.deepEqual(gone, [], "these functions now fit the limit: remove them from STILL_LONGER");
});
