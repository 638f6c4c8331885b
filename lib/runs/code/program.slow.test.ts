/** Tests that the CLI bundle is cached, is rebuilt when its sources change, and behaves like the sources. */
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { codePath } from "../../files/package-paths.ts";
import * as library from "../../index.ts";
import { models } from "../../models/index.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "protolab-program-")));
after(() => rmSync(folder, { recursive: true, force: true }));
const root = codePath();

/** Writes a backdated file into a minimal checkout, which uses the real `program.cjs`. */
function write(path: string, text: string): void {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  const before = new Date(Date.now() - 60_000);
  utimesSync(file, before, before);
}
// A string that names the address must stay as it is, so nothing of it follows the address here.
write(
  "lib/index.ts",
  'export const where: string = import.meta.url + "import.meta.url".slice(15);\nexport { value } from "./value.ts";\n',
);
write("lib/value.ts", "export const value: number = 1;\n");
write(
  "scripts/cli/cli.ts",
  'import { value } from "../../lib/value.ts";\nexport const main = (): number => value;\n',
);
for (const file of ["lib/runs/code/program.cjs", "lib/runs/code/code-cache.cjs"])
  cpSync(join(root, file), join(folder, file), { preserveTimestamps: true });
symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction");

const USE = `require("./lib/runs/code/program.cjs").loadProgram("x").then(async (program) => {
  if (program === undefined) return console.log("none");
  const [{ main }, { where }] = [await program.main(), await program.library()];
  console.log(main(), where);
});`;

function use(environment: Readonly<Record<string, string>> = {}): string {
  const env = { ...process.env, PROTOLAB_DEBUG: "", ...environment };
  const { stdout, stderr } = spawnSync(process.execPath, ["-e", USE], { cwd: folder, env, encoding: "utf8" });
  assert.equal(stderr, "");
  return stdout.trim().replace(`file://${folder}/`, "");
}

const kept = (): string[] =>
  readdirSync(join(folder, ".protolab", "program")).sort((a, b) => (a < b ? -1 : 1));

test("the bundle and its code cache are kept, and rebuilt when a source changes", () => {
  assert.equal(use(), "1 lib/index.ts");
  const files = kept();
  const [cache, program, manifest] = files;
  assert.deepEqual([files.length, manifest], [3, "program.json"]);
  assert.ok(/-help-.*\.cache$/.test(cache ?? "") && program?.endsWith(".cjs"), files.join(" "));
  // The cache is trusted, so replacing the bundle's contents changes the output.
  writeFileSync(
    join(folder, ".protolab", "program", program),
    '(function (exports) { exports.main = async () => ({ main: () => 7 }); exports.library = async () => ({ where: "kept" }); })',
  );
  assert.equal(use(), "7 kept");
  write("lib/value.ts", "export const value: number = 20;\n");
  assert.equal(use(), "20 lib/index.ts");
  assert.equal(kept().length, 3);
});

test("a bundled package can use the variables of a CommonJS module", () => {
  const before = readFileSync(join(folder, "scripts/cli/cli.ts"), "utf8");
  const main =
    'import { sync } from "write-file-atomic";\nexport const main = () => sync("note.txt", "kept");\n';
  write("scripts/cli/cli.ts", main);
  use();
  write("scripts/cli/cli.ts", before);
  assert.equal(readFileSync(join(folder, "note.txt"), "utf8"), "kept");
});

test("a truncated cache file is replaced by the next start", () => {
  assert.equal(use(), "20 lib/index.ts");
  const place = join(folder, ".protolab", "program");
  const half = (ending: string): void => {
    for (const name of kept().filter((file) => file.endsWith(ending))) {
      const whole = readFileSync(join(place, name));
      writeFileSync(join(place, name), whole.subarray(0, whole.length / 2));
    }
  };
  half(".cache");
  assert.equal(use(), "20 lib/index.ts");
  half(".cjs");
  assert.equal(use(), "none");
  assert.equal(use(), "20 lib/index.ts");
  half(".json");
  assert.equal(use(), "none");
  assert.equal(use(), "20 lib/index.ts");
  assert.equal(kept().length, 3);
});

test("a cache file with zeroed bytes is replaced by the next start", () => {
  const damage = (ending: string): [path: string, damaged: Buffer] => {
    const path = join(folder, ".protolab", "program", kept().find((file) => file.endsWith(ending)) ?? "");
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.fill(0, bytes.length >> 2, bytes.length >> 1));
    return [path, bytes];
  };
  const [cache, damaged] = damage(".cache");
  assert.equal(use(), "20 lib/index.ts");
  assert.ok(!readFileSync(cache).equals(damaged));
  damage(".cjs");
  assert.equal(use(), "none");
  assert.equal(use(), "20 lib/index.ts");
});

