/** Tests how the bundler resolves a user's imports. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { leaveLibraryOut, loadEsbuild } from "./esbuild.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-esbuild-"));
after(() => rmSync(folder, { recursive: true }));

test("relative imports resolve if a folder or file name has characters that are special in URLs", async () => {
  const resolveDir = join(folder, "50% load #1");
  mkdirSync(resolveDir);
  writeFileSync(join(resolveDir, "99%.ts"), "export const rate = 4711;");
  const { outputFiles } = await loadEsbuild().build({
    stdin: { contents: 'export { rate } from "./99%.ts";', resolveDir },
    bundle: true,
    write: false,
    logLevel: "silent",
    plugins: [{ name: "library", setup: leaveLibraryOut }],
  });
  assert.match(outputFiles[0].text, /rate = 4711/);
});
