/** Compiles saved formulas with only the packages that their comments name. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { typeset } from "../charts/export/typeset.ts";
import { equationOf } from "./saved-formula.ts";

const skip = spawnSync("pdflatex", ["--version"]).status !== 0 && "needs pdflatex";

const FORMULAS = [
  String.raw`\mathbb{E}[T] = \frac{1}{\mu-\lambda}`,
  String.raw`ρ = λx/μ ≤ 10⁻¹² + x₁₂ ∈ ℝ, ∑_i ⌈n⌉ \text{ if ρ ≥ 1, {or} 5 µs $λ$} Δ é`,
  String.raw`\rho \lt 1,\quad x \in \R^n, y_\N \gt \argmax_i \Alpha \rarr \infin \\R`,
  String.raw`L \coloneqq \bm{x} + \textcolor{red}{y} \begin{dcases} 1 \end{dcases}`,
];

for (const tex of FORMULAS)
  test(`${tex} compiles`, { skip }, (t) => {
    assert.doesNotMatch(typeset(tex, true), /formula-error/);
    const folder = mkdtempSync(join(tmpdir(), "protolab-formula-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const saved = equationOf(tex);
    const packages = saved.match(/\\usepackage\S*\}/g)?.join("\n");
    const paper = `\\documentclass{article}\n${packages}\n\\begin{document}\n${saved}\\end{document}\n`;
    writeFileSync(join(folder, "paper.tex"), paper);
    const options = { cwd: folder, encoding: "utf8", timeout: 60_000 } as const;
    const { status, stdout } = spawnSync(
      "pdflatex",
      ["-interaction=nonstopmode", "-draftmode", "paper"],
      options,
    );
    assert.equal(status, 0, stdout);
    assert.doesNotMatch(stdout, /invalid in math mode/);
  });