test("concurrent builds succeed, and an unwritable cache falls back to the sources", async () => {
  rmSync(join(folder, ".protolab"), { recursive: true });
  const printed = await Promise.all(
    [1, 2, 3].map(async () => {
      const child = spawn(process.execPath, ["-e", USE], { cwd: folder });
      return (await child.stdout.toArray()).join("").trim();
    }),
  );
  assert.deepEqual(new Set(printed), new Set([`20 file://${folder}/lib/index.ts`]));
  assert.equal(kept().length, 3, kept().join(" "));
  rmSync(join(folder, ".protolab"), { recursive: true });
  // A file in place of the directory makes it unwritable, even for root.
  writeFileSync(join(folder, ".protolab"), "");
  assert.equal(use(), "none");
  rmSync(join(folder, ".protolab"));
});

test("importing the library builds the bundle without waiting, or else loads the sources", () => {
  const code = 'console.log(require("./lib/runs/code/program.cjs").loadLibrary().value)';
  const value = (): string => {
    const { stdout, stderr } = spawnSync(process.execPath, ["-e", code], { cwd: folder, encoding: "utf8" });
    return (stdout + stderr).trim();
  };
  write("lib/value.ts", "export const value: number = 300;\n");
  writeFileSync(join(folder, ".protolab"), "");
  assert.equal(value(), "300");
  rmSync(join(folder, ".protolab"));
  assert.equal(value(), "300");
  assert.ok(
    kept().some((file) => /-library-.*\.cache$/.test(file)),
    kept().join(" "),
  );
});

test("a script gets every public value from the bundle, by import and by require", () => {
  const code = `import * as imported from "protolab";
import { createRequire } from "node:module";
const bundled = globalThis[Symbol.for("protolab.library")]();
const required = createRequire(import.meta.url)("protolab");
const same = Object.keys(bundled).filter((name) => imported[name] === bundled[name] && required[name] === bundled[name]);
console.log(JSON.stringify([Object.keys(imported), same.sort()]));`;
  const words = ["--input-type=module", "-e", code];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd: root, encoding: "utf8" });
  const names = Object.keys(library).sort((a, b) => (a < b ? -1 : 1));
  assert.deepEqual(JSON.parse(stdout || JSON.stringify(stderr)), [names, names]);
});

const CRASHING = `import { scenario, study } from "protolab";
const bad = study(scenario("raft", { rtt: "10 parsecs" }));
process.on("exit", (code) => console.log("exit", code, Error.stackTraceLimit));
if (process.argv[2]) process.on("uncaughtException", (error) => console.log(error.stack));
await bad.run({ seed: 1 });
`;

test("an uncaught error quotes the script instead of the bundle, unless the script handles it", () => {
  const app = join(folder, "my app (1)");
  mkdirSync(join(app, "node_modules"), { recursive: true });
  symlinkSync(join(root, "lib"), join(app, "node_modules", "protolab"), "junction");
  const file = join(app, "script.mjs");
  writeFileSync(file, CRASHING);
  const crashed = spawnSync(process.execPath, [file], { encoding: "utf8" });
  const lines = crashed.stderr.split("\n");
  assert.deepEqual(lines.slice(0, 4), [`${file}:5`, "await bad.run({ seed: 1 });", "          ^", ""]);
  assert.match(lines[4], /^UsageError: scenario: rtt has unknown unit "parsecs"/);
  assert.match(lines[6], /script\.mjs:5:11$/);
  assert.doesNotMatch(crashed.stderr, /program[^/]*\.cjs/);
  assert.deepEqual([crashed.status, crashed.stdout], [1, "exit 1 10\n"]);
  const handled = spawnSync(process.execPath, [file, "handle"], { encoding: "utf8" });
  assert.match(handled.stdout, /^UsageError: scenario: .*program-\w+\.cjs.*script\.mjs:5:11/s);
  assert.deepEqual([handled.status, handled.stderr], [0, ""]);
});

test("the sources are used if bundling fails or PROTOLAB_DEBUG is set", () => {
  assert.equal(use({ PROTOLAB_DEBUG: "1" }), "none");
  write("lib/value.ts", "export const value: number = ;\n");
  assert.equal(use(), "none");
});

test("a user's file imports the same library instance as the CLI", () => {
  const file = join(folder, "study.ts");
  writeFileSync(
    file,
    `import { study } from "protolab";
const running = await globalThis[Symbol.for("protolab.library")]();
console.log("same", running.study === study);
export const nothing = 1;
`,
  );
  const command = [join(root, "scripts", "protolab.mjs"), "sweep", file, "--seed", "1"];
  const { stdout, stderr } = spawnSync(process.execPath, command, { encoding: "utf8" });
  assert.match(stdout, /^same true$/m, stderr);
  assert.match(stderr, /must export exactly one study/);
});

test("precompiled formulas give the same numbers, LaTeX, and derivatives", async () => {
  const { loadProgram } = createRequire(import.meta.url)("./program.cjs") as {
    loadProgram(command: string): Promise<{ library(): Promise<{ models: typeof models }> }>;
  };
  const program = await (await loadProgram("x")).library();
  assert.notEqual(program.models, models);
  const told = ({ mm1 }: typeof models): unknown => {
    const slope = mm1.derivative("responseTime", "arrivalRate");
    const at = { arrivalRate: 500, serviceTime: 0.001 };
    return [mm1(at), mm1.latex(), mm1.source, slope.kind, slope.text, slope.latex, slope.at(at)];
  };
  assert.deepEqual(told(program.models), told(models));
});
