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
  putSite(folder, new Map([["index.html", names.join()], ...names.map((name) => [name, name] as const)]));

test("a withdrawn notebook and a withdrawn protocol leave no trace", () => {
  const folder = join(root, "plain");
  publish(folder, "notebooks/secret.html", "systems/secret.js", "systems/raft.js");
  const { removed } = publish(folder, "systems/raft.js");
  assert.deepEqual(removed, [join(folder, "notebooks/secret.html"), join(folder, "systems/secret.js")]);
  for (const file of readdirSync(folder, { recursive: true, withFileTypes: true }))
    if (file.isFile())
      assert.doesNotMatch(file.name + readFileSync(join(file.parentPath, file.name)), /secret/);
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
