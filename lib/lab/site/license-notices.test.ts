/** Tests that bundles carry the licenses of the packages in them. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { runInNewContext } from "node:vm";
import { licenseNotices, withNotices } from "../../files/license-notices.ts";
import { bundleForPage, libraryFile } from "./page-bundler.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-notices-"));
after(() => rmSync(folder, { recursive: true }));

/** Writes a package, and returns the relative path of a module in it. */
function install(path: string, name: string, files: Readonly<Record<string, string>>): string {
  const manifest = JSON.stringify({ name, version: "1.0.0", license: "MIT" });
  mkdirSync(join(folder, path), { recursive: true });
  for (const [file, text] of Object.entries({ "package.json": manifest, ...files }))
    writeFileSync(join(folder, path, file), text);
  return `${path}/dist/index.js`;
}

const own = install("node_modules/protolab", "protolab", { LICENSE: "ours" });
const nested = install("node_modules/protolab/node_modules/@a/b", "@a/b", { "license.md": "B */ B" });
const plain = install("node_modules/c", "c", { NOTICE: "C's notice", LICENSE: "C", "README.md": "no" });

test("each package is listed once, with its license and notice files", () => {
  assert.equal(
    licenseNotices([plain, own, nested, plain, "lib/index.ts"].map((path) => join(folder, path))),
    "== @a/b 1.0.0 (MIT) ==\n\nB */ B\n\n== c 1.0.0 (MIT) ==\n\nC\n\nC's notice",
  );
});

test("a script lists only the packages that it contains, and still runs", () => {
  const inputs = { [nested]: { bytesInOutput: 5 }, [plain]: { bytesInOutput: 0 } };
  const script = withNotices("6 * 7;\n", { inputs }, folder);
  assert.deepEqual(script.match(/^== \S+/gm), ["== @a/b"]);
  assert.equal(runInNewContext(script), 42);
});

test("the notebook page has CodeMirror's license", async () => {
  const { outputs } = await bundleForPage({ entryPoints: [libraryFile("lab/pages/notebook")] });
  assert.match(outputs[0].code, /== @codemirror\/view [^=]+==\s+MIT License\s+Copyright/);
});
