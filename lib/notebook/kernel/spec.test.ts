import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, isAbsolute, join } from "node:path";
import { after, test } from "node:test";
import { slow } from "../../slow.fixture.ts";
import { parseNotebook } from "../notebook-file.ts";
import { projectRoot } from "../project-root.ts";
import { provenance } from "../report/provenance.ts";
import { installKernel, kernelFolder, kernelSpec, lastingPath, uninstallKernel } from "./spec.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-spec-"));
after(() => rmSync(folder, { recursive: true }));

test("finds the kernelspec folder on each platform and honors environment overrides", () => {
  const at = (platform: NodeJS.Platform, environment: Record<string, string>): string =>
    kernelFolder({ platform, home: "/home/u", environment }).replaceAll("\\", "/");
  assert.equal(at("linux", {}), "/home/u/.local/share/jupyter/kernels/protolab");
  assert.equal(at("linux", { XDG_DATA_HOME: "/x" }), "/x/jupyter/kernels/protolab");
  assert.equal(at("darwin", {}), "/home/u/Library/Jupyter/kernels/protolab");
  assert.equal(at("win32", { APPDATA: "/a" }), "/a/jupyter/kernels/protolab");
  assert.equal(at("win32", {}), "/home/u/AppData/Roaming/jupyter/kernels/protolab");
  const standard = { JUPYTER_PLATFORM_DIRS: "1", LOCALAPPDATA: "/l", XDG_DATA_HOME: "/x", APPDATA: "/a" };
  assert.equal(at("linux", standard), "/x/jupyter/kernels/protolab");
  assert.equal(at("darwin", standard), "/home/u/Library/Application Support/Jupyter/kernels/protolab");
  assert.equal(at("win32", standard), "/l/Jupyter/kernels/protolab");
  assert.equal(at("darwin", { JUPYTER_PLATFORM_DIRS: "Off" }), "/home/u/Library/Jupyter/kernels/protolab");
  for (const platform of ["linux", "darwin", "win32"] as const)
    assert.equal(at(platform, { JUPYTER_DATA_DIR: "/j", APPDATA: "/a" }), "/j/kernels/protolab");
});

test("refers to Node by a symlink that survives upgrades, if there is one", () => {
  const at = (...names: readonly string[]): string => join(folder, ...names);
  for (const name of ["node-20", "node-20/bin", "bin", "shell"]) mkdirSync(at(name));
  const program = join(realpathSync(folder), "node-20", "bin", "node");
  writeFileSync(program, "");
  symlinkSync(program, at("bin", "node"));
  // Some version managers create a per-shell symlink to the whole folder, which disappears with the shell.
  symlinkSync(at("node-20", "bin"), at("shell", "bin"));
  const path = (...names: readonly string[]): string => ["bin", ...names].join(delimiter);
  assert.equal(lastingPath(program, path(at("shell", "bin"), at("none"), at("bin"))), at("bin", "node"));
  assert.equal(lastingPath(program, path(at("shell", "bin"))), program);
  assert.equal(
    lastingPath(program, path(program, at("bin"))),
    at("bin", "node"),
    "a file on the PATH is skipped",
  );
});

test("installs with absolute paths, and overwrites or removes only its own kernelspec", () => {
  const kernel = join(folder, "kernels", "protolab");
  const path = installKernel({ folder: kernel });
  assert.equal(path, join(kernel, "kernel.json"));
  const spec: unknown = JSON.parse(readFileSync(path, "utf8"));
  assert.deepEqual(spec, kernelSpec());
  const { argv, display_name, language } = kernelSpec();
  assert.deepEqual(
    [display_name, language, argv[2]],
    ["Protolab (TypeScript)", "typescript", "{connection_file}"],
  );
  assert.ok(
    argv.slice(0, 2).every((part) => isAbsolute(part) && existsSync(part)),
    argv.join(" "),
  );
  assert.equal(kernelSpec().interrupt_mode, "message");
  installKernel({ folder: kernel });
  assert.deepEqual(readdirSync(kernel), ["kernel.json"]);
  assert.equal(uninstallKernel({ folder: kernel }), path);
  assert.equal(existsSync(kernel), false);
  assert.equal(uninstallKernel({ folder: kernel }), undefined);
  mkdirSync(kernel);
  writeFileSync(path, '{"argv": ["python3"]}');
  const refused = (done: string): object => ({
    name: "DataError",
    message: `${path}:1: this kernelspec belongs to another kernel, so it was not ${done}`,
  });
  assert.throws(() => uninstallKernel({ folder: kernel }), refused("removed"));
  assert.throws(() => installKernel({ folder: kernel }), refused("overwritten"));
  assert.equal(readFileSync(path, "utf8"), '{"argv": ["python3"]}');
});

test("the project root is the nearest folder with a package.json, or else the folder itself", () => {
  const deep = join(folder, "p", "notebooks", "topic");
  mkdirSync(deep, { recursive: true });
  assert.equal(projectRoot(deep), deep);
  writeFileSync(join(folder, "p", "package.json"), "{}");
  assert.equal(projectRoot(deep), join(folder, "p"));
  assert.equal(projectRoot(join(folder, "p")), join(folder, "p"));
});

slow("provenance reports versions, the commit, and a hash that ignores outputs", () => {
  const cell = (output: string, source = "1"): string =>
    `{"nbformat":4,"nbformat_minor":5,"metadata":{"kernelspec":{"name":"protolab"}},"cells":[{"cell_type":"code","id":"a","metadata":{},"source":"${source}","execution_count":null,"outputs":[${output}]}]}`;
  const of = (text: string): string | undefined =>
    provenance({ notebook: parseNotebook(text, "n.ipynb") }).notebookHash;
  const executed = cell('{"output_type":"stream","name":"stdout","text":"x"}');
  assert.match(of(executed) ?? "", /^[0-9a-f]{64}$/);
  assert.equal(of(executed), of(cell("")));
  assert.notEqual(of(cell("", "2")), of(cell("")));
  const from = provenance({ seed: 7, parameters: { nodes: 5 } });
  assert.deepEqual([from.seed, from.parameters, from.node], [7, { nodes: 5 }, process.version]);
  assert.match(`${from.tslab} ${from.typescript} ${from.protolab}`, /^1\.0\.\d+ 5\.0\.4 \d+\.\d+\.\d+$/);
  if (from.commit !== undefined) assert.match(from.commit, /^[0-9a-f]{40}$/);
  mkdirSync(join(folder, "q"));
  writeFileSync(join(folder, "q", "package.json"), "{}");
  // Outside a repository, the commit is omitted without an error.
  assert.equal(provenance({ path: join(folder, "q", "n.ipynb") }).commit, undefined);
  assert.equal(
    provenance({ path: join(folder, "q", "notebooks", "n.ipynb") }).notebook,
    join("notebooks", "n.ipynb"),
  );
});
