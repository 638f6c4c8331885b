import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { saveFile } from "../../files/output-folder.ts";
import { putSite } from "./site-folder.ts";

const root = mkdtempSync(join(tmpdir(), "protolab-site-"));
after(() => rmSync(root, { recursive: true }));
const publish = (folder: string, ...names: string[]) =>
  putSite(
    folder,
    new Map([["index.html", names.join()], ...names.map((name) => [name, name] as const)]),
    root,
  );

function assertNoSecret(folder: string): void {
  for (const file of readdirSync(folder, { recursive: true, withFileTypes: true }))
    if (file.isFile())
      assert.doesNotMatch(file.name + readFileSync(join(file.parentPath, file.name)), /secret/);
}

test("a withdrawn notebook and a withdrawn protocol leave no trace", () => {
  const folder = join(root, "plain");
  publish(folder, "notebooks/secret.html", "systems/secret.js", "systems/raft.js");
  const { removed } = publish(folder, "systems/raft.js");
  assert.deepEqual(removed, [join(folder, "notebooks/secret.html"), join(folder, "systems/secret.js")]);
  assertNoSecret(folder);
});

test("the copy of a replaced page is kept outside the site", (t) => {
  const warned = t.mock.method(console, "error", () => {});
  const folder = join(root, "replaced");
  publish(folder, "notebooks/a.html");
  appendFileSync(join(folder, "notebooks/a.html"), " with a secret");
  publish(folder, "notebooks/a.html");
  assertNoSecret(folder);
  const copy = join(root, "protolab-backups/1/a.html");
  assert.equal(readFileSync(copy, "utf8"), "notebooks/a.html with a secret");
  assert.equal(warned.mock.calls[0]?.arguments[0], `Note: the previous a.html is now ${copy}`);
});

test("a changed page and a page from elsewhere stay, and are named every time", () => {
  const folder = join(root, "changed");
  const [changed, report] = ["a.html", "report.html"].map((name) => join(folder, "notebooks", name));
  publish(folder, "notebooks/a.html");
  appendFileSync(changed, " and mine");
  saveFile(report, "a report");
  for (const name of ["notebooks/b.html", "notebooks/b.html"])
    assert.deepEqual(publish(folder, name), { removed: [], edited: [changed], unknown: [report] });
  assert.equal(readFileSync(changed, "utf8"), "notebooks/a.html and mine");
});
