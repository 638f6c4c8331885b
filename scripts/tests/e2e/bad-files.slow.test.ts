/**
 * Checks the messages and exit codes for invalid data files, notebooks, notebook parameters, study files, and
 * results.
 */
import assert from "node:assert/strict";
import { execFile, spawn, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { codePath, packagePath } from "../../../lib/files/package-paths.ts";
import { network, workload } from "../../../lib/index.ts";
import { type Case, model, refused, simulate } from "./bad-input.fixture.ts";
import { writeStudy } from "./command.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-bad-"));
after(() => rmSync(folder, { recursive: true }));

const HEAD = "from,to,rtt_ms\n";
/** Invalid data files. Each expected message follows the file's path. */
const FILES: readonly (readonly [name: string, content: string | Uint8Array, message: string])[] = [
  ["empty.csv", "", ":1: file must not be empty, got 0 bytes"],
  ["truncated.csv", `${HEAD}A,C,1\nA,B,`, ': round trip between "A" and "B" is missing (line 3: "")'],
  ["ragged.csv", `${HEAD}A,B\n`, ': round trip between "A" and "B" is missing (line 2: "")'],
  ["decimal-comma.csv", `${HEAD}A,B,1,5\n`, ":2: row must have 3 fields, got 4 (a decimal comma?)"],
  ["text.csv", `${HEAD}A,B,fast\n`, ':2: column "rtt_ms" must be a number >= 0, got "fast"'],
  ["negative.csv", `${HEAD}A,B,-1\n`, ':2: column "rtt_ms" must be a number >= 0, got "-1"'],
  [
    "column.csv",
    "from,to,colour\nA,B,1\n",
    ':1: columns must be from, to, rtt_ms, or a matrix of sites, got "from", "to", "colour"; a line looks like Oslo,Lima,183',
  ],
  ["no-rows.csv", HEAD, ":2: table must have at least 1 row, got none"],
  ["twice.csv", "from,to,rtt_ms,to\nA,B,1,2\n", ':1: column "to" must occur once, got it twice'],
  ["pair.csv", `${HEAD}A,C,1\nB,C,2\n`, ': round trip between "A" and "B" is missing'],
  ["quote.csv", `${HEAD}A,B,"1\n`, ":2: quote must be closed before the end of the file"],
  ["nan.csv", `${HEAD}A,B,NaN\n`, ': round trip between "A" and "B" is missing (line 2: "NaN")'],
  ["infinite.csv", `${HEAD}A,B,1e999\n`, ':2: column "rtt_ms" must be a number >= 0, got "1e999"'],
  [
    "latin1.csv",
    Uint8Array.of(0x61, 0xe9, 0x0a),
    ':1: file must be UTF-8, got "a\ufffd"; save it as "CSV UTF-8"',
  ],
];

test("malformed data files are rejected", async () => {
  for (const [name, content] of FILES) writeFileSync(join(folder, name), content);
  const read = (path: string): string[] => simulate("raft", `rttMatrix=${path}`, "place=A=1,B=1");
  const missing = join(folder, "nowhere.csv");
  const matrix = "rttMatrix=data/rtt/ibm-cloud-regions-2026.csv";
  await refused([
    ...FILES.map(
      ([name, , message]): Case => [read(join(folder, name)), 1, `${join(folder, name)}${message}`],
    ),
    [read(folder), 1, `${folder}: cannot be read (EISDIR: illegal operation on a directory)`],
    [
      simulate("raft", matrix, "place=Tokyo"),
      2,
      'simulate: place: each entry must be key=value, got "Tokyo"',
    ],
    [
      simulate("raft", matrix, "place=Tokyo=1,Tokyo=2"),
      2,
      "simulate: place: Tokyo must be set once, got it twice",
    ],
    [
      simulate("raft", matrix, "place=Tokyo=0"),
      1,
      'network.fromMatrix: place must hold at least 1 node, got {"Tokyo":0}',
    ],
    [read(missing), 1, `${missing}: cannot be read (ENOENT: no such file or directory)`],
    [
      simulate("raft", matrix, "place=Tokio=3"),
      2,
      'network.fromRttMatrix: unknown place "Tokio" (known: Dallas, Toronto, Washington DC, Frankfurt, London, Madrid, Montreal, Chennai, Mumbai, Osaka, Sydney, Tokyo, Sao Paulo; did you mean Tokyo?)',
    ],
    [
      simulate("raft", matrix, "place=Tokyo=3"),
      1,
      'network.fromRttMatrix: within must be given if a site has several nodes (Tokyo: 3): a time such as "0.8 ms", or the path of a file of availability zones',
    ],
    [
      simulate("raft", matrix),
      2,
      'simulate: the place setting is missing (the number of nodes at each site of rttMatrix, such as "Frankfurt=2,Tokyo=1")',
    ],
  ]);
});

