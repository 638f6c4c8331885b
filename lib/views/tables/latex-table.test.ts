/** LaTeX tables preserve special characters and minus signs. */
import assert from "node:assert/strict";
import { test } from "node:test";
import katex from "katex";
import { latexText } from "../../core/latex-text.ts";
import { TextTable } from "./text-table.ts";

const HARD = "50% of a_b & #1 ~ x^2 \\ {$} <1 µs, m², ≤ 3 ± 0.5, −4 “q” λ·τ";

/** Returns the characters that KaTeX renders for a formula. */
function shown(formula: string): string {
  const signs = katex
    .renderToString(formula, { output: "mathml", strict: "error" })
    .replace(/<annotation.*<\/annotation>/s, "")
    .replace(/<[^>]+>/g, "")
    .replace("&lt;", "<");
  return formula.startsWith("^") ? `^${signs}` : signs;
}

/** Returns the text that LaTeX would print. Fails on an unescaped special character. */
function printed(tex: string): string {
  const commands: Readonly<Record<string, string>> = { backslash: "\\", asciicircum: "^", asciitilde: "~" };
  return tex
    .split(/(?<!\\)\$/)
    .map((part, i) => {
      if (i % 2 === 1) return shown(part);
      assert.doesNotMatch(part, /(?<!\\)[%&#_~^]/);
      return part.replace(
        /\\(?:text(\w+)\{\}|(.))/g,
        (_, name: string, sign: string) => commands[name] ?? sign,
      );
    })
    .join("");
}

test("special characters survive escaping", () => {
  const alike = HARD.replace("µ", "μ").replace("²", "^2").replace("“q”", "``q''").replace("·", "⋅");
  assert.equal(printed(latexText(HARD)), alike);
});

test("negative numbers get a minus sign, while ranges and names keep their hyphens", () => {
  assert.equal(latexText("-3.2%"), "$-$3.2\\%");
  assert.equal(latexText("multi-paxos 1-2 (-1)"), "multi-paxos 1-2 ($-$1)");
});

test("a table has one line per row, turns notes into comments, and guards a leading bracket", () => {
  const columns = [{ heading: "system", align: "left" }, { heading: "latency [ms]" }] as const;
  const table = new TextTable(columns, [["[a]", "1.2 ± 0.1"]], [], ["5 runs\nseed 1"]);
  assert.deepEqual(table.latex().split("\n"), [
    "% 5 runs",
    "% seed 1",
    "\\begin{tabular}{lr}",
    "\\toprule",
    "system & latency [ms] \\\\",
    "\\midrule",
    "{}[a] & 1.2 $\\pm$ 0.1 \\\\",
    "\\bottomrule",
    "\\end{tabular}",
  ]);
});

test("every part of a split table has the columns that tell its rows apart", () => {
  const headings = ["nodes", "rate", ..."abcdefgh"];
  const cells = ["3 10", "3 20", "5 10"].map((keys) => [
    ...keys.split(" "),
    ...new Array(8).fill("123.45 ± 0.67"),
  ]);
  for (const isKey of [false, true]) {
    const columns = headings.map((heading, i) => ({ heading, isKey: isKey && i === 0 }));
    const parts = new TextTable(columns, cells, []).latex().split("\\toprule\n").slice(1);
    assert.ok(parts.length > 1);
    for (const part of parts) assert.match(part, /^nodes & rate & .*^3 & 20 & /ms);
  }
});
