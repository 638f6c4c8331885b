/** Tests the tarball of an installed package, and unpacks it with the system's `tar`. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { slow } from "../../../lib/slow.fixture.ts";
import { packProtolab } from "./package-tarball.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-tarball-"));
after(() => rmSync(folder, { recursive: true }));

const FILES = {
  "README.md": "",
  [`build/${"deep/".repeat(25)}größe.js`]: "x".repeat(512),
  [`build/${"n".repeat(120)} #1.js`]: "",
  "build/copy.js": "y".repeat(513),
  "build/index.js": "y".repeat(513),
  "package.json": JSON.stringify({
    name: "protolab",
    version: "1.2.3",
    files: ["build", "run.mjs"],
    bin: { protolab: "run.mjs" },
    scripts: { prepare: "node scripts/tools/pack/prepare.mjs" },
  }),
  "run.mjs": "run",
};

/** Writes a package with `FILES` and the given files, and returns its root folder. */
function installed(name: string, more: Readonly<Record<string, string>> = {}): string {
  for (const [path, text] of Object.entries({ ...FILES, ...more })) {
    mkdirSync(dirname(join(folder, name, path)), { recursive: true });
    writeFileSync(join(folder, name, path), text);
  }
  return join(folder, name);
}

test("tar unpacks the listed files, and the command is executable", () => {
  const [name, input] = packProtolab(installed("plain", { "node_modules/a/index.js": "" }));
  assert.equal(name, "protolab-1.2.3.tgz");
  const listed = execFileSync("tar", ["-xzvf", "-"], { cwd: folder, input, encoding: "utf8" });
  assert.equal(listed.trim().split("\n").length, Object.keys(FILES).length);
  for (const [path, text] of Object.entries(FILES))
    assert.equal(readFileSync(join(folder, "package", path), "utf8"), text);
  assert.ok(statSync(join(folder, "package", "run.mjs")).mode & 0o100);
});

test("the bytes do not depend on the folder, the clock, file times, permissions, links, or caches", (t) => {
  const fresh = packProtolab(installed("fresh"));
  const used = installed("50% used", { "build/.protolab/program/program-simulate.cache": "compiled" });
  utimesSync(join(used, "run.mjs"), 1, 1);
  chmodSync(join(used, "README.md"), 0o700);
  rmSync(join(used, "build/copy.js"));
  linkSync(join(used, "build/index.js"), join(used, "build/copy.js"));
  t.mock.timers.enable({ apis: ["Date"], now: 5e9 });
  assert.deepEqual(packProtolab(used), fresh);
});

slow("a checkout is built first, and a failed build is reported in one line", () => {
  const broken = installed("broken", {
    "scripts/tools/pack/prepare.mjs": "throw new Error(process.argv[2]);",
  });
  assert.throws(() => packProtolab(broken), {
    message: `archive: cannot build Protolab (Error: --build); run npm pack in ${broken} for details`,
  });
});