test("every reader names the actual format of a file of the wrong type", async () => {
  const parquet = packagePath("data/golden/stored/study/rows.parquet");
  const study = join(folder, "small.ts");
  const one = join(folder, "one-parameter.ipynb");
  writeStudy(study, "[10, 20]", "seed: 1");
  writeFileSync(one, book(parameterCell("a", ["parameters"])));
  const table = `${parquet}: file must be text, got a Parquet file: save it as CSV`;
  await refused([
    [simulate("raft", `rttMatrix=${parquet}`, "place=A=1,B=1"), 1, table],
    [simulate("raft", `rtt=${parquet}`), 1, table],
    [simulate("raft", `replay=${parquet}`), 1, table],
    [["fit", "latency", parquet], 1, table],
    [["fit", "usl", parquet], 1, table],
    [["notebook", one, "-p", parquet], 1, table],
    [["check", "paxos", "--mutants", "--against", parquet], 1, table],
    [() => network.fromRttMatrix(parquet, { place: { A: 1, B: 1 } }), 1, table],
    [() => workload.replay(parquet), 1, table],
    [["notebook", parquet], 2, `${parquet}:1: must be a notebook (JSON), got a Parquet file`],
    [["export", parquet], 1, `${parquet}:1: must be JSON, got a Parquet file`],
    [["sweep", parquet], 2, `${parquet}: must be a study in TypeScript or JavaScript, got a .parquet file`],
    [
      ["sweep", study, "--journal", parquet],
      1,
      `${parquet}:1: file is not a Protolab journal; choose another path or delete the file`,
    ],
  ]);
});

test("an unwritable output path is rejected before any work starts", async () => {
  const [study, good, file] = ["small.ts", "good.ipynb", "a-file"].map((name) => join(folder, name));
  writeStudy(study, "[10, 20]", "seed: 1");
  writeFileSync(good, book(parameterCell("a", ["parameters"])));
  writeFileSync(file, "");
  const inside = join(file, "x");
  const long = join(folder, "l".repeat(300));
  const ways: readonly (readonly string[])[] = [
    ["sweep", study, "--out"],
    ["notebook", good, "--report"],
    ["notebook", good, "--out"],
    ["export", packagePath("data/golden/stored/study"), "--out"],
    ["check", "paxos", "--mutants", "--out"],
    ["reproduce", "--out"],
  ];
  await refused([
    ...ways.flatMap((words): Case[] => [
      [[...words, inside], 1, `${inside}: cannot be written (${file} is a file)`],
      [[...words, long], 1, `${long}: cannot be written (ENAMETOOLONG: name too long)`],
    ]),
    [
      ["sweep", study, "--journal", inside],
      1,
      `${inside}: cannot be used as a journal (EEXIST: file already exists)`,
    ],
  ]);
});

const METADATA = { kernelspec: { name: "python3", display_name: "Python", language: "python" } };
const NOTEBOOKS: readonly (readonly [name: string, content: string, message: string])[] = [
  ["bad.ipynb", '{"cells": [\n 1,,\n]}', ':2: must be JSON: expected a value, got ","'],
  ["empty.ipynb", "", ":1: must be a notebook (JSON), got an empty file"],
  ["list.ipynb", "[]", ":1: the notebook must be an object, got []"],
  [
    "truncated.ipynb",
    '{"cells": [], "metad',
    ':1: must be JSON: expected a string that ends on its line, got "\\"metad"',
  ],
  ["three.ipynb", '{"nbformat": 3, "worksheets": []}', ":1: nbformat must be 4, got 3"],
  [
    "python.ipynb",
    JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: METADATA, cells: [] }),
    ':1: metadata.kernelspec.language must be "typescript", got "python"',
  ],
  [
    "no-kernel.ipynb",
    '{"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": []}',
    ':1: metadata.kernelspec must name the kernel ("protolab", language "typescript"), got none',
  ],
];

