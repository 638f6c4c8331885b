/**
 * Builds the template's paper with other package managers, and with LaTeX.
 *
 * `npx` fetches the package managers. Without `pdflatex` on the PATH, its test is skipped.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { unzipSync } from "fflate";
import { tarball, userProject } from "./user-project.fixture.ts";

const packed = await tarball();
const [PROTOLAB, TSX] = ["protolab", "tsx"].map((name) => join("node_modules", ".bin", name));
const NOTEBOOK = ["notebook", "mine/latency.ipynb", "-p", "rate=20"];

interface Toolchain {
  /** The package of the package manager. */
  readonly manager: string;
  readonly type: "commonjs" | "module";
}

const TOOLCHAINS: readonly Toolchain[] = [
  { manager: "npm@12", type: "commonjs" },
  { manager: "npm@11", type: "commonjs" },
  { manager: "pnpm@10", type: "module" },
  { manager: "pnpm@12", type: "module" },
  { manager: "yarn@1", type: "commonjs" },
];

/** The simulated rows from the first toolchain that ran. */
let firstRows: string | undefined;

for (const { manager, type } of TOOLCHAINS) {
  test(`${manager} runs the template in a ${type} project`, () => {
    const { folder, run, output } = userProject(manager);
    writeFileSync(join(folder, "package.json"), JSON.stringify({ type }));
    const [name] = manager.split("@");
    output(
      "npx",
      "--yes",
      "--package",
      manager,
      "--",
      name,
      "add",
      packed,
      ...(name === "npm" ? [] : ["tsx"]),
      // pnpm 12 fails on install scripts that nobody approved. The dependencies work without theirs.
      ...(name === "pnpm" ? ["--ignore-scripts"] : []),
    );
    output(PROTOLAB, "new", "mine");
    assert.match(output(PROTOLAB, "sweep", "mine/store-study.ts"), /agrees/);
    assert.match(output(PROTOLAB, ...NOTEBOOK), /holds: the model/);
    const { status, stdout, stderr } = run(TSX, "mine/build.mts");
    assert.equal(status, 0, stderr + stdout);
    assert.doesNotMatch(stderr, /this thread only/);
    const rows = readFileSync(join(folder, "mine", "results", "rows.csv"), "utf8");
    firstRows ??= rows;
    assert.equal(rows, firstRows);
    assert.match(output(PROTOLAB, "archive", "mine/build.mts"), /^build\.zip: /);
  });
}

test("Yarn 4 runs notebooks after the change that its error names", () => {
  const { folder, run, output } = userProject("yarn@4");
  writeFileSync(join(folder, "package.json"), "{}");
  const withYarn = ["--yes", "--package", "@yarnpkg/cli-dist@4", "--"];
  const yarn = (...words: string[]): string => output("npx", ...withYarn, "yarn", ...words);
  yarn("add", `protolab@${packed}`, "tsx");
  yarn("protolab", "new", "mine");
  assert.match(yarn("protolab", "sweep", "mine/store-study.ts"), /agrees/);
  const { status, stderr } = run("npx", ...withYarn, "yarn", "protolab", ...NOTEBOOK);
  assert.equal(status, 2);
  const [, change = ""] = /^protolab: .*Plug'n'Play; run (.*)$/m.exec(stderr) ?? assert.fail(stderr);
  output("npx", ...withYarn, "sh", "-c", change);
  assert.match(yarn("protolab", ...NOTEBOOK), /holds: the model/);
  assert.match(yarn("tsx", "mine/build.mts"), /agrees/);
});

const skip = spawnSync("pdflatex", ["--version"]).status !== 0 && "pdflatex is not on the PATH";

test("the paper compiles cleanly, and its archive is reproducible and rebuilds the same paper", {
  skip,
}, () => {
  const { folder, output } = userProject("latex");
  const read = (file: string): Buffer => readFileSync(join(folder, file));
  output("npm", "init", "-y");
  output("npm", "install", packed, "--prefer-offline", "--no-audit", "--no-fund");
  output(PROTOLAB, "new", "my paper");
  const rebuiltArchive = (): Buffer => {
    rmSync(join(folder, "my paper", "results"), { recursive: true, force: true });
    assert.match(output(TSX, "my paper/build.mts"), /\nWrote paper\.pdf/);
    output(PROTOLAB, "archive", "my paper/build.mts");
    return read("build.zip");
  };
  const archive = rebuiltArchive();
  assert.doesNotMatch(`${read("my paper/paper.log")}`, /Warning|Overfull|no result/);
  assert.doesNotMatch(`${read("my paper/paper.blg")}`, /Warning|error message/);
  assert.ok(rebuiltArchive().equals(archive), "the archive changed after a rebuild");

  const reviewer = userProject("reviewer");
  const files = unzipSync(archive);
  for (const [path, bytes] of Object.entries(files).filter(([path]) => !path.includes("/results/"))) {
    mkdirSync(dirname(join(reviewer.folder, path)), { recursive: true });
    writeFileSync(join(reviewer.folder, path), bytes);
  }
  reviewer.output(
    "sh",
    "-ec",
    /```sh\n([^`]*)```/.exec(`${Buffer.from(files["README.md"])}`)?.[1] ?? "false",
  );
  const again = readFileSync(join(reviewer.folder, "my paper", "paper.pdf"));
  assert.ok(again.equals(read("my paper/paper.pdf")), "the reviewer's PDF differs");
});
