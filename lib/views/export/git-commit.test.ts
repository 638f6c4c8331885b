import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runGit } from "./git-commit.ts";

const folders = ["here", "elsewhere"].map((name) => mkdtempSync(join(tmpdir(), `protolab-git-${name}-`)));
after(() => {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
});

test("Git uses the folder's own repository even if GIT_DIR points to another one", () => {
  const [here, elsewhere] = folders;
  for (const folder of folders) runGit(folder, "init", "--quiet");
  const top = runGit(here, "rev-parse", "--absolute-git-dir");
  process.env["GIT_DIR"] = join(elsewhere, ".git");
  try {
    assert.ok(top?.includes("protolab-git-here-"));
    assert.equal(runGit(here, "rev-parse", "--absolute-git-dir"), top);
  } finally {
    delete process.env["GIT_DIR"];
  }
  assert.equal(runGit(here, "rev-parse", "HEAD"), undefined);
});