/** Returns the JSON of a notebook with the given cells. */
function book(...cells: readonly object[]): string {
  const metadata = { kernelspec: { name: "protolab", display_name: "Protolab", language: "typescript" } };
  return JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata, cells });
}

function parameterCell(id: string, tags: readonly string[]): object {
  const rest = { metadata: { tags }, execution_count: null, outputs: [] };
  return { cell_type: "code", id, source: "let nodes = 3;", ...rest };
}

test("unknown or invalid notebook parameters are rejected", async () => {
  const [none, one, two] = ["none", "one", "two"].map((name) => join(folder, `${name}-tagged.ipynb`));
  writeFileSync(none, book(parameterCell("a", [])));
  writeFileSync(one, book(parameterCell("a", ["parameters"])));
  writeFileSync(two, book(parameterCell("a", ["parameters"]), parameterCell("b", ["parameters"])));
  const odd = join(folder, "odd-cell.ipynb");
  writeFileSync(odd, book({ cell_type: "kode", id: "a", metadata: {}, source: "1" }));
  await refused([
    [
      ["notebook", none, "-p", "nodes=5"],
      2,
      `${none}: cannot set parameter nodes, because no cell is tagged "parameters"`,
    ],
    [
      ["notebook", one, "-p", "node=5"],
      2,
      `${one}: unknown parameter "node" (known: nodes; did you mean nodes?)`,
    ],
    [["notebook", one, "-p", "nodes=five"], 1, `${one}: parameter nodes must be a finite number, got "five"`],
    [["notebook", one, "-p", "nodes"], 2, 'notebook: -p must be key=value, got "nodes"'],
    [
      ["notebook", one, "-p", "nodes=5", "-p", "nodes=7"],
      2,
      "notebook: nodes must be set once, got it twice",
    ],
    [["notebook", one, "--timeout", "0 s"], 1, "notebook: --timeout must be > 0 s, got 0"],
    [["notebook", two, "-p", "nodes=5"], 2, `${two}: at most one cell may be tagged "parameters", got 2`],
    [["notebook", odd], 2, `${odd}:1: cell 1: cell_type must be "code", "markdown", or "raw", got "kode"`],
  ]);
});

test("invalid notebooks, study files, and result files are rejected", async () => {
  for (const [name, content] of NOTEBOOKS) writeFileSync(join(folder, name), content);
  writeFileSync(join(folder, "no-study.ts"), "export const x = 1;\n");
  writeFileSync(join(folder, "throws.ts"), 'export const mine = 1;\nthrow new Error("not today");\n');
  writeFileSync(join(folder, "torn.json"), '{"a":\n1,,}');
  writeFileSync(join(folder, "result.json"), "{}");
  const at = (name: string): string => join(folder, name);
  await refused([
    ...NOTEBOOKS.map(([name, , message]): Case => [["notebook", at(name)], 2, `${at(name)}${message}`]),
    [["notebook", at("no.ipynb")], 2, `${at("no.ipynb")}:1: must be a notebook file, got no such file`],
    [["notebook", folder], 2, `${folder}:1: must be a notebook file, got a folder`],
    [
      ["notebook", "a.ipynb", "b/a.ipynb", "--report", "c"],
      2,
      "notebook: --report needs notebooks with distinct names, got a twice",
    ],
    [
      ["notebook", "a.ipynb", "b.ipynb", "--out", "c.ipynb"],
      2,
      "notebook: --out needs exactly one notebook, got 2",
    ],
    [
      ["notebook", "a.ipynb", "--in-place", "--out", "c.ipynb"],
      2,
      "notebook: --in-place cannot be combined with --out",
    ],
    [
      ["notebook", "a.ipynb", "--in-place", "-p", "nodes=5"],
      2,
      "notebook: --in-place cannot be combined with -p, got nodes=5; use --out FILE to save a run with other values",
    ],
    [["sweep", folder], 1, `${folder}: must be a file, got a folder`],
    [["sweep", at("no.ts")], 1, `${at("no.ts")}: cannot be read (ENOENT: no such file or directory)`],
    [
      ["sweep", at("no-study.ts")],
      2,
      `${at("no-study.ts")}: must export exactly one study, or one named "study", got x`,
    ],
    [["sweep", at("throws.ts")], 1, `${at("throws.ts")}: cannot be loaded (not today)`],
    [["export", at("no")], 1, `${at("no")}: cannot be read (ENOENT: no such file or directory)`],
    [["export", at("torn.json")], 1, `${at("torn.json")}:2: must be JSON (a quoted property name, got ",}")`],
    [
      ["export", at("result.json")],
      1,
      `${at("result.json")}:1: must be a study result with the field study, got {}`,
    ],
  ]);
});

