/** Checks which files count as read by a script or a notebook. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { after, test } from "node:test";
import { type CodeInputs, cellInputs, scriptInputs } from "./code-inputs.ts";

const root = mkdtempSync(join(tmpdir(), "protolab-inputs-"));
after(() => rmSync(root, { recursive: true }));
function put(name: string, text = "1"): string {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
  return join(root, name);
}
for (const name of [
  "a.csv",
  "b.csv",
  "it's #1.csv",
  ".env",
  "raft",
  "data/n3.csv",
  "data/n5.csv",
  "data/n7.csv",
])
  put(name);
for (const name of ["out/result.json", "out/rows.csv", "out/columns.json", "beds/ping.csv"]) put(name);
for (const name of ["paper.tex", "deep/paper.tex", "deep/plot.py"]) put(name);
put("package.json", "{}");
put("beds/lab.json", '{ "rtt": "ping.csv", "note": ".env" }');
put("names.ts", 'export const used = "a.csv", unused = ".env";\nexport default { also: "b.csv" };');
put(
  "deep/load.ts",
  'import fs from "node:fs";\nexport const load = (name: string) => fs.readFileSync(name);',
);
put("deep/index.ts", 'export * from "./load.ts";\nexport const never = () => readFileSync(".env");');
put("names.cjs", 'module.exports = { used: "a.csv", unused: ".env" };');
put("model.ts", 'import { readRows } from "protolab";\nexport default readRows("b.csv");');

const HEAD = `import { claim, dataTable, loadResult, plot, readRows, scenario, study, workload } from "protolab";
import { existsSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";\n`;
const namesOf = ({ files }: CodeInputs): string[] =>
  [...files].map((path) => relative(root, path)).sort((a, b) => (a < b ? -1 : 1));
const ofScript = (code: string): Promise<CodeInputs> => scriptInputs(put("script.ts", HEAD + code));
const ofCells = (...cells: Parameters<typeof cellInputs>[0]): Promise<CodeInputs> =>
  cellInputs([{ source: HEAD }, ...cells], join(root, "paper", "n.ipynb"));

const READ: Readonly<Record<string, string>> = {
  "readFileSync('a.csv', 'utf8'); readRows(`b.csv`)": "a.csv b.csv",
  'readRows("it\'s #1.csv#ms")': "it's #1.csv",
  'const rtt = "a.csv#p50#ms"; scenario("raft", { rtt })': "a.csv",
  'scenario("raft", { load: "schedule=a.csv every=1s" })': "a.csv",
  'study(x).sweep({ rtt: ["a.csv", "2 ms"] }).withMeasurements("b.csv")': "a.csv b.csv",
  'scenario("a.csv"); workload.schedule("b.csv")': "a.csv b.csv",
  'scenario("nginx", { config: "a.csv, b.csv#site" })': "a.csv b.csv",
  'scenario("raft", { testbed: "beds/lab.json" })': "beds/lab.json beds/ping.csv",
  'const dir = "data"; for (const n of [3, 5]) readRows(dir + "/n" + n + ".csv")': "data/n3.csv data/n5.csv",
  '[3, 7].map((n) => `n${n}.csv`).forEach((name) => readRows(join("data", name)))': "data/n3.csv data/n7.csv",
  'const at = (name) => "./" + name; readRows(at("a.csv")); writeFileSync(at("b.csv"), "")': "a.csv",
  'for (const [from, to] of [["a.csv", "b.csv"]]) writeFileSync(to, readFileSync(from))': "a.csv",
  'const paths = { input: "a.csv", secret: ".env" } as const; readRows(paths.input)': "a.csv",
  'for (const [, path] of Object.entries({ x: "a.csv", y: "b.csv" })) readRows(path)': "a.csv b.csv",
  'const isPrivate = false; readRows(isPrivate ? ".env" : "a.csv")': "a.csv",
  'let path = ".env";\npath = "a.csv";\nreadRows(path)': "a.csv",
  'const path = ".env"; { const path = "a.csv"; readRows(path) }': "a.csv",
  'readRows(process.argv[2] ?? "a.csv")': "a.csv",
  'function load(path = ".env") { return readRows(path) } load("a.csv")': "a.csv",
  'class Data { constructor(p) { this.p = p } rows() { return readRows(this.p) } } new Data("a.csv").rows()':
    "a.csv",
  'import names, { used } from "./names.ts"; readRows(used); readRows(names.also)': "a.csv b.csv",
  'import * as deep from "./deep/index.ts"; deep.load("a.csv")': "a.csv",
  'import names from "./names.cjs"; readRows(names.used)': "a.csv",
  'const { readFile } = await import("node:fs/promises"); await readFile("a.csv")': "a.csv",
  'loadResult("out"); readRows("out/rows.csv")': "out/columns.json out/result.json out/rows.csv",
  'study(x).compareWith("./model.ts")': "b.csv model.ts",
  'study((point) => scenario("raft", { rtt: "a.csv" }))': "a.csv",
  'const real = { rtt: ".env" }, demo = { rtt: "a.csv" }; scenario("raft", { ...real, ...demo })': "a.csv",
  'const setup = { rtt: ".env" };\nsetup.rtt = "a.csv";\nscenario("raft", setup)': "a.csv",
  'const { raw, ...setup } = { raw: "b.csv", rtt: "a.csv" }; scenario("raft", setup)': "a.csv",
  'scenario("raft", Object.assign({ rtt: ".env" }, { rtt: "a.csv" }))': "a.csv",
  'for (const name of ["a.csv", ".env"].filter((one) => !one.includes("env"))) readRows(name)': "a.csv",
  'const all = ["a.csv", ".env", "b.csv"]; readRows(all.at(0)); all.slice(2).map((one) => readRows(one))':
    "a.csv b.csv",
  'const mode = "public"; readRows(mode === "public" ? "a.csv" : ".env")': "a.csv",
  'const isPublic = true; function pick() { if (isPublic) return "a.csv"; return ".env" } readRows(pick())':
    "a.csv",
  'let isReal = false; if (isReal) readRows(".env"); else readRows("a.csv")': "a.csv",
  'for (const [, rtt] of "a.csv b.csv".split(" ").entries()) scenario("raft", { rtt })': "a.csv b.csv",
  'import { execSync } from "node:child_process"; execSync("pdflatex -halt-on-error paper")': "paper.tex",
  'import { spawnSync } from "node:child_process"; spawnSync("python3", ["plot.py", "-o", "paper.tex", "../b.csv"], { cwd: "deep" })':
    "deep/plot.py",
  'readRows("a.csv"); readRows(process.env.REAL ? "b.csv" : "a.csv")': "a.csv",
  'if (!process.env.HOME) throw new Error("no"); if (!process.env.PATH) process.exit(1); readRows("a.csv")':
    "a.csv",
  'readRows("a.csv"); process.exit(); readRows("b.csv")': "a.csv",
  'switch ("x") { case "y": readRows(".env"); case "x": readRows("a.csv"); break; default: readRows(".env") } readRows("b.csv")':
    "a.csv b.csv",
  'switch ("z") { case "y": readRows(".env"); default: readRows("a.csv") }': "a.csv",
  'switch (process.env.X) { case "y": break; } try { readRows("a.csv") } finally { readRows("b.csv") }':
    "a.csv b.csv",
  'import { execSync } from "node:child_process"; if (process.env.X) execSync("pdflatex paper")': "",
  'openSync("a.csv", "r"); openSync("b.csv", "w")': "a.csv",
};

test("a file counts however the code spells its path", async () => {
  for (const [source, names] of Object.entries(READ))
    for (const inputs of [await ofScript(source), await ofCells({ source })])
      assert.equal(namesOf(inputs).join(" "), names, source);
});

test("a file does not count if the code only mentions or writes it", async () => {
  const source = `// readRows("a.csv")
    /* readFileSync(".env") */
    const unused = "a.csv", code = 'readRows("a.csv")', pattern = /readRows("a.csv")/;
    function never() { return readRows("a.csv"); }
    console.log(".env", { rtt: "a.csv" }); claim("a.csv", existsSync(".env"));
    writeFileSync("a.csv", "b.csv");
    const result = await study(scenario("raft", { title: "a.csv" })).run({ journal: "b.csv" });
    await result.table().save("a.csv"); await result.export("out");
    plot([{ from: "a.csv" }], { x: "b.csv" }); dataTable([{ from: "a.csv" }]);
    if (result.notes.includes("a.csv") || unused === ".env") throw new Error("b.csv");`;
  for (const inputs of [await ofScript(source), await ofCells({ source })])
    assert.deepEqual([namesOf(inputs), [...inputs.doubts]], [[], []]);
});

test("a path from a module's own location moves with it, and an absolute one does not", async () => {
  const inputs = await ofScript(`readFileSync(new URL("./a.csv", import.meta.url));
    readRows(join(import.meta.dirname, "data", "n3.csv")); readRows(${JSON.stringify(join(root, "b.csv"))});`);
  assert.deepEqual(
    [namesOf(inputs), [...inputs.elsewhere]],
    [["a.csv", "data/n3.csv"], [join(root, "b.csv")]],
  );
});

test("cells share their names, and the last run fills only the computed part of a path", async () => {
  const inputs = await ofCells(
    { source: 'import { used } from "./names.ts"; const folder = "data/";' },
    { source: "readRows(used); readRows(folder + pick())", files: { "data/n5.csv": "", "b.csv": "" } },
    { source: '// readFileSync(".env")\nreadRows(Math.random() + ".tsv")', files: { ".env": "" } },
  );
  assert.deepEqual(namesOf(inputs), ["a.csv", "data/n5.csv"]);
  assert.deepEqual(
    [...inputs.doubts],
    [
      'n.ipynb computes a path in readRows(Math.random() + ".tsv")',
      "n.ipynb read b.csv in its last run, but its code does not show that",
      "n.ipynb read .env in its last run, but its code does not show that",
    ],
  );
});

test("a file that a cell's current run did not read stays out, and is named", async () => {
  const cell = {
    source: 'readRows(Math.random() < 2 ? "a.csv" : "b.csv")',
    files: { "a.csv": "" },
    hasRun: true,
  };
  const inputs = await ofCells(cell);
  assert.deepEqual(
    [namesOf(inputs), [...inputs.doubts]],
    [["a.csv"], [`n.ipynb may read b.csv in ${cell.source}`]],
  );
  const edited = { ...cell, source: 'readRows("a.csv"); readRows("b.csv")', outOfDate: true };
  assert.deepEqual(namesOf(await ofCells(edited)), ["a.csv", "b.csv"]);
});

test("under a condition, a file is only named, unless a notebook's last run read it", async () => {
  for (const source of [
    'const rows = process.env.REAL ? readRows("a.csv") : []',
    'process.env.REAL && readRows("a.csv")',
    'let rtt = "2 ms"; if (process.env.REAL) rtt = "a.csv"; scenario("raft", { rtt })',
    'function pick() { if (process.env.REAL) return "a.csv"; return "2 ms" } scenario("raft", { rtt: pick() })',
    'let isLate = false; for (;;) { if (isLate) readRows("a.csv"); isLate = true }',
    'const name = process.env.REAL ? "a" : "none"; readRows(name + ".csv")',
    'let path = "a.csv"; if (process.env.DEMO) path = "none.csv"; readRows(path)',
    'const all = []; if (process.env.REAL) all.push("a.csv"); for (const one of all) readRows(one)',
    'const setup = {}; if (process.env.REAL) setup.rtt = "a.csv"; scenario("raft", setup)',
    'switch (process.env.MODE) { case "real": readRows("a.csv"); }',
    'try { readRows("none.csv") } catch { readRows("a.csv") }',
    'process.env.DEMO || readRows("a.csv")',
    'function load() { if (!process.env.REAL) return; readRows("a.csv") } load()',
    'for (const n of [1]) { if (Math.random()) continue; readRows("a.csv") }',
    'if (!process.env.REAL) process.exit(0); readRows("a.csv")',
  ]) {
    for (const unread of [await ofScript(source), await ofCells({ source })]) {
      assert.deepEqual(namesOf(unread), [], source);
      assert.ok(
        unread.doubts.values().some((doubt) => /may read \S*a\.csv/.test(doubt)),
        source,
      );
    }
    assert.deepEqual(namesOf(await ofCells({ source, files: { "a.csv": "" } })), ["a.csv"], source);
  }
});

test("the files that a slider would select are named", async () => {
  const source = 'readRows("data/n" + nodes + ".csv")';
  const inputs = await ofCells(
    { source: "let nodes = 3;", isParameters: true },
    { source, files: { "data/n3.csv": "" } },
  );
  assert.deepEqual(namesOf(inputs), ["data/n3.csv"]);
  assert.deepEqual(
    [...inputs.doubts],
    [5, 7].map((n) => `n.ipynb may read data/n${n}.csv in ${source}`),
  );
});

test("a script's files that cannot be followed are named", async () => {
  const doubtsOf = async (source: string): Promise<string> => [...(await ofScript(source)).doubts].join();
  assert.match(
    await doubtsOf('let a; [a] = ["a.csv"]; scenario("raft", { rtt: a })'),
    /names a\.csv, but is not seen/,
  );
  assert.match(await doubtsOf('study(x).withMeasurements("data/" + process.argv[2])'), /computes a path/);
  assert.match(
    await doubtsOf('import { execSync } from "node:child_process"; execSync("wc b.csv")'),
    /may read .*b\.csv in/,
  );
});

test("a linked folder keeps its name, and a module of JSON counts", async () => {
  put("deep/sizes.json", "[3]");
  put("deep/sized.ts", 'import sizes from "./sizes.json" with { type: "json" };\nconsole.log(sizes);');
  symlinkSync(join(root, "deep"), join(root, "link"), "junction");
  const { imports } = await scriptInputs(join(root, "link", "sized.ts"));
  assert.deepEqual([...imports.modules.keys()], [join(root, "link/sizes.json"), join(root, "link/sized.ts")]);
});

test("recursion and code that multiplies its calls come to an end", async () => {
  const doubling = Array.from({ length: 40 }, (_, i) => `function f${i}(p) { f${i + 1}(p); f${i + 1}(p); }`);
  const inputs = await ofScript(
    `${doubling.join("\n")} function f40(p) { f0(p); readRows(p); } f0("a.csv");`,
  );
  assert.deepEqual(namesOf(inputs), ["a.csv"]);
});
