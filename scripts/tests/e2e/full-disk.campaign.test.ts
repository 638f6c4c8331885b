/** Checks that when the disk fills up, a command names the failed file, prints its results, and continues. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../../lib/files/package-paths.ts";
import { writeCells, writeStudy } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab full "));
after(() => rmSync(folder, { recursive: true }));
const skip = process.platform === "win32" ? "no limit of file sizes" : false;

/** Runs a command with a file size limit of 4 kB. */
function limited(...words: readonly string[]): Promise<{ code: unknown; out: string; err: string }> {
  const command = codePath("scripts/protolab.mjs");
  const shell = ["-c", 'ulimit -f 8 && exec "$@"', "sh", process.execPath, command, ...words, "--quiet"];
  const env = { ...process.env, PROTOLAB_BROWSER: "none" };
  return new Promise((resolve) =>
    execFile("sh", shell, { env }, (error, out, err) => resolve({ code: error?.code ?? 0, out, err })),
  );
}

const FULL = "cannot be written (EFBIG: file too large)";

test("a sweep prints its table, keeps the files that fit, and continues without its journal", {
  skip,
}, async () => {
  const study = writeStudy(join(folder, "small.ts"), "[10, 20]", "seed: 1, operations: 100");
  const out = join(folder, "swept");
  const journal = join(folder, "a.journal");
  const { code, out: shown, err } = await limited("sweep", study, "--out", out, "--journal", journal);
  assert.equal(code, 1);
  assert.match(shown, /^ *20 .* 5$/m);
  assert.ok(err.includes(`${journal}: ${FULL}; the study continues without it\n`), err);
  assert.match(err, /^protolab: .*swept.*: cannot be written \(EFBIG: file too large\).*\n$/m);
  assert.ok(existsSync(join(out, "rows.csv")));
});

test("failing to write one notebook's report does not stop the next notebook", { skip }, async () => {
  const files = ["first", "second"].map((name) => writeCells(join(folder, `${name}.ipynb`), "1 + 1"));
  const report = join(folder, "pages");
  const { code, err } = await limited("notebook", ...files, "--report", report);
  assert.equal(code, 1);
  const lines = ["first", "second"].map((name) => `protolab: ${join(report, name, name)}.html: ${FULL}\n`);
  assert.equal(err, lines.join(""));
});