test("a real process exits with the right code and a one-line message", async () => {
  const command = codePath("scripts/protolab.mjs");
  const run = (words: readonly string[]): Promise<{ code: number | null; err: string }> =>
    new Promise((resolve) => {
      const child = spawn(process.execPath, [command, ...words], { stdio: ["ignore", "ignore", "pipe"] });
      let err = "";
      child.stderr.on("data", (chunk: Buffer) => {
        err += chunk.toString();
      });
      child.on("close", (code) => resolve({ code, err }));
    });
  const unstable = model("mm1", "arrivalRate=1200 1/s", "serviceTime=1 ms");
  const results = await Promise.all(
    [["--version"], unstable, ["models", "mn1"], ["notebook", join(folder, "bad.ipynb")]].map(run),
  );
  assert.deepEqual(
    results.map(({ code }) => code),
    [0, 1, 2, 2],
  );
  assert.equal(results[1].err, "protolab: mm1: unstable, utilisation 1.200 must be < 1\n");
  for (const { err } of results) assert.ok(err.split("\n").length <= 2, err);
});

test("an outdated Node version gets a one-line error before anything is loaded", async () => {
  const command = codePath("scripts/protolab.mjs");
  const runAs = (version: string): Promise<object> =>
    new Promise((resolve) => {
      const old = `Object.defineProperty(process.versions, "node", { value: "${version}" })`;
      const words = ["--import", `data:text/javascript,${encodeURIComponent(old)}`, command, "--version"];
      execFile(process.execPath, words, (error, _out, err) => resolve({ code: error?.code ?? 0, err }));
    });
  const refusal = (version: string): object => ({
    code: 1,
    err: `protolab: Node must be >= 26, got ${version}\n`,
  });
  assert.deepEqual(await runAs("20.19.0"), refusal("20.19.0"));
  assert.deepEqual(await runAs("25.9.0"), refusal("25.9.0"));
  assert.deepEqual(await runAs("26.0.0"), { code: 0, err: "" });
});

test("a package without its build, or a checkout without its dependencies, gets a one-line error", () => {
  const root = mkdtempSync(join(folder, "unbuilt-"));
  const runWith = (...files: readonly string[]): string => {
    for (const file of files) cpSync(codePath(file), join(root, file));
    const words = [join(root, "scripts/protolab.mjs"), "--version"];
    const { status, stderr } = spawnSync(process.execPath, words, { encoding: "utf8", env: {} });
    assert.equal(status, 1);
    return stderr;
  };
  assert.match(
    runWith("scripts/protolab.mjs"),
    /^protolab: \S*unbuilt-\w+ has no build; .*without --ignore-scripts.*\.tgz file.*\n$/,
  );
  assert.match(
    runWith("scripts/cli/cli.ts", "lib/runs/code/program.cjs", "lib/runs/code/code-cache.cjs"),
    /^protolab: \S*unbuilt-\w+ lacks its dependencies; run npm ci there\n$/,
  );
});
