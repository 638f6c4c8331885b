/** The exported tables, numbers, and references compile with pdflatex and bibtex, if these are installed. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { ms } from "../../core/units.ts";
import { publishedNames } from "../../input/published-table.ts";
import { modelIndex } from "../../models/index.ts";
import { mm1 } from "../../models/queueing/mm1.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { AS_FAST, QUICK, withFastModel } from "../../results/two-systems.fixture.ts";
import { StudyResult } from "../../study/study-result.ts";
import { bibtex } from "../export/references.ts";

const isInstalled = ["pdflatex", "bibtex"].every((name) => spawnSync(name, ["--version"]).status === 0);
const skip = isInstalled ? false : "needs pdflatex and bibtex";
const folder = mkdtempSync(join(tmpdir(), "protolab-latex-"));
after(() => rmSync(folder, { recursive: true }));

/** Runs a program on `paper` and returns its output. Fails unless the program succeeds. */
function run(program: string, ...flags: string[]): string {
  const { status, stdout } = spawnSync(program, [...flags, "paper"], {
    cwd: folder,
    encoding: "utf8",
    timeout: 60_000,
  });
  assert.equal(status, 0, stdout);
  return stdout;
}

function compile(body: string, options = "10pt", preamble = "\\usepackage{booktabs}"): string {
  writeFileSync(
    join(folder, "paper.tex"),
    `\\documentclass[${options}]{article}\n${preamble}\n\\begin{document}\n${body}\n\\end{document}\n`,
  );
  return run("pdflatex", "-interaction=nonstopmode");
}

/** Two overlapping models, two experiments, and three metrics make the default table far wider than a page. */
async function crowded(): Promise<StudyResult> {
  const second = Object.assign(Object.create(mm1), {
    id: "second",
    title: "50% of a_b & more",
    evaluate: mm1.evaluate,
  });
  const inputs = (p: { readonly rate?: number }): object => ({ arrivalRate: p.rate, serviceTime: ms(1.1) });
  const result = await withFastModel.compareWith(second, { ...AS_FAST, inputs }).run(QUICK);
  const rows = [1, 2, 3].map((i) => ({
    server: "Fast",
    rate: 200,
    latency_ms: 1 + i / 10,
    p99_us: 5000 + 99 * i,
    throughput: 197 + i,
  }));
  return result.withMeasurements(rows).withMeasurements(rows, { label: "lab #2" });
}

test("tables fit the page in every font size, and a column when asked to", { skip }, async () => {
  const result = await crowded();
  await result.export(folder, { formats: ["tex"], onFile: () => {} });
  const many = Array.from({ length: 120 }, (_, i) => ({
    ...result.rows[i % 3],
    point: { server: "Fast", rate: i + 1 },
  }));
  const tables = [
    result.table({ across: "server" }),
    result.table({ across: "rate", columns: ["commitLatency.p99", "cpuUtilisation", "throughput"] }),
    result.table({ columns: ["commitLatency", "model", "verdict"] }),
    new StudyResult(result.study, many, result.facts).table(),
  ];
  const all = ["\\input{table}", result.comparison().latex(), ...tables.map((table) => table.latex())].join(
    "\n\n",
  );
  for (const size of ["10pt", "11pt", "12pt"]) assert.doesNotMatch(compile(all, size), /Overfull/, size);
  const narrow = tables.map((table) => table.latex({ width: "column" })).join("\n\n");
  // The columns of USENIX and ACM papers are 3.33 in wide.
  const columns =
    "\\usepackage{booktabs}\\setlength{\\textwidth}{7in}\\setlength{\\columnsep}{0.33in}\\setlength{\\parindent}{0pt}";
  assert.doesNotMatch(compile(narrow, "twocolumn", columns), /Overfull/);
});

test("every \\result compiles in text, in math, and in a caption", { skip }, async () => {
  await (await crowded()).export(folder, { formats: ["tex"], onFile: () => {} });
  const names = [
    ...readFileSync(join(folder, "numbers.tex"), "utf8").matchAll(
      /\\def\\csname result:(.*?):(.*?)\\endcsname/g,
    ),
  ];
  assert.ok(names.some(([, , name]) => name === "commitLatency.p99.measured"));
  const uses = names.map(([, point, name]) => `\\result{${point}}{${name}}`);
  const body = `\\listoftables\\begin{table}\\caption{$t = ${uses[0]}$}\\end{table}\n${uses.map((use) => `${use} $x_{${use}} = ${use}$`).join("\n\n")}`;
  // The second pass reads the caption back from the list of tables.
  for (const _ of [1, 2]) assert.doesNotMatch(compile(body, "10pt", "\\input{numbers}"), /no result/);
});

test("users' names compile in tables and as keys", { skip }, async () => {
  const result = await withFastModel.run(QUICK);
  const rows = ["C", "C#", "50% Λ"].map((value) => ({ ...result.rows[0], point: { "η#%": value } }));
  await new StudyResult(result.study, rows, result.facts).export(folder, {
    formats: ["tex"],
    onFile: () => {},
  });
  const points = ["etahashpercent=C", "etahashpercent=Chash", "η=50 Λ", "etahashpercent=50percent Lambda"];
  const body = `\\input{table} ${points.map((point) => `\\result{${point}}{throughput}`).join(" ")}`;
  assert.doesNotMatch(compile(body, "10pt", "\\usepackage{booktabs}\\input{numbers}"), /no result/);
});

test("the whole bibliography compiles without a warning, with or without the url package", { skip }, () => {
  const text = bibtex([...modelIndex.keys(), ...protocolIndex.keys(), ...publishedNames()]);
  writeFileSync(join(folder, "all.bib"), text);
  const body = "\\nocite{*}\\bibliographystyle{plain}\\bibliography{all}";
  compile(body, "10pt", "");
  assert.doesNotMatch(run("bibtex"), /warning|error/i);
  assert.equal(
    readFileSync(join(folder, "paper.bbl"), "utf8").match(/\\bibitem/g)?.length,
    text.match(/^@(?!preamble)/gm)?.length,
  );
  for (const preamble of ["", "\\usepackage{url}"]) compile(body, "10pt", preamble);
});
