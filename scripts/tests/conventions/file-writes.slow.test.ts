/** Lists the places that write, rename, or delete files. A user's files are replaced only by `OutputFolder.put`. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import ts from "typescript";
import { filesIn } from "../../tools/test-runner/test-files.ts";

/** The calls that each file may make, by their purpose. To write any other file, call `saveFile` or `saveDocument`. */
const ALLOWED: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "the function that replaces a user's file, with its copies and its list": {
    "lib/files/output-folder.ts":
      "link rename rename rename rename rename rm rm rm rm rm rm rm writeFile writeFile",
  },
  "new paths, which fail if they are taken": {
    "lib/files/copy.ts": "copyFile copyFile link open rename rm symlink unlink",
    "scripts/cli/mcp/server.ts": "writeFile",
  },
  "appending to a journal": {
    "lib/runs/journal.ts": "appendFile truncate",
    "lib/study/backends/slurm-jobs.ts": "open",
  },
  "removals that the user asks for": {
    "lib/notebook/kernel/spec.ts": "rm",
  },
  caches: {
    "lib/notebook/compiler/compiled-cells.ts": "rm write-file-atomic",
    "lib/notebook/compiler/library-types.ts": "write-file-atomic",
    "lib/runs/code/code-cache.cjs": "write-file-atomic",
    "lib/runs/code/program.cjs": "rm rm",
    "lib/runs/code/worker-bundle.ts": "rm write-file-atomic",
    "lib/runs/reuse.ts": "rm write-file-atomic",
  },
  "temporary files": {
    "lib/charts/export/browser-page.ts": "rm",
    "lib/files/staging.ts": "rm",
    "lib/files/temporary-file.ts": "open",
    "lib/lab/server/recovery-copies.ts": "rename rm write-file-atomic",
    "lib/notebook/kernel/client.ts": "rm writeFile",
    "lib/runs/journal-lock.ts": "rm rm writeFile",
    "lib/views/export/result-folder.ts": "rm",
  },
};

const CHANGES_FILE =
  /^(?:writeFile|appendFile|rename|rm|unlink|copyFile|cp|truncate|link|symlink|createWriteStream|open)(?:Sync)?$/;
const ATOMIC_LIBRARY = "write-file-atomic";

/** Lists the calls in a source that can change a file, in alphabetical order. */
function changesIn(text: string): string[] {
  const file = ts.createSourceFile("source.ts", text, ts.ScriptTarget.Latest, true);
  const isFileSystem = (node: ts.Node): boolean => /["'](?:node:)?fs(?:\/promises)?["']/.test(node.getText());
  /** The function behind each imported name. A whole module has an empty text. */
  const imported = new Map<string, string>();
  const calls: string[] = [];
  const visit = (node: ts.Node): void => {
    const declaration = ts.findAncestor(
      node,
      (one) => ts.isImportDeclaration(one) || ts.isVariableDeclaration(one),
    );
    const isPart = ts.isImportSpecifier(node) || ts.isBindingElement(node);
    const isWhole = ts.isNamespaceImport(node) || ts.isImportClause(node) || ts.isVariableDeclaration(node);
    if ((isPart || isWhole) && node.name && declaration && isFileSystem(declaration))
      imported.set(node.name.getText(), isPart ? (node.propertyName ?? node.name).getText() : "");
    if (ts.isCallExpression(node)) {
      const [first, ...rest] = node.expression.getText().split(".");
      const name = rest.at(-1) ?? imported.get(first) ?? "";
      const onlyReads = name.startsWith("open") && node.arguments[1]?.getText() === '"r"';
      if (imported.has(first) && CHANGES_FILE.test(name) && !onlyReads) calls.push(name.replace(/Sync$/, ""));
    }
    if (ts.isStringLiteral(node) && node.text === ATOMIC_LIBRARY) calls.push(ATOMIC_LIBRARY);
    node.forEachChild(visit);
  };
  visit(file);
  return calls.sort((a, b) => a.localeCompare(b, "en"));
}

test("a change is found under any spelling of its import, and a read is not", () => {
  assert.deepEqual(
    changesIn(`import { rmSync as drop, openSync } from "node:fs"; import * as files from "fs/promises";
      const fs = require("node:fs");
      drop(a); files.rename(a, b); fs.promises.writeFile(a); openSync(a, "r"); openSync(a, "w"); other.rm(a); // rmSync(a)`),
    ["open", "rename", "rm", "writeFile"],
  );
});

test("only the listed places write, rename, or delete files", () => {
  const isProduct = (path: string): boolean =>
    /\.[cm]?[jt]s$/.test(path) && !/\.(?:test|fixture)\.ts$|\/fixtures\/|\/new-project\//.test(path);
  const found = filesIn(["lib", "scripts/cli"])
    .filter(isProduct)
    .flatMap((path) => {
      const text = readFileSync(path, "utf8");
      const calls = /\bfs\b|write-file-atomic/.test(text) ? changesIn(text) : [];
      return calls.length === 0 ? [] : [[path, calls.join(" ")]];
    });
  assert.deepEqual(Object.fromEntries(found), Object.assign({}, ...Object.values(ALLOWED)));
});
